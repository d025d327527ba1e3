"""The choice between Debian testing's RabbitMQ and conda-forge's, if Debian's package breaks."""

import shutil
from pathlib import Path

import pytest

from devcluster.host import broker, debian, standin
from devcluster.host.broker import NEWEST_ON_CONDA_FORGE, Installation
from devcluster.host.cache import cache_dir
from devcluster.host.programs import Program

pytestmark = [pytest.mark.slow, pytest.mark.extended, pytest.mark.needs("debian")]


@pytest.fixture
def package(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Provide a copy of Debian's RabbitMQ package in a new cache, where it is still untested."""
    original = debian.unpack(standin.SUITE, "rabbitmq-server")
    broker.ERLANG.path()
    broker.install_from_conda_forge(NEWEST_ON_CONDA_FORGE)

    (tmp_path / "conda").symlink_to(cache_dir() / "conda")
    monkeypatch.setenv("DEVCLUSTER_CACHE", str(tmp_path))
    copy = tmp_path / "debian" / original.name
    shutil.copytree(original / "usr", copy / "usr", symlinks=True)
    return copy


def install_newest() -> Installation:
    """Call `install_newest` without its cache, as a new process would."""
    return broker.install_newest.__wrapped__()


def break_bytecode(package: Path) -> None:
    """Make an Erlang module unloadable, as if a much newer Erlang had compiled it."""
    (module,) = package.rglob("rabbit.beam")
    module.write_bytes(b"newer")


def test_broker_that_starts_is_chosen_silently_and_tried_only_once(
    package: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert install_newest().scripts.is_relative_to(package)

    break_bytecode(package)
    assert install_newest().scripts.is_relative_to(package)
    assert capsys.readouterr().err == ""


def test_broker_that_cannot_start_falls_back_to_conda_forge_and_says_so(
    package: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    break_bytecode(package)

    assert install_newest().version == NEWEST_ON_CONDA_FORGE
    notice = capsys.readouterr().err
    assert f"conda-forge's RabbitMQ {NEWEST_ON_CONDA_FORGE}" in notice
    assert f"doesn't start on Erlang {broker.ERLANG.version}" in notice


def test_package_with_another_layout_falls_back_to_conda_forge_and_says_so(
    package: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (package / "usr/lib").rename(package / "usr/libexec")

    assert install_newest().version == NEWEST_ON_CONDA_FORGE
    assert "rabbitmq_server-*" in capsys.readouterr().err


@pytest.mark.usefixtures("package")
def test_unavailable_erlang_falls_back_to_conda_forge_and_says_so(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(broker, "ERLANG", Program("erl", "erlang", "0.0.1"))

    assert install_newest().version == NEWEST_ON_CONDA_FORGE
    assert "has no erlang 0.0.1" in capsys.readouterr().err
