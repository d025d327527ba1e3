"""Running git and other programs in an unusual environment."""

import os
import shutil
from functools import partial
from pathlib import Path

import pytest

from chartproof import shell
from chartproof.chart.helm.download import ARCHIVE_MIB, download
from chartproof.errors import InputError
from chartproof.git import Git
from tests.support.clones import commit, pretend_another_owner
from tests.support.command_line import Run, runner
from tests.support.inline import write_chart


def test_invalid_config_count_is_an_input_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GIT_CONFIG_COUNT", "x")
    with pytest.raises(InputError, match="GIT_CONFIG_COUNT: expected a number, found 'x'"):
        Git(Path()).find_object("HEAD")


COMMANDS_THAT_NEED_GIT = [
    "lint chart --changed-since HEAD",
    "diff --changed-since HEAD",
    "diff git:HEAD",
    "diff git:HEAD chart",
    "diff HEAD:chart chart",
    "package chart",
]


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Return a function that runs `chartproof` in a clone with one chart."""
    monkeypatch.chdir(tmp_path)
    write_chart(Path("chart"), {})
    commit(tmp_path)
    return runner(monkeypatch, capsys)


@pytest.mark.parametrize("command", COMMANDS_THAT_NEED_GIT)
def test_clone_of_another_user_is_reported_in_gits_words(
    run: Run, monkeypatch: pytest.MonkeyPatch, command: str
) -> None:
    pretend_another_owner(monkeypatch)

    result = run(*command.split())

    assert (result.code, result.out) == (2, "")
    assert "git config --global --add safe.directory" in result.err


@pytest.mark.parametrize("command", COMMANDS_THAT_NEED_GIT)
def test_broken_git_configuration_is_reported_in_gits_words(run: Run, command: str) -> None:
    Path(".git/config").write_text("[core")

    result = run(*command.split())

    assert (result.code, result.out) == (2, "")
    assert "bad config line" in result.err


def plant(program: Path) -> Path:
    """Write a stranger's program, and return the file that the program creates if it runs."""
    trace = Path("ran").absolute()
    program.parent.mkdir(exist_ok=True)
    program.write_text(f"#!/bin/sh\n: > {trace}\n")
    program.chmod(0o755)
    return trace


@pytest.mark.parametrize("entry", ["./bin", "bin", ".", ""])
def test_git_in_a_relative_entry_of_path_does_not_run(
    run: Run, monkeypatch: pytest.MonkeyPatch, entry: str
) -> None:
    trace = plant(Path(entry, "git"))
    monkeypatch.setenv("PATH", entry, prepend=os.pathsep)

    assert run("diff", "git:HEAD", "chart").code == 0
    assert not trace.exists()


def test_git_in_the_current_folder_does_not_run_if_path_has_only_relative_entries(
    run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    trace = plant(Path("git"))
    monkeypatch.setenv("PATH", ".")

    assert run("package", "chart").code == 0
    assert not trace.exists()


def test_program_that_git_starts_is_not_taken_from_a_relative_entry_of_path(
    run: Run, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    shim = tmp_path / "git"  # as a version manager installs it
    shim.write_text(f'#!/usr/bin/env sh\nexec {shutil.which("git")} "$@"\n')
    shim.chmod(0o755)
    trace = plant(Path("bin/sh"))
    monkeypatch.setenv("PATH", f"bin:{tmp_path}", prepend=os.pathsep)

    assert run("diff", "git:HEAD", "chart").code == 0
    assert not trace.exists()


def test_helper_of_a_download_is_not_taken_from_a_relative_entry_of_path(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.chdir(tmp_path)
    trace = plant(Path("bin/true"))
    monkeypatch.setenv("PATH", "bin", prepend=os.pathsep)

    download(partial(shell.run, ["true"]), ARCHIVE_MIB)

    assert not trace.exists()
