"""A value of the wrong type either works or gives a clear error.

Mixing up a string and a map is a common mistake in values files. Without a schema or `fail`, the
user gets a template error such as `can't evaluate field` or `wrong type for value`. Add types to
values.schema.json to fix this.

The rule replaces each value with another type and renders the cases again.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any

from chartproof.chart.values_schema import refuses
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.probe.failures import Replacement, failures
from chartproof.lint.study import Study
from chartproof.paths import FieldPath

SEVERITIES = (Severity.NOTE,)


def check_chart(study: Study) -> Iterator[Finding]:
    """Find values whose type only a failing template tells."""
    return failures(study, _of_another_type, refuses, _last_keys, Severity.NOTE)


def _of_another_type(value: Any) -> Replacement:
    if isinstance(value, dict):
        return "a text in place of the map", "text"
    if isinstance(value, list):
        return "a text in place of the list", "text"
    return "a map in place of the single value", {"key": "text"}


def _last_keys(path: FieldPath) -> Iterable[str]:
    """Return what a template names one of: a loop over the map around it comes to the value too."""
    return map(str, path[-2:])
