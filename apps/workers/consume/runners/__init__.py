"""Runners call handlers off the I/O thread: in threads, as asyncio tasks or in processes."""

from __future__ import annotations

from workers.consume.runners.asyncio import AsyncRunner
from workers.consume.runners.base import Runner
from workers.consume.runners.processes import ProcessRunner
from workers.consume.runners.threads import ThreadRunner
from workers.dedup import Dedup
from workers.handlers import AnyHandler, is_async
from workers.settings import Settings


def create_runner(settings: Settings, handler: AnyHandler, dedup: Dedup | None) -> Runner:
    """Return the runner for a handler. Raises ConfigError if the settings don't fit it."""
    if settings.pool == "processes":
        return ProcessRunner(settings, handler, dedup)
    if is_async(handler):
        return AsyncRunner(settings, handler, dedup)
    return ThreadRunner(settings, handler, dedup)
