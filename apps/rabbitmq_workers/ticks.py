"""A tick: the message that starts one run of a periodic handler."""

from __future__ import annotations

from datetime import datetime
from time import time
from typing import Any

from rabbitmq_workers.delays import encode_due_time, read_time
from rabbitmq_workers.headers import DUE_AT, REDRIVES, SCHEDULE, STALE_AT
from rabbitmq_workers.message import Message, Publishing


def create_tick(
    name: str, message_id: str, scheduled_at: datetime, next_at: datetime | None = None
) -> Publishing:
    """Return the tick of the handler `name`. With `next_at`, workers skip it from then on."""
    headers: dict[str, Any] = {SCHEDULE: name}
    if next_at:
        headers[STALE_AT] = encode_due_time(next_at.timestamp())
        # Kubernetes may run a Job twice. A due time makes `Message.repeated` true.
        headers[DUE_AT] = encode_due_time(scheduled_at.timestamp())

    timestamp = int(scheduled_at.timestamp())
    return Publishing({}, id=message_id, type=name, timestamp=timestamp, headers=headers)


def is_tick(message: Message) -> bool:
    """Return True for a tick, but not for a message to which a handler has copied its headers."""
    return bool(message.type) and message.headers.get(SCHEDULE) == message.type


def is_stale(message: Message) -> bool:
    """Return True for a tick whose successor is due, unless somebody has redriven it."""
    headers = message.headers
    if STALE_AT not in headers or REDRIVES in headers:
        return False
    return 0 < read_time(headers, STALE_AT) <= time()
