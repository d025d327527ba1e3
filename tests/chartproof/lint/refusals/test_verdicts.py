"""Without a cluster, lint reports exactly the objects that verdicts.yaml marks as refused."""

from dataclasses import replace
from pathlib import Path

import pytest

from chartproof.chart.rendering.render import render
from chartproof.lint.extra_crds import read_crds
from chartproof.lint.rules import RULES
from tests.chartproof.lint.refusals.verdicts import ROWS, WIDGETS, Row, write_table

VALIDATING = (
    "custom-resource-fits-its-crd",
    "name-fits-its-limits",
    "object-fits-its-schema",
    "object-is-valid",
    "pod-is-valid",
    "quantity-is-valid",
)


@pytest.fixture(scope="module")
def messages(tmp_path_factory: pytest.TempPathFactory) -> dict[str, list[str]]:
    """Return the findings' messages for each row of verdicts.yaml."""
    chart = write_table(tmp_path_factory.mktemp("table"))
    release = render(replace(chart, extra_crds=tuple(read_crds(WIDGETS))))
    found: dict[str, list[str]] = {row.name: [] for row in ROWS}
    for rule in VALIDATING:
        for finding in RULES[rule].findings(release):
            found[Path(finding.template).stem].append(finding.message)
    return found


@pytest.mark.parametrize("row", ROWS, ids=lambda row: row.name)
def test_offline_verdict_matches_the_api_server(row: Row, messages: dict[str, list[str]]) -> None:
    assert len(messages[row.name]) == int(row.is_refused), (row.change, messages[row.name])
