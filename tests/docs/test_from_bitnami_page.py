"""The parts of docs/guides/chart/from-bitnami.md that need no cluster."""

import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.docs.conftest import REPOSITORY
from tests.support.broker import Broker
from tests.support.guide import read_files, read_page, section
from tests.support.tools import JQ
from tests.support.waiting import wait_until

PAGE = "guides/chart/from-bitnami.md"
EXPORT = Path(__file__).parent / "samples/rabbitmq-3.13-export.json"


def test_our_values_in_the_table_exist_in_the_schema() -> None:
    schema = json.loads((REPOSITORY / "chart/values.schema.json").read_text("utf-8"))
    table = section(read_page(PAGE), "Values")
    cells = [row.split("|")[2] for row in table.splitlines() if row.startswith("|")]
    paths = re.findall(r"`(.+?)`", "".join(cells))
    assert paths

    for path in paths:
        parent = schema
        for key in path.split("."):
            assert key in parent["properties"], path
            parent = parent["properties"][key]


class ShovelBroker(Broker):
    plugins = (*Broker.plugins, "rabbitmq_shovel")

    def run_script(self, script: str, *arguments: str) -> None:
        """Run a shell script in which `kubectl exec POD -- COMMAND` reaches this broker."""
        kubectl = 'kubectl() { shift 3; "$@"; }'
        command = ["sh", "-c", f"{kubectl}\n{script}", "sh", *arguments]
        subprocess.run(command, env=self._node.environment, check=True)


@pytest.fixture(scope="module")
def broker() -> Iterator[ShovelBroker]:
    with ShovelBroker() as running:
        yield running


@pytest.mark.slow
def test_filtered_export_of_rabbitmq_3_imports_every_durable_queue(
    broker: ShovelBroker, tmp_path: Path
) -> None:
    filtered = tmp_path / "filtered.json"
    filtered.write_bytes(
        subprocess.check_output([JQ.path(), read_files(PAGE)["filter.jq"], EXPORT])
    )

    broker.ctl("import_definitions", str(filtered))
    imported = json.loads(broker.ctl("export_definitions", "-"))

    queues = {queue["name"] for queue in imported["queues"]}
    assert queues == {"local", "audit", "log", "orders", "mail"}
    assert [binding["destination"] for binding in imported["bindings"]] == ["orders"]
    assert [policy["definition"] for policy in imported["policies"]] == [{"max-length": 1000}]


@pytest.mark.slow
def test_shovel_script_moves_every_message_in_order(broker: ShovelBroker) -> None:
    bodies = [str(number).encode() for number in range(100)]
    broker.declare("old", x_queue_type="classic")
    broker.declare("new", x_queue_type="quorum")
    with broker.channel() as channel:
        for body in bodies:
            channel.basic_publish("", "old", body)

    broker.run_script(read_files(PAGE)["shovel.sh"], "amqp://", "old", "amqp://", "new")

    wait_until(lambda: broker.depth("new") == len(bodies), every_s=0.2)
    with broker.channel() as channel:
        assert [channel.basic_get("new", auto_ack=True)[2] for _ in bodies] == bodies
    broker.ctl("clear_parameter", "shovel", "old")
    broker.delete("old")
    broker.delete("new")
