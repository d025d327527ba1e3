"""Shared fixtures for the tests that publish charts."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.command_line import Run, runner
from tests.support.helm import HELMS, Helm
from tests.support.keys import Key, new_key


@pytest.fixture(scope="session")
def key() -> Iterator[Key]:
    """Provide a GPG signing key without a passphrase."""
    with new_key() as key:
        yield key


@pytest.fixture(params=HELMS)
def helm(request: pytest.FixtureRequest, tmp_path: Path) -> Helm:
    """Provide Helm 3 and Helm 4 in turn."""
    return Helm(HELMS[request.param], tmp_path / "helm")


@pytest.fixture
def chartproof(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Provide a function that runs `chartproof` in this process."""
    return runner(monkeypatch, capsys)


@pytest.fixture(scope="session")
def other_key() -> Iterator[Key]:
    """Provide a second GPG signing key, with the same user ID as every test key."""
    with new_key() as key:
        yield key
