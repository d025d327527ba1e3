"""The acks against a broker that, as RabbitMQ does, closes the channel on a wrong tag."""

from __future__ import annotations

from itertools import permutations, product

from rabbitmq_workers.consume.acks import OpenTags

TAGS = (1, 2, 4, 5)
"""pika has rejected 3 by itself, as it could not read it."""


class Channel:
    """What a broker holds of the deliveries TAGS, while their handlers end."""

    def __init__(self) -> None:
        self.tags = OpenTags()
        self.running = set(TAGS)
        self.unacked = set(TAGS)
        for tag in TAGS:
            self.tags.add(tag)

    def end(self, tag: int, handled: bool) -> None:
        """End a handler, which took its message or made the worker reject it."""
        self.running.remove(tag)
        if handled:
            self.tags.handle(tag)
        else:
            self.unacked.remove(tag)
            self.tags.remove(tag)
        assert self.tags.handled == len(self.unacked) - len(self.running)

    def acknowledge(self) -> None:
        """Acknowledge: then only what handlers have in hand is open."""
        through, beyond = self.tags.take()
        if through is not None:
            assert through in self.unacked, "406 PRECONDITION_FAILED - unknown delivery tag"
            self.unacked = {each for each in self.unacked if each > through}
        for tag in beyond:
            assert tag in self.unacked, "406 PRECONDITION_FAILED - unknown delivery tag"
            self.unacked.remove(tag)
        assert self.unacked == self.running


def test_acks_are_correct_for_any_completion_order_and_flush_time() -> None:
    booleans = tuple(product((True, False), repeat=len(TAGS)))
    for order, handled, acknowledged in product(permutations(TAGS), booleans, booleans):
        channel = Channel()
        for tag, is_handled, is_acknowledged in zip(order, handled, acknowledged, strict=True):
            channel.end(tag, is_handled)
            if is_acknowledged:
                channel.acknowledge()
        channel.acknowledge()


def test_no_pending_acks_returns_none_instead_of_tag_0() -> None:
    assert OpenTags().take() == (None, [])


def test_tags_after_slow_handler_are_acked_individually() -> None:
    tags = OpenTags()
    for tag in range(1, 6):
        tags.add(tag)
    for tag in (5, 2, 1, 4):
        tags.handle(tag)
    assert tags.take() == (2, [4, 5])
