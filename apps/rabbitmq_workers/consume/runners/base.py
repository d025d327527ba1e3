"""What all runners share: jobs go in, outcomes come out."""

import logging
from abc import ABC, abstractmethod
from collections import deque
from collections.abc import Callable, Sequence
from contextlib import suppress
from contextvars import copy_context
from math import ceil
from queue import Empty, SimpleQueue
from time import monotonic

from prometheus_client.registry import Collector

from rabbitmq_workers.consume.delivery import Delivery, Failures, Outcome, release, to_outcomes
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.consume.runners.invocation import Dispatcher, Route
from rabbitmq_workers.consume.runners.timeouts import Watch, current_watch, timeout_error
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.runtime.shutdown import is_shutting_down
from rabbitmq_workers.settings import ConsumerSettings
from rabbitmq_workers.telemetry import logs

Job = list[Delivery]
"""The deliveries of one handler call: a single message, or a batch."""

LOG_AFTER_SECONDS = 0.2
"""How long after its timeout a running handler is logged as overdue."""
STUCK_SECONDS = 10.0
"""How long an interrupted handler has to end, before it counts as stuck."""
MAX_OVERDUE_SECONDS = 240.0
"""How long a stuck handler is tolerated while other slots are free.

The queue's consumer timeout includes this time: see `options.SETTLE_SECONDS`.
"""
LONG_JOB_SECONDS = 3.0
"""The age from which a job counts as long. A restart drains queues with long jobs first."""
MAX_RESTART_WAIT_SECONDS = 1800.0
"""How long a restart waits for a job beyond its timeout: RabbitMQ's default consumer timeout."""
STUCK = (
    "A handler didn't stop after its timeout, so the worker finishes its other messages and"
    ' restarts. Give the handler\'s blocking calls their own timeouts, or set pool="processes" so'
    " that only the stuck handler is stopped."
)
LOOP_BLOCKED = (
    "This async handler blocks the event loop, so other handlers can't stop at their timeouts."
    " Replace the blocking call with an async one, or make the handler a regular function."
)


class Runner(ABC):
    """Runs at most `concurrency` jobs at a time. Call its methods from the I/O thread."""

    def __init__(self, settings: ConsumerSettings, spec: ConsumerSpec, loop: EventLoop) -> None:
        self.spec = spec
        self.dispatcher = Dispatcher(settings, spec, loop)
        self.in_flight = 0
        """Deliveries whose outcome has not been collected."""
        self.problem: str | None = None
        """Why the worker needs a restart."""
        self.is_restarting = False
        """Set from any thread before a restart. The consumer then drains, and stuck jobs fail."""

        self._context = copy_context()
        """Each job runs in a copy of these context variables."""
        self._settings = settings
        self._loop = loop
        self._longest_timeout = max(each.timeout for each in self.dispatcher.invocations.values())

        self._jobs: dict[int, Job] = {}
        """All jobs in flight, by `id(job)`."""
        self._submitted_at: dict[int, float] = {}
        self._watches: dict[int, Watch] = {}
        self._waiting: SimpleQueue[Job] = SimpleQueue()
        self._finished: deque[tuple[Job, list[Outcome]]] = deque()
        self._announced = False

    @property
    def has_room(self) -> bool:
        """True if another job would start at once."""
        return len(self._jobs) < self.spec.options["concurrency"]

    @property
    def has_lost_lifespan(self) -> bool:
        """True if the lifespan of one of its processes has failed."""
        return False

    @property
    def has_live_job(self) -> bool:
        """True if a job may still end by itself. Thread-safe."""
        return bool(self._ages_of_live_jobs())

    @property
    def has_long_job(self) -> bool:
        """True if a job that may still end is older than LONG_JOB_SECONDS. Thread-safe."""
        return any(age > LONG_JOB_SECONDS for age in self._ages_of_live_jobs())

    @property
    def processes(self) -> Sequence[Collector]:
        """The child processes that run handlers, as sources of users' metrics."""
        return []

    @property
    def deliveries(self) -> list[Delivery]:
        """The deliveries in flight."""
        return [delivery for job in self._jobs.values() for delivery in job]

    def start(self, on_finished: Callable[[], None], enough: int = 1) -> None:
        """Set the callback that tells the consumer to call `collect`.

        It runs when `enough` jobs have finished or no job is waiting, and then not again until
        `collect` was called.
        """
        self._on_finished = on_finished
        self._enough = enough

    def submit(self, job: Job) -> None:
        """Queue a job for the next free handler."""
        self._jobs[id(job)] = job
        self._submitted_at[id(job)] = monotonic()
        self.in_flight += len(job)
        self._waiting.put(job)

    def remove_unstarted(self) -> list[Delivery]:
        """Remove and return the deliveries that no handler has started.

        Before a restart, this includes those whose event loop is blocked by a stuck handler.
        """
        taken: list[Delivery] = []
        with suppress(Empty):
            while job := self._waiting.get_nowait():
                self._forget(job)
                taken += job

        for job in self._find_stranded_jobs():
            self._forget(job)
            taken += job
        return taken

    def collect(self) -> list[list[Outcome]]:
        """Remove the finished jobs, and return the outcomes of each."""
        self._announced = False  # Reset first, so that no new outcome goes unannounced.

        collected: list[list[Outcome]] = []
        while self._finished:
            job, outcomes = self._finished.popleft()
            if self._jobs.get(id(job)) is job:  # Ignore the late outcome of an abandoned job.
                self._forget(job)
                collected.append(outcomes)
        return collected

    def tick(self) -> None:
        """Cancel and log the jobs that outlast their timeout. Give up on those that are stuck."""
        if not self._watches:
            return

        blocker = self._loop.find_running_watch() if self._loop.is_blocked() else None
        for key, watch in self._watches.copy().items():
            if key not in self._jobs or watch.overdue_seconds < 0:
                continue

            watch.cancel_task()
            if watch.task and blocker and blocker is not watch:
                watch.renew_grace()
                self._log_blocker(blocker)
            else:
                self._handle_overdue(self._jobs[key], watch)

    @abstractmethod
    def close(self) -> None:
        """Tell the threads, tasks or processes to stop, without waiting for them."""

    def join(self, seconds: float) -> None:  # noqa: B027 (threads can't be made to end)
        """Wait for the handlers to stop after `close`. Raises like `RunningLifespan.stop`."""

    def _begin(self, job: Job) -> Route:
        """Choose a job's handler, and set `current_watch`."""
        route = self.dispatcher.route([delivery.message for delivery in job])

        watch = self._watches[id(job)] = Watch(route.invocation.timeout, route.invocation.name)
        current_watch.set(watch)
        return route

    def _log_blocker(self, blocker: Watch) -> None:
        """Say once why overdue jobs can't end, since the blocker's own timeout may be far away."""
        if blocker.is_logged_as_blocker:
            return

        blocker.is_logged_as_blocker = True
        stack = self._loop.locate(blocker)
        error = RuntimeError("The event loop is blocked.").with_traceback(stack)
        logs.event(
            "loop_blocked", logging.WARNING, error, handler=blocker.handler, detail=LOOP_BLOCKED
        )

    def _handle_overdue(self, job: Job, watch: Watch) -> None:
        messages = [delivery.message for delivery in job]
        reporter = self.dispatcher.reporters[watch.handler]
        if watch.overdue_seconds >= LOG_AFTER_SECONDS and not watch.is_logged:
            watch.is_logged = True
            reporter.report_overdue(messages, self._describe_overdue(watch))

        if watch.overdue_seconds < STUCK_SECONDS:
            return

        watch.is_stuck = True
        if self._may_wait_for(watch):
            return

        self.problem = STUCK
        # Fail the job only during the drain for a restart, since it still occupies its slot.
        if self.is_restarting:
            failures = reporter.report(messages, self._describe_overdue(watch))
            started = monotonic() - watch.overdue_seconds - watch.timeout
            self._announce(job, watch.handler, failures, started)

    def _may_wait_for(self, stuck: Watch) -> bool:
        """Return True if the worker can keep working beside a stuck job, without a restart yet."""
        if self.is_restarting or is_shutting_down() or stuck.overdue_seconds >= MAX_OVERDUE_SECONDS:
            return False
        if stuck.task and self._loop.is_blocked():
            return False

        options = self.spec.options
        slots = min(options["concurrency"], ceil(options["prefetch"] / options["batch"]))
        return sum(watch.is_stuck for watch in self._watches.copy().values()) < slots

    def _describe_overdue(self, watch: Watch) -> BaseException:
        error = timeout_error(watch.timeout)
        return error.with_traceback(self._loop.locate(watch))

    def _ages_of_live_jobs(self) -> list[float]:
        now = monotonic()
        max_wait = self._longest_timeout + MAX_RESTART_WAIT_SECONDS
        ages = (now - submitted_at for submitted_at in self._submitted_at.copy().values())
        return [age for age in ages if age < max_wait]

    def _find_stranded_jobs(self) -> list[Job]:
        """Before a restart, return the jobs that wait for an event loop that a stuck job blocks."""
        if not (self.is_restarting and self._loop.is_blocked()):
            return []

        blocker = self._loop.find_running_watch()
        if blocker is None or not blocker.is_stuck:
            return []

        finished = {id(job) for job, _ in self._finished.copy()}
        return [
            job
            for key, job in self._jobs.items()
            if key not in finished
            and self._watches.get(key) is not blocker
            and self._needs_event_loop(job)
        ]

    def _needs_event_loop(self, job: Job) -> bool:
        """Return True if a job needs the event loop to go on."""
        watch = self._watches.get(id(job))
        return bool(watch and watch.task)

    def _forget(self, job: Job) -> None:
        del self._jobs[id(job)]
        del self._submitted_at[id(job)]
        self.in_flight -= len(job)

    def _finish(self, job: Job, route: Route, failures: Failures, started: float) -> None:
        """End a job, in its own thread or task."""
        if failures:
            failures = release(failures)
        self._watches.pop(id(job)).stop()

        reporter = route.invocation.reporter
        if reporter.logs_success:
            handled = [message for message in route.messages if message not in failures]
            reporter.report_success(handled, monotonic() - started)
        self._announce(job, route.invocation.name, route.refused | failures, started)

    def _announce(self, job: Job, handler: str, failures: Failures, started: float) -> None:
        """Hand a job's outcomes to the I/O thread."""
        seconds = (monotonic() - started) / len(job)
        self._finished.append((job, to_outcomes(job, handler, failures, seconds)))

        is_due = self._waiting.empty() or len(self._finished) >= self._enough
        if is_due and not self._announced:
            self._announced = True
            self._on_finished()
