"""A scan reads a whole queue and gives it back in order."""

from __future__ import annotations

from contextlib import closing

import pytest

from tests.apps.conftest import WorkerHarness
from tests.support.waiting import wait_until
from workers.amqp.background import BackgroundPublisher
from workers.amqp.link import open_link
from workers.amqp.properties import keeping_bytes
from workers.commands import scan
from workers.settings import NO_QUEUE, load_settings

pytestmark = pytest.mark.needs("broker")


def test_scan_of_more_batches_than_the_broker_buffers_keeps_the_order(
    harness: WorkerHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(scan, "BATCH", 1)
    sent = [str(number).encode() for number in range(100)]
    harness.publish(*sent)
    wait_until(lambda: harness.broker.depth(harness.queue) == len(sent))
    settings = load_settings({"MQ_URL": harness.broker.url()}, NO_QUEUE)
    with (
        keeping_bytes(),
        closing(BackgroundPublisher(lambda: settings)) as publisher,
        open_link(settings) as link,
    ):
        batches = list(scan.Scan(link, publisher, harness.queue).batches())
    assert [each.body for [each] in batches] == sent
    assert [body for _, body in harness.fetch(harness.queue)] == sent
