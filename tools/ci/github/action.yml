name: chartproof
description: Lint Helm charts, test their snapshots, and show what an upgrade does
inputs:
  charts:
    description: Charts or folders to search, one on each line; by default the whole repository
    default: ""
  changed-since:
    description: >-
      Check only the charts that changed since this revision, and show their upgrade.
      By default the base of a pull request. It needs actions/checkout with fetch-depth 0
    default: ${{ github.event.pull_request.base.sha }}
  lint:
    description: Lint every case ("true" or "false")
    default: "true"
  test:
    description: Compare every case with its snapshots
    default: "true"
  diff:
    description: >-
      Put the upgrade of each changed chart in the job summary.
      Fail if the upgrade is blocked, for example because an edit of the values deletes storage
    default: "true"
  comment:
    description: Also post it on the pull request, which needs the permission pull-requests write
    default: "false"
  python-version:
    description: Python version, 3.15 or newer
    default: "3.15"
runs:
  using: composite
  steps:
    - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
      with:
        python-version: ${{ inputs.python-version }}
    # Install from this action's own checkout, so that the versions match.
    # -P keeps a pip.py in the repository from being run.
    - name: Install chartproof
      shell: bash
      run: python -P -m pip install --quiet "$GITHUB_ACTION_PATH/../../.."
    - name: Check
      shell: bash
      env:
        CHARTS: ${{ inputs.charts }}
        CHANGED_SINCE: ${{ inputs.changed-since }}
        LINT: ${{ inputs.lint }}
        TEST: ${{ inputs.test }}
        DIFF: ${{ inputs.diff }}
      run: bash "$GITHUB_ACTION_PATH/check.sh"
    - name: Comment
      if: always() && inputs.comment == 'true'
      shell: bash
      env:
        GH_TOKEN: ${{ github.token }}
        PULL_REQUEST: ${{ github.event.pull_request.number }}
      run: bash "$GITHUB_ACTION_PATH/comment.sh"
