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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/.cache/devcluster
          key: devcluster-${{ hashFiles('tools/devcluster/**', 'apps/**') }}
          restore-keys: devcluster-
      - run: make site
      - run: make test
  # The tests above run stand-ins from Debian's packages. This job pulls the official images.
  kind:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: make up ARGS="--engine kind"
      - name: Install the chart's defaults, which need no worker image
        run: |
          build/kind-devcluster/helm uninstall demo --wait
          build/kind-devcluster/helm install defaults ./chart --wait --timeout 10m
          build/kind-devcluster/helm test defaults
      - if: failure()
        run: build/kind-devcluster/kubectl describe pods
