"""Setting any value to null either works or gives a clear error.

Nulls appear when users remove a default, leave a key empty, or upgrade with `--reuse-values` to a
chart with new values. Reading a field of null fails with Go's unhelpful `nil pointer` error. Guard
the value with `with`, `default` or `dig`, or reject it with `required`, `fail` or the schema.

The rule sets each value, including maps, to null and renders the cases again.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any

from chartproof.chart.values_schema import refuses_null
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.probe.failures import Replacement, failures
from chartproof.lint.study import Study
from chartproof.paths import FieldPath

SEVERITIES = (Severity.WARNING, Severity.NOTE)


def check_chart(study: Study) -> Iterator[Finding]:
    """Find values whose absence makes a template fail."""
    return failures(study, _null, refuses_null, _last_key, Severity.WARNING)


def _null(_: Any) -> Replacement:
    return "null", None


def _last_key(path: FieldPath) -> Iterable[str]:
    """Return what a template has to name: a loop never comes to a value that is not there."""
    return [str(path[-1])]
