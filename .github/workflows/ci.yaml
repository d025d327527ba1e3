name: ci
on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # release.yaml tests a tag before it publishes
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:bookworm
      # The tests start their own Kubernetes. Tests that can't run here are reported as skipped.
      options: --privileged
    steps:
      - run: apt-get update && apt-get install --yes ca-certificates git make python3-venv
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/cache@v4
        with:
          path: ~/.cache/devcluster
          key: devcluster-${{ hashFiles('tools/devcluster/**', 'apps/**') }}
          restore-keys: devcluster-
      - run: make site
      - run: make test
