"""Every finding id has documentation, which `lint --explain` prints."""

import pytest

from chartproof.chart.config.cases import Case
from chartproof.cli.lint import explain
from chartproof.lint.explanations import EXPLAINED
from chartproof.lint.findings import Severity
from chartproof.lint.rules import RULES
from tests.chartproof.lint.unwaived import lint
from tests.support.charts import chart


def test_severities_are_listed_worst_first() -> None:
    for check in EXPLAINED.values():
        assert list(check.severities) == sorted(check.severities, key=list(Severity).index), (
            check.id
        )


def test_findings_outside_rule_modules_have_explanations() -> None:
    cases = [
        Case("nil", sets=("fault=nil",)),
        Case("refused", sets=("fault=fail",)),
        Case("other", sets=("fault=nil",), expected_failure="no way"),
    ]
    found = {finding.rule for finding in lint(chart("failing-templates"), cases)} - RULES.keys()
    assert found == {
        "templates-render",
        "values-are-accepted",
        "case-fails-as-expected",
        "helm-lint",
    }
    assert found <= EXPLAINED.keys()


def test_explain_prints_documentation_and_example_for_every_id(
    capsys: pytest.CaptureFixture[str],
) -> None:
    for check in EXPLAINED.values():
        explain(check.id)
        text, _, example = capsys.readouterr().out.partition("\nExample (")
        assert text == f"{check.id}\n\n{check.documentation}\n"
        assert ("\n- " in example or "\n+ " in example) == (check.id in RULES)
