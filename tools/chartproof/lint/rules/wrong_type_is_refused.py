"""A value of the wrong type either works or gives a clear error.

Mixing up a string and a map is a common mistake in values files. Without a schema or `fail`, the
user gets a template error such as `can't evaluate field` or `wrong type for value`. Add types to
values.schema.json to fix this.

The rule replaces each value with another type and renders the cases again.
"""

from collections.abc import Iterator
from typing import Any

from chartproof.chart.findings import Finding, Severity
from chartproof.lint.context import LintContext
from chartproof.lint.probe import find_crashes

SEVERITIES = (Severity.NOTE,)


def check_chart(context: LintContext) -> Iterator[Finding]:
    """Find values that break a template when they have the wrong type."""
    return find_crashes(context, _of_another_type)


def _of_another_type(value: Any) -> tuple[str, Any]:
    if isinstance(value, dict):
        return "a string instead of a map", "text"
    if isinstance(value, list):
        return "a string instead of a list", "text"
    return "a map instead of a scalar", {"key": "text"}
