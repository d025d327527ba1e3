name: chartproof
description: Lint a Helm chart, test its snapshots and check its docs
inputs:
  chart:
    description: The chart's folder
    default: chart
  lint:
    description: Lint every case ("true" or "false")
    default: "true"
  test:
    description: Compare every case with its snapshots
    default: "true"
  docs:
    description: Check that README.md and values.schema.json match values.yaml
    default: "true"
  python-version:
    description: Python version, 3.11 or newer
    default: "3.13"
runs:
  using: composite
  steps:
    - uses: actions/setup-python@v5
      with:
        python-version: ${{ inputs.python-version }}
    # Install from this action's own checkout, so that the versions match.
    - name: Install chartproof
      shell: bash
      run: python -m pip install --quiet "$GITHUB_ACTION_PATH/../../.."
    - name: Lint
      if: inputs.lint == 'true'
      shell: bash
      env:
        CHART: ${{ inputs.chart }}
      run: chartproof lint "$CHART" --strict --output github
    - name: Test
      if: inputs.test == 'true'
      shell: bash
      env:
        CHART: ${{ inputs.chart }}
      run: chartproof test "$CHART"
    - name: Documentation
      if: inputs.docs == 'true'
      shell: bash
      env:
        CHART: ${{ inputs.chart }}
      run: chartproof docs "$CHART" --check --strict
