"""docs/chartproof/rules.md is up to date, and the examples of `lint --explain` are correct."""

from pathlib import Path
from typing import Any

import pytest

from chartproof.chart.cases import Case
from chartproof.chart.findings import Finding, Severity
from chartproof.chart.render import render
from chartproof.lint.context import LintContext
from chartproof.lint.explanations import examples
from chartproof.lint.rules import RULES
from scripts.rules_page import PAGE, page
from tests.support.inline import write_chart

EXAMPLES = examples()


def test_every_rule_has_an_example() -> None:
    assert set(EXAMPLES) == set(RULES)


@pytest.mark.parametrize("rule", EXAMPLES)
def test_example_has_one_finding_that_its_fix_removes(rule: str, tmp_path: Path) -> None:
    def found(folder: str, files: dict[str, str], values: dict[str, Any]) -> list[Finding]:
        chart = write_chart(tmp_path / folder, files)
        context = LintContext(chart, [Case("example", inline=values), *chart.cases()])
        return [
            *RULES[rule].findings(render(chart, values)),
            *RULES[rule].findings_of_chart(context),
        ]

    files, mistake, fix = (EXAMPLES[rule][key] for key in ("files", "was", "is"))
    assert sum(text.count(mistake) for text in files.values()) == 1
    (finding,) = found("bad", files, {})
    assert finding.severity in RULES[rule].severities
    fixed = {name: text.replace(mistake, fix) for name, text in files.items()}
    left = found("good", fixed, EXAMPLES[rule].get("fixed_values", {}))
    assert {finding.severity for finding in left} <= {Severity.NOTE}


def test_rules_page_matches_make_docs() -> None:
    assert PAGE.read_text() == page(), "run: make docs"
