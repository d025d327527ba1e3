"""The settings of a case in chartproof.yaml."""

import json
import os
import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from chartproof import yamlio
from chartproof.chart.config.cases import Case, Mask, with_options
from chartproof.chart.config.node import Node
from chartproof.chart.values import merge
from chartproof.paths import dig, parse_pointer
from chartproof.workspace import Workspace

Setting = Callable[[Case, Node], Case]

_VALUES_FILE = "values.yaml"
_SAME_IN_SET = re.compile(r"(?![+-]?\d+$|true$|false$|null$)[\w./:@+-]+")
"""Matches a string that `--set` would neither split nor convert to a number, boolean or null."""


def apply(case: Case, settings: Mapping[str, Node]) -> Case:
    """Apply settings to a case. Raises InputError."""
    for name, node in settings.items():
        case = SETTINGS[name](case, node)
    return case


def read_masks(node: Node) -> tuple[Mask, ...]:
    """Read a list of masks."""
    return tuple(_read_mask(item) for item in node.items())


def _read_mask(node: Node) -> Mask:
    fields = node.fields(("object", "paths"))
    for key in ("object", "paths"):
        if key not in fields:
            raise node.error(f"lacks {key}; a mask is object: Kind/name and paths: [/data/key]")

    for path in fields["paths"].each():
        try:
            parse_pointer(path.string())
        except ValueError:
            problem = f"expected a JSON pointer such as /data/password, found {path.value!r}"
            raise path.error(problem) from None

    return Mask(fields["object"].string(), fields["paths"].strings(), node)


def _add_values(case: Case, node: Node) -> Case:
    """Add values files, relative to the chart, and inline values that override them."""
    for item in node.each():
        if isinstance(item.value, dict):
            _check_keys(item)
            case = replace(case, inline=merge(case.inline, item.value))
        else:
            case = replace(case, files=(*case.files, _find_file(item)))
    return case


def _check_keys(values: Node) -> None:
    """Reject a key such as `image.tag`, which Helm doesn't treat as a path."""
    dotted = {key: node for key, node in values.entries().items() if "." in key}
    known = _default_keys(values.file.with_name(_VALUES_FILE)) if dotted else ()
    for key, node in dotted.items():
        if key not in known:
            alternatives = [*_suggest_set(key, node.value), "nested maps"]
            raise node.error(f"is one key with a dot in it; write {', or '.join(alternatives)}")


def _default_keys(file: Path) -> Mapping[str, Node]:
    if not Workspace(file.parent).find(file):
        return {}
    return Node.read(file).entries()


def _suggest_set(key: str, value: Any) -> Iterator[str]:
    """Suggest the equivalent `set` entry, if the value is simple enough."""
    if isinstance(value, bool | int | float):
        expression = f"{key}={json.dumps(value)}"
    elif isinstance(value, str) and _SAME_IN_SET.fullmatch(value):
        expression = f"{key}={value}"
    else:
        return

    is_plain = re.fullmatch(r"[\w.-]+", key)
    yield f"set: [{expression if is_plain else json.dumps(expression)}]"


def _add_sets(case: Case, node: Node) -> Case:
    for item in node.each():
        if isinstance(item.value, dict):
            raise item.error("expected strings such as image.tag=7.0, found a mapping")
    return replace(case, sets=(*case.sets, *node.strings()))


def _find_file(node: Node) -> Path:
    file = node.file.parent / node.string()
    if not os.path.lexists(file) or not Workspace(node.file.parent).resolve(file).is_file():
        raise node.error(f"no such file: {file}")
    return file


def _add_objects(case: Case, node: Node) -> Case:
    """Add objects that `lookup` finds: files with manifests, or the manifests themselves."""
    bodies = [body for item in node.each() for body in _read_objects(item)]
    objects = (*case.options.objects, *(json.dumps(body, sort_keys=True) for body in bodies))
    files = [_find_file(item) for item in node.each() if not isinstance(item.value, dict)]
    return replace(with_options(case, objects=objects), object_files=(*case.object_files, *files))


def _read_objects(node: Node) -> Iterator[Mapping[str, Any]]:
    if isinstance(node.value, dict):
        bodies: list[Any] = [node.value]
    else:
        file = _find_file(node)
        text = yamlio.read_text(file)
        if problem := yamlio.find_problem(text):
            raise node.error(problem.format(file, text))
        bodies = [body for body in yamlio.load_all(text) if body]

    for body in bodies:
        name = dig(body, "metadata", "name")
        if not (body.get("apiVersion") and body.get("kind") and name):
            raise node.error("expected an object with apiVersion, kind and metadata.name")
        yield body


SETTINGS: Mapping[str, Setting] = {
    "values": _add_values,
    "set": _add_sets,
    "release": lambda case, node: with_options(case, release=node.string()),
    "namespace": lambda case, node: with_options(case, namespace=node.string()),
    "kubeVersion": lambda case, node: with_options(case, kube_version=node.version()),
    "apiVersions": lambda case, node: with_options(case, api_versions=node.strings()),
    "upgrade": lambda case, node: with_options(case, is_upgrade=node.flag()),
    "objects": _add_objects,
    "expectFailure": lambda case, node: replace(case, expected_failure=node.string()),
    "masks": lambda case, node: replace(case, masks=read_masks(node)),
}
"""How each setting changes a case, by its key in chartproof.yaml."""
