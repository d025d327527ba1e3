"""The pytest item: the test that a folder holds the snapshots it should."""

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
    """The test of a case; without one it is that of a folder whose case has gone."""

    def __init__(self, *, chart: ChartSession, case: Case | None = None, **node: Any) -> None:
        super().__init__(**node)
        self.case = case
        self.chart = chart
        self.folder = chart.snapshots / case.name if case else self.path

    def runtest(self) -> None:
        """Fail where render and folder differ; a run that updates snapshots mends them instead."""
        there = files.read(self.folder)
        try:
            texts = self._rendered()
        except ChartproofError as error:
            message = str(error).replace(f"{self.config.invocation_params.dir}{os.sep}", "")
            raise pytest.fail.Exception(message, pytrace=False) from None
        if there == {name: text.text.encode() for name, text in texts.items()}:
            self.user_properties.append((APPROVED, len(there)))
        else:
            self._judge(texts, there)

    def _rendered(self) -> Texts:
        """Give the snapshots there should be. Raises ChartproofError."""
        if self.case is None:
            return {}
        from chartproof.testing.snapshots.texts import of_case

        return of_case(self.chart.loaded, self.case)

    def _judge(self, texts: Texts, there: dict[str, bytes]) -> None:
        # Imported where something differs: it takes as long to load as fifty cases to check.
        from chartproof.testing.nondeterminism import proposal
        from chartproof.testing.snapshots.compare import compare

        root = self.config.rootpath
        for place in (self.folder, *self.folder.parents):
            # Files are written and deleted there, and a link may lead to anything.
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
            mend = f"pytest {shlex.quote(self._mend_by)} --snapshot-update"
            mend = os.environ.get(settings.UPDATE_COMMAND, mend)
            details = found.details(
                texts, lambda name: self._causes(name, there[name], texts[name].text)
            )
            report = [headline, *details, f"If the chart is right, run: {mend}"]
            pytest.fail("\n".join(report), pytrace=False)

    @cached_property
    def _explanation(self) -> Explanation:
        from chartproof.testing.snapshots.explain import Explanation

        assert self.case  # noqa: S101 - without one nothing is rendered that could be explained
        return Explanation(self.chart.loaded, self.case)

    def _causes(self, name: str, there: bytes, text: str) -> Iterator[str]:
        """Say where in the chart the changes of a snapshot come from."""
        start = self.config.invocation_params.dir
        return self._explanation.causes(name, there.decode(errors="replace"), text, start)

    @property
    def _mend_by(self) -> str:
        """What makes pytest run this test: its file, and the case where the file has several."""
        if self.case is None:  # the path of such a folder is not where it is collected
            return self._typed(self.parent.parent.path)  # type: ignore[union-attr]
        file = self._typed(self.path)
        return file if self.name == settings.TEST else f"{file}::{self.name}"

    def reportinfo(self) -> tuple[Path, None, str]:
        """Report the node's path: the function that runs is none of the user's."""
        file = os.path.relpath(self.path, self.config.rootpath)
        return self.path, None, file if self.name == settings.TEST else f"{file}::{self.name}"

    @property
    def obj(self) -> object:
        """What syrupy takes for the test function."""
        return self.runtest

    def _typed(self, path: Path) -> str:
        """Write a path as the user would type it."""
        return os.path.relpath(path, self.config.invocation_params.dir)

    def _tolerates_unused(self) -> str | None:
        """Say what syrupy's options make of unused snapshots; None means that they fail."""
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
