name: ci
on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # release.yaml tests a tag before it publishes
permissions:
  contents: read
concurrency: # a push cancels the older run of its branch or pull request
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        target: [test, test-slow]
    container:
      image: python:3.15-slim-bookworm
    steps:
      - run: apt-get update && apt-get install --yes ca-certificates git gnupg make
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        with:
          path: ~/.cache/devcluster
          key: devcluster-${{ matrix.target }}-${{ hashFiles('tools/devcluster/**') }}
          restore-keys: devcluster-${{ matrix.target }}-
      - if: matrix.target == 'test'
        run: make site
      - run: make ${{ matrix.target }}
  # The job above runs without Kubernetes. This one installs the chart on kind and k3d, with the official images.
  cluster:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    # k3d has never run, so it must not block a release. Remove this once it has passed.
    continue-on-error: ${{ matrix.engine == 'k3d' }}
    strategy:
      fail-fast: false
      matrix:
        engine: [kind, k3d]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      - if: matrix.engine == 'k3d'
        run: GOBIN="$HOME/.local/bin" go install github.com/k3d-io/k3d/v5@v5.8.3
      - run: make up ARGS="--engine ${{ matrix.engine }}"
      - name: Install the chart's defaults, which need no worker image
        run: |
          build/devcluster/helm uninstall hello --wait
          build/devcluster/helm install defaults ./chart --wait --timeout 10m
          build/devcluster/helm test defaults
      # Retries depend on how RabbitMQ treats headers and dead letters, which a patch release can change.
      - name: Retry a failing message, dead-letter it, and redrive it
        run: |
          export PATH="$PWD/build/devcluster:$PWD/.venv/bin:$PATH"
          chart=$PWD/chart
          consumer=deploy/defaults-rabbitmq-workers-consumer

          wait_for() { # Repeats a command until its output has the text in the first argument.
            local text=$1 output
            shift
            for _ in {1..30}; do
              output=$("$@" 2>&1) || true
              [[ $output != *"$text"* ]] || return 0
              sleep 2
            done
            echo "$output"
            echo "::error::expected '$text' in the output of: $*"
            return 1
          }

          cd "$(mktemp -d)"
          cat > shop.py << 'END'
          from pathlib import Path

          from rabbitmq_workers import App

          app = App()


          @app.consumer("orders", retries=2, backoff=1)
          def book(order: dict) -> None:
              if not Path("/tmp/repaired").exists():
                  raise ConnectionError("the database is down")
              print(f"booked a {order['item']}")
          END
          workers values shop:app > shop.yaml
          helm upgrade defaults "$chart" -f shop.yaml --wait --timeout 10m

          kubectl exec "$consumer" -- workers publish orders '{"item": "cup"}'
          wait_for '"attempts": 3' kubectl exec "$consumer" -- workers dead show orders --json

          kubectl exec "$consumer" -- touch /tmp/repaired
          kubectl exec "$consumer" -- workers dead redrive orders
          wait_for "booked a cup" kubectl logs "$consumer"
      # join.sh relies on RabbitMQ's internals and on the image's programs, and a single broker never joins.
      - name: Grow to three brokers, and replace the first broker's pod and volume
        run: |
          export PATH="$PWD/build/devcluster:$PATH"
          broker=defaults-rabbitmq-workers-broker-0
          reconciler=deploy/defaults-rabbitmq-workers-reconciler

          helm upgrade defaults ./chart --reuse-values --set broker.replicas=3 --wait --timeout 10m

          # Wait for the old volume to go. A wait for the pod can hang, because the new pod has the same name.
          volume=$(kubectl get "pvc/data-$broker" --output=jsonpath='{.spec.volumeName}')
          kubectl delete "pvc/data-$broker" "pod/$broker" --wait=false
          kubectl wait --for=delete "pv/$volume" --timeout=5m

          kubectl exec "$reconciler" --container=reconciler -- python3 -m admin doctor --timeout=600
          kubectl logs "$broker" | grep "this broker is empty, and joins"
          helm test defaults
      - if: failure()
        run: |
          build/devcluster/kubectl describe pods
          build/devcluster/kubectl logs --selector='app.kubernetes.io/component in (broker, consumer)' --prefix --tail=100
