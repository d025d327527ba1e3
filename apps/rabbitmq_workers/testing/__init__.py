"""Test your handlers and tasks without RabbitMQ.

`MemoryBroker` chooses handlers and retries messages with the same code as a real worker. It
captures what your code publishes, even if `MQ_URL` is set.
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
