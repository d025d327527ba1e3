"""The tables in tables/, which map another chart's value names to ours.

A row covers everything below its name, and the longest name wins.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from importlib.resources import files
from typing import Any

from chartproof import yamlio

Keys = tuple[str, ...]


@dataclass(frozen=True)
class Rename:
    """Where an old value goes. If rows share a target, lists add up; otherwise the last wins."""

    to: str
    form: str = "same"
    """The function in forms.py that converts it."""
    using: Sequence[str] = ()
    """Other old values to pass to that function."""
    also: Mapping[str, Any] = field(default_factory=dict)
    """Other values that it implies."""
    if_equal: str = ""
    """Another old value that must be the same. If it differs, the row's note applies."""
    caveat: str = ""


@dataclass(frozen=True)
class Table:
    """What we know about one source, by dotted name."""

    renames: Mapping[str, Rename]
    notes: Mapping[str, str]
    """Values without a counterpart: "what it did; what does it here"."""
    fixed: Mapping[str, list[Any]]
    """Values that need no setting, because this chart already behaves that way."""
    defaults: Mapping[str, Any]
    """The source's defaults that must carry over even if the user never wrote them."""
    switches: list[str]
    """Sections that have no effect unless their `enabled` is true."""
    config: str
    """The value that holds extra lines of rabbitmq.conf."""

    def row(self, keys: Keys) -> str:
        """Return the name of the rename or note that covers a value, or ""."""
        for length in range(len(keys), 0, -1):
            name = ".".join(keys[:length])
            if name in self.renames or name in self.notes:
                return name
        return ""


def load(name: str) -> Table:
    """Read tables/NAME.yaml, on top of the table that it `extends`."""
    own = _read(name)
    base = _read(own["extends"]) if "extends" in own else {}

    def rows(section: str) -> list[tuple[str, Any]]:
        return [*base.get(section, {}).items(), *own.get(section, {}).items()]

    return Table(
        renames={
            old: Rename(row) if isinstance(row, str) else Rename(**row)
            for old, row in rows("renames")
        },
        notes={old: note for names, note in rows("notes") for old in names.split()},
        fixed={old: value if isinstance(value, list) else [value] for old, value in rows("fixed")},
        defaults=dict(rows("defaults")),
        switches=base.get("switches", []) + own.get("switches", []),
        config=own.get("config", ""),
    )


def _read(name: str) -> Any:
    return yamlio.load((files("rabbitmq_migrate") / "tables" / f"{name}.yaml").read_text("utf-8"))
