"""Passwords on a broker whose hashes the reconciler doesn't compute, such as 4.4's PBKDF2."""

import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from devcluster.host.broker import install_newest
from tests.support.deployment import Deployment
from tests.support.reconciler_pod import mounted

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

MODULE = """
-module(other_hashing).
-export([hash/1]).
hash(Salted) -> crypto:pbkdf2_hmac(sha256, Salted, <<"tests">>, 10, 32).
"""
"""Stands in for the module of RabbitMQ 4.4, which the tests' broker doesn't have."""
SELECT = "application:set_env(rabbit, password_hashing_module, {})."


@pytest.fixture
def deployment(deployment: Deployment, tmp_path: Path) -> Iterator[Deployment]:
    """Provide a release whose broker hashes each new password with MODULE."""
    (tmp_path / "other_hashing.erl").write_text(MODULE)
    compiler = install_newest().erlang / "bin/erlc"
    subprocess.run([compiler, "other_hashing.erl"], cwd=tmp_path, check=True)

    load = f'code:purge(other_hashing), {{module, _}} = code:load_abs("{tmp_path}/other_hashing")'
    deployment.broker.ctl("eval", f"{load}, {SELECT.format('other_hashing')}")
    yield deployment
    deployment.broker.ctl("eval", SELECT.format("rabbit_password_hashing_sha256"))


def with_password(password: str) -> dict[str, object]:
    return {"users": {"app": {"password": password, "permissions": {"/": {"read": ".*"}}}}}


def count_writes(deployment: Deployment) -> int:
    """Run a pass that must succeed, and return how many changes it has made."""
    before = deployment.pod.reconciler.applied
    assert deployment.pod.reconcile() == []
    return deployment.pod.reconciler.applied - before


def test_password_is_written_once_after_each_start(deployment: Deployment) -> None:
    deployment.upgrade(with_password("one"))
    assert deployment.get("users", "app")["hashing_algorithm"] == "other_hashing"
    assert count_writes(deployment) == 0

    deployment.broker.deploy(deployment.render(with_password("one")))

    assert [count_writes(deployment) for _ in range(3)] == [1, 0, 0]
    assert deployment.broker.accepts("app", "one")


def test_password_is_rotated_with_and_without_a_restart(deployment: Deployment) -> None:
    def accepted() -> list[str]:
        return [each for each in ("one", "two") if deployment.broker.accepts("app", each)]

    deployment.upgrade(with_password("one"))
    deployment.upgrade(with_password("two"))
    assert accepted() == ["two"]

    for password in ("one", "two"):
        deployment.pod.mount(mounted(deployment.render(with_password(password))))
        assert [count_writes(deployment) for _ in range(2)] == [1, 0]
        assert accepted() == [password]


def test_password_that_was_changed_by_hand_is_restored(deployment: Deployment) -> None:
    deployment.upgrade(with_password("one"))
    tags = deployment.get("users", "app")["tags"]

    deployment.send("PUT", "users", "app", password="by-hand", tags=tags)

    assert [count_writes(deployment) for _ in range(2)] == [1, 0]
    assert deployment.broker.accepts("app", "one")
