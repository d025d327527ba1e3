"""Finds changes in values schemas and CRDs. Helm never upgrades or deletes the CRDs in crds/."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from jsonschema import Draft202012Validator
from jsonschema.exceptions import ValidationError
from jsonschema.validators import validator_for

from chartproof.chart.chart import Chart
from chartproof.chart.rendering.manifest import Manifest
from chartproof.diff.change import VALUES, Change, Level
from chartproof.diff.schema_comparison import REFUSED, REQUIRED, narrowings
from chartproof.diff.upgrade import Upgrade
from chartproof.errors import InputError
from chartproof.kubernetes.crds import CRD
from chartproof.paths import FieldPath, Item, each, fields, format_path

_BY_HAND = "Helm never upgrades crds/, so apply it yourself"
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

        defaults = fields(old.values, *prefix), fields(new.values, *prefix)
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
        # Unlike check_schema, this accepts a pattern that only Go can read.
        validator(validator.META_SCHEMA).validate(schema)
    except ValidationError as error:
        at = f"{chart.path}: values.schema.json of {name}: invalid JSON schema at {error.json_path}"
        raise InputError(f"{at}: {error.message}") from error
    return schema


def find_crd_changes(upgrade: Upgrade) -> Iterator[Change]:
    """Yield changes to CRDs, both in crds/ and in templates."""
    before, after = (_crds_by_name(side.crds) for side in (upgrade.old, upgrade.new))
    for name in sorted(before.keys() | after.keys()):
        label = f"{CRD}/{name}"
        if name not in after:
            message = "is removed from crds/ but stays in the cluster"
            yield Change("definition-left-behind", Level.MINOR, label, message)
        elif name not in before:
            yield Change("definition-added", Level.MINOR, label, f"is new in crds/. {_BY_HAND}")
        elif before[name] != after[name]:
            yield Change("definition-by-hand", Level.MINOR, label, f"changes. {_BY_HAND}")
            yield from _narrowed_crd(label, before[name], after[name])

    for pair in upgrade.objects.same:
        if pair.old.kind == CRD:
            yield from _narrowed_crd(pair.old.label, pair.old.body, pair.new.body)


def _crds_by_name(documents: Iterable[Manifest]) -> dict[str, Mapping[str, Any]]:
    manifests = (manifest for document in documents for manifest in document.objects())
    return {manifest.name: manifest.body for manifest in manifests if manifest.kind == CRD}


def _narrowed_crd(label: str, old: Any, new: Any) -> Iterator[Change]:
    before, after = (_crd_versions(body) for body in (old, new))
    for name, version in before.items():
        if name not in after or (version.get("served") and not after[name].get("served")):
            message = f"no longer serves {name}: objects that use it are rejected"
            yield Change("definition-narrowed", Level.MAJOR, label, message, "spec.versions")
            continue

        wide = fields(version, "schema", "openAPIV3Schema")
        narrow = fields(after[name], "schema", "openAPIV3Schema")
        for narrowing in narrowings(wide, narrow):
            path = format_path(("versions", Item(name), *narrowing.path))
            level = Level.MAJOR if narrowing.is_certain else Level.MINOR
            yield Change("definition-narrowed", level, label, narrowing.describe_narrowing(), path)


def _crd_versions(body: Any) -> dict[str, Mapping[str, Any]]:
    return {str(version["name"]): version for _, version in each(body, "spec", "versions")}
