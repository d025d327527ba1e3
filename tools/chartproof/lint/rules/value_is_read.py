"""Every value in values.yaml is read by a template.

An unused value is usually a typo or a leftover from a deleted template. The rule takes each value
that no template mentions, changes it, renders the cases again and compares all output, including
the notes but not random lines. It retries with the neighboring flags enabled.

If it suggests a similar key, the typo may be in the template. A map that is wholly unread is one
warning. The rule skips a value whose comment says "deprecated" or "not used by".
"""

import re
from collections.abc import Iterator, Sequence
from itertools import takewhile

from chartproof import yamlio
from chartproof.chart.values import paths
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.values.context import LintContext
from chartproof.lint.values.stray_keys import KnownPaths, known_paths, stray_keys
from chartproof.lint.values.unread_values import find_unread, leaf_paths
from chartproof.paths import format_path

SEVERITIES = (Severity.WARNING,)

_KEPT_ON_PURPOSE = re.compile(r"deprecated|not used by", re.IGNORECASE)


def check_chart(context: LintContext) -> Iterator[Finding]:
    """Find values without an effect."""
    chart = context.chart
    text = context.values_text
    unread = find_unread(context, context.cases, leaf_paths(chart.own_values))
    known = known_paths(context)
    unset = KnownPaths(known - {path for path, _ in paths(chart.own_values)})
    lines = text.split("\n")

    for key in stray_keys(chart.own_values, text, unread, known):
        line = yamlio.line_of(text, key.path)
        likely = key.respelled(unset) if key.is_typo(unset) else key.in_subcharts(context, known)
        if not likely and _KEPT_ON_PURPOSE.search(_comment_above(lines, line)):
            continue

        message = f"no template reads {format_path(key.path)}: changing it changes no output"
        hint = " or ".join(map(format_path, likely))
        yield context.finding(key.path, message, Severity.WARNING, hint or None)


def _comment_above(lines: Sequence[str], line: int) -> str:
    above = reversed(lines[: line - 1])
    return "\n".join(takewhile(lambda source: source.lstrip().startswith("#"), above))
