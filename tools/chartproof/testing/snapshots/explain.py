"""Explaining why a case doesn't match its snapshots."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from os.path import relpath
from pathlib import Path

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case, Mask
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.pinning import Draw
from chartproof.chart.rendering.release import Release
from chartproof.chart.rendering.render import render
from chartproof.paths import FieldPath, format_path, indexed
from chartproof.testing.snapshots.identity import by_file_name
from chartproof.testing.snapshots.nondeterminism import random_fields
from chartproof.text_diff import new_paths

_MAX_CAUSES = 5
_VALUE = re.compile(r"\.Values((?:\.\w+)+)")


@dataclass(frozen=True)
class Explanation:
    """Renders a failed case again to find the cause."""

    chart: Chart
    case: Case
    draw: Draw | None = None

    @cached_property
    def random_values(self) -> list[Mask]:
        """Masks for the fields that differ between two renders."""
        return random_fields(self._release, self.case.masks, self.draw)

    def causes(self, name: str, old: str, new: str, start: Path) -> Iterator[str]:
        """Yield the template location of each changed field in a snapshot."""
        manifests = self._manifests.get(name.removesuffix(".yaml"), ())
        if len(manifests) != 1:
            return

        for path in new_paths(old, new)[:_MAX_CAUSES]:
            if source := cause(manifests[0], path, start):
                yield f"{format_path(path)} is from {source}"

    @cached_property
    def _manifests(self) -> Mapping[str, Sequence[Manifest]]:
        return by_file_name([*self._release.crds, *self._release.manifests], self.case.masks)

    @cached_property
    def _release(self) -> Release:
        return render(self.chart, self.case.values, self.case.options)


def cause(manifest: Manifest, path: FieldPath, start: Path) -> str | None:
    """Describe the template line that renders a field and the values it reads, or return None.

    `path` is the field's path, with list items by name. The file is shown relative to `start`.
    """
    if not path or path[0] not in manifest.body:
        return None

    file, line = manifest.origin(indexed(path, manifest.body))
    if line is None:
        return None

    chart = manifest.chart
    source = next(
        (text for name, text in chart.templates.items() if chart.locate(name) == file), ""
    )
    lines = source.splitlines()
    text = lines[line - 1] if line <= len(lines) else ""

    values = dict.fromkeys(match.removeprefix(".") for match in _VALUE.findall(text))
    reads = f", reads values at {', '.join(values)}" if values else ""
    return f"{relpath(file, start)}:{line}{reads}"
