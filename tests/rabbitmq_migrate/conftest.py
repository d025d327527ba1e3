"""Runs `rabbitmq-migrate` in this process."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from chartproof import Chart, yamlio
from rabbitmq_migrate.cli import main


class Outcome(NamedTuple):
    code: object
    document: Any
    findings: str


Migrate = Callable[..., Outcome]


@pytest.fixture
def migrate(chart: Chart, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> Migrate:
    """Run a command on a file's text. Every secret in these tests contains "hush"."""

    def run(command: str, text: str, *options: str) -> Outcome:
        (tmp_path / "old").write_text(text)
        with pytest.raises(SystemExit) as ended:
            main([command, str(tmp_path / "old"), "--chart", str(chart.path), *options])
        printed = capsys.readouterr()
        assert "hush" not in printed.err
        return Outcome(ended.value.code, yamlio.load(printed.out), printed.err)

    return run
