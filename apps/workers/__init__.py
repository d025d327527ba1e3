"""Producers and consumers for RabbitMQ, with at-least-once delivery."""

from workers.app import App
from workers.dedup import Dedup
from workers.errors import (
    BadMessageError,
    ConfigError,
    HandlerTimeout,
    InvalidPayloadError,
    LifespanError,
    PartialBatchFailure,
    PublishError,
    RefusedError,
    Reject,
    UnconfirmedError,
    UnroutableError,
    WorkersError,
)
from workers.message import Body, Message, Payload, Publishing
from workers.produce.source import PositionedSource, Source
from workers.publishing import Publisher, publish, publish_async, publish_many
from workers.shutdown import is_shutting_down
from workers.tracing import TraceContext

__all__ = [
    "App",
    "BadMessageError",
    "Body",
    "ConfigError",
    "Dedup",
    "HandlerTimeout",
    "InvalidPayloadError",
    "LifespanError",
    "Message",
    "PartialBatchFailure",
    "Payload",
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
    "WorkersError",
    "is_shutting_down",
    "publish",
    "publish_async",
    "publish_many",
]
