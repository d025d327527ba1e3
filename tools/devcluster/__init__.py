"""The local Kubernetes and broker behind `make up` and the tests. See README.md."""

from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
CHART = REPOSITORY / "chart"
# Not `demo` or `shop`: the docs install releases with those names in the same cluster.
DEFAULT_RELEASE = "hello"
DEFAULT_NAMESPACE = "rabbitmq-workers"
