"""The frames that we encode ourselves have the same bytes as pika's."""

import inspect

import pytest
from pika import BasicProperties

from rabbitmq_workers import Publishing
from rabbitmq_workers.amqp.encoding import encode_message
from rabbitmq_workers.amqp.publisher import SMALL_BODY, Publication, _write

pytestmark = pytest.mark.needs("broker")

BODIES = [
    b"",
    "text",
    bytes(SMALL_BODY),
    bytes(SMALL_BODY + 1),
    Publishing({"id": 1}, id="\u00e9" * 127, type="Grüße", app_id="shop", timestamp=2**40),
    Publishing("a", priority=0),
    Publishing("a", persistent=False),
    Publishing("a", headers={"shop": 1}, expiration=0),
]


def test_frames_equal_those_of_pika(harness, monkeypatch):
    messages = [encode_message(body, "a-1", app) for body in BODIES for app in (None, "app")]
    messages += [message.with_headers({"more": True}) for message in messages]
    written = []

    with harness.broker.channel() as blocking, monkeypatch.context() as patch:
        channel = blocking._impl
        patch.setattr(channel.connection, "_output_marshaled_frames", written.extend)
        for message in messages:
            names = inspect.signature(BasicProperties).parameters
            plain = BasicProperties(**{name: getattr(message.properties, name) for name in names})
            for exchange, key, mandatory in [("", "jobs", True), ("shop", "süd", False)]:
                channel.basic_publish(exchange, key, message.body, plain, mandatory)
                expected = b"".join(written)
                written.clear()

                _write(channel, Publication(message, key, exchange, mandatory))
                assert b"".join(written) == expected
                written.clear()
