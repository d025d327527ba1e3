"""Producers and consumers for RabbitMQ, with at-least-once delivery.

Describe a service with `App`, send messages with `publish`, and test both with
`rabbitmq_workers.testing.MemoryBroker`.
"""

from rabbitmq_workers.amqp.session import connection_parameters
from rabbitmq_workers.app import App
from rabbitmq_workers.errors import (
    BadMessageError,
    ConfigError,
    HandlerTimeout,
    InvalidPayloadError,
    LifespanError,
    MalformedPayloadError,
    PublishError,
    RefusedError,
    Reject,
    Retry,
    UnconfirmedError,
    UnknownTypeError,
    UnroutableError,
    WorkersError,
)
from rabbitmq_workers.message import Body, Message, Payload, Publishing
from rabbitmq_workers.options import ConsumerOptions, HandlerOptions
from rabbitmq_workers.payloads.payloads import message_type
from rabbitmq_workers.publishing import (
    Publisher,
    publish,
    publish_async,
    publish_many,
    publish_many_async,
)
from rabbitmq_workers.runtime.shutdown import is_shutting_down
from rabbitmq_workers.tasks import Task

__all__ = [
    "App",
    "BadMessageError",
    "Body",
    "ConfigError",
    "ConsumerOptions",
    "HandlerOptions",
    "HandlerTimeout",
    "InvalidPayloadError",
    "LifespanError",
    "MalformedPayloadError",
    "Message",
    "Payload",
    "PublishError",
    "Publisher",
    "Publishing",
    "RefusedError",
    "Reject",
    "Retry",
    "Task",
    "UnconfirmedError",
    "UnknownTypeError",
    "UnroutableError",
    "WorkersError",
    "connection_parameters",
    "is_shutting_down",
    "message_type",
    "publish",
    "publish_async",
    "publish_many",
    "publish_many_async",
]
