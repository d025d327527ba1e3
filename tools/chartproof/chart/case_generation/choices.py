"""Proposes other settings for each of a chart's values."""

import json
import re
from collections import Counter
from collections.abc import Iterator, Mapping
from functools import cached_property
from typing import Any

import jsonschema_rs

from chartproof.chart.case_generation.changes import (
    FEATURE_SWITCHES,
    Kind,
    ValueChange,
    ValueChanges,
    apply,
)
from chartproof.chart.case_generation.expressions import ITEM
from chartproof.chart.case_generation.samples import samples
from chartproof.chart.case_generation.usage import TESTED, Path, Usage
from chartproof.chart.chart import Chart
from chartproof.chart.values import merge, paths
from chartproof.chart.values_schema import node_at
from chartproof.paths import dig, leaves

_SERVICE_TYPES = ("ClusterIP", "NodePort", "LoadBalancer")
_PORT = re.compile(r"(?:\bport|(?<!node)Port)$|[pP]orts\.\w+$")
_NAME = re.compile(r"\b(?:name|portName|serviceName)$")
_PORT_OFFSET, _MAX_PORT = 10000, 65535
_REPLICAS = ("replicas", "replicaCount")
_INCOMPLETE_CHOICE = re.compile(r".*=(?:ExternalName|Localhost)|.*[dD]nsPolicy=None")
"""Matches `key=choice` if Kubernetes needs a second field with that choice, such as `dnsConfig`."""


class Choices:
    """The changes that could be made to a chart's values, starting from a case's `values`."""

    def __init__(self, chart: Chart, values: Mapping[str, Any]) -> None:
        self._chart = chart
        self.usage = Usage.of(chart)
        plain_values = json.loads(json.dumps(values))  # The schema validator refuses `Int64`.
        self.values = merge(chart.values, chart.own_values, plain_values)
        """The defaults, merged with the case's values."""

    @cached_property
    def switches(self) -> ValueChanges:
        """A change that flips each boolean, parents first. An unset boolean counts as false."""
        found = [
            ValueChange.to(path, not self.current(path), Kind.SWITCH)
            for path in self.paths
            if self._is_boolean(path)
        ]
        return tuple(sorted(found, key=_parents_first))

    @cached_property
    def alternatives(self) -> dict[Path, ValueChanges]:
        """The other options of each enum, and of each value that templates compare with strings."""
        found = {}
        for path in self.paths:
            others = [choice for choice in self._choices(path) if choice != self.current(path)]
            if others:
                changes = (ValueChange.to(path, choice, Kind.CHOICE) for choice in others)
                found[path] = tuple(dict.fromkeys(changes))
        return found

    @cached_property
    def samples(self) -> dict[Path, ValueChange]:
        """A sample that the schema accepts for each empty value, in the order of `paths`.

        Booleans and values with `alternatives` get no sample.
        """
        found = {}
        for path in self.paths:
            current = None if self.current(path) is False else self.current(path)
            is_empty = current in (None, "", [], {})
            if not is_empty or self._is_boolean(path) or path in self.alternatives:
                continue

            for sample in samples(path, current, self.usage, self._chart.schema or {}):
                if not self.schema_errors((sample,)):
                    found[path] = sample
                    break
        return found

    @cached_property
    def renames(self) -> ValueChanges:
        """A new number for each port, and a new name for each name.

        Values that are equal stay equal. A port or name is left alone if it also appears in a value
        that can't be renamed, such as a URL.
        """
        groups: dict[str, list[Path]] = {}
        for path in self.paths:
            if path not in self.alternatives and _renamed(path, self.current(path)):
                groups.setdefault(str(self.current(path)), []).append(path)

        texts = (str(value) for _, value in leaves(self.values))
        counts = Counter(word for text in texts for word in re.findall(r"[\w-]+", text))
        return tuple(
            ValueChange.to(path, _renamed(path, self.current(path)), Kind.RENAME)
            for word, group in groups.items()
            if counts[word] == len(group)
            for path in group
        )

    def current(self, path: Path) -> Any:
        """Return the value at `path` before any change, or None."""
        return dig(self.values, *path)

    def schema_errors(self, changes: ValueChanges) -> list[str]:
        """Return the violations of the chart's own schema that the changes introduce.

        Validating here is far faster than a render by Helm.
        """
        return [error for error in self._errors(changes) if error not in self._known_errors]

    @cached_property
    def paths(self) -> list[Path]:
        """The paths of the values that templates may read, or that turn subcharts on."""
        used = [path[: path.index(ITEM)] if ITEM in path else path for path in self.usage.uses]
        declared = [
            tuple(map(str, path))
            for path, _ in paths(self._chart.own_values)
            if path[0] not in self._chart.subcharts or path[1:] == ("enabled",)
        ]
        return [
            path for path in dict.fromkeys([*used, *declared]) if path and self._is_settable(path)
        ]

    def _is_settable(self, path: Path) -> bool:
        """Return whether each parent of `path` is a map or unset, so that the value can be set."""
        parents = (self.current(path[:depth]) for depth in range(1, len(path)))
        return all(isinstance(parent, dict | None) for parent in parents)

    def _is_boolean(self, path: Path) -> bool:
        current = self.current(path)
        if path[-1].startswith("existing") and self.usage.uses.get(path, set()) - {TESTED}:
            return False  # `existingSecret: false` stands for an unset name, not for a switch.
        if current is not None:
            return isinstance(current, bool)
        return self._node(path).get("type") in ("boolean", ["boolean", "null"])

    def _choices(self, path: Path) -> Iterator[Any]:
        current, enum = self.current(path), self._node(path).get("enum")
        if isinstance(enum, list) and not isinstance(current, bool | list | dict):
            members = (choice for choice in enum if choice and isinstance(choice, str | int))
            yield from (choice for choice in members if self._is_supported(path, choice))
            return

        # Offer the strings that templates compare this value with, but only if its key is in the
        # values. A missing key may be an obsolete one, which templates test only to refuse it.
        is_declared = path[-1] in (self.current(path[:-1]) or {})
        if is_declared and isinstance(current, str | None):
            yield from self.usage.literals.get(path, ())
        if current in _SERVICE_TYPES:
            yield from _SERVICE_TYPES
        if path[-1] in _REPLICAS and current == 1:
            yield 3

    def _is_supported(self, path: Path, choice: str | int) -> bool:
        """Return False for a choice that needs a second field, unless a template names the choice.

        A schema often copies a whole enum from Kubernetes, although the chart supports only a part.
        """
        if not _INCOMPLETE_CHOICE.fullmatch(f"{path[-1]}={choice}"):
            return True
        lines = (line for text in self._chart.templates.values() for line in text.splitlines())
        return any(path[-1] in line and f'"{choice}"' in line for line in lines)

    def _node(self, path: Path) -> Mapping[str, Any]:
        return node_at(self._chart.schema or {}, path)

    @cached_property
    def _known_errors(self) -> set[str]:
        return set(self._errors(()))

    def _errors(self, changes: ValueChanges) -> Iterator[str]:
        if self._validator is None:
            return
        for error in self._validator.iter_errors(_without_nulls(apply(self.values, changes))):
            yield f"{'.'.join(map(str, error.instance_path))} {error.schema_path}"

    @cached_property
    def _validator(self) -> jsonschema_rs.Validator | None:
        if not self._chart.schema:
            return None
        try:
            return jsonschema_rs.validator_for(self._chart.schema, retriever=_refuse_address)
        except ValueError, jsonschema_rs.ReferencingError:
            return None  # The rule helm-accepts-the-schema reports a broken schema.


def _renamed(path: Path, value: Any) -> int | str | None:
    """Return another value for a port or a name, or None for anything else."""
    key = ".".join(path)
    if type(value) is int and 0 < value < _MAX_PORT - _PORT_OFFSET and _PORT.search(key):
        return value + _PORT_OFFSET
    if isinstance(value, str) and _NAME.search(key) and re.fullmatch(r"[a-z][a-z0-9-]+", value):
        # Keep the length: names have limits.
        return value[:-1] + ("z" if value.endswith("x") else "x")
    return None


def _parents_first(switch: ValueChange) -> tuple[int, bool]:
    return len(switch.path), switch.path[-1] not in FEATURE_SWITCHES


def _without_nulls(values: Mapping[str, Any]) -> dict[str, Any]:
    return {
        key: _without_nulls(value) if type(value) is dict else value
        for key, value in values.items()
        if value is not None
    }


def _refuse_address(address: str) -> Any:
    """Keep a chart's schema from reading the network or the disk."""
    raise LookupError(address)
