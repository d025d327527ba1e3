"""Reports the worker's errors to Sentry, if the app has imported its SDK."""

import sys
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from typing import Any

from rabbitmq_workers.telemetry.masking import mask_nested


@contextmanager
def own_scope() -> Iterator[None]:
    """Keep the user, tags and breadcrumbs that a block gives to Sentry within that block.

    A copy of the context is not enough: Sentry changes its scope in place.
    """
    with ExitStack() as stack:
        with suppress(Exception):  # Monitoring must not stop the worker.
            scope = stack.enter_context(sys.modules["sentry_sdk"].isolation_scope())
            scope.clear_breadcrumbs()  # The worker's own lines are about other messages.
        yield


@contextmanager
def reporting(name: str, error: BaseException | None, fields: Mapping[str, Any]) -> Iterator[None]:
    """Send one event, without secrets, for the error that the block logs, if the app uses Sentry.

    By default sentry-sdk 2 turns a log record into an event, and version 3 doesn't. So we send the
    event ourselves, and drop any that the SDK makes from the record.
    """
    sentry_sdk = sys.modules.get("sentry_sdk")
    if sentry_sdk is None:
        yield
        return

    with ExitStack() as stack:
        with suppress(Exception):  # Monitoring must not stop the worker.
            scope = stack.enter_context(sentry_sdk.new_scope())
            scope.add_event_processor(lambda event, _hint: mask_nested(event))
            scope.set_context("rabbitmq_workers", dict(fields))
            for tag in fields.keys() & {"queue", "handler"}:
                scope.set_tag(tag, fields[tag])

            if error is None:
                # Without `threads`, the SDK would add the stack's variables after our masking.
                event = {"message": name, "level": "error", "threads": {"values": []}}
                sentry_sdk.capture_event(event)
            else:
                sentry_sdk.capture_exception(error)
            scope.add_event_processor(lambda _event, _hint: None)
        yield
