"""The parts of docs/guides/chart/from-bitnami.md that need no cluster."""

from __future__ import annotations

import json
import re
import subprocess
from pathlib import Path

import pytest

from tests.docs.conftest import REPOSITORY
from tests.docs.guide import read_files, read_page, section
from tests.support.broker import Broker
from tests.support.tools import JQ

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


@pytest.mark.slow
def test_filtered_export_of_rabbitmq_3_imports_every_durable_queue(tmp_path: Path) -> None:
    filtered = tmp_path / "filtered.json"
    filtered.write_bytes(
        subprocess.check_output([JQ.path(), read_files(PAGE)["filter.jq"], EXPORT])
    )

    with Broker() as broker:
        broker.ctl("import_definitions", str(filtered))
        imported = json.loads(broker.ctl("export_definitions", "-"))

    queues = {queue["name"] for queue in imported["queues"]}
    assert queues == {"local", "audit", "log", "orders", "mail"}
    assert [binding["destination"] for binding in imported["bindings"]] == ["orders"]
    assert [policy["definition"] for policy in imported["policies"]] == [{"max-length": 1000}]
