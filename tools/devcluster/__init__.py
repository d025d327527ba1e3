"""The local Kubernetes and broker behind `make up` and the tests. See README.md."""

from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
CHART = REPOSITORY / "chart"
DEFAULT_RELEASE = "demo"
DEFAULT_NAMESPACE = "rabbitmq-workers"
