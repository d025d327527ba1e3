"""A chart's snapshot tests. `chartproof test` and the pytest plugin both run these."""

import os
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from itertools import chain
from pathlib import Path

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.config.file import all_cases
from chartproof.chart.config.unused_files import unused_in_ci
from chartproof.chart.rendering.masks import with_secrets_masked
from chartproof.chart.rendering.pinning import FIXED, Draw
from chartproof.chart.source.loader import would_load
from chartproof.errors import ChartproofError, InputError
from chartproof.terminal import pluralize
from chartproof.testing.snapshots import files, migration
from chartproof.testing.snapshots.downloads import Downloads
from chartproof.testing.snapshots.files import SHARED, Texts
from chartproof.testing.snapshots.location import read_pins
from chartproof.testing.snapshots.real_secrets import may_render_real_secrets
from chartproof.testing.snapshots.report import Result, SnapshotChange
from chartproof.testing.snapshots.texts import Reread, render_case
from chartproof.testing.snapshots.versions import with_pinned_version
from chartproof.threads import parallel_map
from chartproof.workspace import SETTINGS_FILE
lazy from chartproof.kubernetes.redaction import hide_passwords
lazy from chartproof.testing.snapshots.explain import explain
lazy from chartproof.testing.snapshots.line_endings import other_checkouts
lazy from chartproof.testing.snapshots.nondeterminism import random_fields, suggest_masks

DEFAULT = "default"
"""The name of the case whose snapshots the other cases share.

It renders the chart's defaults, unless the chart defines a case of this name.
"""
_VALUES_LINE = re.compile(r"^ *(?!#|---\s*(?:#|$)|\.\.\.|\{\})\S", re.MULTILINE)
_WORTH_THREADS = 500_000
"""With fewer bytes of templates to render, threads cost more than they save."""
_PIN_RANDOM = "# Or give all random functions fixed results: snapshots: {pinRandom: true}"


class Suite:
    """The cases of the chart in `folder`, with their `snapshots` folder.

    Messages show paths relative to `start`. Raises InputError for an invalid chartproof.yaml.
    """

    def __init__(self, folder: Path, snapshots: Path, start: Path) -> None:
        self.folder = folder
        self.snapshots = snapshots
        self._start = start

        cases = all_cases(folder)
        self.cases = {case.name: case for case in cases if case.home}
        self.defaults_name = DEFAULT
        if defaults := next((case for case in cases if not case.home), None):
            if DEFAULT in self.cases and _overrides(self.cases[DEFAULT], defaults):
                self.defaults_name = defaults.name
            self.cases.setdefault(self.defaults_name, replace(defaults, name=self.defaults_name))

        self._unused_files = [*map(self._relative, unused_in_ci(folder))]
        self._pins = read_pins(folder)
        self._renders: dict[str, Texts] = {}

    def deleted_cases(self) -> list[str]:
        """Return the names of the snapshot folders that have no case."""
        folders = (path for path in self.snapshots.glob("*/") if path.name not in self.cases)
        return sorted(folder.name for folder in folders if files.holds_any(folder))

    def prerender(self, names: Sequence[str]) -> None:
        """Render a large suite's cases in parallel. `check` reports any error."""
        with suppress(ChartproofError):
            if len(self._chart.archive) * len(names) > _WORTH_THREADS:
                # The first render fills the caches. Two threads would both do that work.
                self._try_render(names[0])
                parallel_map(self._try_render, names[1:])

    def check_masks(self, names: Collection[str]) -> list[Result]:
        """If `names` has every case, raise InputError for the mask paths that match in none.

        A path may be meant for a case that fails to render. Then return those failures instead.
        """
        if self.cases.keys() - names:
            return []
        problems = dict.fromkeys(self._unmatched_masks())
        if not problems:
            return []

        unrendered = [name for name in self.cases if name not in self._renders]
        results = (self.check(name, update=False) for name in unrendered)
        if failures := [result for result in results if result.failure]:
            return failures

        advice = "Such a mask hides nothing: correct it, remove it, or add a case with that field"
        slashes = "Write a slash inside a key as ~1, such as checksum~1config for checksum/config"
        raise InputError("\n".join([*problems, advice, slashes]))

    def check(self, name: str, *, update: bool) -> Result:
        """Compare a case with its snapshots, or update them. `name` may be a deleted case."""
        return replace(self._check(name, update=update), unused_files=self._unused_files)

    def migrate(self, name: str) -> int:
        """Rewrite the snapshots that are right but for a fault of 0.5.0. Return their number."""
        with suppress(ChartproofError):  # `check` reports the error.
            outdated = self._misread(name, self._read_approved(name))
            return files.store(self.snapshots / name, outdated)
        return 0

    def _check(self, name: str, *, update: bool) -> Result:
        try:
            return self._compare(name, update=update)
        except ChartproofError as error:
            message = str(error).replace(f"{self._start}{os.sep}", "")

        if not self._needs_values(name):
            return Result(name, hide_passwords(message, self.cases.get(name)))
        if files.holds_any(self.snapshots / name):
            advice = f"delete {self._relative(self.snapshots / name)} and update"
            return Result(name, f"{message}\nIf the chart now needs values, {advice}")

        reason = f"the defaults of {self._relative(self.folder)} don't render"
        return Result(name, skip_reason=f"{reason}: {message.splitlines()[0]}")

    def _compare(self, name: str, *, update: bool) -> Result:
        _ = self._chart  # If the chart is refused, don't even remove a deleted case's snapshots.
        approved = self._read_approved(name)
        rendered = self._render(name)
        new = _differing(rendered, approved)
        unused = sorted(approved.keys() - rendered.keys())
        if rendered and (new or unused):
            self._check_not_random(name)

        folder = self._relative(self.snapshots / name)
        result = Result(name, unchanged=len(rendered) - len(new))
        if update:
            deleted = [f"{folder}/{file}" for file in unused]
            written = self._update(name, rendered)
            has_secrets = any(file.endswith("-secret.yaml") for file in rendered)
            is_masked = has_secrets and self.cases[name].is_environment
            return replace(result, written=written, deleted=deleted, has_masked_secrets=is_masked)
        if not (new or unused):
            return result

        self._check_encoding(name, new)
        changes = [SnapshotChange("no longer rendered", (file,), file) for file in unused]
        if new:
            changes += explain(self._chart, self._masked_cases[name], approved, new, self._start)
        for file in self._misread(name, approved):
            changes.append(
                SnapshotChange("may be from chartproof 0.5.0", (), file, (), migration.ADVICE)
            )

        for other, advice in self._render_other_checkouts(name) if new.keys() & approved else ():
            remaining = _differing(other, approved)
            if not (remaining or unused):
                return replace(result, failure=advice)
            if remaining.keys() < new.keys():
                explained = min(new.keys() - remaining.keys())
                changes.append(
                    SnapshotChange("changed by line endings", (), explained, (), advice.split("\n"))
                )

        failure = f"{pluralize(len(new) + len(unused), 'file')} to update in {folder}"
        return replace(result, failure=failure, changes=changes)

    def _check_encoding(self, name: str, differing: Collection[str]) -> None:
        """Raise InputError if a snapshot differs because it wasn't saved as UTF-8."""
        for file in (SHARED, *differing):
            own, shared = self.snapshots / name / file, self.snapshots / DEFAULT / file
            if stored := next(filter(Path.is_file, (own, shared)), None):
                yamlio.read_text(stored)

    def _misread(self, name: str, approved: Mapping[str, bytes]) -> dict[str, bytes]:
        """Return the right content of the snapshots that differ, but that 0.5.0 would accept."""
        new = _differing(self._render(name), approved)
        if not new.keys() & approved:
            return {}

        earlier = self._render_with(self._chart, name, migration.without_helms_newline)
        accepted = earlier.keys() - _differing(earlier, approved).keys()
        return {file: it.text.encode() for file, it in new.items() if file in accepted}

    def _unmatched_masks(self) -> Iterator[str]:
        """Describe each path of the chart's own masks that matches in no case."""
        snapshots = (text for name in self.cases for text in self._try_render(name).values())
        matched = {path for snapshot in snapshots for path in snapshot.masked}

        for mask in chain.from_iterable(case.masks for case in self.cases.values()):
            if not mask.node or mask.node.file != self.folder / SETTINGS_FILE:
                continue
            for path in mask.paths:
                if (mask, path) not in matched:
                    problem = f"{path} of {mask.object} matches nothing in any case"
                    yield str(mask.node.error(problem))

    def _needs_values(self, name: str) -> bool:
        """Return whether this is the implicit defaults case, and fails while another renders."""
        is_implicit = name in self.cases and not self.cases[name].home
        return is_implicit and not self._try_render(name) and any(map(self._try_render, self.cases))

    def _fixed_draw(self, name: str) -> Draw | None:
        """Return fixed results for a case's random functions, or None to leave them random.

        The implicit defaults case always gets fixed results: no file defines it, so it has no place
        for fixed values or masks.
        """
        return FIXED if self._pins.random or not self.cases[name].home else None

    @cached_property
    def _chart(self) -> Chart:
        chart = Chart.load(self.folder)
        self._check_not_packaged(chart)
        return with_pinned_version(chart) if self._pins.version else chart

    @cached_property
    def _masked_cases(self) -> dict[str, Case]:
        """The cases as they are rendered: with a mask for Secrets that may be real."""
        always = may_render_real_secrets(self._chart)
        return {name: with_secrets_masked(case, always=always) for name, case in self.cases.items()}

    @cached_property
    def _downloads(self) -> Downloads | None:
        return Downloads.find(self._chart, pins_version=self._pins.version)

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
        """Raise ChartproofError if two renders of a case differ. The message suggests masks."""
        draw = self._fixed_draw(name)
        if masks := random_fields(self._chart, self._masked_cases[name], draw):
            lines = [*suggest_masks(masks, self._relative(self.folder / SETTINGS_FILE))]
            raise ChartproofError("\n".join(lines if draw else [*lines, _PIN_RANDOM]))

    def _render(self, name: str) -> Texts:
        """Return a case's snapshots. A deleted case has none."""
        if name in self.cases and name not in self._renders:
            self._renders[name] = self._render_with(self._chart, name)
        return self._renders.get(name, {})

    def _render_with(self, chart: Chart, name: str, reread: Reread | None = None) -> Texts:
        app_version = chart.metadata.get("appVersion", "") if self._pins.version else ""
        case, draw = self._masked_cases[name], self._fixed_draw(name)
        return render_case(chart, case, app_version, draw, self._downloads, reread)

    @cached_property
    def _other_checkouts(self) -> list[tuple[Chart, str]]:
        return [*other_checkouts(self._chart)]

    def _render_other_checkouts(self, name: str) -> Iterator[tuple[Texts, str]]:
        """Yield a case's snapshots for the chart with other line endings, each with its advice."""
        for chart, advice in self._other_checkouts:
            with suppress(ChartproofError):
                yield self._render_with(chart, name), advice

    def _try_render(self, name: str) -> Texts:
        with suppress(ChartproofError):
            return self._render(name)
        return {}

    def _read_approved(self, name: str) -> dict[str, bytes]:
        """Read a case's own snapshots, and those that it takes from the default case."""
        own = files.read(self.snapshots / name)
        listed = own.pop(SHARED, b"").decode(errors="replace").split()
        shared = [*filter(files.is_snapshot, listed)]
        default = files.read(self.snapshots / DEFAULT) if shared else {}
        return {file: default.get(file, b"") for file in shared} | own

    def _update(self, name: str, rendered: Texts) -> int:
        """Store a case's snapshots, and return how many were written."""
        default = {} if name == DEFAULT else self._try_render(DEFAULT)
        both = sorted(rendered.keys() & default.keys())
        own = {file: text.text.encode() for file, text in rendered.items()}
        shared = {file: own.pop(file) for file in both if rendered[file].text == default[file].text}

        written = 0
        if shared:
            # The default case may not be selected, or may run later.
            written += files.store(self.snapshots / DEFAULT, shared)
            own[SHARED] = "".join(f"{file}\n" for file in shared).encode()

        written += files.store(self.snapshots / name, own)
        files.prune(self.snapshots / name, keep=own)
        return written

    def _relative(self, path: Path) -> str:
        return os.path.relpath(path, self._start)


def _differing(rendered: Texts, approved: Mapping[str, bytes]) -> Texts:
    return {file: it for file, it in rendered.items() if approved.get(file) != it.text.encode()}


def _overrides(case: Case, defaults: Case) -> bool:
    """Return whether a case sets any value or option.

    This scans the files' text, because `case.values` would load Helm while pytest collects tests.
    """
    if case.sets or case.inline or case.options != defaults.options:
        return True
    return any(_VALUES_LINE.search(yamlio.read_text(file)) for file in case.files)
