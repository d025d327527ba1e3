"""Node, Spring and Dramatiq behave as docs/guides/chart/clients.md says. Run by `make drills`."""

from __future__ import annotations

import json

import pytest

from tests.clients.libraries import node, python, spring
from tests.clients.workers import Workers

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]


@pytest.mark.needs("npm", "rabbitmq-4.3")
def test_node_consumer_that_rejects_gets_a_retry_or_a_dead_letter(workers: Workers) -> None:
    workers.install()

    workers.produce(node(), "nack", "retry", "bad", "1", "2")
    workers.consume(node())

    workers.wait_for_output("handled 1", "handled 2")
    workers.wait_for_output("failed retry", times=2)
    assert workers.take("hello.dead")["payload"] == "bad"


@pytest.mark.needs("npm", "rabbitmq-4.3")
def test_delivery_limit_ends_a_rejected_message_but_not_a_nacked_one(workers: Workers) -> None:
    workers.install(queues={"hello": {"deliveryLimit": 1}})

    workers.produce(node(), "nack", "retry")
    workers.consume(node())

    workers.wait_for_output("failed nack", times=3)
    assert workers.take("hello.dead")["payload"] == "retry"
    assert workers.output.count("failed retry") == 2


@pytest.mark.needs("maven")
def test_spring_listener_that_throws_leaves_a_dead_letter(workers: Workers) -> None:
    workers.install("spring.yaml")

    workers.produce(spring(), "bad", "1", "2")
    workers.consume(spring())

    workers.wait_for_output("handled 1", "handled 2")
    assert workers.take("hello.dead")["payload"] == "bad"


@pytest.mark.needs("packages")
def test_dramatiq_message_that_keeps_failing_ends_in_its_xq(workers: Workers) -> None:
    workers.install("dramatiq.yaml")

    workers.produce(python("dramatiq_client"), "bad", "1", "2")
    workers.start("consumer", [*python("dramatiq"), "dramatiq_client", "--processes", "1"])

    workers.wait_for_output("handled 1", "handled 2")
    dead = json.loads(workers.take("default.XQ")["payload"])
    assert (dead["args"], dead["options"]["retries"]) == (["bad"], 1)
