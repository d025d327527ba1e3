"""A RabbitMQ producer and consumer with at-least-once delivery.

Write a Handler, BatchHandler, Source or Dedup, and test it with `workers.testing`.
"""

from workers.consume.deadline import HandlerTimeout
from workers.dedup import Dedup
from workers.handlers import BatchHandler, Handler
from workers.message import Body, Message, PartialBatchFailure, Publishing, Reject
from workers.produce.publisher import (
    Publisher,
    PublishError,
    RefusedError,
    UnconfirmedError,
    UnroutableError,
    publish,
    publish_async,
    publish_many,
)
from workers.produce.source import PositionedSource, Source
from workers.settings import ConfigError
from workers.tracing import TraceContext

__all__ = [
    "BatchHandler",
    "Body",
    "ConfigError",
    "Dedup",
    "Handler",
    "HandlerTimeout",
    "Message",
    "PartialBatchFailure",
    "PositionedSource",
    "PublishError",
    "Publisher",
    "Publishing",
    "RefusedError",
    "Reject",
    "Source",
    "TraceContext",
    "UnconfirmedError",
    "UnroutableError",
    "publish",
    "publish_async",
    "publish_many",
]
