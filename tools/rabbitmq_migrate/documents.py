"""Reading and writing files. Errors never quote a line, since it may hold a password."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import yaml

from chartproof import yamlio
from chartproof.errors import InputError, did_you_mean
from chartproof.paths import dig, fields


def read_json(file: Path) -> Any:
    """Parse a JSON file. Raises InputError."""
    try:
        return json.loads(yamlio.read_text(file))
    except json.JSONDecodeError as error:
        raise InputError(f"{file}:{error.lineno}: invalid JSON: {error.msg}") from error


def read_yaml(file: Path) -> dict[str, Any]:
    """Return a file's only document, or its only RabbitmqCluster. Raises InputError."""
    try:
        parsed = list(yamlio.load_all(yamlio.read_text(file)))
    except (yaml.YAMLError, ValueError) as error:
        mark = getattr(error, "problem_mark", None)
        line = mark.line + 1 if mark else 1
        raise InputError(f"{file}:{line}: invalid YAML") from error

    documents = [document for document in parsed if document is not None]
    clusters = [document for document in documents if is_cluster(document)]
    document, *others = clusters or documents or [{}]
    if others or not isinstance(document, dict) or yamlio.is_inflated(document):
        raise InputError(f"{file}: expected one map of values, or one RabbitmqCluster")
    return document


def is_cluster(document: Any) -> bool:
    """Tell whether a document is an object of the Cluster Operator."""
    return bool(dig(document, "kind") == "RabbitmqCluster")


def select_values(document: dict[str, Any], key: str | None) -> dict[str, Any]:
    """Return the broker's values: those under the dotted `key`, or under `rabbitmq`, or all.

    A subchart inherits `global`. Raises InputError if there is no such key.
    """
    if key is None and "apiVersion" in document:
        raise InputError("found a Kubernetes object that is no RabbitmqCluster: pass --key")
    if key is None and "rabbitmq" not in document:
        return document

    key = key or "rabbitmq"
    found = dig(document, *key.split("."))
    if not isinstance(found, dict):
        raise InputError(
            f"no values under {key}{did_you_mean(key, map(str, document))}: check --key"
        )
    return found | {"global": fields(found, "global") | fields(document, "global")}


def to_yaml(values: dict[str, Any]) -> str:
    """Write values for Helm, with multi-line strings as blocks that are easy to edit."""
    events = list(yaml.parse(yamlio.dump_sorted(values)))
    for event in events:
        if isinstance(event, yaml.ScalarEvent) and "\n" in event.value:
            event.style = "|"
    return str(yaml.emit(events))
