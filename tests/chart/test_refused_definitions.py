"""A broker that refuses what it is to declare: it runs all the same, and `helm test` tells."""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from chartproof.chart import Chart
from chartproof.cluster.processes.images import broker_image
from chartproof.release import Release
from chartproof.render import render
from tests.apps.worker_process import WORKERS
from tests.chart.pods import container
from tests.chart.refusals import faults
from tests.chart.running import ChartBroker
from tests.support.waiting import wait_until

OLD = {
    "queues": [
        {"name": "test", "vhost": "/", "durable": True, "auto_delete": False, "arguments": {}}
    ],
    "policies": [
        {
            "name": "ha-all",
            "vhost": "/",
            "pattern": ".*",
            "apply-to": "all",
            "definition": {"ha-mode": "all"},
        }
    ],
}
"""What a RabbitMQ of a series before 4 exports."""


class RestartedBroker(ChartBroker):
    """A broker whose container is started again when it ends, as Kubernetes does."""

    def takes(self, definitions: dict[str, Any]) -> bool:
        """Tell whether it imports definitions."""
        status, said = self.answer_to("admin", "admin", "definitions", "POST", definitions)
        assert status in {204, 400}, said
        return status == 204

    def start(self) -> None:
        try:
            super().start()
        except AssertionError:
            self._end(signal.SIGTERM)
            super().start()


@pytest.fixture(scope="module")
def words(chart: Chart) -> list[str]:
    """Give what `helm test` is told to verify."""
    return verification(chart)


def verification(chart: Chart) -> list[str]:
    pod = render(chart, VALUES).get("Pod", "test").body["spec"]
    found: list[str] = container(pod, "verify")["command"]
    return [*found, "--timeout", "5"]


VALUES = {
    "broker": {
        "definitions": {"existingSecret": "exported"},
        "plugins": ["rabbitmq_delayed_message_exchange"],
        "auth": {"password": "admin", "workerPassword": "worker"},
    },
    "users": {"crm": {"existingSecret": "crm-login"}},
    # As if that plugin had brought it.
    "policies": {"far": {"pattern": ".*", "definition": {"delayed-by": "all"}}},
}


@pytest.fixture(scope="module")
def broker(chart: Chart) -> Iterator[RestartedBroker]:
    exported = {"exported": {"definitions.json": json.dumps(OLD)}}
    with RestartedBroker(render(chart, VALUES), exported) as running:
        yield running


REFUSED: list[tuple[dict[str, Any], str]] = [
    ({"policies": {"a": {"pattern": ".*", "definition": {"ha-mode": "all"}}}}, "quorum"),
    ({"policies": {"a": {"pattern": ".*", "definition": {"max-lenght": 1}}}}, "max-length"),
    ({"policies": {"a": {"pattern": ".*", "definition": {"max-length": "5"}}}}, "without quotes"),
    ({"policies": {"a": {"pattern": ".*", "definition": {"max-age": "7d"}}}}, "7D"),
    ({"policies": {"a": {"pattern": ".*", "definition": {"overflow": "drop"}}}}, "drop-head"),
    ({"policies": {"a": {"pattern": ".*", "definition": {"expires": 0}}}}, "at least 1"),
    ({"policies": {"a": {"pattern": ".*", "definition": {"target-group-size": 0}}}}, "at least 1"),
    ({"policies": {"a": {"pattern": ".*", "definition": {"queue-version": 5}}}}, "at most 2"),
    (
        {"policies": {"a": {"pattern": ".*", "definition": {"stream-filter-size-bytes": 15}}}},
        "at least 16 and at most 255",
    ),
    (
        {"policies": {"a": {"pattern": ".*", "definition": {"delayed-retry-type": "all"}}}},
        "delayed-retry-min",
    ),
    (
        {"policies": {"a": {"pattern": ".*", "definition": {"federation-upstream-set": "all"}}}},
        "needs the plugin rabbitmq_federation: add it to broker.plugins",
    ),
    (
        {"policies": {"a": {"pattern": ".*", "definition": {"shards-per-node": 2}}}},
        "needs the plugin rabbitmq_sharding",
    ),
    (
        {"policies": {"a": {"pattern": ".*", "definition": {"queue-master-locator": "random"}}}},
        "queue-leader-locator",
    ),
    ({"policies": {"a": {"pattern": "*", "definition": {"max-length": 5}}}}, 'use ".*"'),
    (
        {"policies": {"a": {"pattern": "a(b", "definition": {"max-length": 5}}}},
        "not a valid regular",
    ),
    ({"policies": {"a": {"pattern": r"^[\w-.]+$", "definition": {"expires": 5}}}}, "dash last"),
    ({"users": {"a": {"permissions": {"/": {"read": "*"}}}}}, "users.a.permissions./.read"),
    ({"exchanges": {"a": {"type": "x-consistent-hash"}}}, "add it to broker.plugins"),
    ({"exchanges": {"a": {"type": "x-weighted"}}}, "x-local-random"),
    ({"queues": {"a": {"arguments": {"x-queue-mode": "lazy"}}}}, "it is for classic"),
    ({"queues": {"a": {"arguments": {"x-message-ttl": "5"}}}}, "without quotes"),
    ({"queues": {"a": {"arguments": {"x-expires": 0}}}}, "at least 1"),
    ({"queues": {"a": {"arguments": {"x-expires": 315360000001}}}}, "at most 315360000000"),
    ({"queues": {"a": {"arguments": {"x-message-ttl": 315360000001}}}}, "at most 315360000000"),
    ({"queues": {"a": {"arguments": {"x-quorum-initial-group-size": 0}}}}, "at least 1"),
    (
        {"queues": {"a": {"type": "classic", "arguments": {"x-max-priority": 256}}}},
        "at most 255",
    ),
    ({"queues": {"a": {"type": "classic", "arguments": {"x-queue-version": 3}}}}, "at most 2"),
    ({"queues": {"a": {"type": "stream", "arguments": {"x-initial-cluster-size": 0}}}}, "least 1"),
    (
        {"queues": {"a": {"arguments": {"x-dead-letter-routing-key": "b"}}}},
        "x-dead-letter-exchange",
    ),
    (
        {"bindings": [{"source": "amq.match", "destination": "test", "arguments": {"x-match": 1}}]},
        "x-match is 1",
    ),
]


@pytest.mark.parametrize(("values", "way_out"), REFUSED, ids=str)
def test_what_the_broker_refuses_the_render_refuses(
    render: Callable[..., Release], values: dict[str, Any], way_out: str
) -> None:
    (fault,) = faults(render, values)
    assert way_out in fault


@pytest.mark.needs("broker")
def test_the_settings_that_the_render_knows_are_those_of_the_broker(chart: Chart) -> None:
    listed = yaml.safe_load((chart.path / "files/broker/definitions.yaml").read_text())["settings"]
    (programs,) = (it.source for it in broker_image().mounts if it.target == "/usr")
    written = "\n".join(path.read_text() for path in Path(programs).rglob("priv/schema/*.schema"))
    found = re.findall(r'^\s*(?:\{mapping,|\[\{prefix,|.*\{alias,)\s*"(\w+)', written, re.M)
    # Its plugin is not in the official image.
    assert listed == sorted({*found} - {"aws"})


@pytest.mark.needs("broker")
def test_the_broker_refuses_what_the_render_refuses(broker: RestartedBroker) -> None:
    taken = [values for values, _ in REFUSED if broker.takes(refused_definitions(values))]
    assert taken == []


def refused_definitions(values: dict[str, Any]) -> dict[str, Any]:
    """Write values as RabbitMQ's definitions, without the chart, which refuses them."""
    found: dict[str, list[Any]] = {}
    for kind, entries in values.items():
        for name, entry in enumerate(entries) if kind == "bindings" else entries.items():
            common = {"name": name, "vhost": "/", "durable": True, "auto_delete": False}
            arguments = {"arguments": entry.get("arguments", {})}
            match kind:
                case "policies":
                    written = {**entry, "name": name, "vhost": "/", "apply-to": "all"}
                case "users":
                    written = {"name": name, "password": "a", "tags": []}
                    found["permissions"] = [
                        {"user": name, "vhost": vhost, "configure": "", "write": "", **may}
                        for vhost, may in entry["permissions"].items()
                    ]
                case "queues":
                    type_ = entry.get("type", "quorum")
                    arguments["arguments"] = {"x-queue-type": type_, **entry["arguments"]}
                    written = {**common, **arguments}
                case "exchanges":
                    written = {**common, **entry, **arguments, "internal": False}
                case _:
                    place = {"vhost": "/", "destination_type": "queue", "routing_key": ""}
                    written = {**place, **entry}
            found.setdefault(kind, []).append(written)
    return found


@pytest.mark.parametrize(
    "pattern",
    [
        r"^(?!amq\.).*",
        r"^a(?<=a)b$",
        r"^[\w-]+\.dead$",
        r"^[a-z]\d-[\w\-.]\[\d-a",
        "^a{2,5000}$",
        r"(a)\1",
        "a*+b",
        "(?i)orders",
        "(?<name>a)",
        "^$",
        "a|",
    ],
)
def test_a_pattern_may_be_any_that_the_broker_knows(
    render: Callable[..., Release], pattern: str
) -> None:
    policy = {"pattern": pattern, "definition": {"max-length": 5}}
    assert render({"policies": {"a": policy}}).manifests


@pytest.mark.parametrize(
    "definition",
    [
        {"expires": 1, "queue-version": 2, "stream-filter-size-bytes": 255},
        {"delivery-limit": -1, "stream-filter-size-bytes": 16, "max-length": 0},
        {"stream-max-segment-size-bytes": 3000000000},
    ],
)
def test_a_number_may_be_the_least_or_the_most_that_the_broker_takes(
    render: Callable[..., Release], definition: dict[str, int]
) -> None:
    assert render({"policies": {"a": {"pattern": ".*", "definition": definition}}}).manifests


def test_an_exchange_of_a_plugin_that_is_enabled_is_declared(
    render: Callable[..., Release],
) -> None:
    values = {
        "broker": {"plugins": ["rabbitmq_consistent_hash_exchange"]},
        "exchanges": {"shards": {"type": "x-consistent-hash"}},
        "bindings": [{"source": "shards", "destination": "test", "routingKey": "2"}],
    }
    assert render(values).manifests
    values["bindings"] = [{"source": "shards", "destination": "test", "routingKey": "all"}]
    (fault,) = faults(render, values)
    assert 'bindings[0].routingKey is "all"' in fault


@pytest.mark.parametrize("plugin", ["rabbitmq_federation", "rabbitmq_exchange_federation"])
def test_a_policy_may_have_settings_of_a_plugin_that_is_enabled(
    render: Callable[..., Release], plugin: str
) -> None:
    policy = {"pattern": ".*", "definition": {"federation-upstream-set": "all"}}
    assert render({"policies": {"a": policy}, "broker": {"plugins": [plugin]}}).manifests


def test_an_argument_that_makes_the_import_skip_its_queue_is_refused(
    render: Callable[..., Release],
) -> None:
    queue = {"type": "classic", "arguments": {"x-queue-master-locator": "min-masters"}}
    (fault,) = faults(render, {"queues": {"a": queue}})
    assert fault.endswith("use x-queue-leader-locator")


def test_settings_of_another_series_are_left_to_it(render: Callable[..., Release]) -> None:
    mirrored = {"ha-all": {"pattern": ".*", "definition": {"ha-mode": "all"}}}
    old = {"image": {"tag": "3.13.7-management"}}
    assert render({"policies": mirrored, "broker": old}).manifests
    (fault,) = faults(render, {"policies": mirrored, "broker": {"image": {"tag": "4.2.1"}}})
    assert "RabbitMQ 4 has no mirrored queues" in fault


def verified(broker: ChartBroker, words: list[str], login: Path) -> str:
    """Run what `helm test` runs before this broker; return what it says."""
    (login / "password").write_text("admin")
    words = [*words]
    words[0] = str(WORKERS)
    words[words.index("--management") + 1] = f"http://127.0.0.1:{broker.management_port}"
    words[words.index("--credentials-dir") + 1] = str(login)
    env = {**os.environ, "MQ_URL": broker.url("worker", "worker"), "MQ_QUEUE": "test"}
    return subprocess.run(words, env=env, capture_output=True, text=True).stdout


@pytest.mark.needs("broker")
def test_a_broker_serves_without_what_it_refuses_and_helm_test_says_what(
    broker: ChartBroker, words: list[str], tmp_path: Path
) -> None:
    wait_until(lambda: "the broker rejected" in verified(broker, words, tmp_path))
    said = verified(broker, words, tmp_path)
    assert "definitions.json" in said
    assert "delayed-by" in said
    assert "ha-mode" in said
    assert "skipped user crm" in said
    assert "is missing rabbitmq_delayed_message_exchange" in said
    # A refused policy takes neither the queues with it nor their limits.
    queues = json.loads(broker.ctl("--formatter=json", "list_queues", "name", "policy"))
    assert {"name": "test", "policy": "test"} in queues
