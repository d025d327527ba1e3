"""The pytest item that checks a case's snapshots."""

import json
import os
import shlex
from collections.abc import Iterable
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

import pytest

from chartproof.errors import ChartproofError, user_errors
from chartproof.terminal import sanitize
from chartproof.testing.snapshots.report import Result, SnapshotChange, color_of, describe
from chartproof.testing.snapshots.suite import DEFAULT, Suite

TEST = "snapshot"
"""The test's name for a case in ci/NAME-values.yaml, where the file already names the case."""
_RESULT = "chartproof"
_SHOWN = pytest.StashKey[dict[tuple[Suite, SnapshotChange], str]]()


class SnapshotTest(pytest.Item):
    """The snapshot test of a case, or of the snapshots that a deleted case left behind."""

    def __init__(self, *, suite: Suite, case: str, **node: Any) -> None:
        super().__init__(**node)
        self.suite = suite
        self.case = case

    def runtest(self) -> None:
        """Compare the output with the snapshots, or update them with --chartproof-update."""
        update = self.config.getoption("--chartproof-update")
        try:
            with user_errors():
                if update or self.case == DEFAULT:
                    self._check_masks(update=update)
                result = self.suite.check(self.case, update=update)
        except ChartproofError as error:
            raise pytest.fail.Exception(str(error), pytrace=False) from None

        # Record the result for the terminal summary, as JSON so that xdist can send it between
        # processes. The summary doesn't use the changes.
        brief = replace(result, changes=())
        self.user_properties.append((_RESULT, json.dumps(asdict(brief))))
        if result.skip_reason:
            pytest.skip(result.skip_reason)
        if not result.failure:
            return

        lines = [
            *result.failure.splitlines(),
            *describe(map(self._abbreviate_if_shown, result.changes)),
        ]
        if result.changes:
            selector = shlex.quote(self._selector(self.config.invocation_params.dir))
            lines.append(f"If the chart is right, run: pytest {selector} --chartproof-update")
        pytest.fail("\n".join(map(self._colorize, lines)), pytrace=False)

    def reportinfo(self) -> tuple[Path, None, str]:
        """Report the case's file instead of this module."""
        return self.path, None, self._selector(self.config.rootpath)

    def _check_masks(self, *, update: bool) -> None:
        """Fail if a mask matches nothing. Fail an update also if a broken case leaves that open."""
        tests = (item for item in self.session.items if isinstance(item, SnapshotTest))
        broken = self.suite.check_masks([it.case for it in tests if it.suite is self.suite])
        if broken and update:
            pytest.fail(sanitize(f"case {broken[0].case}: {broken[0].failure}"), pytrace=False)

    def _selector(self, start: Path) -> str:
        """Return the pytest argument that selects this test when pytest runs in `start`."""
        file = os.path.relpath(self.path, start)
        return file if self.name == TEST else f"{file}::{self.name}"

    def _abbreviate_if_shown(self, change: SnapshotChange) -> SnapshotChange:
        """Replace a diff that an earlier test has shown with a reference to that test."""
        first = self.config.stash.setdefault(_SHOWN, {}).setdefault((self.suite, change), self.case)
        if first == self.case or not change.lines:
            return change
        return SnapshotChange(f"changed as in case {first}", (), change.file)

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
