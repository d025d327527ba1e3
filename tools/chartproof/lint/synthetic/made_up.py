"""Findings under the made-up values of generated cases.

Perhaps nobody installs with these values. So only a crash or an unknown field is an error, and the
rest are warnings. A problem that only means that the values are incomplete isn't reported.

The exception is a finding that appears with only the required values, and isn't about one of them.
Every user meets that problem, so the finding keeps its severity.
"""

import re
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from chartproof.chart.case_generation.changes import ValueChanges
from chartproof.chart.case_generation.expressions import ITEM
from chartproof.chart.case_generation.samples import MARKER
from chartproof.chart.case_generation.usage import Path, Usage
from chartproof.chart.chart import Chart
from chartproof.chart.values import merge
from chartproof.errors import ProblemKind
from chartproof.lint.explanations import TEMPLATES_RENDER
from chartproof.lint.findings import Finding, Severity
from chartproof.paths import FieldPath, dig, fields

MISSING_OBJECT_RULES = frozenset(
    {
        "hook-finds-what-it-needs",
        "monitor-finds-its-targets",
        "policy-peer-selects-pods",
        "policy-selects-pods",
        "reference-names-an-object",
        "service-selects-pods",
        "url-names-a-service",
    }
)
"""The rules that report a missing object."""

_CREATES = re.compile("enable|create|install|deploy", re.IGNORECASE)
_NIL_ARGUMENT = re.compile(r"invalid value; expected|wrong type for value; .* got interface \{\}")
"""What text/template says when a function gets nil."""
_PRINTED_NIL = re.compile(r"<nil>|<no value>")
_GAP_IN_NAME = re.compile(r"^[-.:/]|(?://|@)[-.:/]|[-.:]$|^[^:]*/$")
"""A separator with nothing on one side, as in `-settings`. A URL may end in a slash."""


def with_made_up_severity(finding: Finding, changes: ValueChanges) -> Finding:
    """Return a crash or an unknown field as an error, and any other finding as a warning.

    A finding is always a warning if its `changes` empty a default list, which few users do.
    """
    is_serious = finding.rule == TEMPLATES_RENDER.id or finding.kind is ProblemKind.UNKNOWN_FIELD
    is_error = is_serious and all(change.value != [] for change in changes)
    return replace(finding, severity=Severity.ERROR if is_error else Severity.WARNING)


def needs_rest_of_map(chart: Chart, crash: Finding, changes: ValueChanges) -> bool:
    """Return whether a template crashes because lint made up only a part of a documented map.

    Users who set `restore.tolerations` also set `restore.repo`, as a comment in values.yaml shows.
    """
    if "nil pointer" not in crash.message:
        return False

    parents = {change.path[:-1] for change in changes}
    made_up = [parent for parent in parents if not fields(chart.own_values, *parent)]
    return any(
        path[: len(parent)] == parent and _is_documented(chart, path[: len(parent) + 1])
        for parent in made_up
        for path in _read_by(chart, crash)
        if parent and len(path) > len(parent) + 1
    )


def holds_made_up_value(chart: Chart, finding: Finding, changes: ValueChanges) -> bool:
    """Return whether a finding shows a sample, or its template line reads one of the `changes`."""
    # For a missing field, the finding's value is the whole parent, such as a Deployment's spec.
    # A sample somewhere in that parent is no excuse, unless lint may have made up the parent too.
    are_scalars = not any(isinstance(change.value, dict | list) for change in changes)
    is_omitted_by_template = finding.kind is ProblemKind.MISSING_FIELD and are_scalars
    value = "" if is_omitted_by_template else finding.value
    if MARKER.search(f"{finding.message} {value}"):
        return True

    # A number has no marker, and a function such as `int` removes the marker.
    paths = _read_by(chart, finding)
    return any(change.path in paths for change in changes)


def is_key_in_template(finding: Finding) -> bool:
    """Return whether a template spells out the last key of a finding's field."""
    manifest = finding.manifest
    if not (manifest and finding.path):
        return False

    source = manifest.chart.template_at(finding.place.file).split("\n")
    key = f"{finding.path[-1]}:"
    return any(source[line - 1].lstrip(" -").startswith(key) for line in finding.lines)


def turns_off(path: FieldPath, value: Any) -> bool:
    """Return whether a value turns an object off, as `serviceAccount.create: false` does.

    Users who do that create the object themselves, so its absence is no mistake.
    """
    return value is False and is_named_like_a_switch(path)


def is_named_like_a_switch(path: FieldPath) -> bool:
    """Return whether a value has a name such as `enabled` or `createSecret`."""
    return _CREATES.search(str(path[-1])) is not None


def lacks_input(chart: Chart, values: Mapping[str, Any], finding: Finding) -> bool:
    """Return whether a finding only means that `values` lack what a user would supply.

    For example, `ingress.enabled` needs a host and a certificate.
    """
    is_certificate = finding.object_kind == "Ingress" and "secretName" in finding.path
    if is_certificate and finding.rule in MISSING_OBJECT_RULES:
        return True

    summary = finding.message.partition("\n")[0]
    is_empty = _is_field_empty(finding) or _NIL_ARGUMENT.search(summary)
    if not (is_empty or _PRINTED_NIL.search(summary) or _suggests_empty_value(finding)):
        return False

    all_values = merge(chart.own_values, values)
    unset = [path for path in _read_by(chart, finding) if dig(all_values, *path) in (None, "")]
    return bool(is_empty or unset) and all(_is_documented(chart, path) for path in unset)


def _suggests_empty_value(finding: Finding) -> bool:
    """Return whether an empty value may explain invalid YAML, or an incomplete key or name."""
    if finding.kind is ProblemKind.INVALID_YAML:
        return True
    texts = (finding.value, *finding.path[-1:])
    return any(isinstance(text, str) and _GAP_IN_NAME.search(text) for text in texts)


def _read_by(chart: Chart, finding: Finding) -> list[Path]:
    """Return the paths of the values that are read on a finding's template lines."""
    usage = Usage()
    usage.add(finding.template, chart.template_at(finding.place.file))
    paths = (path for line in finding.place.lines for path in usage.read_at(finding.template, line))
    return [path for path in paths if path and ITEM not in path]


def _is_documented(chart: Chart, path: Path) -> bool:
    """Return whether values.yaml has a value's key, even in a comment.

    If it doesn't, the template that reads the value may have misspelled it.
    """
    text = chart.files.get(f"{chart.name}/values.yaml", "")
    is_in_comment = re.search(rf"#\s*{re.escape(path[-1])}:", text) is not None
    return is_in_comment or path[-1] in fields(chart.own_values, *path[:-1])


def _is_field_empty(finding: Finding) -> bool:
    """Return whether the template writes the finding's field, but leaves its value empty."""
    lacking = finding.names[:1] if finding.kind is ProblemKind.MISSING_FIELD else ()
    path = (*finding.path, *lacking)
    if not (finding.manifest and path) or finding.kind is ProblemKind.UNKNOWN_FIELD:
        return False

    is_written = isinstance(path[-1], int) or path[-1] in fields(finding.manifest.body, *path[:-1])
    return is_written and dig(finding.manifest.body, *path) in (None, "", [])
