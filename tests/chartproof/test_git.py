"""Running git in an unusual environment."""

from pathlib import Path

import pytest

from chartproof.errors import InputError
from chartproof.git import Git


def test_invalid_config_count_is_an_input_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GIT_CONFIG_COUNT", "x")
    with pytest.raises(InputError, match="GIT_CONFIG_COUNT: expected a number, found 'x'"):
        Git(Path()).find_commit("HEAD")
