"""Reports errors to Sentry, if the app has set it up."""

from __future__ import annotations

import sys
from collections.abc import Mapping
from contextlib import suppress
from typing import Any


def capture(error: BaseException, fields: Mapping[str, Any]) -> None:
    """Send an exception with the fields of its log line. Never raises.

    Since version 3, sentry-sdk makes no events of log records by default. Where it does, it drops
    the record's event as a duplicate of this one.
    """
    sentry_sdk = sys.modules.get("sentry_sdk")
    if sentry_sdk is None:
        return

    tags = {"queue": fields["queue"]} if "queue" in fields else {}
    with suppress(Exception):  # Monitoring must not stop the worker.
        sentry_sdk.capture_exception(error, tags=tags, contexts={"rabbitmq_workers": dict(fields)})
