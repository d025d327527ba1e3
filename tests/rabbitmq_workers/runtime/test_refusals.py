"""Which refusals by the broker make a worker exit, and which ones it waits out."""

from collections.abc import Iterator
from typing import Any

import pytest

from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.cli.wait import Waiter
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.runtime.supervisor import ConnectionSupervisor
from rabbitmq_workers.settings import ConnectionSettings
from rabbitmq_workers.telemetry.metrics import Metrics
from tests.support.harness import WorkerHarness
from tests.support.worker_process import Line, WorkerProcess

pytestmark = pytest.mark.needs("broker")


def refusal(worker: WorkerProcess) -> Line:
    """Wait for a worker to give up, and return the line that says why."""
    assert worker.exit_code() == Exit.REFUSED
    [line] = worker.find("refused")
    assert line["level"] == "error"
    return line


@pytest.fixture
def user(harness: WorkerHarness) -> Iterator[str]:
    """Provide a user who may read and write nothing."""
    name = f"user-{harness.queue}"
    harness.broker.add_user(name, "s3cret", read_write="^$")
    yield name
    harness.broker.delete_user(name)


@pytest.fixture
def vhost(harness: WorkerHarness) -> Iterator[str]:
    """Provide the name of a virtual host that doesn't exist yet, and delete it afterwards."""
    name = f"vhost-{harness.queue}"
    yield name
    if harness.broker.ask(f"/api/vhosts/{name}")[0] == 200:
        harness.broker.delete_vhost(name)


def test_wrong_password_is_fatal_after_refusal_grace(harness: WorkerHarness) -> None:
    line = refusal(harness.start("run", password="wr0ng", refusal_grace=1))
    assert line["reason"] == "refused"
    assert "ACCESS_REFUSED" in line["detail"]


def test_missing_queue_permission_is_fatal_after_refusal_grace(
    harness: WorkerHarness, user: str
) -> None:
    url = harness.broker.url(user, "s3cret")
    for worker in [harness.start(it, url=url, refusal_grace=1) for it in ("produce", "run")]:
        line = refusal(worker)
        assert line["reason"] == "refused"
        assert harness.queue in line["detail"]


def test_worker_recovers_if_permission_is_granted_within_grace(
    harness: WorkerHarness, user: str
) -> None:
    worker = harness.start("produce", url=harness.broker.url(user, "s3cret"), count=1)
    worker.wait_for("disconnected", reason="refused")
    harness.broker.permit(user, "^$")
    assert worker.exit_code() == 0
    assert len(worker.confirmed) == 1


def test_missing_vhost_is_fatal_after_refusal_grace(harness: WorkerHarness, vhost: str) -> None:
    worker = harness.start("run", url=harness.broker.url(vhost=vhost), refusal_grace=1)
    line = refusal(worker)
    assert line["reason"] == "refused"
    assert f"vhost {vhost} not found. Check the virtual host" in line["detail"]


class Declarer(Waiter):
    """A listener that declares its queue with a type that conflicts with the existing queue."""

    def begin(self, session: Session) -> None:
        session.channel.queue_declare(session.queue, durable=True)


def test_conflicting_queue_declaration_is_fatal_immediately(harness: WorkerHarness) -> None:
    settings = ConnectionSettings.model_validate({"url": harness.broker.url(), "refusal_grace": 60})
    supervisor = ConnectionSupervisor(settings, Declarer(harness.queue), Drain(1.0), Metrics())
    assert supervisor.run() is Exit.REFUSED


def test_worker_waits_for_exclusive_queue_of_other_connection(harness: WorkerHarness) -> None:
    own = f"{harness.queue}-own"
    with harness.broker.channel() as channel:
        channel.queue_declare(own, exclusive=True)
        worker = harness.start("produce", queue=own, count=1, refusal_grace=0.1)
        assert "RESOURCE_LOCKED" in worker.wait_for("disconnected")["detail"]
        channel.queue_delete(own)  # The broker's own delete after a close would come too late.
    harness.broker.declare(own)
    assert worker.exit_code() == 0
    harness.broker.delete(own)


def test_worker_waits_for_missing_queue_beyond_refusal_grace(harness: WorkerHarness) -> None:
    harness.broker.delete(harness.queue)
    worker = harness.start("produce", count=1, refusal_grace=0.1)
    worker.until(lambda: len(worker.find("disconnected", reason="no_queue")) > 1, "two tries")
    harness.declare()
    assert worker.exit_code() == 0


@pytest.mark.parametrize(
    ("login", "hint"),
    [
        ({"password": "s3cret\n"}, "The password ends with a newline"),
        ({"password": " s3cret"}, "The password begins with whitespace"),
        ({"username": "guest\r\n"}, "The username ends with a newline"),
        ({"password": "\ufeffs3cret"}, "The password begins with a byte order mark"),
        ({"password": "s3 cret"}, None),
    ],
)
def test_refused_login_with_outer_whitespace_says_so_without_the_password(
    harness: WorkerHarness, login: dict[str, Any], hint: str | None
) -> None:
    detail = refusal(harness.start("run", refusal_grace=0.01, **login))["detail"]
    assert hint in detail if hint else "echo" not in detail
    assert "cret" not in detail.replace("Secret", "")
