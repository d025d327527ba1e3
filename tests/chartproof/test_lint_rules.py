"""What every rule must do: be documented, pass valid charts, and never crash."""

import copy
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chartproof import Chart, RenderOptions, yamlio
from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.release import Release
from chartproof.chart.rendering.render import render
from chartproof.lint.explanations import examples
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.rules import RULES
from chartproof.lint.values.context import LintContext
from chartproof.paths import FieldPath, dig
from scripts.rules_page import PAGE, page
from tests.support.charts import CHARTS, chart
from tests.support.findings import found
from tests.support.inline import write_chart

EXAMPLES = examples()


def errors_and_warnings(findings: Iterable[Finding]) -> list[Finding]:
    return [finding for finding in findings if finding.severity is not Severity.NOTE]


def test_every_rule_has_an_example_and_says_why_it_matters() -> None:
    assert set(EXAMPLES) == set(RULES)
    assert [rule.id for rule in RULES.values() if "\n\n" not in rule.documentation] == []


def test_rules_page_matches_make_docs() -> None:
    assert PAGE.read_text() == page(), "run: make docs"


@pytest.mark.parametrize("rule", EXAMPLES)
def test_example_has_one_finding_that_its_fix_removes(rule: str, tmp_path: Path) -> None:
    def check(folder: str, files: dict[str, str], values: dict[str, Any]) -> list[Finding]:
        example = write_chart(tmp_path / folder, files)
        context = LintContext(example, [Case("example", inline=values), *example.cases()])
        return [
            *RULES[rule].findings(render(example, values)),
            *RULES[rule].findings_of_chart(context),
        ]

    files, mistake, fix = (EXAMPLES[rule][key] for key in ("files", "was", "is"))
    assert sum(text.count(mistake) for text in files.values()) == 1

    (finding,) = check("bad", files, {})
    assert finding.rule == rule
    assert finding.severity in RULES[rule].severities
    assert Path(finding.template) in (tmp_path / "bad").rglob("*.*")

    fixed = {name: text.replace(mistake, fix) for name, text in files.items()}
    assert errors_and_warnings(check("good", fixed, EXAMPLES[rule].get("fixed_values", {}))) == []


@pytest.mark.parametrize("rule", sorted(good.parent.name for good in CHARTS.glob("rules/*/good")))
def test_rule_raises_no_false_alarm_on_its_good_chart(rule: str) -> None:
    assert errors_and_warnings(found(rule, f"{rule}/good")) == []


@pytest.mark.parametrize("name", ["valid-shop", "valid-clinic"])
def test_no_rule_raises_a_false_alarm_on_a_large_chart(name: str) -> None:
    release = render(chart(name), options=RenderOptions(release="prod", namespace="sales"))

    findings = [finding for rule in RULES.values() for finding in rule.findings(release)]

    assert errors_and_warnings(findings) == []


def paths(body: object, above: FieldPath = ()) -> Iterator[FieldPath]:
    """Yield the path of every field and item in an object."""
    steps: Iterable[tuple[str | int, object]] = body.items() if isinstance(body, dict) else []
    steps = enumerate(body) if isinstance(body, list) else steps
    for step, inner in steps:
        yield (*above, step)
        yield from paths(inner, (*above, step))


def nodes() -> st.SearchStrategy[tuple[Release, int, FieldPath]]:
    """Choose any field of any object in the charts under rules/*/bad."""
    releases = [render(Chart.load(folder)) for folder in sorted(CHARTS.glob("rules/*/bad"))]
    places = [
        (release, position, path)
        for release in releases
        for position, manifest in enumerate(release.manifests)
        for path in paths(manifest.body)
    ]
    return st.integers(0, len(places) - 1).map(lambda at: places[at])


ODD_VALUES: list[object] = [None, 7, True, "text", "http://a:1", [], [None], {}, {"a": None}, [{}]]


# Hypothesis's warning about a large example would bury the rule's own error.
@pytest.mark.filterwarnings("ignore:Generating overly large repr")
@given(st.deferred(nodes), st.sampled_from(ODD_VALUES))
@pytest.mark.slow
def test_no_oddly_shaped_object_makes_a_rule_fail(
    node: tuple[Release, int, FieldPath], odd_value: object
) -> None:
    release, position, path = node
    bodies = [copy.deepcopy(manifest.body) for manifest in release.manifests]
    dig(bodies[position], *path[:-1])[path[-1]] = odd_value
    documents = tuple(
        replace(manifest, text=yamlio.dump(body))
        for manifest, body in zip(release.manifests, bodies, strict=True)
    )
    for rule in RULES.values():
        for finding in rule.findings(replace(release, documents=documents)):
            assert finding.message
