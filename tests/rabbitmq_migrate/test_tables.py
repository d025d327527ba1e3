"""Every row of every table. rows/ holds old values, and what they must become."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from chartproof import Chart, load_values, yamlio
from chartproof.chart.values import merge
from chartproof.paths import dig
from rabbitmq_migrate.table import load
from rabbitmq_migrate.values import CHARTS, convert, translate

SOURCES = (*CHARTS, "operator")
TABLES = (*SOURCES, "charts", "config")
RELAXED = "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true\n"
BASE = {
    "broker": {
        "auth": {"username": "chart-admin"},
        "extraConfig": RELAXED,
        "resources": {"limits": {"memory": "1Gi"}},
    },
    "producer": {"enabled": False},
    "consumer": {"enabled": False},
}


def examples(table: str) -> Any:
    return yamlio.load((Path(__file__).parent / f"rows/{table}.yaml").read_text())


@pytest.mark.parametrize("name", TABLES)
def test_old_values_become_values_that_the_chart_accepts(chart: Chart, name: str) -> None:
    for example in examples(name):
        report = convert(example["old"], chart, name if name in SOURCES else "bitnami")
        assert report.document == merge(BASE, example["new"])
        assert report.errors == []


@pytest.mark.parametrize("name", TABLES)
def test_every_row_carries_a_value_of_an_example(chart: Chart, name: str) -> None:
    table, carried = load(name), set()
    for example in examples(name) + (examples("charts") if name in CHARTS else []):
        draft = translate(example["old"], table if name in SOURCES else load("bitnami"), chart)
        for given in set(draft.given) - draft.left_out.keys():
            value = given.removeprefix("extraConfiguration[").removesuffix("]")
            carried |= {value, table.row(tuple(value.split(".")))}
    assert {*table.renames, *table.fixed} - carried == set()


@pytest.mark.parametrize("name", SOURCES)
def test_every_default_matters_to_an_example(chart: Chart, name: str) -> None:
    table = load(name)
    for row in table.defaults:
        without = replace(table, defaults={**table.defaults, row: None})
        assert any(
            translate(it["old"], without, chart).values != merge(BASE, it["new"])
            for it in examples(name)
        ), row


@pytest.mark.parametrize("name", CHARTS)
def test_disabled_section_is_ignored(chart: Chart, name: str) -> None:
    table = load(name)
    on = [f"{it}.enabled=true" for it in table.switches]
    for row in table.switches:
        for enabled in (True, False):
            old = load_values(sets=[*on, f"{row}.enabled={enabled},{row}.other=1"])
            assert (f"{row}.other" in translate(old, table, chart).given) == enabled


@pytest.mark.parametrize("name", SOURCES)
def test_every_value_without_a_counterpart_gets_its_note(chart: Chart, name: str) -> None:
    table = replace(load(name), switches=[])
    for row, note in table.notes.items():
        assert translate(load_values(sets=[f"{row}=other"]), table, chart).left_out == {row: note}


def test_every_setting_that_the_chart_manages_is_removed_with_its_note(chart: Chart) -> None:
    notes = load("config").notes
    old = {"extraConfiguration": "\n".join(f"{row} = 1" for row in notes)}
    draft = translate(old, load("bitnami"), chart)
    assert draft.left_out == {f"extraConfiguration[{row}]": it for row, it in notes.items()}
    assert draft.values == BASE


@pytest.mark.parametrize("name", TABLES)
def test_notes_name_only_values_that_the_chart_has(chart: Chart, name: str) -> None:
    values = load_values([chart.path / "values.yaml"])  # Helm drops the null ones.
    for note in load(name).notes.values():
        _, here = note.split("; ")
        for value in re.findall(rf"\b(?:{'|'.join(chart.values)})(?:\.\w+)+", here):
            *parents, key = value.split(".")
            assert key in dig(values, *parents), note
