"""Reports errors to Sentry, if the app has set it up."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from typing import Any


@contextmanager
def reporting(name: str, error: BaseException | None, fields: Mapping[str, Any]) -> Iterator[None]:
    """Send one event for the error that the block logs.

    By default sentry-sdk 2 makes an event of a log record, and 3 doesn't. So we send our own, and
    drop the record's.
    """
    sentry_sdk = sys.modules.get("sentry_sdk")
    if sentry_sdk is None:
        yield
        return

    with ExitStack() as stack:
        with suppress(Exception):  # Monitoring must not stop the worker.
            scope = stack.enter_context(sentry_sdk.new_scope())
            scope.set_context("rabbitmq_workers", dict(fields))
            for tag in fields.keys() & {"queue", "handler"}:
                scope.set_tag(tag, fields[tag])

            if error is None:
                sentry_sdk.capture_message(name, level="error")
            else:
                sentry_sdk.capture_exception(error)
            scope.add_event_processor(lambda _event, _hint: None)
        yield
