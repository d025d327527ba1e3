"""What became of the messages in a test."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import NamedTuple

from rabbitmq_workers.message import Message, Result


class Attempt(NamedTuple):
    """One delivery of a message."""

    message: Message
    """The message as it was delivered, with what the broker adds: `redelivered`, headers."""
    result: Result
    error: BaseException | None
    """The handler's exception for this message, if any."""


@dataclass(eq=False)
class MessageResult:
    """The history of one message."""

    message: Message
    """The original message."""
    attempts: list[Attempt] = field(default_factory=list)
    dead: Message | None = None
    """The dead letter with its cause in the headers, or None if it was acknowledged."""

    @property
    def acked(self) -> bool:
        """True when it was handled; otherwise it was dead-lettered."""
        return self.dead is None

    @property
    def results(self) -> list[Result]:
        """How each of its attempts ended."""
        return [attempt.result for attempt in self.attempts]

    @property
    def reason(self) -> str | None:
        """Why it was dead-lettered: `rejected`, or `delivery_limit` after its last retry."""
        if self.acked:
            return None
        if self.results and self.results[-1].failed:
            return "delivery_limit"
        return "rejected"


@dataclass(frozen=True)
class Consumed:
    """The history of all messages, in input order."""

    results: tuple[MessageResult, ...]

    @property
    def acked(self) -> list[Message]:
        """The messages that were acknowledged."""
        return [history.message for history in self.results if history.acked]

    @property
    def retried(self) -> list[Message]:
        """The messages that were retried at least once."""
        return [
            history.message
            for history in self.results
            if any(result.failed for result in history.results[:-1])
        ]

    @property
    def dead(self) -> list[Message]:
        """The messages that were dead-lettered."""
        return [history.message for history in self.results if not history.acked]
