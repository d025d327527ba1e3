"""Unit tests for apps and handlers, without a broker.

They run the worker's own dispatch and retry policy. What user code publishes meanwhile is
captured, even if MQ_URL is set.
"""

from rabbitmq_workers.message import Result
from rabbitmq_workers.testing.broker import MemoryBroker
from rabbitmq_workers.testing.consumer import Attempt, Consumed, MessageResult

__all__ = [
    "Attempt",
    "Consumed",
    "MemoryBroker",
    "MessageResult",
    "Result",
]
