"""Only commands that render a lot restart with tuned settings for Go's garbage collector."""

import os
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

import pytest

from chartproof.chart.helm import go_runtime

LINT = ["/bin/chartproof", "lint", "chart"]


def restarts(
    monkeypatch: pytest.MonkeyPatch,
    started_as: Sequence[str],
    argv: Sequence[str],
    env: Mapping[str, str],
) -> list[tuple[list[str], Mapping[str, str]]]:
    """Call `restart`, and return the arguments and environment of each `execve` that it makes."""
    calls: list[tuple[list[str], Mapping[str, str]]] = []
    monkeypatch.setattr(sys, "orig_argv", ["python", *started_as])
    monkeypatch.setattr(sys, "argv", list(argv))
    monkeypatch.setattr(os, "environ", dict(env))
    monkeypatch.setattr(os, "execve", lambda _path, words, given: calls.append((words, given)))
    go_runtime.restart("lint", "diff")
    return calls


def test_process_restarts_with_same_arguments_and_go_settings(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    ((words, env),) = restarts(monkeypatch, LINT, LINT, {"HOME": "/home"})
    assert words == [sys.executable, *LINT]
    assert env == {"HOME": "/home", **go_runtime.TUNING}


@pytest.mark.parametrize(
    ("started_as", "argv", "env"),
    [
        (LINT, LINT, go_runtime.TUNING),
        (LINT, LINT, {"GOGC": "50"}),
        (["-m", "pytest"], ["/bin/pytest"], {}),
        (["-m", "pytest"], LINT, {}),
        (["/bin/chartproof", "render", "lint"], ["/bin/chartproof", "render", "lint"], {}),
        (["/bin/chartproof"], ["/bin/chartproof"], {}),
    ],
    ids=[
        "already tuned",
        "own settings",
        "pytest",
        "called by pytest",
        "another command",
        "no command",
    ],
)
def test_process_does_not_restart_in_other_situations(
    monkeypatch: pytest.MonkeyPatch,
    started_as: Sequence[str],
    argv: Sequence[str],
    env: Mapping[str, str],
) -> None:
    assert restarts(monkeypatch, started_as, argv, env) == []


@pytest.mark.parametrize(("size", "is_tuned"), [(200_000, True), (2_000_000, False)])
def test_diff_of_very_large_values_keeps_gos_own_settings(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, size: int, is_tuned: bool
) -> None:
    (tmp_path / "values.yaml").write_text("#" * size)
    words = ["/bin/chartproof", "diff", "git:main", str(tmp_path)]

    assert bool(restarts(monkeypatch, words, words, {})) is is_tuned
