"""Comparing a case's output with its snapshots."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from chartproof.testing.snapshots.files import SHARED, Texts


@dataclass(frozen=True)
class Comparison:
    """A case's mismatches. `changed` has the approved text of each changed file."""

    changed: Mapping[str, str]
    missing: Sequence[str]
    unused: Sequence[str]

    def __bool__(self) -> bool:
        return bool(self.changed or self.missing or self.unused)

    def __str__(self) -> str:
        counts = {
            "changed": len(self.changed),
            "without a snapshot": len(self.missing),
            "no longer rendered": len(self.unused),
        }
        return ", ".join(f"{count} {label}" for label, count in counts.items() if count)


def compare(
    rendered: Texts, stored: Mapping[str, bytes], default_stored: Mapping[str, bytes]
) -> Comparison:
    """Compare a case's output with its own files, and those it shares with the default case."""
    shared = stored.get(SHARED, b"").decode(errors="replace").split()
    approved = {name: default_stored[name] for name in shared if name in default_stored}
    approved |= {name: content for name, content in stored.items() if name != SHARED}

    changed = {
        name: approved[name].decode(errors="replace")
        for name, text in rendered.items()
        if name in approved and approved[name] != text.text.encode()
    }
    missing = [name for name in rendered if name not in approved]
    return Comparison(changed, missing, sorted({*approved, *shared} - rendered.keys()))
