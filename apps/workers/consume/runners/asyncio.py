"""Runs async handlers as tasks on one event loop."""

from __future__ import annotations

import asyncio
from functools import partial
from queue import Empty
from time import monotonic

from workers import dedup as deduplication
from workers.consume.results import Failures
from workers.consume.runners.base import Job, Runner, stuck
from workers.consume.runners.event_loop import EventLoop
from workers.dedup import Dedup
from workers.handlers import AnyHandler
from workers.message import Message
from workers.settings import Settings
from workers.shutdown import end_fork


class AsyncRunner(Runner):
    """A task for each running job. Waiting jobs have none, so a drain can take them back."""

    def __init__(self, settings: Settings, handler: AnyHandler, dedup: Dedup | None) -> None:
        super().__init__(settings, handler, dedup)
        self._loop = EventLoop(settings.handler_timeout)
        self._tasks: set[asyncio.Task[None]] = set()
        self._unstarted: set[object] = set()

    def submit(self, job: Job) -> None:
        """Queue a job, and start it if a slot is free."""
        super().submit(job)
        self._loop.call_soon(self._start_tasks)

    def enforce_deadlines(self) -> str | None:
        """Return a reason if a handler ignores its cancellation or blocks the loop."""
        return stuck(self._loop.stuck_for(monotonic()))

    def close(self) -> None:
        """Stop the loop."""
        self._loop.close()

    def _start_tasks(self) -> None:
        while len(self._tasks) < self.limits.concurrency:
            try:
                job = self._waiting.get_nowait()
            except Empty:
                return
            task = asyncio.create_task(self._run_job(job))
            self._tasks.add(task)
            self._unstarted.add(task)
            task.add_done_callback(partial(self._on_done, job))

    def _on_done(self, job: Job, task: asyncio.Task[None]) -> None:
        self._tasks.remove(task)
        if task in self._unstarted:  # Another handler has cancelled it.
            self._unstarted.remove(task)
            self._waiting.put(job)
        self._start_tasks()

    async def _run_job(self, job: Job) -> None:
        self._unstarted.discard(asyncio.current_task())
        started = monotonic()
        fresh = [delivery.message for delivery in job]
        try:
            if self._dedup is not None:  # The store may block.
                fresh = await asyncio.to_thread(deduplication.unseen, self._dedup, fresh)
            failures = await self._call(fresh) if fresh else {}
            if self._dedup is not None:
                handled = [each for each in fresh if each not in failures]
                await asyncio.to_thread(deduplication.record, self._dedup, handled)
        except BaseException as error:
            failures = self._invocation.reporter.report(fresh, error)
        self._finish(job, fresh, failures, started)

    async def _call(self, messages: list[Message]) -> Failures:
        argument = self._invocation.argument(messages)
        try:
            with self._invocation.span(argument):
                try:
                    await self._loop.complete(self._invocation.handler(argument))
                finally:
                    end_fork()
        except BaseException as error:  # SystemExit would stop the loop.
            return self._invocation.reporter.report(messages, error)
        return {}
