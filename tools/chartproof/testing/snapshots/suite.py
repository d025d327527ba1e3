"""A chart's snapshot tests. `chartproof test` and the pytest plugin both run these."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.config.file import all_cases
from chartproof.chart.rendering.pinning import FIXED, Draw
from chartproof.chart.source.loader import would_load
from chartproof.errors import ChartproofError, InputError
from chartproof.testing.snapshots import files
from chartproof.testing.snapshots.compare import Comparison, compare
from chartproof.testing.snapshots.explain import Explanation
from chartproof.testing.snapshots.files import SHARED, Texts
from chartproof.testing.snapshots.location import read_pins
from chartproof.testing.snapshots.nondeterminism import random_fields, suggest_masks
from chartproof.testing.snapshots.report import Change, Result
from chartproof.testing.snapshots.texts import render_case
from chartproof.testing.snapshots.versions import with_pinned_version
from chartproof.threads import THREADS
from chartproof.workspace import SETTINGS_FILE

DEFAULT = "default"
"""The case whose snapshots the others share: the defaults, unless a written case has the name."""
_VALUES_LINE = re.compile(rb"^ *(?!#|---\s*$|\{\})\S", re.MULTILINE)
_PIN_RANDOM = "# Or give all random functions fixed results: snapshots: {pinRandom: true}"


@dataclass(frozen=True)
class Policy:
    """What to do about mismatches, instead of failing."""

    writes_missing: bool = False
    writes_changed: bool = False
    keeps_unused: bool = False


UPDATE = Policy(writes_missing=True, writes_changed=True)


class Suite:
    """The cases of the chart in `folder`, with their `snapshots` folder.

    Messages show paths relative to `start`. Raises InputError for an invalid chartproof.yaml.
    """

    def __init__(self, folder: Path, snapshots: Path, start: Path) -> None:
        self.folder = folder
        self.snapshots = snapshots
        self._start = start

        defaults, *written = all_cases(folder)
        self.cases = {case.name: case for case in written}
        if DEFAULT not in self.cases:
            self.cases[DEFAULT] = replace(defaults, name=DEFAULT)
        elif _overrides(self.cases[DEFAULT], defaults):
            self.cases[defaults.name] = defaults

        self._pins = read_pins(folder)
        self._renders: dict[str, Future[Texts]] = {}
        self._selected: set[str] = set()

    def deleted_cases(self) -> list[str]:
        """Return the names of the snapshot folders that have no case."""
        folders = (path for path in self.snapshots.glob("*/") if path.name not in self.cases)
        return sorted(folder.name for folder in folders if files.holds_any(folder))

    def select(self, names: Iterable[str]) -> None:
        """Name the cases that will be checked, so that they can be rendered together."""
        self._selected = self.cases.keys() & set(names)

    def check(self, name: str, policy: Policy) -> Result:
        """Compare a case, or a deleted one, with its snapshots, and update those as allowed."""
        try:
            return self._check(name, policy)
        except ChartproofError as error:
            return Result(name, self._message(error))

    def _check(self, name: str, policy: Policy) -> Result:
        stored = self._read_stored(name)
        try:
            rendered = self._render(name) if name in self.cases else {}
        except ChartproofError as error:
            if not self._is_optional(self.cases[name]):
                raise
            if stored:
                advice = f"If the chart now needs values, delete {self.snapshots / name} and update"
                raise ChartproofError(f"{error}\n{advice}") from error
            reason = f"the defaults of {self._relative(self.folder)} don't render"
            return Result(name, skip_reason=f"{reason}: {self._message(error).splitlines()[0]}")

        default_stored = self._read_stored(DEFAULT) if SHARED in stored else {}
        mismatches = compare(rendered, stored, default_stored)

        if rendered and mismatches:
            self._check_not_random(name)

        result = Result(
            name, unchanged=len(rendered) - len(mismatches.changed) - len(mismatches.missing)
        )
        unused = [self._relative(self.snapshots / name / file) for file in mismatches.unused]
        if policy.keeps_unused:
            result = replace(result, kept_unused=unused)

        if policy.writes_changed or (policy.writes_missing and not mismatches.changed):
            kept = mismatches.unused if policy.keeps_unused else ()
            written = self._update(name, rendered, stored, kept)
            return replace(result, written=written, deleted=() if policy.keeps_unused else unused)

        if policy.keeps_unused:
            mismatches = replace(mismatches, unused=())
        if not mismatches:
            return result

        failure = f"{mismatches} in {self._relative(self.snapshots / name)}"
        changes = [*self._changes(name, mismatches, rendered)]
        return replace(result, failure=failure, changes=changes)

    def _is_optional(self, case: Case) -> bool:
        """Return whether a case is the implicit defaults, and a written one must render."""
        written = (other for other in self.cases.values() if other.home)
        return not case.home and any(other.expected_failure is None for other in written)

    def _draw(self, name: str) -> Draw | None:
        """Return the results of random functions. The defaults have no file to set them in."""
        return FIXED if self._pins.random or not self.cases[name].home else None

    @cached_property
    def _chart(self) -> Chart:
        chart = Chart.load(self.folder)
        self._check_not_packaged(chart)
        return with_pinned_version(chart) if self._pins.version else chart

    def _check_not_packaged(self, chart: Chart) -> None:
        """Raise InputError if the snapshots would become files of the chart."""
        if not (chart.source and self.snapshots.is_relative_to(self.folder.resolve())):
            return

        relative = self.snapshots.relative_to(self.folder.resolve()).as_posix()
        if would_load(chart.source, f"{relative}/{DEFAULT}/any.yaml"):
            raise InputError(
                f"{self.folder / '.helmignore'}: the snapshots would be packaged with the chart;"
                f" add the line /{relative}/"
            )

    def _check_not_random(self, name: str) -> None:
        """Raise ChartproofError, with masks to copy, if two renders of a case differ."""
        draw = self._draw(name)
        if masks := random_fields(self._chart, self.cases[name], draw):
            lines = [*suggest_masks(masks, self._relative(self.folder / SETTINGS_FILE))]
            raise ChartproofError("\n".join(lines if draw else [*lines, _PIN_RANDOM]))

    def _render(self, name: str) -> Texts:
        """Return a case's snapshots. The first call renders all selected cases in parallel."""
        if name not in self._renders:
            app_version = self._chart.metadata.get("appVersion", "") if self._pins.version else ""
            # Wait for all: a background render would redirect stderr during another test.
            with ThreadPoolExecutor(THREADS) as pool:
                for other in {name, *self._selected} - self._renders.keys():
                    case = self.cases[other]
                    self._renders[other] = pool.submit(
                        render_case, self._chart, case, app_version, self._draw(other)
                    )
        return self._renders[name].result()

    def _read_stored(self, name: str) -> dict[str, bytes]:
        folder = self.snapshots / name
        if folder.is_symlink():
            raise InputError(f"{folder}: expected a folder, found a link")
        return files.read(folder)

    def _same_as_default(self, name: str, rendered: Texts) -> list[str]:
        """Return the names of the snapshots that the default case renders as well."""
        if name == DEFAULT or DEFAULT not in self.cases or not rendered:
            return []
        try:
            default_rendered = self._render(DEFAULT)
        except ChartproofError:
            return []  # its own test reports that

        both = rendered.keys() & default_rendered.keys()
        return sorted(file for file in both if rendered[file].text == default_rendered[file].text)

    def _update(
        self, name: str, rendered: Texts, stored: Mapping[str, bytes], kept: Iterable[str]
    ) -> int:
        """Store a case's snapshots, and return how many were written."""
        own = {file: text.text.encode() for file, text in rendered.items()}
        shared = {file: own.pop(file) for file in self._same_as_default(name, rendered)}

        written = 0
        if shared:
            # The default case may not be selected, or may run later.
            written += files.store(self.snapshots / DEFAULT, shared, self._read_stored(DEFAULT))
            own[SHARED] = "".join(f"{file}\n" for file in shared).encode()

        written += files.store(self.snapshots / name, own, stored)
        files.delete(self.snapshots / name, stored.keys() - own.keys() - set(kept))
        return written

    def _changes(self, name: str, mismatches: Comparison, rendered: Texts) -> Iterator[Change]:
        if mismatches.changed:
            explanation = Explanation(self._chart, self.cases[name])
            for file, approved in mismatches.changed.items():
                yield from explanation.changes(file, approved, rendered[file], self._start)

        for file in mismatches.missing:
            yield Change("no snapshot yet", (file,), file, rendered[file].templates)
        for file in mismatches.unused:
            yield Change("no longer rendered", (file,), file)

    def _message(self, error: ChartproofError) -> str:
        return str(error).replace(f"{self._start}{os.sep}", "")

    def _relative(self, path: Path) -> str:
        return os.path.relpath(path, self._start)


def _overrides(case: Case, defaults: Case) -> bool:
    """Return whether a case sets anything. `case.values` would load Helm while pytest collects."""
    if case.sets or case.inline or case.options != defaults.options:
        return True
    return any(_VALUES_LINE.search(file.read_bytes()) for file in case.files)
