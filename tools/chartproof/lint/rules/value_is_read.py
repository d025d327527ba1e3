"""Every value in values.yaml is read by a template.

An unused value is usually a typo or a leftover from a deleted template. The rule takes each value
that no template mentions, changes it, renders the cases again and compares all output, including
the notes but not random lines. It retries with the neighboring flags enabled.
"""

from collections.abc import Iterator

from chartproof.lint.context import LintContext
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.unread_values import find_unread, is_anchored, leaf_paths
from chartproof.paths import format_path

SEVERITIES = (Severity.WARNING,)


def check_chart(context: LintContext) -> Iterator[Finding]:
    """Find values without an effect."""
    leaves = leaf_paths(context.chart.own_values)
    unread = find_unread(context, context.cases, leaves)

    for path in leaves:
        if path in unread and not is_anchored(context.values_text, path):
            message = f"no template reads {format_path(path)}: changing it changes no output"
            yield context.finding(path, message, Severity.WARNING)
