"""What every rule must do: report its bad chart, pass its good one, and never crash."""

import copy
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from chartproof import yamlio
from chartproof.chart.release import Release
from chartproof.chart.render import render
from chartproof.lint.rules import RULES
from chartproof.paths import FieldPath, dig
from tests.support.charts import CHARTS, chart
from tests.support.findings import found

FIXTURES = {folder.name for folder in CHARTS.glob("rules/*")}


@pytest.mark.parametrize("rule", RULES)
def test_rule_reports_its_bad_chart_and_passes_its_good_one(rule: str) -> None:
    assert rule in FIXTURES
    assert len(RULES[rule].documentation.splitlines()) > 2
    bad, good = found(rule, f"{rule}/bad"), found(rule, f"{rule}/good")
    assert bad
    assert [finding for finding in good if finding.severity != "note"] == []
    severities = {finding.severity for finding in (*bad, *good)}
    assert {RULES[rule].severities[0]} <= severities <= set(RULES[rule].severities)
    for finding in bad:
        assert finding.rule == rule
        assert Path(finding.template).is_file()
        assert Path(finding.template).is_relative_to(CHARTS / "rules" / rule / "bad")


def paths(body: object, above: FieldPath = ()) -> Iterator[FieldPath]:
    """Yield the path of every field and item in an object."""
    steps: Iterable[tuple[str | int, object]] = body.items() if isinstance(body, dict) else []
    steps = enumerate(body) if isinstance(body, list) else steps
    for step, inner in steps:
        yield (*above, step)
        yield from paths(inner, (*above, step))


def nodes() -> st.SearchStrategy[tuple[Release, int, FieldPath]]:
    """Choose any field of any object in the bad charts."""
    releases = [render(chart(f"rules/{rule}/bad")) for rule in RULES]
    places = [
        (release, position, path)
        for release in releases
        for position, manifest in enumerate(release.manifests)
        for path in paths(manifest.body)
    ]
    return st.integers(0, len(places) - 1).map(lambda at: places[at])


ODDITIES: list[object] = [None, 7, True, "text", "http://a:1", [], [None], {}, {"a": None}, [{}]]


@pytest.mark.filterwarnings("ignore:Generating overly large repr")  # it buries the rule's error
@settings(deadline=None)  # rules render again, which takes long on a busy machine
@given(st.deferred(nodes), st.sampled_from(ODDITIES))
def test_no_oddly_shaped_object_makes_a_rule_fail(
    node: tuple[Release, int, FieldPath], oddity: object
) -> None:
    release, position, path = node
    bodies = [copy.deepcopy(manifest.body) for manifest in release.manifests]
    dig(bodies[position], *path[:-1])[path[-1]] = oddity
    documents = tuple(
        replace(manifest, text=yamlio.dump(body))
        for manifest, body in zip(release.manifests, bodies, strict=True)
    )
    for rule in RULES.values():
        for finding in rule.findings(replace(release, documents=documents)):
            assert finding.message
