"""The table of features: what it names is there."""

from __future__ import annotations

import re
from pathlib import Path

import yaml

REPOSITORY = Path(__file__).parents[2]
PAGE = REPOSITORY / "docs/chart/features.md"
TEXT = PAGE.read_text()
ROWS = [line for line in TEXT.splitlines() if re.match(r"\| [^|\s-]", line)]
VALUES = sorted(set(re.findall(r"\[`([^`]+)`\]\((\.\./[^)]+)\)", TEXT)))
ANCHORS = set(re.findall(r'<a id="([^"]+)">', (REPOSITORY / "chart/README.md").read_text()))
TRAPS = PAGE.with_name("reconciler.md").read_text()
TESTS = sorted(set(re.findall(r'\[test\]\(\.\./([^ ]+) "(\w+)"\)', TEXT + TRAPS)))


def test_each_value_is_one_of_the_charts_and_leads_to_its_description() -> None:
    given = yaml.safe_load((REPOSITORY / "chart" / "values.yaml").read_text())
    assert len(VALUES) > 50
    for path, link in VALUES:
        assert link == f"../../chart/README.md#values.{path}"
        assert f"values.{path}" in ANCHORS
        values = given
        for key in path.split("."):
            assert key in values, f"{path}: no {key}; there are {', '.join(values)}"
            values = values[key]


def test_each_test_is_in_its_file() -> None:
    assert len(TESTS) > 50
    for file, name in TESTS:
        text = (REPOSITORY / file).read_text()
        assert re.search(rf"^ *def {name}\(", text, re.M), f"{file} has no {name}"


def test_every_row_leads_to_a_test() -> None:
    assert len(ROWS) > 60
    assert [row for row in ROWS if not re.search(r'\[test\]\([^)]+ "test_\w+"\)', row)] == []


def test_every_row_has_a_cell_for_each_column() -> None:
    headings = [line for line in TEXT.splitlines() if line.startswith("| |")]
    assert headings
    for line in ROWS:
        assert line.count("|") in {heading.count("|") for heading in headings}, line


def test_each_fault_that_is_told_of_is_tried() -> None:
    faults = re.findall(
        r"^\| (?!fault)([a-z ]+) [(|]", (REPOSITORY / "docs/workers/faults.md").read_text(), re.M
    )
    tests = "".join(
        it.read_text() for it in (REPOSITORY / "tests/rabbitmq_workers/faults").glob("test_*.py")
    )
    tried = re.findall(r"^def test_(\w+)\(", tests, re.M)
    assert {it.replace(" ", "_") for it in faults} == {*tried}
