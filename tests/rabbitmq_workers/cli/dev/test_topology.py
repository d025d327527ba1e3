"""The errors of the client with which `workers dev` sets policies."""

import pytest

from rabbitmq_workers.cli.dev.topology import Management, ManagementError
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.settings import load_connection
from tests.support.broker import Broker


@pytest.mark.needs("broker")
@pytest.mark.parametrize(
    ("password", "error"), [("wrong", "refuses the user guest"), ("guest", "answers with HTTP 400")]
)
def test_refused_login_or_policy_is_an_error(broker: Broker, password: str, error: str) -> None:
    url = f"http://127.0.0.1:{broker.management_port}"
    settings = load_connection(f"amqp://guest:{password}@host", environ={})
    with pytest.raises(ManagementError, match=error):
        Management(url, settings).put("/api/policies/%2F/empty", {})


def test_url_without_a_scheme_is_refused() -> None:
    with pytest.raises(ConfigError, match="Write it as http://host:15672"):
        Management("host:15672", load_connection("amqp://guest:guest@host", environ={}))
