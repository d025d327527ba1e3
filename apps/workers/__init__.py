from workers.dedup import Dedup
from workers.errors import (
    BadMessageError,
    ConfigError,
    HandlerTimeout,
    PartialBatchFailure,
    PublishError,
    RefusedError,
    Reject,
    UnconfirmedError,
    UnroutableError,
    WorkersError,
)
from workers.handlers import BatchHandler, Handler
from workers.message import Body, Message, Publishing
from workers.produce.source import PositionedSource, Source
from workers.publishing import Publisher, publish, publish_async, publish_many
from workers.tracing import TraceContext

__all__ = [
    "BadMessageError",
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
    "WorkersError",
    "publish",
    "publish_async",
    "publish_many",
]
