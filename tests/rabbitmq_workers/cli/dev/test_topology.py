"""The errors that `workers dev` reports when it declares exchanges and sets policies."""

from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from rabbitmq_workers.amqp.link import open_link
from rabbitmq_workers.cli.dev.topology import Management, ManagementError, declare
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


@pytest.mark.needs("broker")
@pytest.mark.parametrize(
    ("existing", "advice"),
    [
        ({"exchange_type": "topic"}, "isn't durable. Add durable=True"),
        ({"exchange_type": "fanout", "durable": True}, "type 'fanout', but the app needs 'topic'"),
        ({"exchange_type": "topic", "durable": True, "auto_delete": True}, "arg 'auto_delete'"),
    ],
)
def test_exchange_that_exists_with_other_settings_is_explained(
    broker: Broker, tmp_path: Path, existing: dict[str, Any], advice: str
) -> None:
    name = uuid4().hex
    definitions = {"exchanges": [{"name": name, "type": "topic"}]}
    with broker.channel() as channel, open_link(load_connection(broker.url(), environ={})) as link:
        channel.exchange_declare(name, **existing)
        with pytest.raises(ConfigError, match=f"(?s){advice}.*restart `workers dev`"):
            declare(link, None, definitions, tmp_path)
        channel.exchange_delete(name)
