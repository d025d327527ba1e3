"""`workers check-upgrade`, before a real RabbitMQ and before APIs of releases that are older."""

from __future__ import annotations

from pathlib import Path
from subprocess import CompletedProcess
from typing import TYPE_CHECKING

import pytest

from tests.apps import program
from tests.apps.management import answers_of, serving
from tests.support.certificates import Authority
from workers.shutdown import Exit

if TYPE_CHECKING:
    from tests.support.broker import Broker

KHEPRI = ("khepri_db", "enabled", "stable")


@pytest.fixture
def login(tmp_path: Path) -> Path:
    """Give a folder as a mounted Secret makes it."""
    for name in ("username", "password"):
        (tmp_path / name).write_text("guest")
    return tmp_path


def guard(url: str, version: str, login: Path, *more: str) -> CompletedProcess[str]:
    words = (
        "--management",
        url,
        "--credentials-dir",
        login,
        "--version",
        version,
        "--timeout",
        "0",
    )
    return program.run("check-upgrade", *words, *more)


@pytest.mark.needs("broker")
def test_real_broker_allows_same_version_and_refuses_downgrade(broker: Broker, login: Path) -> None:
    management = f"http://127.0.0.1:{broker.management_port}"
    like, older = (guard(management, it, login) for it in ("4.3.6-management", "4.2.10"))
    assert like.returncode == Exit.DRAINED, like.stdout + like.stderr
    assert "4.3.6 can be upgraded to" in like.stdout
    assert older.returncode == Exit.FAILED
    assert "4.2.10 is older than the running 4.3.6" in older.stdout


@pytest.mark.needs("broker")
def test_wrong_password_is_reported_as_401_without_leaking_it(broker: Broker, login: Path) -> None:
    (login / "password").write_text("s3cret")
    result = guard(f"http://127.0.0.1:{broker.management_port}", "4.3.6", login)
    assert result.returncode == Exit.FAILED
    assert "refuses the user guest (401)" in result.stdout
    assert "upgradeGuard.enabled" in result.stdout
    assert "s3cret" not in result.stdout + result.stderr


def test_refused_upgrade_lists_every_reason(login: Path) -> None:
    nodes = {"rabbit@0": True, "rabbit@1": False}
    with serving(answers_of("4.1.8", KHEPRI, ("new", "disabled", "stable"), **nodes)) as url:
        result = guard(url, "4.3.6-management", login)
    assert result.returncode == Exit.FAILED
    assert "upgrade refused; the brokers are unchanged\n- " in result.stdout
    for said in (
        "upgrade to 4.2, then to 4.3",
        "disabled feature flags: new.",
        "not running: rabbit@1",
    ):
        assert said in result.stdout


def test_healthy_cluster_passes_upgrade_check(login: Path) -> None:
    with serving(answers_of("4.2.10", KHEPRI, ("trial", "disabled", "experimental"))) as url:
        result = guard(url, "4.3.6", login)
    assert (result.returncode, result.stderr) == (Exit.DRAINED, "")


def test_upgrade_check_passes_when_service_does_not_exist(login: Path) -> None:
    for name in ("username", "password"):
        (login / name).unlink()
    result = guard("http://nothing.invalid:15672", "4.3.6", login)
    assert result.returncode == Exit.DRAINED, result.stdout
    assert "no brokers yet" in result.stdout


def test_unreachable_broker_blocks_upgrade_with_override_hint(
    login: Path,
) -> None:
    result = guard("http://127.0.0.1:1", "4.3.6", login)
    assert result.returncode == Exit.FAILED
    assert "does not answer" in result.stdout
    assert "set broker.upgradeGuard.enabled to false" in result.stdout
    with serving({}) as url:
        assert "answers 404; expected RabbitMQ's JSON" in guard(url, "4.3.6", login).stdout


def test_broker_certificate_is_verified_against_ca(login: Path, tmp_path: Path) -> None:
    authority, other = Authority(tmp_path / "own"), Authority(tmp_path / "other")
    with serving(answers_of("4.2.10", KHEPRI), authority.issue("localhost")) as url:
        known = guard(url, "4.3.6", login, "--ca", str(authority.ca))
        unknown = guard(url, "4.3.6", login, "--ca", str(other.ca))
    assert known.returncode == Exit.DRAINED, known.stdout + known.stderr
    assert unknown.returncode == Exit.FAILED
    assert "certificate verify failed" in unknown.stdout


def test_server_name_option_overrides_host_for_tls_verification(
    tmp_path: Path, login: Path
) -> None:
    authority = Authority(tmp_path)
    trusted = ("--ca", str(authority.ca))
    with serving(answers_of("4.2.10", KHEPRI), authority.issue("rabbit.example.com")) as url:
        named = guard(url, "4.3.6", login, *trusted, "--server-name", "rabbit.example.com")
        unnamed = guard(url, "4.3.6", login, *trusted)
    assert named.returncode == Exit.DRAINED, named.stdout + named.stderr
    assert unnamed.returncode == Exit.FAILED
    assert "certificate is not valid for 'localhost'" in unnamed.stdout


@pytest.mark.parametrize(
    ("url", "version", "more", "said"),
    [
        ("http://h", "latest", (), "--version: 'latest' does not begin with a version"),
        ("h:15672", "4.3.6", (), "--management: 'h:15672' is not a management URL"),
        ("https://h", "4.3.6", ("--ca", "/nowhere"), "--ca /nowhere: No such file or directory"),
    ],
)
def test_a_wrong_argument_exits_with_2(
    login: Path, url: str, version: str, more: tuple[str, ...], said: str
) -> None:
    result = guard(url, version, login, *more)
    assert result.returncode == Exit.MISCONFIGURED
    assert said in result.stderr
