"""The producer resends refused messages, and limits their size."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from rabbitmq_workers import Message
from rabbitmq_workers.amqp.connection import Backoff
from rabbitmq_workers.testing import SourceFailedError, produce
from rabbitmq_workers.testing.sources import Exchange

COUNT = 30
some = st.sets(st.integers(1, COUNT))


class Watched(Exchange):
    """An exchange that knows how many messages were on the wire at most."""

    most = 0

    def take(self, message: Message) -> bool | None:
        """Count this message and those behind it."""
        self.most = max(self.most, len(self.published) - self.answers + 1)
        return super().take(message)


@settings(max_examples=60, deadline=None)
@given(nack=some, unroutable=some, max_unconfirmed=st.integers(1, 12))
def test_nacked_or_returned_message_is_resent_within_max_unconfirmed(
    nack: set[int], unroutable: set[int], max_unconfirmed: int
) -> None:
    exchange = Watched(nack, unroutable, None)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("rabbitmq_workers.produce.producer.Backoff", lambda: Backoff(base=0.0))
        patch.setattr("rabbitmq_workers.testing.sources.Exchange", lambda *_: exchange)
        produced = produce("counter", count=COUNT, max_unconfirmed=max_unconfirmed)
    assert len(produced.bodies) == len(set(produced.bodies)) == COUNT
    assert len(produced.published) == COUNT + len(nack) + len(unroutable)
    assert exchange.most <= max_unconfirmed


def test_body_over_max_body_raises_source_failed_error() -> None:
    with pytest.raises(SourceFailedError) as caught:
        produce(lambda: ["\u00e9" * 51], max_body=100)
    expected = "the body has 102 bytes; expected at most 100 (MQ_MAX_BODY)"
    assert str(caught.value) == f"message 1: {expected}"
