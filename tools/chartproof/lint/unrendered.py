"""A chart that no written values render whole. Most checks can't run, so nothing accepts that."""

from collections.abc import Sequence
from dataclasses import replace

from chartproof.chart.config.cases import Case
from chartproof.lint.explanations import TEMPLATES_RENDER, VALUES_ARE_ACCEPTED
from chartproof.lint.findings import Finding
from chartproof.lint.run import Report

_ADVICE = (
    "Most checks need a case that renders the whole chart, so no waiver or baseline accepts this."
    " Fix it, or put the values that the chart needs into ci/default-values.yaml"
)


def split_total_failure(report: Report, cases: Sequence[Case]) -> tuple[Report, list[Finding]]:
    """If no case renders, take the reasons out of a report, also the waived ones."""
    names = {case.name for case in cases if not case.is_partial and case.expected_failure is None}
    failures = [
        finding
        for finding in (*report.kept, *(finding for finding, _ in report.waived))
        if finding.rule in (TEMPLATES_RENDER.id, VALUES_ARE_ACCEPTED.id)
        and names & {*finding.cases}
    ]
    if not failures or names - {name for finding in failures for name in finding.cases}:
        return report, []

    rest = report._replace(
        kept=[finding for finding in report.kept if finding not in failures],
        waived=[waived for waived in report.waived if waived.finding not in failures],
        reached=None,  # It would suggest that those branches were fully checked.
    )
    return rest, [replace(it, message=f"{it.message}\n{_ADVICE}") for it in failures]
