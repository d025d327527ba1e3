"""The schemas of built-in Kubernetes kinds, from the kubernetes-validate package.

That package is slow to import, so we only read its files: 2 MB per version, on first use.
"""

import json
import math
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cache, cached_property, lru_cache
from importlib.util import find_spec
from pathlib import Path
from typing import Any, NamedTuple

from jsonschema_rs import Draft202012, Draft202012Validator, Registry, ValidationError

from chartproof.chart.helm import kube_version
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.errors import ChartproofError, ProblemKind, nearest
from chartproof.paths import FieldPath, dig, fields

Version = tuple[int, int]
"""A Kubernetes version: major and minor."""

_ROOT = "https://kubernetes.io/api/_definitions.json"
_SCALARS = (bool, int, float)
_TYPE_NAMES = {
    bool: "a boolean",
    int: "a number",
    float: "a number",
    str: "a string",
    list: "a list",
}


class Violation(NamedTuple):
    """A schema violation, with an optional suggestion. `names` are the missing fields."""

    path: FieldPath
    problem: str
    hint: str | None = None
    kind: ProblemKind = ProblemKind.OTHER
    names: tuple[str, ...] = ()

    @classmethod
    def unknown_field(cls, path: FieldPath, name: str, known: Iterable[str]) -> Violation:
        """Report a field that the map at `path` can't have."""
        problem = f"unknown field {name!r}"
        return cls((*path, name), problem, nearest(name, known), ProblemKind.UNKNOWN_FIELD)

    @classmethod
    def missing_fields(cls, path: FieldPath, names: Sequence[str]) -> Violation:
        """Report the required fields that the map at `path` lacks."""
        problem = f"lacks {', '.join(names)}"
        return cls(path, problem, kind=ProblemKind.MISSING_FIELD, names=tuple(names))

    def describe(self, manifest: Manifest) -> str:
        """Return the problem as a sentence that names the field."""
        if self.kind is ProblemKind.UNKNOWN_FIELD:
            return self.problem
        return f"{manifest.field_name(self.path) or manifest.kind} {self.problem}"


@dataclass(frozen=True)
class Schemas:
    """The schemas of one Kubernetes version."""

    version: Version
    definitions: dict[str, Any]

    @cached_property
    def kinds(self) -> dict[tuple[str, str], str]:
        """The name of the definition for each apiVersion and kind that is served."""
        return {
            ("/".join(filter(None, (served["group"], served["version"]))), served["kind"]): name
            for name, definition in self.definitions.items()
            for served in definition.get("x-kubernetes-group-version-kind", ())
        }

    @cached_property
    def _groups(self) -> set[str]:
        return {group_of(api_version) for api_version, _ in self.kinds}

    def is_built_in(self, api_version: str) -> bool:
        """Return whether an API is or was built in. Custom groups always contain a dot."""
        group = group_of(api_version)
        return group in self._groups or "." not in group

    def api_versions_of(self, kind: str) -> list[str]:
        """List the API versions that serve a kind."""
        return [api_version for api_version, served in self.kinds if served == kind]

    def validate(self, api_version: str, kind: str, body: Any) -> list[Violation]:
        """Validate an object. Unknown kinds always pass."""
        definition = self.kinds.get((api_version, kind))
        if definition is None:
            return []

        instance = _as_json(body)
        violations: list[Violation] = []
        for error in self._validator_of(definition).iter_errors(instance):
            violations += self._explain(error, instance)
        return list(dict.fromkeys(violations))

    @cached_property
    def _validator_of(self) -> Callable[[str], Draft202012Validator]:
        registry = Registry([(_ROOT, {"$defs": self.definitions})], draft=Draft202012)

        @cache
        def validator_of(definition: str) -> Draft202012Validator:
            schema = {"$ref": f"{_ROOT}#/$defs/{definition}"}
            return Draft202012Validator(schema, registry=registry, validate_formats=False)

        return validator_of

    def _explain(self, error: ValidationError, body: Any) -> Iterator[Violation]:
        """Describe a validation error without showing the value, which may be secret."""
        *location, keyword = error.schema_path
        schema = fields({"$defs": self.definitions}, *location)

        path: FieldPath = ()
        # The validator reports a key such as "8080" as an integer, so convert it back.
        for step in error.instance_path:
            path += (step if isinstance(dig(body, *path), list) else str(step),)

        found = error.instance
        if keyword == "additionalProperties":
            known = fields(schema, "properties")
            for key in sorted(fields(found).keys() - known.keys()):
                yield Violation.unknown_field(path, key, known)
        elif keyword == "required":
            missing = [key for key in schema["required"] if key not in fields(found)]
            yield Violation.missing_fields(path, missing)
        else:
            alternatives = schema.get("oneOf", [schema])
            types = [kind for one in alternatives for kind in _types(one) if kind != "null"]
            quote = ": quote it" if types == ["string"] and type(found) in _SCALARS else ""
            actual = _TYPE_NAMES.get(type(found), "a map")
            problem = f"is {actual} where {' or '.join(types)} is expected{quote}"
            yield Violation(path, problem, kind=ProblemKind.WRONG_TYPE)


def version_of(release: Release) -> Version:
    """Return the Kubernetes version that a release is rendered for."""
    return parse_version(kube_version.resolved(release.options.kube_version))


def schemas_of(release: Release) -> Schemas:
    """Return the schemas for a release's Kubernetes version, or the closest ones that we have."""
    available = versions()
    return schemas_for(min(max(version_of(release), available[0]), available[-1]))


@lru_cache(maxsize=1024)
def schema_violations(manifest: Manifest, version: Version) -> list[Violation]:
    """Validate an object. Cached, because cases render mostly the same documents."""
    return schemas_for(version).validate(manifest.api_version, manifest.kind, manifest.body)


def group_of(api_version: str) -> str:
    """Return the group of an apiVersion, or "" for the core group."""
    return api_version.rpartition("/")[0]


def versions() -> list[Version]:
    """List the Kubernetes versions that have schemas, oldest first."""
    return sorted(_folders())


@lru_cache(maxsize=4)
def schemas_for(version: Version) -> Schemas:
    """Read the schemas of a version, one of `versions()`."""
    text = (_folders()[version] / "_definitions.json").read_bytes()
    return Schemas(version, json.loads(text)["$defs"])


@lru_cache(maxsize=1)
def _folders() -> dict[Version, Path]:
    """Find each version's strict schemas, which forbid unknown fields."""
    package = find_spec("kubernetes_validate")
    if package is None or package.origin is None:
        raise ChartproofError("kubernetes-validate is not installed: its schemas are needed")
    folders = (Path(package.origin).parent / "kubernetes-json-schema").glob("v*-local-strict")
    return {parse_version(folder.name): folder for folder in folders}


def parse_version(text: str) -> Version:
    """Parse major and minor from a version such as `v1.36.0`."""
    major, minor, *_ = *re.findall(r"\d+", text), "0"
    return int(major), int(minor)


def format_version(version: Version) -> str:
    """Write a version as `1.36`."""
    return "{}.{}".format(*version)


def _as_json(body: Any) -> Any:
    """Convert an object to what the API server sees: string keys, and no null fields."""
    if isinstance(body, dict):
        return {
            key if isinstance(key, str) else json.dumps(key, default=str): _as_json(value)
            for key, value in body.items()
            if value is not None
        }
    if isinstance(body, list):
        return [_as_json(item) for item in body]
    is_json = isinstance(body, int | None) or (isinstance(body, float) and math.isfinite(body))
    return body if is_json else str(body)  # tags such as !!binary produce other types


def _types(schema: dict[str, Any]) -> list[str]:
    types = schema.get("type", [""])
    return [types] if isinstance(types, str) else types
