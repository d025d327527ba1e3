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
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.study import Study
from chartproof.paths import FieldPath, fields, written

SEVERITIES = (Severity.WARNING, Severity.NOTE)

_OF_PARENTS = {("enabled",), ("tags",), ("global",)}


def check_chart(study: Study) -> Iterator[Finding]:
    """Find values that are in only one of the two files."""
    for name, references in study.chart.external_refs.items():
        for reference in references:
            message = f"values are not checked against {reference}: copy it into the schema"
            yield Finding(message, Severity.NOTE, template=str(study.chart.locate(name)))
    schema = study.chart.schema
    if not schema:
        return
    only_in_schema, only_in_values, described = _sorted_out(study, schema)
    if len(only_in_values) > described:
        yield Finding(
            f"values.schema.json describes {described} of "
            f"{described + len(only_in_values)} values, so typos in the rest go unnoticed",
            Severity.NOTE,
            template=str(study.chart.path / "values.schema.json"),
        )
    else:
        yield from only_in_values
    yield from only_in_schema


def _sorted_out(study: Study, schema: Schema) -> tuple[list[Finding], list[Finding], int]:
    """Return findings for schema-only and values-only keys, and the number of shared keys."""
    only_in_schema, only_in_values, described = list[Finding](), list[Finding](), 0
    for at, is_described, is_value in _keys(study, schema, (), study.chart.own_values):
        if is_described and is_value:
            described += 1
        elif is_value:
            known = (
                set(known_keys(schema, at[:-1])) - fields(study.chart.own_values, *at[:-1]).keys()
            )
            message = f"values.schema.json does not describe {written(at)}"
            hint = nearest(str(at[-1]), known)
            only_in_values.append(study.finding(at, message, Severity.WARNING, hint=hint))
        elif not _is_commented(study, str(at[-1])):
            message = f"values.schema.json describes {written(at)}, which values.yaml does not have"
            only_in_schema.append(study.finding(at, message, Severity.NOTE))
    return only_in_schema, only_in_values, described


def _keys(
    study: Study, schema: Schema, path: FieldPath, values: Mapping[str, Any]
) -> Iterator[tuple[FieldPath, bool, bool]]:
    """Yield (path, is in the schema, is in the values) for every key."""
    subcharts = set() if path else study.chart.subcharts
    for key, value in values.items():
        at = (*path, key)
        if key in subcharts or at in _OF_PARENTS:
            continue
        is_described = is_known(schema, at)
        yield at, is_described, True
        if is_described and isinstance(value, dict) and value:
            yield from _keys(study, schema, at, value)
    for key in known_keys(schema, path):
        if key not in values and (*path, key) not in _OF_PARENTS:
            yield (*path, key), True, False


def _is_commented(study: Study, key: str) -> bool:
    """Return whether the key appears commented out in values.yaml."""
    return (
        re.search(rf"^[ \t]*#[# \t-]*{re.escape(key)}:", study.values_text, re.MULTILINE)
        is not None
    )
