# Installs the chart with TLS on the newest RabbitMQ series, to show early whether that series works.
# No other workflow depends on this one, so a failure blocks no pull request and no release.
name: newest-rabbitmq
on:
  schedule:
    - cron: "43 5 * * 1"
  workflow_dispatch:
permissions:
  contents: read
concurrency: newest-rabbitmq
jobs:
  install:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      # The chart chooses some settings by the version in the tag, so don't install the floating tag.
      - name: Install the newest RabbitMQ, and check that no message is lost
        run: |
          version=$(docker run --rm rabbitmq:management printenv RABBITMQ_VERSION)
          make up ARGS="--engine kind --set broker.image.tag=$version-management --set broker.tls.enabled=true"
      - if: failure()
        run: |
          build/devcluster/kubectl describe pods
          build/devcluster/kubectl logs --selector=app.kubernetes.io/component=broker --tail=100
