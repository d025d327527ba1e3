"""Finds changes in values schemas."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from jsonschema import Draft202012Validator
from jsonschema.exceptions import ValidationError
from jsonschema.validators import validator_for

from chartproof.chart.chart import Chart
from chartproof.diff.aliases import aliased_defaults
from chartproof.diff.cases.trial import needs_map
from chartproof.diff.cases.upgrade import Upgrade
from chartproof.diff.change import VALUES, Change, Level
from chartproof.diff.checks.schema_comparison import REFUSED, REQUIRED, Narrowing, narrowings
from chartproof.errors import InputError
from chartproof.paths import FieldPath, fields, format_path

_RULES = {REFUSED: "value-refused", REQUIRED: "value-required"}
_ANY = {"$ref": "#/$defs/any"}
_ANY_VALUES = {**_ANY, "$defs": {"any": {"additionalProperties": _ANY, "items": _ANY}}}
"""Stands for a missing schema. Unlike with `{}`, users may have set a key without a default."""


def schema_changes(old: Chart, new: Chart, upgrades: Sequence[Upgrade]) -> Iterator[Change]:
    """Compare the schemas of two charts and their subcharts. Raises InputError for a bad schema."""
    shared = old.subcharts.items() & new.subcharts.items()
    charts: list[tuple[FieldPath, str]] = [((), new.name)]
    charts += [((key,), name) for key, name in sorted(shared)]

    for prefix, name in charts:
        old_name = name if prefix else old.name
        if old.schema_of(old_name) == new.schema_of(name):
            continue

        before, after = _load_schema(old, old_name), _load_schema(new, name)
        if after is None:
            message = "the schema is removed, so any value is accepted"
            yield Change("schema-removed", Level.MINOR, VALUES, message, format_path(prefix))
            continue

        defaults = fields(aliased_defaults(old), *prefix), fields(aliased_defaults(new), *prefix)
        stricter = (
            _rate(narrowing, (*prefix, *narrowing.path), upgrades)
            for narrowing in narrowings(_ANY_VALUES if before is None else before, after, defaults)
        )
        if before is None:
            level, message = Level.MINOR, "the new schema rejects no value that rendered"
            if any(change.level > Level.PATCH for change in stricter):
                level, message = Level.MAJOR, "the new schema may reject existing values"
            yield Change("schema-added", level, VALUES, message, format_path(prefix))
            continue

        yield from stricter
        for narrowing in narrowings(after, before, defaults[::-1]):
            # New keys are already reported as added values.
            if narrowing.keyword != REFUSED and narrowing.is_certain:
                path = format_path((*prefix, *narrowing.path))
                message = narrowing.describe_widening()
                yield Change("value-widened", Level.MINOR, VALUES, message, path)


def _rate(narrowing: Narrowing, path: FieldPath, upgrades: Sequence[Upgrade]) -> Change:
    rule, level = _RULES.get(narrowing.keyword, "value-narrowed"), Level.MAJOR
    message = narrowing.describe_narrowing()
    allows_map = narrowing.keyword == "type" and "object" in narrowing.narrow

    if not narrowing.is_certain:
        rule, level = "schema-changes", Level.MINOR
    elif narrowing.keyword == REQUIRED:
        message += ", and has no default"
    elif allows_map and upgrades and needs_map(upgrades[0].old, path):
        rule, level = "schema-changes", Level.PATCH
        message += ", but the templates already need a map"
    return Change(rule, level, VALUES, message, format_path(path))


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
