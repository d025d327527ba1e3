# Runs the cluster tests on kind, with the official images.
# This job has never run, so no release waits for it. Once it has passed, add `workflow_call:` to the
# triggers below. Then call it from a second job in release.yaml, like ci.yaml, and add that job to `needs` of `publish`.
name: kind
on:
  push:
    branches: [main]
  schedule:
    - cron: "23 4 * * 2"
  workflow_dispatch:
permissions:
  contents: read
concurrency: # a push cancels the older run of its branch or pull request
  group: kind-${{ github.ref }}
  cancel-in-progress: true
jobs:
  cluster-tests:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      # https://kind.sigs.k8s.io/docs/user/known-issues/#pod-errors-due-to-too-many-open-files
      - run: sudo sysctl fs.inotify.max_user_instances=1024 fs.inotify.max_user_watches=524288
      - name: Check Docker, without which every test would be skipped
        run: docker version
      - name: Update the package lists, from which the tests unpack a registry and a web server
        run: sudo apt-get update
      - run: make test-cluster TEST_ENGINE=kind
