"""`workers definitions` prints what the chart declares, and RabbitMQ imports it."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any
from uuid import uuid4

import pytest

from chartproof import Chart, render
from rabbitmq_workers import App
from rabbitmq_workers.cli.values.generate import chart_values
from rabbitmq_workers.consume.definitions import app_definitions
from rabbitmq_workers.delays import delay_queues
from rabbitmq_workers.errors import ConfigError
from tests.support import program
from tests.support.reconciler_pod import PAUSE, desired
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from tests.support.broker import Broker

SHOP = """\
from rabbitmq_workers import App

print("noise")
app = App()
app.consumer("orders", exchange="shop", routing_key=["order.*", "sale.#"], retries=2)(print)
app.consumer("orders.dead")(print)
app.consumer("reports (eu-1)", exchange="amq.direct", timeout=7200)(print)
app.consumer("ledger", exchange="events", single_active_consumer=True)(print)
app.consumer("ledger.failures", exchange="ledger.dead")(print)
app.declare_exchange("events", "fanout")
app.declare_queue("receipts")
"""


def shop() -> App:
    module: dict[str, Any] = {}
    exec(SHOP, module)  # noqa: S102 - the text above
    app: App = module["app"]
    return app


def comparable(entries: list[dict[str, Any]]) -> list[str]:
    return sorted(json.dumps(entry, sort_keys=True) for entry in entries)


@pytest.mark.parametrize("version", [(3, 13), (4, 2), (4, 3)])
def test_definitions_equal_what_the_chart_declares(chart: Chart, version: tuple[int, int]) -> None:
    # The chart refuses a tag of RabbitMQ 3 if it has -management, or the image is called rabbitmq.
    image = {"repository": "shop/broker", "tag": f"{version[0]}.{version[1]}.0"}
    values = chart_values(shop(), "shop:app") | {
        "tests": {"enabled": False},
        "broker": {"image": image},
    }

    declared = desired(render(chart, values))
    for binding in declared["bindings"]:  # Only the reconciler needs this mark.
        binding["arguments"].pop("x-app", None)
    printed = app_definitions(shop(), "/", version)
    if version >= (4, 3):  # Only the chart adds a pause for other programs' consumers.
        (receipts,) = (
            policy for policy in printed["policies"] if policy["pattern"] == "^receipts$"
        )
        receipts["definition"] |= PAUSE

    for section in ("queues", "exchanges", "bindings"):
        assert comparable(printed[section]) == comparable(declared[section])
    assert settings(printed["policies"]) == settings(declared["policies"])


def settings(policies: list[dict[str, Any]]) -> dict[str, Any]:
    """Return what the work queues and dead-letter queues obey, if no other policy matches them."""
    return {
        policy["pattern"]: (policy["apply-to"], policy["definition"])
        for policy in policies
        if ".delay." not in policy["name"]
    }


def test_each_existing_queue_gets_its_dead_letter_queue() -> None:
    done = program.run("definitions", "--existing", "orders", "--existing", "mail")

    found = json.loads(done.stdout)
    for section in ("queues", "policies"):
        assert {"orders.dead", "mail.dead"} <= {each["name"] for each in found[section]}


def test_existing_queue_gets_only_protected_queues_for_its_failed_messages() -> None:
    done = program.run("definitions", "--existing", "eu.orders")

    printed = json.loads(done.stdout)
    names = [*delay_queues("eu.orders"), "eu.orders.dead"]
    assert list(printed) == ["queues", "policies"]
    assert [queue["name"] for queue in printed["queues"]] == names
    assert [(each["name"], each["pattern"], each["priority"]) for each in printed["policies"]] == [
        (name, f"^{re.escape(name)}$", 1000) for name in names
    ]


@pytest.fixture
def vhost(broker: Broker) -> Iterator[str]:
    name = uuid4().hex
    broker.add_vhost(name)
    yield name
    broker.delete_vhost(name)


@pytest.mark.needs("broker")
def test_rabbitmq_imports_the_definitions_twice_and_applies_every_policy(
    broker: Broker, vhost: str, tmp_path: Path
) -> None:
    (tmp_path / "shop.py").write_text(SHOP)
    printed = program.run("definitions", "shop:app", "--vhost", vhost, PYTHONPATH=tmp_path)
    definitions = json.loads(printed.stdout)

    for _ in range(2):
        assert broker.ask("/api/definitions", "POST", definitions) == (204, "")

    def read(path: str) -> Any:
        return json.loads(broker.ask(f"/api/{path}")[1])

    queues = {each["name"]: each for each in read(f"queues/{vhost}?disable_stats=true")}
    assert {name: each["arguments"] for name, each in queues.items()} == {
        each["name"]: each["arguments"] for each in definitions["queues"]
    }
    for policy in definitions["policies"]:
        queue = queues[policy["name"].removesuffix(".fallback")]
        assert queue["effective_policy_definition"] == policy["definition"]

    url = broker.url(vhost=vhost)
    program.run("publish", "order.new", "x", "--exchange", "shop", MQ_URL=url)
    reject = {"MQ_QUEUE": "orders", "MQ_HANDLER": "trial:reject", "MQ_HEALTH_PORT": 0}
    program.run("run", MQ_URL=url, MQ_IDLE_EXIT=0.3, **reject)
    wait_until(lambda: "Reject" in program.run("dead", "list", "orders", MQ_URL=url).stdout)


@pytest.mark.parametrize(
    ("words", "error"),
    [
        (["trial:reject"], "this command needs an App"),
        ([], "is required"),
        (["shop:app", "--existing", "orders"], "not allowed with"),
        (["shop:app", "--rabbitmq", "3.12"], "Give 3.13 or later"),
        (["shop:app", "--rabbitmq", "latest"], "Give 3.13 or later"),
    ],
)
def test_function_or_unknown_version_prints_no_definitions(words: list[str], error: str) -> None:
    done = program.run("definitions", *words)

    assert (done.returncode, done.stdout) == (2, "")
    assert error in done.stderr


@pytest.mark.parametrize(
    ("queues", "error"),
    [(["q" * 250], "would exceed 255 bytes"), (["o", "o.delay.5s"], "'o' needs that name")],
    ids=["too long", "taken"],
)
def test_queue_that_cannot_have_its_delay_queues_is_refused(queues: list[str], error: str) -> None:
    def handle(body: bytes) -> None: ...

    app = App()
    for queue in queues:
        app.consumer(queue)(handle)

    with pytest.raises(ConfigError, match=error):
        app_definitions(app, "/", (4, 3))
