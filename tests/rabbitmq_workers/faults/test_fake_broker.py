"""A server at the broker's address sends invalid frames."""

from collections.abc import Mapping
from time import sleep

import pytest

from tests.rabbitmq_workers.fake_broker import Conversation, FakeBroker, Script
from tests.rabbitmq_workers.faults import invalid_frames
from tests.rabbitmq_workers.faults.flow import Flow
from tests.support.worker_process import WorkerProcess

pytestmark = pytest.mark.needs("broker")

QUIET = 0.2
"""Seconds that the fake broker waits before it hangs up, after a frame that workers ignore."""
MAY_GROW = 48 * 1024 * 1024
"""A worker's allowed memory growth in bytes, although some scripts send hundreds of mebibytes."""


def test_a_fake_broker_sends_invalid_frames(flow: Flow) -> None:
    flow.settings["confirm_timeout"] = 1
    flow.settings["reconnect_wait"] = 0.05
    port = flow.harness.broker.amqp_port
    with (
        FakeBroker(*scripts(invalid_frames.LOGIN), lambda peer: peer.forward_to(port)) as one,
        FakeBroker(*scripts(invalid_frames.LOGIN), lambda peer: peer.forward_to(port)) as two,
    ):
        producer, consumer = flow.produce(url=one.url), flow.consume(url=two.url)
        before = {worker: memory(worker) for worker in (producer, consumer)}
        for worker, fake_broker in ((producer, one), (consumer, two)):
            wrongs = len(fake_broker.scripts) - 1
            worker.until(lambda: fake_broker.done >= wrongs, "an end of all conversations")  # noqa: B023
        flow.wait_for_recovery(within=10.0)
        for worker in (producer, consumer):
            assert memory(worker) - before[worker] < MAY_GROW
            assert not worker.find("crashed")
        assert len(producer.find("disconnected")) >= len(one.scripts) - 1
        flow.stop_and_verify()


def scripts(named: Mapping[str, Script]) -> list[Script]:
    """Make each script hang up if workers ignore its data, or else wait for the worker to close."""
    return [
        hanging_up(script) if name in invalid_frames.UNNOTICED else staying(script)
        for name, script in named.items()
    ]


def hanging_up(script: Script) -> Script:
    def then_leave(peer: Conversation) -> None:
        script(peer)
        sleep(QUIET)

    return then_leave


def staying(script: Script) -> Script:
    def then_stay(peer: Conversation) -> None:
        script(peer)
        peer.stay_silent()

    return then_stay


def memory(worker: WorkerProcess) -> float:
    """Return a worker's resident memory in bytes."""
    return worker.metric("resident_memory_bytes", of="process")
