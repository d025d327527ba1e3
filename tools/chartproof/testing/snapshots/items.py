"""The pytest item that checks a case's snapshots."""

from __future__ import annotations

import os
import shlex
from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

from chartproof.chart.cases import Case
from chartproof.chart.config import FILE
from chartproof.errors import ChartproofError
from chartproof.testing.snapshots import files, settings
from chartproof.testing.snapshots.files import Texts
from chartproof.testing.snapshots.session import APPROVED, DELETED, KEPT, ChartSession

if TYPE_CHECKING:
    from chartproof.testing.snapshots.explain import Explanation


class SnapshotTest(pytest.Item):
    """A case's snapshot test. If `case` is None, it checks the folder of a deleted case."""

    def __init__(self, *, chart: ChartSession, case: Case | None = None, **node: Any) -> None:
        super().__init__(**node)
        self.case = case
        self.chart = chart
        self.folder = chart.snapshots / case.name if case else self.path

    def runtest(self) -> None:
        """Compare the output with the snapshots, or update them with --snapshot-update."""
        try:
            there = files.read(self.folder)
            texts = self._rendered()
        except ChartproofError as error:
            message = str(error).replace(f"{self.config.invocation_params.dir}{os.sep}", "")
            raise pytest.fail.Exception(message, pytrace=False) from None
        if there == {name: text.text.encode() for name, text in texts.items()}:
            self.user_properties.append((APPROVED, len(there)))
        else:
            self._judge(texts, there)

    def _rendered(self) -> Texts:
        """Return the expected snapshots. Raises ChartproofError."""
        if self.case is None:
            return {}
        # An xdist worker collects every test but runs only some.
        items = [] if hasattr(self.config, "workerinput") else self.session.items
        own = (it for it in items if isinstance(it, SnapshotTest) and it.chart is self.chart)
        return self.chart.rendered(self.case, (it.case for it in own if it.case))

    def _judge(self, texts: Texts, there: dict[str, bytes]) -> None:
        # Deferred, because these imports take as long as checking fifty cases.
        from chartproof.chart.nondeterminism import proposal
        from chartproof.testing.snapshots.compare import compare

        root = self.config.rootpath
        for place in (self.folder, *self.folder.parents):
            # Never write or delete files through a symlink, which could point anywhere.
            if place.is_symlink() and (root in place.parents or place == self.folder.parent):
                link = self._typed(place)
                pytest.fail(f"{link}: expected a folder, found a link", pytrace=False)
        if texts and (masks := self._explanation.random_values):
            random = proposal(masks, self._typed(self.chart.folder / FILE))
            pytest.fail("\n".join(random), pytrace=False)
        found = compare(texts, there, self.folder, self)
        if verdict := self._tolerates_unused():
            for name in found.unused:
                self.user_properties.append((verdict, self._typed(self.folder / name)))
            if verdict == DELETED:
                delete(self.folder, found.unused)
            found = replace(found, unused=[])
        if found:
            headline = f"{found} in {self._typed(self.folder)}"
            update = f"pytest {shlex.quote(self._selector)} --snapshot-update"
            update = os.environ.get(settings.UPDATE_COMMAND, update)
            details = found.details(
                texts, lambda name: self._causes(name, there[name], texts[name].text)
            )
            report = [headline, *details, f"If the chart is right, run: {update}"]
            pytest.fail("\n".join(report), pytrace=False)

    @cached_property
    def _explanation(self) -> Explanation:
        from chartproof.testing.snapshots.explain import Explanation

        assert self.case  # noqa: S101 - only cases have output to explain
        return Explanation(self.chart.loaded, self.case)

    def _causes(self, name: str, there: bytes, text: str) -> Iterator[str]:
        """Say where in the chart the changes of a snapshot come from."""
        start = self.config.invocation_params.dir
        return self._explanation.causes(name, there.decode(errors="replace"), text, start)

    @property
    def _selector(self) -> str:
        """The pytest argument that selects this test."""
        if self.case is None:  # leftover folders are collected by their parent
            return self._typed(self.parent.parent.path)  # type: ignore[union-attr]
        file = self._typed(self.path)
        return file if self.name == settings.TEST else f"{file}::{self.name}"

    def reportinfo(self) -> tuple[Path, None, str]:
        """Report the case's file instead of this module."""
        file = os.path.relpath(self.path, self.config.rootpath)
        return self.path, None, file if self.name == settings.TEST else f"{file}::{self.name}"

    @property
    def obj(self) -> object:
        """The test function, which syrupy requires."""
        return self.runtest

    def _typed(self, path: Path) -> str:
        """Write a path as the user would type it."""
        return os.path.relpath(path, self.config.invocation_params.dir)

    def _tolerates_unused(self) -> str | None:
        """Return how syrupy's options treat unused snapshots, or None if they fail the test."""
        option = self.config.option
        if option.warn_unused_snapshots:
            return KEPT
        if option.update_snapshots:
            return KEPT if getattr(option, "no_cleanup", False) else DELETED
        return None


def delete(folder: Path, names: Iterable[str]) -> None:
    """Delete files of a folder, and the folder once it is empty."""
    for name in names:
        (folder / name).unlink()
    if folder.is_dir() and not any(folder.iterdir()):
        folder.rmdir()
