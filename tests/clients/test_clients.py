"""Go, Celery and pika behave as docs/guides/chart/clients.md says. drills.py has the others."""

from __future__ import annotations

import pytest

from tests.admin.test_doctor import doctor
from tests.clients.libraries import python
from tests.clients.workers import Workers
from tests.support.programs import go_client
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]


@pytest.mark.needs("go", "rabbitmq-4.3")
def test_go_consumer_that_rejects_gets_a_retry_or_a_dead_letter(workers: Workers) -> None:
    program = [str(go_client())]
    workers.install()

    workers.produce(program, "retry", "bad", "1", "2")
    workers.consume(program)

    workers.wait_for_output("handled 1", "handled 2")
    workers.wait_for_output("failed retry", times=2)
    # The broker delays each redelivery of "retry". Otherwise that message would have used up its
    # deliveries by now, and be the first dead letter.
    assert workers.take("hello.dead")["payload"] == "bad"


@pytest.mark.needs("packages")
def test_celery_task_that_keeps_failing_behind_countdowns_is_a_dead_letter(
    workers: Workers,
) -> None:
    program = python("celery_client")
    countdowns = ["later"] * 20  # More than the worker prefetches.
    workers.install("celery.yaml")
    workers.consume(program)
    workers.produce(program, "0")
    workers.wait_for_output("handled 0")  # Now the worker has declared Celery's delay queues.

    workers.produce(program, *countdowns, "bad", "1", "2")

    workers.wait_for_output("handled 1", "handled 2")
    dead = workers.take("celery.dead")
    assert '["bad"]' in dead["payload"]
    assert dead["properties"]["headers"]["retries"] == 1

    def count_countdowns() -> int:
        queues = doctor(workers.deployment).queues
        return sum(queue.ready or 0 for queue in queues if "delayed" in queue.name)

    wait_until(lambda: count_countdowns() >= len(countdowns), every_s=1)
    assert "celery_delayed" not in str(doctor(workers.deployment).findings)


@pytest.mark.needs("packages")
@pytest.mark.parametrize(("file", "kind"), [("repeat.yaml", "quorum"), ("leave.yaml", "classic")])
def test_program_with_its_own_dead_letter_exchange_gets_its_failures_there(
    workers: Workers, file: str, kind: str
) -> None:
    program = python("pika_client")
    workers.install(file)

    workers.produce(program, "bad", "1", "2")
    workers.consume(program)

    workers.wait_for_output("handled 1", "handled 2")
    assert workers.take("failed")["payload"] == "bad"
    assert workers.deployment.get("queues", "/", "hello")["type"] == kind
    workers.reconcile()
