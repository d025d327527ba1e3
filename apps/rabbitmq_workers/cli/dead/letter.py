"""What a dead letter's headers say about its failure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from rabbitmq_workers import headers
from rabbitmq_workers.headers import read_count, read_text
from rabbitmq_workers.message import Message

UNKNOWN = "unknown"
EXPLANATIONS = {
    "delivery_limit": "consumers kept losing or returning it, so it may crash them;"
    " look for its id in the workers' `isolating` lines"
}
"""What RabbitMQ's reasons mean."""


@dataclass(frozen=True)
class DeadLetter:
    """A failure, as a worker or else the broker recorded it. None means that it isn't known."""

    id: str | None
    type: str
    """The exception's type; RabbitMQ's reason, such as delivery_limit or expired; or UNKNOWN."""
    queue: str | None
    """Where it failed."""
    time: datetime | None
    attempts: int | None
    redrives: int
    message_type: str | None = None
    handler: str | None = None
    message: str | None = None
    location: str | None = None
    worker: str | None = None
    traceback: str | None = None
    exchange: str | None = None
    """With `routing_key`, how it first reached its queue."""
    routing_key: str | None = None

    @property
    def cause(self) -> str:
        """The type and place, such as KeyError@orders.py:12."""
        return f"{self.type}@{self.location}" if self.location else self.type

    def has_cause(self, cause: str) -> bool:
        """Return True for its cause or its type, with or without the module."""
        return cause in (self.cause, self.type, self.type.rpartition(".")[2])

    @classmethod
    def from_message(cls, message: Message) -> DeadLetter:
        """Read the headers, whatever a publisher has put there."""
        table = message.headers
        redrives = read_count(table, headers.REDRIVES)

        # A worker's copy has no x-death, so beside one any annotation is outdated or forged.
        if death := _last_death(table):
            return cls(
                id=message.id,
                type=read_text(death, "reason") or UNKNOWN,
                queue=read_text(death, "queue"),
                time=_time(death.get("time")),
                attempts=None,
                redrives=redrives,
                message_type=message.type,
                message=EXPLANATIONS.get(read_text(death, "reason") or UNKNOWN),
                exchange=read_text(death, "exchange"),
                routing_key=_first_text(death.get("routing-keys")),
            )

        return cls(
            id=message.id,
            type=read_text(table, headers.EXCEPTION_TYPE) or UNKNOWN,
            queue=read_text(table, headers.FAILED_QUEUE),
            time=_time(table.get(headers.FAILED_AT)),
            attempts=read_count(table, headers.ATTEMPTS) or None,
            redrives=redrives,
            message_type=message.type,
            handler=read_text(table, headers.FAILED_HANDLER) or None,
            message=read_text(table, headers.EXCEPTION_MESSAGE),
            location=read_text(table, headers.EXCEPTION_LOCATION),
            worker=read_text(table, headers.FAILED_BY),
            traceback=read_text(table, headers.EXCEPTION_STACKTRACE),
            exchange=read_text(table, headers.ORIGINAL_EXCHANGE),
            routing_key=read_text(table, headers.ORIGINAL_ROUTING_KEY),
        )


def _last_death(table: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the newest entry of x-death, which comes first (RabbitMQ's docs: dlx, "Effects")."""
    match table.get(headers.DEATH):
        case [dict(death), *_]:
            return death
    return {}


def _first_text(value: object) -> str | None:
    match value:
        case [str(text), *_]:
            return text
    return None


def _time(value: object) -> datetime | None:
    return value if isinstance(value, datetime) else None
