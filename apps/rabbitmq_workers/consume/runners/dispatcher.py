"""Leads a job's messages to the invocation of their handler."""

from __future__ import annotations

from typing import NamedTuple

from rabbitmq_workers.app import ConsumerSpec
from rabbitmq_workers.consume.reports import Reporter
from rabbitmq_workers.consume.results import Failures
from rabbitmq_workers.consume.runners.event_loop import Awaiter, EventLoop
from rabbitmq_workers.consume.runners.invocation import Invocation
from rabbitmq_workers.dispatch import NO_HANDLER
from rabbitmq_workers.message import Message
from rabbitmq_workers.settings import ConsumerSettings


class Route(NamedTuple):
    """Where a job goes. It has one handler: only one without siblings takes batches."""

    invocation: Invocation
    messages: list[Message]
    """Those that the handler takes; perhaps none."""
    refused: Failures
    """Those that no handler takes."""


class Dispatcher:
    """The invocations of a queue's handlers, each with its own retries and timeout."""

    def __init__(self, settings: ConsumerSettings, spec: ConsumerSpec, loop: EventLoop) -> None:
        self.table = spec.create_table()
        self.invocations: dict[str, Invocation] = {}
        """By the handler's name."""
        for handler in self.table.handlers:
            awaiter = Awaiter(loop, handler.spec.options["timeout"])
            self.invocations[handler.name] = Invocation(settings, spec.queue, handler, awaiter)

        # A handler's `retries=0` must not dead-letter a type that a rollout is about to add.
        self._unclaimed = Reporter(settings, spec.queue, spec.options, in_batches=False)
        self._first = self.invocations[self.table.handlers[0].name]

    @property
    def reporters(self) -> dict[str, Reporter]:
        """Each handler's reporter by its name, and that of NO_HANDLER."""
        own = {name: invocation.reporter for name, invocation in self.invocations.items()}
        return {NO_HANDLER: self._unclaimed, **own}

    def route(self, messages: list[Message]) -> Route:
        """Choose the handler, and fail the messages that have none."""
        invocation = self._first
        taken: list[Message] = []
        refused: Failures = {}

        for message in messages:
            if handler := self.table.find(message):
                invocation = self.invocations[handler.name]
                taken.append(message)
            else:
                refused |= self._unclaimed.report([message], self.table.explain(message))
        return Route(invocation, taken, refused)

    def find_name(self, message: Message) -> str:
        """Return the name of a message's handler, or NO_HANDLER."""
        handler = self.table.find(message)
        return handler.name if handler else NO_HANDLER

    def mute(self) -> None:
        """Log no more failures: the worker has given up on its handlers, and cancels them."""
        for reporter in self.reporters.values():
            reporter.is_muted = True
