"""Makes lint fail if none of a chart's cases renders, despite any waiver or baseline.

Most checks can't run on such a chart, so a pass would mean nothing. A chart that lint could check
with made-up values has only a warning, and may pass.
"""

from collections.abc import Sequence
from dataclasses import replace

from chartproof.chart.config.cases import Case
from chartproof.lint.explanations import TEMPLATES_RENDER, VALUES_ARE_ACCEPTED
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.run import Report

_ADVICE = (
    "Most checks need a case that renders the whole chart, so no waiver or baseline accepts this."
)
_ADD_A_CASE = "Fix it, or put the values that the chart needs into ci/default-values.yaml"


def split_total_failure(report: Report, cases: Sequence[Case]) -> tuple[Report, list[Finding]]:
    """If no case renders, split the render failures from a report, including waived ones.

    Return the rest of the report and the failures, which then bypass the baseline.
    """
    names = {case.name for case in cases if case.expected_failure is None}
    failures = [
        finding
        for finding in (*report.kept, *(finding for finding, _ in report.waived))
        if finding.rule in (TEMPLATES_RENDER.id, VALUES_ARE_ACCEPTED.id)
        and finding.severity is Severity.ERROR
        and names & {*finding.cases}
    ]
    if not failures or names - {name for finding in failures for name in finding.cases}:
        return report, []

    rest = report._replace(
        kept=[finding for finding in report.kept if finding not in failures],
        waived=[waived for waived in report.waived if waived.finding not in failures],
        reached=None,  # A count of reached branches would suggest that they were checked.
    )
    # An extra case wouldn't repair the values that a team deploys.
    are_deployed = all(case.is_environment for case in cases)
    advice = _ADVICE if are_deployed else f"{_ADVICE} {_ADD_A_CASE}"
    return rest, [replace(failure, message=f"{failure.message}\n{advice}") for failure in failures]
