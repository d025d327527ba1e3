"""Setting any value to null either works or gives a clear error.

Nulls appear when users remove a default, leave a key empty, or upgrade with `--reuse-values` to a
chart with new values. Reading a field of null fails with Go's unhelpful `nil pointer` error. Guard
the value with `with`, `default` or `dig`, or reject it with `required`, `fail` or the schema.

The rule sets each value, including maps, to null and renders the cases again. Findings are notes,
because few users pass a null, and Helm's own starter chart doesn't guard against one.
"""

from collections.abc import Iterator

from chartproof.chart.findings import Finding, Severity
from chartproof.lint.context import LintContext
from chartproof.lint.probe import find_crashes

SEVERITIES = (Severity.NOTE,)


def check_chart(context: LintContext) -> Iterator[Finding]:
    """Find values whose absence makes a template fail."""
    return find_crashes(context, lambda _: ("null", None))
