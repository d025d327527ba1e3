"""Finds changes in CRDs. Helm never upgrades or deletes those in crds/."""

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.diff.cases.upgrade import Upgrade
from chartproof.diff.change import Change, Level
from chartproof.diff.checks.schema_comparison import CLOSED, REFUSED, Narrowing, Schema, narrowings
from chartproof.kubernetes.crds import CRD, parsed_objects
from chartproof.paths import Item, dig, each, fields, format_path
from chartproof.terminal import pluralize

_CRD_ADVICE = "Helm never upgrades crds/, so apply it yourself"
_NARROWED = "definition-narrowed"


def find_crd_changes(upgrade: Upgrade) -> Iterator[Change]:
    """Yield changes to CRDs, both in crds/ and in templates."""
    releases = upgrade.old, upgrade.new
    old_texts, new_texts = ([crd.text for crd in (*it.crds, *it.of_kind(CRD))] for it in releases)
    if old_texts == new_texts and len(upgrade.old.crds) == len(upgrade.new.crds):
        return  # Parsing large CRDs takes seconds.

    old_files, new_files = (_by_label(release.crds) for release in releases)
    for label in old_files.keys() - new_files.keys():
        message = "is removed from crds/ but stays in the cluster"
        yield Change("definition-left-behind", Level.MINOR, label, message)
    for label, body in new_files.items():
        if label not in old_files:
            yield Change("definition-added", Level.MINOR, label, f"is new in crds/. {_CRD_ADVICE}")
        elif old_files[label] != body:
            yield Change("definition-by-hand", Level.MINOR, label, f"changes. {_CRD_ADVICE}")
            yield from _immutable_changes(label, old_files[label], body)

    # A CRD may have moved between crds/ and the templates.
    old_templates, new_templates = (_by_label(release.of_kind(CRD)) for release in releases)
    before, after = old_files | old_templates, new_files | new_templates
    for label in before.keys() & after.keys():
        yield from _narrowed_crd(label, before[label], after[label])
        if label in new_templates and _versions(before[label]) != _versions(after[label]):
            yield Change("definition-changes", Level.PATCH, label, "its schema changes")


def _by_label(documents: Iterable[Manifest]) -> dict[str, Mapping[str, Any]]:
    manifests = (manifest for document in documents for manifest in parsed_objects(document))
    return {f"{CRD}/{crd.name}": crd.body for crd in manifests if crd.kind == CRD}


def _versions(body: Any) -> dict[str, Mapping[str, Any]]:
    return {str(version.get("name")): version for _, version in each(body, "spec", "versions")}


def _immutable_changes(label: str, old: Any, new: Any) -> Iterator[Change]:
    """Check the immutable fields of a CRD in crds/. `objects.py` checks templated CRDs."""
    for path in (("spec", "scope"), ("spec", "names", "kind")):
        if dig(old, *path) != dig(new, *path):
            message = f"is {dig(new, *path)} instead of {dig(old, *path)}, but is immutable"
            yield Change(_NARROWED, Level.MAJOR, label, message, format_path(path))


def _narrowed_crd(label: str, old: Any, new: Any) -> Iterator[Change]:
    after = _versions(new)
    for name, version in _versions(old).items():
        if not version.get("served") or version == after.get(name):
            continue
        if dig(after, name, "served"):
            yield from _narrowed_version(label, name, version, after[name])
        else:
            message = f"no longer serves {name}: objects that use it are rejected"
            yield Change(_NARROWED, Level.MAJOR, label, message, "spec.versions")


def _narrowed_version(label: str, name: str, old: Any, new: Any) -> Iterator[Change]:
    """Yield what a CRD version's schema stops accepting.

    A type such as a pod's spec may be embedded in many places. Report each of its fields once.
    """
    places: dict[tuple[object, ...], list[Narrowing]] = {}
    for narrowing in narrowings(_version_schema(old), _version_schema(new)):
        names = [step for step in narrowing.path if step not in ("[]", "*")]
        key = _level(name, narrowing), *names[-2:], narrowing.describe_narrowing()
        places.setdefault(key, []).append(narrowing)

    for first, *others in places.values():
        message = "is removed" if first.keyword == REFUSED else first.describe_narrowing()
        if others:
            message += f", here and in {pluralize(len(others), 'similar place')}"
        path = format_path(("versions", Item(name), *first.path))
        yield Change(_NARROWED, _level(name, first), label, message, path)


def _level(version: str, narrowing: Narrowing) -> Level:
    """Rate a narrowing. Users write no `status`, and an alpha version promises no stability."""
    is_promised = "alpha" not in version and narrowing.path[:1] != ("status",)
    return Level.MAJOR if narrowing.is_certain and is_promised else Level.MINOR


def _version_schema(version: Any) -> Schema:
    schema = _as_json_schema(fields(version, "schema", "openAPIV3Schema"))
    for key in ("apiVersion", "kind", "metadata"):  # Always accepted, even if not in the schema.
        schema["properties"].pop(key, None)
    return schema


def _as_json_schema(structural: Schema) -> dict[str, Any]:
    """Convert a CRD's schema to JSON Schema, adding the rules that the API server implies.

    For example, the API server drops unknown fields, so this schema forbids them.
    """
    schema = dict(structural)
    properties = fields(structural, "properties")
    schema["properties"] = {key: _as_json_schema(fields(properties, key)) for key in properties}
    for keyword in ("items", CLOSED):
        if child := fields(structural, keyword):
            schema[keyword] = _as_json_schema(child)

    if schema.get("type") == "object" and not schema.get("x-kubernetes-preserve-unknown-fields"):
        schema.setdefault(CLOSED, False)
    if schema.get("x-kubernetes-int-or-string"):
        schema["type"] = ["integer", "string"]
        schema.pop("anyOf", None)

    # A field with a default may be left out: the API server fills it in before validating.
    required = schema.get("required") or ()
    schema["required"] = [key for key in required if "default" not in fields(properties, key)]
    return schema
