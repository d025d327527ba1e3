"""Finds changes in values schemas and CRDs. Helm never upgrades or deletes the CRDs in crds/."""

from collections.abc import Iterator, Mapping
from typing import Any

from jsonschema import Draft202012Validator
from jsonschema.exceptions import SchemaError
from jsonschema.validators import validator_for

from chartproof.chart.chart import Chart
from chartproof.diff.change import VALUES, Change, Level
from chartproof.diff.schema_comparison import REFUSED, REQUIRED, narrowings
from chartproof.diff.upgrade import Upgrade
from chartproof.errors import InputError
from chartproof.paths import FieldPath, Item, each, fields, format_path

_DEFINITION = "CustomResourceDefinition"
_BY_HAND = "Helm never upgrades crds/, so apply it yourself"
_RULES = {REFUSED: "value-refused", REQUIRED: "value-required"}


def schema_changes(old: Chart, new: Chart) -> Iterator[Change]:
    """Compare the schemas of two charts and their subcharts. Raises InputError for a bad schema."""
    shared = old.subcharts.items() & new.subcharts.items()
    charts: list[tuple[FieldPath, str]] = [((), new.name)]
    charts += [((key,), name) for key, name in sorted(shared)]
    for above, name in charts:
        before, after = _schema(old, name if above else old.name), _schema(new, name)
        if before == after:
            continue
        if before is None:
            message = "the new schema may reject existing values"
            yield Change("schema-added", Level.MAJOR, VALUES, message, format_path(above))
            continue
        if after is None:
            message = "the schema is removed, so any value is accepted"
            yield Change("schema-removed", Level.MINOR, VALUES, message, format_path(above))
            continue
        given = fields(old.values, *above), fields(new.values, *above)
        for found in narrowings(before, after, given):
            rule, level = _RULES.get(found.keyword, "value-narrowed"), Level.MAJOR
            if not found.is_sure:
                rule, level = "schema-changes", Level.MINOR
            default = ", and has no default" if found.keyword == REQUIRED else ""
            path = format_path((*above, *found.path))
            yield Change(rule, level, VALUES, f"{found.refusal()}{default}", path)
        for found in narrowings(after, before, given[::-1]):
            # New keys are already reported as added values.
            if found.keyword != REFUSED and found.is_sure:
                path = format_path((*above, *found.path))
                yield Change("value-widened", Level.MINOR, VALUES, found.permission(), path)


def _schema(chart: Chart, name: str) -> Mapping[str, Any] | None:
    """Return the schema of a chart or subchart. Raises InputError if it is invalid."""
    schema = chart.schema_of(name)
    try:
        if schema is not None:
            validator_for(schema, default=Draft202012Validator).check_schema(schema)
    except SchemaError as error:
        at = f"{chart.path}: values.schema.json of {name}: invalid JSON schema at {error.json_path}"
        raise InputError(f"{at}: {error.message}") from error
    return schema


def definitions(upgrade: Upgrade) -> Iterator[Change]:
    """Yield changes to CRDs, both in crds/ and in templates."""
    before, after = (_in_folder(side.crds) for side in (upgrade.old, upgrade.new))
    for name in sorted(before.keys() | after.keys()):
        label = f"{_DEFINITION}/{name}"
        if name not in after:
            message = "is removed from crds/ but stays in the cluster"
            yield Change("definition-left-behind", Level.MINOR, label, message)
        elif name not in before:
            yield Change("definition-added", Level.MINOR, label, f"is new in crds/. {_BY_HAND}")
        elif before[name] != after[name]:
            yield Change("definition-by-hand", Level.MINOR, label, f"changes. {_BY_HAND}")
            yield from _narrowed(label, before[name], after[name])
    for pair in upgrade.objects.same:
        if pair.old.kind == _DEFINITION:
            yield from _narrowed(pair.old.label, pair.old.body, pair.new.body)


def _in_folder(crds: Any) -> dict[str, Mapping[str, Any]]:
    return {it.name: it.body for crd in crds for it in crd.objects() if it.kind == _DEFINITION}


def _narrowed(label: str, old: Any, new: Any) -> Iterator[Change]:
    before, after = (_versions(body) for body in (old, new))
    for name, version in before.items():
        if name not in after or (version.get("served") and not after[name].get("served")):
            message = f"no longer serves {name}: objects that use it are rejected"
            yield Change("definition-narrowed", Level.MAJOR, label, message, "spec.versions")
            continue
        wide, narrow = (fields(it, "schema", "openAPIV3Schema") for it in (version, after[name]))
        for found in narrowings(wide, narrow):
            path = format_path(("versions", Item(name), *found.path))
            level = Level.MAJOR if found.is_sure else Level.MINOR
            yield Change("definition-narrowed", level, label, found.refusal(), path)


def _versions(body: Any) -> dict[str, Mapping[str, Any]]:
    return {str(version["name"]): version for _, version in each(body, "spec", "versions")}
