"""Waivers hide only the findings that they match, and unused ones are reported."""

import json
import shutil
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from chartproof import Chart
from chartproof.chart.config.cases import Case
from chartproof.errors import InputError
from chartproof.lint.baseline import Baseline
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.run import LintOptions, lint_with_waivers
from chartproof.lint.waivers import (
    Triage,
    Waived,
    Waiver,
    apply_waivers,
    check_rules,
    report_unused,
    waivers_of,
)
from tests.support.charts import CHARTS
from tests.support.command_line import runner

KEY = "reference-names-a-key"
FINDING = Finding(
    "no such key",
    rule=KEY,
    template="chart/templates/web.yaml",
    object="Deployment/demo-web",
    field="spec.containers[web].env[TOKEN]",
    cases=("defaults", "ha"),
)
FILE = Path("chart/chartproof.yaml")


def waiver(**patterns: Any) -> Waiver:
    return Waiver(KEY, "known", **patterns)


@pytest.mark.parametrize(
    "patterns",
    [
        {},
        {"object": "Deployment/demo-web"},
        {"object": "Deployment/*"},
        {"object": "*/demo-we?"},
        {"field": "spec.containers[web].env[TOKEN]"},
        {"field": "spec.containers[*].env[*]"},
        {"object": "Deployment/*", "field": "spec.*", "case": "*"},
    ],
    ids=str,
)
def test_waiver_applies_if_all_its_patterns_match(patterns: dict[str, str]) -> None:
    result = apply_waivers([FINDING], [waiver(**patterns)])
    assert result == Triage([], [Waived(FINDING, "known")], [])


@pytest.mark.parametrize(
    "patterns",
    [
        {"object": "Deployment/demo"},
        {"object": "deployment/demo-web"},
        {"field": "spec.containers[w]*"},
        {"field": "env[TOKEN]"},
        {"case": "tls"},
        {"object": "Deployment/*", "field": "metadata.*"},
    ],
    ids=str,
)
def test_waiver_with_unmatched_pattern_is_unused(patterns: dict[str, str]) -> None:
    one = waiver(**patterns)
    assert apply_waivers([FINDING], [one]) == Triage([FINDING], [], [one])


def test_waiver_for_another_rule_is_unused() -> None:
    other = Waiver("value-is-read", "known")
    assert apply_waivers([FINDING], [other]) == Triage([FINDING], [], [other])


def test_finding_waived_in_one_case_remains_for_the_others() -> None:
    (kept,), (waived,), unused = apply_waivers([FINDING], [waiver(case="ha")])
    assert (kept.cases, kept.message) == (("defaults",), FINDING.message)
    assert (waived.finding.cases, waived.reason) == (("ha",), "known")
    assert unused == []


def test_two_waivers_can_share_the_cases_of_a_finding() -> None:
    one, other = waiver(case="ha"), Waiver(KEY, "see above", case="def*")
    result = apply_waivers([FINDING], [one, other])
    assert result.kept == []
    assert [(it.finding.cases, it.reason) for it in result.waived] == [
        (("ha",), "known"),
        (("defaults",), "see above"),
    ]


def test_baseline_entry_hides_only_one_of_two_similar_findings(tmp_path: Path) -> None:
    # An entry leaves out numbers, so both findings match the same entry.
    old = replace(FINDING, message="no container has the port 80")
    new = replace(FINDING, message="no container has the port 443")
    baseline = Baseline(tmp_path)
    baseline.record(tmp_path / "chart", [old])

    assert baseline.split(tmp_path / "chart", [old, new]) == ([new], [old])


def test_overlapping_waiver_counts_as_used() -> None:
    result = apply_waivers([FINDING], [waiver(), waiver(object="Deployment/*")])
    assert len(result.waived) == 1
    assert result.unused == []


def test_waiver_for_unknown_rule_is_refused_with_a_suggestion() -> None:
    typo = Waiver("reference-name-a-key", "known", line=4)
    with pytest.raises(InputError) as caught:
        check_rules([waiver(), typo], [KEY, "value-is-read"], FILE)
    assert str(caught.value) == (
        f"{FILE}:4: no rule 'reference-name-a-key', did you mean reference-names-a-key?"
    )


@pytest.mark.parametrize(
    ("unused", "message", "hint"),
    [
        (
            Waiver("value-is-read", "known", object="Pod/*", line=3),
            "unused waiver: value-is-read finds nothing any more",
            None,
        ),
        (
            waiver(object="Deployment/demo-wbe", case="ha"),
            f"unused waiver: {KEY} finds nothing with object Deployment/demo-wbe, case ha",
            "Deployment/demo-web",
        ),
        (
            waiver(object="Deployment/demo-web", field="spec.containers[web].env[TOKNE]"),
            f"unused waiver: {KEY} finds nothing with object Deployment/demo-web, "
            "field spec.containers[web].env[TOKNE]",
            "spec.containers[web].env[TOKEN]",
        ),
        (
            waiver(case="default"),
            f"unused waiver: {KEY} finds nothing with case default",
            "defaults",
        ),
    ],
    ids=["rule", "object", "field", "case"],
)
def test_unused_waiver_is_reported_with_a_suggestion(
    unused: Waiver, message: str, hint: str | None
) -> None:
    (found,) = report_unused([unused], [FINDING], FILE)
    assert (found.rule, found.severity) == ("waiver-is-used", Severity.WARNING)
    assert (found.template, found.line) == (str(FILE), unused.line)
    assert (found.message, found.hint) == (message, hint)


def test_unused_waiver_is_not_reported_if_its_rule_skipped_checks() -> None:
    note = Finding("left out 3 to save time", Severity.NOTE, rule=KEY)
    assert list(report_unused([waiver(case="tls")], [FINDING, note], FILE)) == []


def test_waivers_are_read_with_their_line_numbers(tmp_path: Path) -> None:
    text = """waivers:
- {rule: value-is-read, reason: kept for others}
- rule: text-is-filled-in
  object: Secret/a
  field: data.*
  case: ha
  reason: on purpose
"""
    (tmp_path / "chartproof.yaml").write_text(text)
    assert waivers_of(tmp_path) == (
        Waiver("value-is-read", "kept for others", line=2),
        Waiver("text-is-filled-in", "on purpose", "Secret/a", "data.*", "ha", line=3),
    )


def test_a_waiver_without_a_reason_is_refused(tmp_path: Path) -> None:
    (tmp_path / "chartproof.yaml").write_text("waivers: [{rule: a}]\n")
    message = r"yaml:1: waivers\[0\]: lacks reason: a waiver needs a rule and a reason$"
    with pytest.raises(InputError, match=message):
        waivers_of(tmp_path)


@pytest.fixture
def chart_with_waivers(tmp_path: Path) -> Callable[[str], Chart]:
    """Return a function that loads a faulty chart with the given waivers."""
    folder = shutil.copytree(CHARTS / "rules" / KEY / "bad", tmp_path / "chart")

    def chart_with_waivers(waivers: str) -> Chart:
        (folder / "chartproof.yaml").write_text(f"waivers:\n{waivers}")
        return Chart.load(folder)

    return chart_with_waivers


def test_lint_separates_waived_findings(chart_with_waivers: Callable[[str], Chart]) -> None:
    chart = chart_with_waivers(f"- {{rule: {KEY}, object: Pod/*, reason: made by hand}}\n")
    result = lint_with_waivers(chart, [Case("defaults")])
    waived = {finding.object for finding, _ in result.waived}
    assert {reason for _, reason in result.waived} == {"made by hand"}
    assert waived == {"Pod/release-name-environment", "Pod/release-name-volumes"}
    kept = {finding.object for finding in result.kept if finding.rule == KEY}
    assert not kept & waived
    assert "Ingress/release-name" in kept


def test_unused_waiver_is_reported_only_when_all_cases_run(
    chart_with_waivers: Callable[[str], Chart],
) -> None:
    chart = chart_with_waivers(
        f"- {{rule: {KEY}, reason: all}}\n- {{rule: yaml-key-is-unique, reason: old}}\n"
    )
    for has_all_cases in (True, False):
        result = lint_with_waivers(
            chart, [Case("defaults")], LintOptions(generates_cases=has_all_cases)
        )
        found = [finding for finding in result.kept if finding.rule == "waiver-is-used"]
        assert [finding.line for finding in found] == [3] * has_all_cases


def test_unused_waiver_warning_is_sorted_among_the_findings(
    chart_with_waivers: Callable[[str], Chart],
) -> None:
    chart = chart_with_waivers("- {rule: yaml-key-is-unique, reason: old}\n")
    result = lint_with_waivers(chart, [Case("defaults")])
    weights = [list(Severity).index(finding.severity) for finding in result.kept]
    assert weights == sorted(weights)
    assert set(weights) == {0, 1, 2}


def test_lint_refuses_a_waiver_of_an_unknown_rule(
    chart_with_waivers: Callable[[str], Chart],
) -> None:
    chart = chart_with_waivers("- {rule: helm-lnt, reason: no icon}\n")
    with pytest.raises(InputError, match=r"chartproof\.yaml:2: .*did you mean helm-lint\?$"):
        lint_with_waivers(chart, [Case("defaults")])


def test_helm_lint_finding_can_be_waived(chart_with_waivers: Callable[[str], Chart]) -> None:
    chart = chart_with_waivers("- {rule: helm-lint, reason: no icon}\n")
    result = lint_with_waivers(chart, [Case("defaults")])
    assert {finding.rule for finding, _ in result.waived} == {"helm-lint"}
    assert "helm-lint" not in {finding.rule for finding in result.kept}


def test_command_passes_if_every_error_is_waived(
    chart_with_waivers: Callable[[str], Chart],
    capsys: pytest.CaptureFixture[str],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    run = runner(monkeypatch, capsys, "lint")
    chart = chart_with_waivers(f"- {{rule: {KEY}, reason: made by hand}}\n")
    found = lint_with_waivers(chart, [Case("defaults")])
    others = {finding.rule for finding in found.kept if finding.severity is Severity.ERROR}
    more = "".join(f"- {{rule: {rule}, reason: not today}}\n" for rule in sorted(others))
    chart = chart_with_waivers(f"- {{rule: {KEY}, reason: made by hand}}\n{more}")
    code, out, _ = run(chart.path)
    assert code == 0
    assert f"[{KEY}]" not in out
    assert " waived in 1 case: defaults\n" in out
    reasons = {one["waived"] for one in json.loads(run(chart.path, "--output", "json").out)}
    assert {None, "made by hand"} <= reasons
