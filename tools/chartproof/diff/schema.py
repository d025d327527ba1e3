"""Finds changes in values schemas."""

from collections.abc import Iterator, Mapping
from typing import Any

from jsonschema import Draft202012Validator
from jsonschema.exceptions import ValidationError
from jsonschema.validators import validator_for

from chartproof.chart.chart import Chart
from chartproof.diff.aliases import aliased_defaults
from chartproof.diff.change import VALUES, Change, Level
from chartproof.diff.schema_comparison import REFUSED, REQUIRED, narrowings
from chartproof.errors import InputError
from chartproof.paths import FieldPath, fields, format_path

_RULES = {REFUSED: "value-refused", REQUIRED: "value-required"}


def schema_changes(old: Chart, new: Chart) -> Iterator[Change]:
    """Compare the schemas of two charts and their subcharts. Raises InputError for a bad schema."""
    shared = old.subcharts.items() & new.subcharts.items()
    charts: list[tuple[FieldPath, str]] = [((), new.name)]
    charts += [((key,), name) for key, name in sorted(shared)]

    for prefix, name in charts:
        old_name = name if prefix else old.name
        if old.schema_of(old_name) == new.schema_of(name):
            continue

        before, after = _load_schema(old, old_name), _load_schema(new, name)
        if before is None:
            message = "the new schema may reject existing values"
            yield Change("schema-added", Level.MAJOR, VALUES, message, format_path(prefix))
            continue
        if after is None:
            message = "the schema is removed, so any value is accepted"
            yield Change("schema-removed", Level.MINOR, VALUES, message, format_path(prefix))
            continue

        defaults = fields(aliased_defaults(old), *prefix), fields(aliased_defaults(new), *prefix)
        for narrowing in narrowings(before, after, defaults):
            if narrowing.is_certain:
                rule, level = _RULES.get(narrowing.keyword, "value-narrowed"), Level.MAJOR
            else:
                rule, level = "schema-changes", Level.MINOR
            default = ", and has no default" if narrowing.keyword == REQUIRED else ""
            path = format_path((*prefix, *narrowing.path))
            yield Change(rule, level, VALUES, f"{narrowing.describe_narrowing()}{default}", path)

        for narrowing in narrowings(after, before, defaults[::-1]):
            # New keys are already reported as added values.
            if narrowing.keyword != REFUSED and narrowing.is_certain:
                path = format_path((*prefix, *narrowing.path))
                yield Change(
                    "value-widened", Level.MINOR, VALUES, narrowing.describe_widening(), path
                )


def _load_schema(chart: Chart, name: str) -> Mapping[str, Any] | None:
    """Return the schema of a chart or subchart. Raises InputError if it is invalid."""
    schema = chart.schema_of(name)
    if schema is None:
        return None

    validator = validator_for(schema, default=Draft202012Validator)
    try:
        # Don't use `check_schema`: it rejects regular expressions that are valid only in Go.
        validator(validator.META_SCHEMA).validate(schema)
    except ValidationError as error:
        at = f"{chart.path}: values.schema.json of {name}: invalid JSON schema at {error.json_path}"
        raise InputError(f"{at}: {error.message}") from error
    return schema
