"""Running git in an unusual environment."""

from pathlib import Path

import pytest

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
