"""Unit tests for handlers and sources, without a broker.

`consume` and `produce` run the real worker on an in-memory model of a RabbitMQ 4.3 quorum queue.
"""

from workers.testing.consume import Attempt, Consumed, MessageResult, consume
from workers.testing.produce import Produced, SourceFailedError, produce

__all__ = [
    "Attempt",
    "Consumed",
    "MessageResult",
    "Produced",
    "SourceFailedError",
    "consume",
    "produce",
]
