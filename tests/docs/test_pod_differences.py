"""The table in pods.md has every way in which the chart's pod restricts a custom image."""

from dataclasses import dataclass
from typing import Any

import pytest
import yaml

from chartproof import merge
from tests.chart.support.rendering import Render
from tests.chart.support.workers import pod
from tests.support.commands import inline_code
from tests.support.guide import read_page, section

CUSTOM_IMAGE = {
    "users": {"app": {"password": "secret"}},
    "consumer": {"framework": "none", "user": "app", "image": {"repository": "shop", "tag": "1"}},
}
# These fields take nothing from a program.
HARMLESS_IN_POD = {
    "serviceAccountName",
    "terminationGracePeriodSeconds",
    "initContainers",
    "volumes",
}
HARMLESS_IN_CONTAINER = {"name", "image", "envFrom", "volumeMounts", "requests.memory"}
# The pod has these fields only if the values add them.
ADDED = {"env", "sysctls"}
HARMLESS = HARMLESS_IN_POD | HARMLESS_IN_CONTAINER | ADDED
NESTED = ("securityContext", "resources")
# Kubernetes would add variables that RabbitMQ and our library mistake for settings.
WITHOUT_A_VALUE = {"enableServiceLinks"}


@dataclass(frozen=True)
class Row:
    """The fields that a row of the table names, and the worker's values that it offers."""

    fields: set[str]
    values: list[dict[str, Any]]


def read_rows() -> list[Row]:
    text = section(read_page("guides/chart/pods.md"), "How our pod differs from yours")
    _header, _rule, *lines = (line for line in text.splitlines() if line.startswith("|"))

    rows = []
    for line in lines:
        difference, _error, cure = line.strip("|").split("|")
        fields = {code for code in inline_code(difference) if code.replace(".", "").isalpha()}
        values = [yaml.safe_load(code) for code in inline_code(cure) if ": " in code]
        rows.append(Row(fields, values))
    return rows


ROWS = read_rows()


def pod_fields(render: Render, worker_values: dict[str, Any]) -> dict[str, Any]:
    """Return the fields of the consumer's pod and container, in one flat map."""
    spec = dict(pod(render(merge(CUSTOM_IMAGE, {"consumer": worker_values})), "consumer"))
    (container,) = spec.pop("containers")

    fields: dict[str, Any] = {}
    for name, value in [*spec.items(), *container.items()]:
        fields |= value if name in NESTED else {name: value}

    requests = fields.pop("requests")
    return fields | {f"requests.{name}": amount for name, amount in requests.items()}


def test_table_names_exactly_the_restricting_fields_of_the_pod(render: Render) -> None:
    named = {field for row in ROWS for field in row.fields}

    assert pod_fields(render, {}).keys() - HARMLESS == named


@pytest.mark.parametrize("row", ROWS, ids=lambda row: " ".join(sorted(row.fields)))
def test_values_of_a_row_change_each_of_its_fields_and_no_other_restriction(
    render: Render, row: Row
) -> None:
    default = pod_fields(render, {})

    all_changed = set()
    for values in row.values:
        fields = pod_fields(render, values)
        changed = {name for name in default | fields if fields.get(name) != default.get(name)}
        assert changed, values
        all_changed |= changed

    assert all_changed - HARMLESS == row.fields - WITHOUT_A_VALUE
