"""Comparing a case's output with its snapshots, using syrupy."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from syrupy.assertion import SnapshotAssertion
from syrupy.data import SnapshotCollections
from syrupy.extensions.single_file import SingleFileSnapshotExtension, WriteMode
from syrupy.location import PyTestLocation
from syrupy.terminal import bold, context_style, received_style, snapshot_style
from syrupy.types import SerializedData, SnapshotIndex

from chartproof.terminal import legible
from chartproof.testing.snapshots.files import Text
from chartproof.text_diff import CONTEXT, NEW, OLD, PATH, difference

_STYLES = {PATH: bold, OLD: snapshot_style, NEW: received_style, CONTEXT: context_style}


@dataclass(frozen=True)
class Comparison:
    """The changed (with their diffs), missing and unused snapshots of a case."""

    changed: Mapping[str, Sequence[str]]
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
        return ", ".join(f"{count} {what}" for what, count in counts.items() if count)

    def details(
        self, rendered: Mapping[str, Text], causes: Callable[[str], Iterable[str]]
    ) -> Iterator[str]:
        """List each mismatched file and its templates.

        `causes` returns the source locations behind a file's changes.
        """
        for name, lines in self.changed.items():
            yield f"changed: {name}, from {rendered[name].origin}"
            yield from (f"  {line}" for line in (*lines, *causes(name)))
        for name in self.missing:
            yield f"no snapshot yet: {name}, from {rendered[name].origin}"
        for name in self.unused:
            yield f"no longer rendered: {name}"


def compare(
    rendered: Mapping[str, Text], files: Mapping[str, bytes], folder: Path, item: pytest.Item
) -> Comparison:
    """Compare `rendered` with the snapshot `files` from `folder`.

    With --snapshot-update, syrupy rewrites the files and reports a match. Identical files bypass
    syrupy, which takes longer to compare a file than Helm takes to render it.
    """
    snapshot = _assertion(item)
    changed, missing = {}, []
    for name, text in rendered.items():
        if text.text.encode() == files.get(name) or snapshot(name=str(folder / name)) == text.text:
            continue
        if name in files:
            changed[name] = _difference(snapshot, text, item.config)
        else:
            missing.append(name)
    return Comparison(changed, missing, sorted(files.keys() - rendered.keys()))


def _assertion(item: pytest.Item) -> SnapshotAssertion:
    """Create the equivalent of syrupy's `snapshot` fixture."""
    return SnapshotAssertion(
        session=item.config._syrupy,  # type: ignore[attr-defined]
        extension_class=SnapshotFiles,
        test_location=PyTestLocation(item),
        update_snapshots=item.config.option.update_snapshots,
        update_new_snapshots_only=item.config.option.update_new_snapshots_only,
    )


def _difference(snapshot: SnapshotAssertion, text: Text, config: pytest.Config) -> Sequence[str]:
    """Return syrupy's diff for the assertion that just failed."""
    explanations: list[list[str]] = config.hook.pytest_assertrepr_compare(
        config=config, op="==", left=snapshot, right=text.text
    )
    _both_sides, *lines = explanations[0]
    return lines


class SnapshotFiles(SingleFileSnapshotExtension):
    """Text snapshots named by their full path: `snapshot(name=str(path)) == text`."""

    _write_mode = WriteMode.TEXT

    @classmethod
    def get_location(cls, *, index: SnapshotIndex, **_: Any) -> str:
        """Return the file's path, which is also the snapshot's name."""
        return str(index)

    @classmethod
    def get_snapshot_name(cls, *, index: SnapshotIndex = 0, **_: Any) -> str:
        """Return the name of the file."""
        return Path(str(index)).name

    @classmethod
    def write_snapshot(
        cls,
        *,
        snapshot_location: str,
        snapshots: list[tuple[SerializedData, PyTestLocation, SnapshotIndex]],
        **_: Any,
    ) -> None:
        """Write the file. The base class would warn that it isn't next to its test."""
        path = Path(snapshot_location)
        path.parent.mkdir(parents=True, exist_ok=True)
        if path.is_symlink():  # don't write through it
            path.unlink()
        for text, _location, _index in snapshots:
            path.write_text(str(text), encoding="utf-8", newline="\n")

    def discover_snapshots(self, **_: Any) -> SnapshotCollections:
        """Return nothing, because each case detects its own unused snapshots.

        syrupy matches snapshot names against `-k`, so `-k broker` would mark the broker snapshots
        of deselected cases as unused.
        """
        return SnapshotCollections()

    def diff_lines(
        self, serialized_data: SerializedData, snapshot_data: SerializedData
    ) -> Iterator[str]:
        """Show what changed, in syrupy's colours."""
        for line in difference(old=str(snapshot_data), new=str(serialized_data)):
            yield _STYLES[line.mark](legible(str(line)))
