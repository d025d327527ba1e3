"""Running a chart's snapshot tests without any pytest configuration."""

import shlex
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from chartproof.chart.config.file import case_of
from chartproof.errors import InputError
from chartproof.testing.snapshots import settings

_EXIT: Mapping[int, int] = {pytest.ExitCode.OK: 0, pytest.ExitCode.TESTS_FAILED: 1}
# A chart may be untrusted, and could use these to run code or to overwrite files.
_SAFE = (
    "--noconftest",
    "--override-ini=addopts=",
    "--override-ini=pythonpath=",
    "--override-ini=log_file=",
    "--override-ini=filterwarnings=",
    *("-p", "chartproof.testing.snapshots.untrusted"),
)


def run(
    folder: Path,
    cases: Sequence[str] = (),
    *,
    update: bool = False,
    snapshots: str | None = None,
    workers: str | None = None,
) -> int:
    """Run pytest on the given cases, or all of them, and return an exit code.

    The project's pytest settings apply, but none of its Python code runs. Raises InputError.
    """
    chart = shlex.quote(str(folder.absolute()))  # the option is a space-separated list
    words = [*_nodes(folder, cases), f"--override-ini={settings.CHARTS}={chart}"]
    again = ["chartproof", "test", str(folder), *(f"--case={name}" for name in cases), "--update"]
    if snapshots:
        again.append(f"--snapshots={snapshots}")
        words.append(f"--override-ini={settings.SNAPSHOTS}={Path(snapshots).absolute()}")
    if update:
        words.append("--snapshot-update")
    if workers:
        words.append(f"--numprocesses={workers}")
    with pytest.MonkeyPatch.context() as patch, TemporaryDirectory() as cache:
        words.append(f"--override-ini=cache_dir={cache}")  # the chart's could contain symlinks
        patch.setenv(settings.UPDATE_COMMAND, shlex.join(again))
        # Snapshot tests have no assert statements to rewrite.
        return _EXIT.get(pytest.main([*words, *_SAFE, "--assert=plain"]), 2)


def _nodes(folder: Path, names: Sequence[str]) -> Iterator[str]:
    """Yield the pytest node ids to run."""
    if not folder.is_dir():
        raise InputError(f"{folder}: no such chart folder")
    for name in names:
        case = case_of(folder, name)
        yield f"{case.home}::{settings.test_name(case)}"
    if not names:
        try:
            yield from map(str, settings.case_paths(folder))
        except pytest.UsageError as error:
            raise InputError(str(error)) from error
