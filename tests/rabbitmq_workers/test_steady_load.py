"""Workers under a minute of steady load keep their connections, and leak nothing."""

import os
import shutil
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from signal import SIGTERM
from time import sleep
from typing import Any

import pytest

from tests.support.broker import Broker
from tests.support.harness import WorkerHarness
from tests.support.worker_process import WorkerProcess

pytestmark = pytest.mark.needs("broker")

STEADY_S = int(os.environ.get("STEADY_SECONDS", "60"))
"""The length of the load. It spans several of pika's checks for a dead peer, one every 7 s."""
MESSAGES = 15_000
"""The number of messages that each consumer handles in the leak test."""
MAY_GROW = 4 * 2**20
"""A process's allowed growth in bytes over the last two thirds of MESSAGES.

A process that kept every message would exceed it.
"""
SPARE_FILES = 10
"""The allowed growth in open files. Some are short-lived, such as a metrics request's socket."""
VALID_S = 6


@pytest.fixture
def harnesses(broker: Broker) -> Iterator[list[WorkerHarness]]:
    """Provide four separate queues, so that their workers don't disturb each other."""
    given = [WorkerHarness(broker) for _ in range(4)]
    for each in given:
        each.declare()
    yield given
    for each in given:
        each.end()


@pytest.fixture
def alarmed() -> Iterator[WorkerHarness]:
    """Provide a queue on a second broker, whose memory alarm blocks publishers."""
    with Broker() as second:
        harness = WorkerHarness(second)
        harness.declare()
        second.ctl("set_vm_memory_high_watermark", "0")
        yield harness
        harness.end()


@pytest.mark.slow
@pytest.mark.timeout(STEADY_S + 300)
@pytest.mark.extended
def test_workers_in_steady_use_keep_their_connections(
    harnesses: list[WorkerHarness], broker: Broker, alarmed: WorkerHarness
) -> None:
    busy, secure, patient, large = harnesses
    tls = broker.tls()
    blocked = alarmed.start("produce", hint_kind="Deployment", rate=100, heartbeat=2)
    blocked.wait_for("blocked")
    workers = [
        blocked,
        busy.start("produce", hint_kind="Deployment", rate=20, heartbeat=2),
        busy.start("run", heartbeat=2),
        secure.start("produce", hint_kind="Deployment", rate=20, heartbeat=2, **tls),
        secure.start("run", heartbeat=2, **tls),
        patient.start("produce", hint_kind="Deployment", rate=1, heartbeat=2),
        patient.start("run", seconds=8, handler="trial:slow", heartbeat=2),
        large.start(
            "produce", hint_kind="Deployment", source="sources:photos", rate=2, heartbeat=2
        ),
        large.start("run", heartbeat=2),
    ]
    for worker in workers:
        worker.wait_for("connected")
    sleep(STEADY_S)
    alarmed.broker.ctl("set_vm_memory_high_watermark", "0.6")
    for worker in workers:
        worker.signal(SIGTERM)
    for worker in workers:
        assert worker.exit_code() == 0
        assert not worker.find("disconnected")


@pytest.mark.slow
@pytest.mark.extended
def test_sustained_load_leaks_no_memory_or_file_descriptors(harness: WorkerHarness) -> None:
    producer = harness.start("produce")
    consumers = [
        harness.start("run", handler=handler, audit=False, prefetch=100)
        for handler in ("trial:nothing", "trial:nothing_async")
    ]
    before = footprint(producer, consumers, MESSAGES // 3)
    after = footprint(producer, consumers, MESSAGES)
    for (memory, files), (memory_after, files_after) in zip(before, after, strict=True):
        assert memory_after - memory < MAY_GROW
        assert files_after < files + SPARE_FILES


def footprint(
    producer: WorkerProcess, consumers: list[WorkerProcess], messages: int
) -> list[tuple[float, float]]:
    """Return each worker's memory and open files, once each consumer has handled `messages`."""
    for consumer in consumers:
        while consumer.metric("consumed_total", result="handled") < messages:
            sleep(0.2)
    return [
        (each.metric("resident_memory_bytes", of="process"), each.metric("open_fds", of="process"))
        for each in (producer, *consumers)
    ]


@pytest.mark.slow
def test_expired_client_certificate_is_reloaded_from_files(
    harness: WorkerHarness, tmp_path: Path
) -> None:
    files = {"tls_cert": tmp_path / "crt", "tls_key": tmp_path / "key"}

    def renew(valid: timedelta) -> None:
        issued = harness.broker.authority.issue("worker", valid=valid)
        for new, file in zip(issued, files.values(), strict=True):
            shutil.copyfile(new, file)

    variables: dict[str, Any] = harness.broker.tls() | files
    renew(timedelta(seconds=VALID_S))
    producer = harness.start("produce", hint_kind="Deployment", **variables, rate=10)
    producer.wait_for("confirmed")
    sleep(VALID_S + 1)
    assert not producer.find("disconnected")
    harness.broker.disconnect()
    producer.until(lambda: len(producer.find("disconnected")) > 2, "a refusal of what ran out")
    renew(timedelta(days=1))
    producer.until(lambda: len(producer.find("connected")) > 1, "a new connection")
    before = len(producer.confirmed)
    producer.until(lambda: len(producer.confirmed) > before, "confirms on the new connection")
    assert producer.stop() == 0
