"""Runs `chartproof` as a subprocess or in the test's process."""

import sys
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

import pytest

from chartproof.cli.main import main

CHARTPROOF = Path(sys.executable).with_name("chartproof")


class Ended(NamedTuple):
    """A command's exit code and output."""

    code: object
    out: str
    err: str


Run = Callable[..., Ended]


def runner(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], *first: str) -> Run:
    """Return a function that runs `chartproof FIRST... WORDS...` in this process."""

    def run(*words: object) -> Ended:
        monkeypatch.setattr(sys, "argv", ["chartproof", *first, *map(str, words)])
        with pytest.raises(SystemExit) as ended:
            main()
        return Ended(ended.value.code, *capsys.readouterr())

    return run
