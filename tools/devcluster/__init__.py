"""The local Kubernetes and broker behind `make up` and the tests. See README.md."""

from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
CHART = REPOSITORY / "chart"
# The docs install `demo` and `shop` beside it.
DEFAULT_RELEASE = "hello"
DEFAULT_NAMESPACE = "rabbitmq-workers"
