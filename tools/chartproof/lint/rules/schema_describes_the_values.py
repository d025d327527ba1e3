"""values.yaml and values.schema.json list the same values.

If a value is missing from the schema, typos go unnoticed. A value that is only in the schema is
hard to discover, so it gets a note unless a comment in values.yaml shows it. A schema that covers
less than half of the values probably has another purpose, such as a form, and gets a single note.
A `$ref` to another file or a URL gets a note too, because chartproof never follows it.

The rule skips empty maps, values that parent charts use (`enabled`, `tags`, `global`) and charts
without a schema.
"""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from chartproof.chart.values_schema import Schema, is_known, known_keys
from chartproof.errors import nearest
from chartproof.lint.context import LintContext
from chartproof.lint.findings import Finding, Severity
from chartproof.paths import FieldPath, fields, format_path

SEVERITIES = (Severity.WARNING, Severity.NOTE)

_PARENT_CHART_KEYS = {("enabled",), ("tags",), ("global",)}


def check_chart(context: LintContext) -> Iterator[Finding]:
    """Find values that are in only one of the two files."""
    for name, references in context.chart.external_refs.items():
        for reference in references:
            message = f"values are not checked against {reference}: copy it into the schema"
            yield Finding(message, Severity.NOTE, template=str(context.chart.locate(name)))

    schema = context.chart.schema
    if not schema:
        return

    only_in_schema, only_in_values, described = _compare(context, schema)
    if len(only_in_values) > described:
        yield Finding(
            f"values.schema.json describes {described} of "
            f"{described + len(only_in_values)} values, so typos in the rest go unnoticed",
            Severity.NOTE,
            template=str(context.chart.path / "values.schema.json"),
        )
    else:
        yield from only_in_values
    yield from only_in_schema


def _compare(context: LintContext, schema: Schema) -> tuple[list[Finding], list[Finding], int]:
    """Return findings for schema-only and values-only keys, and the number of shared keys."""
    only_in_schema: list[Finding] = []
    only_in_values: list[Finding] = []
    described = 0

    for at, is_described, is_value in _keys(context, schema, (), context.chart.own_values):
        if is_described and is_value:
            described += 1

        elif is_value:
            siblings = fields(context.chart.own_values, *at[:-1])
            known = set(known_keys(schema, at[:-1])) - siblings.keys()
            message = f"values.schema.json does not describe {format_path(at)}"
            hint = nearest(str(at[-1]), known)
            only_in_values.append(context.finding(at, message, Severity.WARNING, hint=hint))
        elif not _is_commented(context, str(at[-1])):
            message = (
                f"values.schema.json describes {format_path(at)}, which values.yaml does not have"
            )
            only_in_schema.append(context.finding(at, message, Severity.NOTE))
    return only_in_schema, only_in_values, described


def _keys(
    context: LintContext, schema: Schema, path: FieldPath, values: Mapping[str, Any]
) -> Iterator[tuple[FieldPath, bool, bool]]:
    """Yield (path, is in the schema, is in the values) for every key."""
    subcharts = set() if path else context.chart.subcharts
    for key, value in values.items():
        at = (*path, key)
        if key in subcharts or at in _PARENT_CHART_KEYS:
            continue
        is_described = is_known(schema, at)
        yield at, is_described, True
        if is_described and isinstance(value, dict) and value:
            yield from _keys(context, schema, at, value)

    for key in known_keys(schema, path):
        if key not in values and (*path, key) not in _PARENT_CHART_KEYS:
            yield (*path, key), True, False


def _is_commented(context: LintContext, key: str) -> bool:
    """Return whether the key appears commented out in values.yaml."""
    pattern = rf"^[ \t]*#[# \t-]*{re.escape(key)}:"
    return re.search(pattern, context.values_text, re.MULTILINE) is not None
