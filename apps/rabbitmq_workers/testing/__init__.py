"""Unit tests for apps, handlers and sources, without a broker.

They run the real worker on an in-memory model of a RabbitMQ 4.3 quorum queue. What user code
publishes meanwhile is captured, even if MQ_URL is set.
"""

from rabbitmq_workers.testing.app import MemoryBroker
from rabbitmq_workers.testing.consume import Attempt, Consumed, MessageResult, consume
from rabbitmq_workers.testing.produce import Produced, SourceFailedError, produce

__all__ = [
    "Attempt",
    "Consumed",
    "MemoryBroker",
    "MessageResult",
    "Produced",
    "SourceFailedError",
    "consume",
    "produce",
]
