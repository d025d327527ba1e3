"""A handler whose module breaks the worker, as a bug in the worker itself would."""

from typing import Any

from rabbitmq_workers import Message
from rabbitmq_workers.runtime import health


def broken(*_: Any, **__: Any) -> int:
    raise RuntimeError("a bug")


health.serve = broken


def handle(_message: Message) -> None:
    """Never runs: the worker crashes first."""
