"""Our values while they are being built, with the old values that each came from."""

from __future__ import annotations

from collections import defaultdict
from typing import Any

from chartproof.paths import dig


class Draft:
    """Values by dotted name. Remembers their origins, so that none is dropped silently."""

    def __init__(self) -> None:
        self.values: dict[str, Any] = {}
        self.given: list[str] = []
        """Names of the old values that the user wrote."""
        self.left_out: dict[str, str] = {}
        """Why each old value did not carry over."""
        self.caveats: list[str] = []
        self.origins: dict[str, list[str]] = defaultdict(list)

    def get(self, name: str) -> Any:
        """Return a value, or None."""
        return dig(self.values, *name.split("."))

    def set(self, name: str, value: Any, *below: str) -> None:
        """Set a value, or extend it if it is a list. Keys in `below` may contain dots."""
        *parents, key = *name.split("."), *below
        section = self.values
        for parent in parents:
            section = section.setdefault(parent, {})

        if isinstance(value, list):
            value = section.get(key, []) + value
        section[key] = value

    def drop(self, name: str, why: str) -> None:
        """Remove a value, and report the old values that it came from."""
        *parents, key = name.split(".")
        section = dig(self.values, *parents) or {}
        section.pop(key, None)

        for target, origins in self.origins.items():
            if f"{target}.".startswith(f"{name}."):
                self.leave_out(origins, why)

    def leave_out(self, old_names: list[str], why: str) -> None:
        """Report old values that don't carry over."""
        self.left_out |= dict.fromkeys(old_names, why)

    def change(self, name: str, value: Any, why: str) -> None:
        """Replace a value and report it. Don't use this for secrets."""
        note = f"{why}; {name} is now {value}"
        if not self.origins[name]:
            self.caveats.append(note)
        self.drop(name, note)
        self.set(name, value)
