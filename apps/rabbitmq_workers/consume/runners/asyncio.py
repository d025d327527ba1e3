"""Runs async handlers as tasks on one event loop."""

import asyncio
from contextlib import suppress
from functools import partial
from queue import Empty
from time import monotonic

from rabbitmq_workers.consume.runners.base import Job, Runner
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.settings import ConsumerSettings

CANCEL_WITHIN = 1.0
"""Seconds that cancelled handlers get for their `finally` blocks."""


class AsyncRunner(Runner):
    """Runs each job in a task.

    A job gets its task only when a slot is free, so a drain can still remove waiting jobs.
    """

    def __init__(self, settings: ConsumerSettings, spec: ConsumerSpec, loop: EventLoop) -> None:
        super().__init__(settings, spec, loop)
        self._tasks: set[asyncio.Task[None]] = set()
        self._unstarted: set[object] = set()
        self._is_woken = False
        self._closed = False

    def submit(self, job: Job) -> None:
        """Queue a job, and start it if a slot is free."""
        super().submit(job)
        # Waking the loop costs a system call. If all slots are busy, skip it: the next task to end
        # starts the job.
        if not self._is_woken and len(self._tasks) < self.spec.options["concurrency"]:
            self._is_woken = True
            self._loop.call_soon(self._start_tasks)

    def close(self) -> None:
        """Cancel the handlers that are still running. The broker redelivers their messages."""
        self._closed = True
        self.dispatcher.mute()
        if self._tasks:
            self._loop.call_soon(self._cancel_tasks)

    def join(self, seconds: float) -> None:
        """Wait for the cancelled handlers, which may still use the lifespan's resources."""
        tasks = self._tasks.copy()
        if tasks and not self._loop.is_blocked():
            with suppress(TimeoutError):
                self._loop.run(asyncio.wait(tasks), min(seconds / 2, CANCEL_WITHIN))

    def _needs_event_loop(self, job: Job) -> bool:  # noqa: ARG002 (every async job needs the loop)
        return True

    def _cancel_tasks(self) -> None:
        for task in self._tasks:
            task.cancel()

    def _start_tasks(self) -> None:
        self._is_woken = False
        while len(self._tasks) < self.spec.options["concurrency"] and not self._closed:
            try:
                job = self._waiting.get_nowait()
            except Empty:
                return

            task = asyncio.Task(self._run_job(job), context=self._context.copy())
            self._tasks.add(task)
            self._unstarted.add(task)
            task.add_done_callback(partial(self._on_done, job))

    def _on_done(self, job: Job, task: asyncio.Task[None]) -> None:
        self._tasks.remove(task)
        if task in self._unstarted:  # Another handler cancelled the task before it started.
            self._unstarted.remove(task)
            self._waiting.put(job)
        self._start_tasks()

    async def _run_job(self, job: Job) -> None:
        self._unstarted.discard(asyncio.current_task())
        started = monotonic()
        route = self._begin(job)
        self._loop.assign(asyncio.current_task())
        messages = route.messages

        try:
            failures = await route.invocation.run_async(messages) if messages else {}
        except BaseException as error:
            failures = route.invocation.reporter.report(messages, error)

        self._finish(job, route, failures, started)
