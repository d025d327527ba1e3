"""Names, labels and keys are valid, even with a long release name.

Most names can have 253 characters. Services and label values are limited to 63. StatefulSets and
CronJobs are limited to 52, because their names get a suffix and go into a label. A StatefulSet's
name becomes the host name of its pods, so it can't contain a dot.

The rule also renders the first and the largest case with a 53-character release name, the longest
that Helm allows. If names no longer fit, or collide after truncation, the chart gets one note.
"""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace

from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.release import Release
from chartproof.chart.rendering.render import render
from chartproof.errors import ChartproofError
from chartproof.kubernetes.names import invalid_names, invalid_pod_names
from chartproof.kubernetes.pods import pods
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.values.context import LintContext

SEVERITIES = (Severity.ERROR, Severity.NOTE)

_LONG_RELEASE = "long-" * 10 + "one"
_MESSAGE_PREFIX = f"with a release name of {len(_LONG_RELEASE)} characters"


def check(release: Release) -> Iterator[Finding]:
    """Find names that are too long or contain invalid characters."""
    for manifest in release.manifests:
        for path, problem in invalid_names(manifest):
            yield Finding.at(manifest, path, problem)
    for pod in pods(release):
        for path, problem in invalid_pod_names(pod):
            yield Finding.at(pod.owner, path, problem)


def check_chart(context: LintContext) -> Iterator[Finding]:
    """Yield one note if a long release name makes names invalid or equal."""
    largest = sorted(context.cases, key=lambda case: -context.sizes.get(case.name, 0))[:1]
    for case in {case.name: case for case in (*largest, *context.cases[:1])}.values():
        if findings := _with_long_name(context, case):
            first, *others = findings
            more = f" (and {len(others)} more like it)" if others else ""
            message = f"{_MESSAGE_PREFIX}, {first.message}{more}"
            yield replace(first, message=message, severity=Severity.NOTE, cases=(case.name,))
            return


def _with_long_name(context: LintContext, case: Case) -> list[Finding]:
    """Return the findings that only a long release name causes, or [] if the render fails."""
    try:
        options = replace(case.options, release=_LONG_RELEASE)
        release = render(context.chart.without_schema, case.values, options)
        findings = _name_findings(release)

        if not findings:
            return []
        original = render(context.chart.without_schema, case.values, case.options)
        known = set(map(_location, _name_findings(original)))
    except ChartproofError:
        return []

    return [finding for finding in findings if _location(finding) not in known]


def _name_findings(release: Release) -> list[Finding]:
    """Find invalid and duplicate names."""
    findings = list(check(release))

    counts = Counter((other.kind, other.namespace, other.name) for other in release.manifests)
    for manifest in release.manifests:
        if counts[manifest.kind, manifest.namespace, manifest.name] > 1:
            message = f"another {manifest.kind} is named {manifest.name!r} too"
            findings.append(Finding.at(manifest, ("metadata", "name"), message))
    return findings


def _location(finding: Finding) -> tuple[str, int | None, str]:
    return finding.template, finding.line, finding.field
