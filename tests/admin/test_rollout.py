"""How `wait` follows the brokers' rollout, with fake DNS. tests/cluster uses the real DNS."""

from collections.abc import Callable
from pathlib import Path

import pytest

from admin.commands import rollout, wait
from admin.commands.rollout import Rollout
from admin.common.settings import Settings

HOSTS = [f"mq-{ordinal}.mq-nodes.shop.svc.cluster.local." for ordinal in range(3)]
Follow = Callable[..., tuple[bool, str]]


@pytest.fixture
def follow(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Follow:
    """Provide a function that runs `wait`, given the ordinals of updated and of running brokers.

    The broker always matches the values here.
    """

    def run(updated: set[int], running: set[int]) -> tuple[bool, str]:
        dns = {host: {f"10.0.0.{n}", f"fd00::{n}"} for n, host in enumerate(HOSTS)}
        dns["updated."] = {f"10.0.0.{n}" for n in updated}
        monkeypatch.setattr(rollout, "addresses_of", dns.__getitem__)
        monkeypatch.setattr(rollout, "runs_rabbitmq", lambda host: HOSTS.index(host) in running)
        monkeypatch.setattr(wait, "wait_for_match", lambda *_: True)
        settings = Settings(Path(), reconciler_url="http://127.0.0.1:1")
        passed = wait.wait_for_release(settings, Rollout("updated.", HOSTS), timeout=0)
        return passed, capsys.readouterr().out

    return run


def test_finished_rollout_passes_silently(follow: Follow) -> None:
    assert follow(updated={0, 1, 2}, running={0, 1, 2}) == (True, "")


def test_slow_rollout_passes_with_a_warning_once_one_broker_is_ready(follow: Follow) -> None:
    passed, output = follow(updated={2}, running={0, 2})
    assert passed
    assert "warning: brokers: still rolling after 0 s: waiting for mq-0, mq-1\n" in output


def test_rollout_without_a_ready_broker_fails_but_suggests_deleting_no_running_pod(
    follow: Follow,
) -> None:
    passed, output = follow(updated=set(), running={0, 1, 2})
    assert not passed
    assert "`kubectl --namespace shop describe pod mq-2`" in output
    assert "delete" not in output


def test_last_broker_that_is_down_is_named_for_deletion_too(follow: Follow) -> None:
    """Kubernetes 1.35.0 to 1.35.3 replace no pod that is down, not even the last."""
    _, output = follow(updated=set(), running={0, 1})
    assert "`kubectl --namespace shop delete pod mq-2`" in output


def test_stuck_rollout_prints_the_command_that_replaces_the_old_pods(follow: Follow) -> None:
    passed, output = follow(updated=set(), running=set())
    assert not passed
    assert "`kubectl --namespace shop delete pod mq-0 mq-1 mq-2`" in output
