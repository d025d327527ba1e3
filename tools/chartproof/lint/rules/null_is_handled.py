"""Setting any value to null either works or gives a clear error.

Nulls appear when users remove a default, leave a key empty, or upgrade with `--reuse-values` to a
chart with new values. Reading a field of null fails with Go's unhelpful `nil pointer` error. Guard
the value with `with`, `default` or `dig`, or reject it with `required`, `fail` or the schema.

The rule sets each value, including maps, to null and renders the cases again.
"""

from collections.abc import Iterator

from chartproof.lint.findings import Finding, Severity
from chartproof.lint.probe import crashes
from chartproof.lint.study import Study

SEVERITIES = (Severity.WARNING, Severity.NOTE)


def check_chart(study: Study) -> Iterator[Finding]:
    """Find values whose absence makes a template fail."""
    return crashes(study, lambda _: ("null", None), Severity.WARNING)
