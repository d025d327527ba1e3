"""The pytest item that checks a case's snapshots."""

from __future__ import annotations

import json
import os
import shlex
from collections.abc import Iterable
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

import pytest

from chartproof.terminal import sanitize
from chartproof.testing.snapshots.report import Change, Result, color_of, describe
from chartproof.testing.snapshots.suite import UPDATE, Policy, Suite

TEST = "snapshot"
"""The name of a test whose file already names the case."""
_RESULT = "chartproof"
_SHOWN = pytest.StashKey[dict[tuple[Suite, Change], str]]()


class SnapshotTest(pytest.Item):
    """The snapshot test of a case, which may have been deleted."""

    def __init__(self, *, suite: Suite, case: str, **node: Any) -> None:
        super().__init__(**node)
        self.suite = suite
        self.case = case

    def runtest(self) -> None:
        """Compare the output with the snapshots, or update them with --snapshot-update."""
        # An xdist worker collects every test but runs only some.
        items = [] if hasattr(self.config, "workerinput") else self.session.items
        tests = (item for item in items if isinstance(item, SnapshotTest))
        self.suite.select(test.case for test in tests if test.suite is self.suite)

        result = self.suite.check(self.case, self._policy)
        # As text, which xdist can send. The summary needs no changes.
        brief = replace(result, changes=())
        self.user_properties.append((_RESULT, json.dumps(asdict(brief))))
        if result.skip_reason:
            pytest.skip(result.skip_reason)
        if not result.failure:
            return

        lines = [*result.failure.splitlines(), *describe(map(self._once, result.changes))]
        if result.changes:
            command = f"pytest {shlex.quote(self._selector)} --snapshot-update"
            lines.append(f"If the chart is right, run: {command}")
        pytest.fail("\n".join(map(self._colorize, lines)), pytrace=False)

    def reportinfo(self) -> tuple[Path, None, str]:
        """Report the case's file instead of this module."""
        file = os.path.relpath(self.path, self.config.rootpath)
        return self.path, None, file if self.name == TEST else f"{file}::{self.name}"

    @property
    def _policy(self) -> Policy:
        """What syrupy's options ask for, so that one command updates all snapshots of a project."""
        option = self.config.getoption
        keeps_unused = option("--snapshot-warn-unused")
        if option("--snapshot-update-new-only", False):
            return Policy(writes_missing=True, keeps_unused=True)
        if option("--snapshot-update"):
            keeps_unused = keeps_unused or option("--snapshot-no-cleanup", False)
            return replace(UPDATE, keeps_unused=keeps_unused)
        return Policy(keeps_unused=keeps_unused)

    @property
    def _selector(self) -> str:
        """The pytest argument that selects this test."""
        start = self.config.invocation_params.dir
        if self.case not in self.suite.cases:
            return os.path.relpath(self.suite.folder, start)
        file = os.path.relpath(self.path, start)
        return file if self.name == TEST else f"{file}::{self.name}"

    def _once(self, change: Change) -> Change:
        """Replace a diff that an earlier test has shown with a reference to that test."""
        first = self.config.stash.setdefault(_SHOWN, {}).setdefault((self.suite, change), self.case)
        if first == self.case or not change.lines:
            return change
        return Change(f"changed as in case {first}", (), change.file)

    def _colorize(self, line: str) -> str:
        color = color_of(line)
        if color is None:
            return sanitize(line)
        return self.config.get_terminal_writer().markup(sanitize(line), **{color: True})


def recorded_results(reports: Iterable[pytest.TestReport]) -> list[Result]:
    """Return the results that the snapshot tests of a run have recorded."""
    tests = (report for report in reports if report.when == "call")  # not collection
    properties = (pair for report in tests for pair in report.user_properties)
    return [Result(**json.loads(str(value))) for name, value in properties if name == _RESULT]
