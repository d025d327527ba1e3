"""A definitions export: its shape, and how findings name its entries."""

from __future__ import annotations

from contextlib import suppress
from copy import deepcopy
from importlib.resources import files
from typing import Any

from jsonschema import Draft202012Validator

from chartproof import yamlio
from chartproof.errors import InputError
from chartproof.paths import dig, each

Entry = dict[str, Any]


def normalize(export: Any) -> dict[str, Any]:
    """Return a copy with every section, and a type in every queue's arguments.

    Raises InputError if it is not an export of a whole broker.
    """
    schema = yamlio.load((files("rabbitmq_migrate") / "export.yaml").read_text("utf-8"))
    export = deepcopy(export)
    for _, parameter in each(export, "parameters"):
        # rabbitmqctl 3 exports the settings of an operator policy as a list of pairs.
        pairs = dig(parameter, "value", "definition")
        if isinstance(pairs, list):
            with suppress(TypeError, ValueError):  # the schema reports it
                parameter["value"]["definition"] = dict(pairs)

    for error in Draft202012Validator(schema).iter_errors(export):
        # Messages about types quote the value, which may hold a password.
        is_type = error.validator == "type"
        problem = f"expected {error.validator_value}" if is_type else error.message
        raise InputError(f"export at {error.json_path}: {problem}; export the whole broker")

    for section in schema["properties"]:
        export.setdefault(section, [])
    for queue in export["queues"]:
        # Without the argument, the import would use the virtual host's default type.
        kind = queue.pop("type", "classic").removeprefix("rabbit_").removesuffix("_queue")
        if queue.setdefault("arguments", {}).get("x-queue-type", "undefined") == "undefined":
            queue["arguments"]["x-queue-type"] = kind
    return dict(export)


def label(kind: str, entry: Entry) -> str:
    """Name an entry in a finding, such as `queue 'orders' in '/'`."""
    name = entry.get("name", entry.get("user", entry.get("source")))
    return f"{kind} {name!r} in {entry['vhost']!r}"
