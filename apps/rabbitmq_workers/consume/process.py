"""A consumer process: one lifespan, and a thread with a connection for each queue."""

import logging
from collections.abc import Sequence
from concurrent.futures import FIRST_COMPLETED, Future, wait
from contextlib import closing
from threading import Thread
from time import monotonic

from rabbitmq_workers.amqp.background import BackgroundPublisher
from rabbitmq_workers.amqp.properties import keep_raw_properties
from rabbitmq_workers.amqp.session import TICK
from rabbitmq_workers.app import App
from rabbitmq_workers.consume.backlog import StopCondition
from rabbitmq_workers.consume.competing import CompetingConsumer
from rabbitmq_workers.consume.consumer import Consumer
from rabbitmq_workers.consume.ordered_batches import OrderedBatchConsumer
from rabbitmq_workers.consume.restart import RestartPlan, RestartState, restart
from rabbitmq_workers.consume.runners import create_runner
from rabbitmq_workers.consume.runners.base import Runner
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.consume.runners.lifespan import RunningLifespan
from rabbitmq_workers.consume.single_active import SingleActiveConsumer
from rabbitmq_workers.errors import LifespanError
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.options import is_strictly_ordered
from rabbitmq_workers.runtime import health
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.runtime.supervisor import ConnectionSupervisor
from rabbitmq_workers.settings import ConnectionSettings, ConsumerSettings, reload_secrets
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import ConsumerMetrics, ProcessMetrics, UserMetrics

LIFESPAN_SHARE = 0.2
"""The fraction of the shutdown timeout that is reserved for closing the lifespan."""


class ConsumerProcess:
    """Runs an app's consumers.

    Each has its own connection, so none can starve or disconnect another. Creating this object
    starts the runners, and raises ConfigError or LifespanError.
    """

    def __init__(
        self,
        connection: ConnectionSettings,
        settings: ConsumerSettings,
        app: App,
        specs: Sequence[ConsumerSpec],
    ) -> None:
        self._connection = connection
        self._settings = settings
        self._app = app
        share = 0.0 if app.lifespan is None else LIFESPAN_SHARE
        self._lifespan_seconds = share * settings.shutdown_timeout
        self._drain = Drain(settings.shutdown_timeout - self._lifespan_seconds)
        self._loop = EventLoop()
        self._stop_condition = StopCondition(settings)

        self._runners: dict[str, Runner] = {}
        self._restart_plan = RestartPlan(self._runners, self._drain)
        self._lifespan: RunningLifespan | None = None
        try:
            for spec in specs:
                self._runners[spec.queue] = create_runner(settings, spec, self._loop)
        except BaseException:
            self._close()
            raise

    def run(self) -> Exit:
        """Open the lifespan, consume until all consumers have ended, and close the lifespan."""
        self._drain.listen()
        try:
            exit_code = self._consume() if self._open() else Exit.DRAINED
        finally:
            closed = self._close()
        return exit_code or closed or self._judge_stop()

    def _judge_stop(self) -> Exit:
        """Return the exit code after a clean shutdown, which may have cut a batch short."""
        if not (self._drain.was_signalled and self._stop_condition.is_pending):
            return Exit.DRAINED

        detail = "The worker was stopped before it reached MQ_COUNT or MQ_IDLE_EXIT. Run it again."
        logs.event("unfinished", logging.WARNING, detail=detail)
        return Exit.UNDRAINED

    def _open(self) -> bool:
        """Start the lifespan. Returns False if a signal came first. Raises LifespanError."""
        if all(runner.spec.options["pool"] == "processes" for runner in self._runners.values()):
            return True  # Each child process has opened its own lifespan.

        self._lifespan = RunningLifespan(self._app, self._loop)
        while not self._lifespan.wait_until_started(TICK):
            if self._drain.requested:
                return False
        return not self._drain.requested

    def _consume(self) -> Exit:
        metrics = {queue: ConsumerMetrics() for queue in self._runners}
        process = ProcessMetrics(metrics, restart.inherited.counts if restart.inherited else None)
        sender = BackgroundPublisher(lambda: reload_secrets(self._connection))

        share = max(1, self._settings.prefetch_bytes // len(self._runners))
        settings = self._settings.model_copy(update={"prefetch_bytes": share})

        self._stop_condition.note_activity(monotonic())  # A slow start doesn't count as idle.
        with keep_raw_properties(), closing(sender):
            supervisors = []
            schedulers = {}
            for queue, runner in self._runners.items():
                consumer = consumer_class(runner.spec)(
                    settings, runner, metrics[queue], sender, self._stop_condition
                )
                schedulers[queue] = consumer.scheduler
                if restart.inherited:
                    consumer.scheduler.import_attempts(restart.inherited.attempts.get(queue, {}))

                supervisors.append(
                    ConnectionSupervisor(self._connection, consumer, self._drain, metrics[queue])
                )

            host, port = self._settings.health_host, self._settings.health_port
            server = health.serve(
                port, process.status, process.registry, self._user_metrics(), host=host
            )
            futures = [_start(supervisor) for supervisor in supervisors]
            self._wait_for_consumers(futures)

        exit_codes = [future.result() for future in futures]
        if self._has_lost_lifespan:
            return Exit.FAILED  # even if the drain that followed left messages unfinished

        has_failed = Exit.REFUSED in exit_codes
        if self._restart_plan.is_due and not (has_failed or self._stop_condition.is_met):
            for queue in self._restart_plan.stuck_queues:
                metrics[queue].restarts.inc()
            attempts = {
                queue: scheduler.export_attempts() for queue, scheduler in schedulers.items()
            }
            restart.request(
                RestartState(server.fileno(), process.counts, attempts), self._drain, server
            )

        return min((code for code in exit_codes if code is not Exit.DRAINED), default=Exit.DRAINED)

    def _user_metrics(self) -> UserMetrics:
        processes = {
            f"{queue}-{number}": process
            for queue, runner in self._runners.items()
            for number, process in enumerate(runner.processes)
        }
        return UserMetrics(processes)

    def _wait_for_consumers(self, futures: list[Future[Exit]]) -> None:
        """Wait for all consumers. Drain them after a failure, or once the stop condition is met."""
        running = set(futures)
        while running:
            ended, running = wait(running, TICK, FIRST_COMPLETED)
            has_failed = any(future.exception() or future.result() for future in ended)
            if has_failed or self._has_lost_lifespan or self._stop_condition.is_met:
                self._drain.request()
            self._restart_plan.advance()

    @property
    def _has_lost_lifespan(self) -> bool:
        if self._lifespan and self._lifespan.has_crashed:
            return True
        return any(runner.has_lost_lifespan for runner in self._runners.values())

    def _close(self) -> Exit:
        """Stop the handlers, then the lifespans, in what is left of the shutdown timeout."""
        self._drain.request()
        for runner in self._runners.values():
            runner.close()

        seconds = self._drain.remaining + self._lifespan_seconds
        if self._restart_plan.stuck_queues:  # The lifespan may wait for the stuck handler.
            seconds = min(seconds, LIFESPAN_SHARE * self._settings.shutdown_timeout)

        deadline = monotonic() + seconds
        stops = [runner.join for runner in self._runners.values()]
        if self._lifespan:
            stops.append(self._lifespan.stop)

        exit_code = Exit.DRAINED
        for stop in stops:
            try:
                stop(max(TICK, deadline - monotonic()))
            except LifespanError as error:
                logs.lifespan_failed(error)
                exit_code = Exit.FAILED
            except TimeoutError:
                timeout = self._settings.shutdown_timeout
                detail = (
                    f"The lifespan didn't end within {timeout:g} s. Make its cleanup faster, or"
                    " raise MQ_SHUTDOWN_TIMEOUT (in the chart, the worker's"
                    " terminationGracePeriodSeconds)."
                )
                if self._lifespan and self._lifespan.is_starting:
                    detail = (
                        "The lifespan never started, because it didn't reach its yield. Find the"
                        " call that hangs before the yield, and give that call a timeout."
                    )
                elif self._restart_plan.stuck_queues:
                    detail = (
                        f"The lifespan didn't end within {seconds:.0f} s. It may be waiting for"
                        " something that the stuck handler holds."
                    )
                logs.event("undrained", logging.ERROR, detail=detail)
                exit_code = Exit.UNDRAINED

        self._loop.close()
        return exit_code


def consumer_class(spec: ConsumerSpec) -> type[Consumer]:
    """Return the kind of consumer that a queue needs."""
    options = spec.options
    if is_strictly_ordered(options) and options["batch"] > 1:
        return OrderedBatchConsumer
    return SingleActiveConsumer if options["single_active_consumer"] else CompetingConsumer


def _start(supervisor: ConnectionSupervisor) -> Future[Exit]:
    exit_code: Future[Exit] = Future()

    def run() -> None:
        try:
            exit_code.set_result(supervisor.run())
        except BaseException as error:
            exit_code.set_exception(error)

    Thread(target=run, name="consumer", daemon=True).start()
    return exit_code
