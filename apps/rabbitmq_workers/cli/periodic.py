"""The commands that start a periodic run: `workers tick`, `schedule` and `trigger`."""

import argparse
import logging
import os
import re
from datetime import UTC, datetime, timedelta
from time import monotonic

from rabbitmq_workers.amqp.background import MAX_UNCONFIRMED, PublishingListener
from rabbitmq_workers.amqp.encoding import encode_message
from rabbitmq_workers.amqp.publisher import Publication
from rabbitmq_workers.app import App
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.cli.inspection import inspect_app
from rabbitmq_workers.cli.publish import publish_one
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.handlers.periodic import (
    DEFAULT_TIME_ZONE,
    Schedule,
    create_manual_run,
    create_run,
)
from rabbitmq_workers.runtime import health
from rabbitmq_workers.runtime.shutdown import Drain, Exit
from rabbitmq_workers.runtime.supervisor import ConnectionSupervisor
from rabbitmq_workers.settings import ProcessSettings, load_settings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import PUBLISH_METRICS, Metrics, ProcessMetrics

TICK_SECONDS = 30.0
TRIGGER_SECONDS = 5.0
"""How long each command waits for the broker."""
LONGEST_WAIT = timedelta(days=30)
"""How old the time in a Job's name may be. Digits that give an older time aren't a timestamp."""
CLOCK_SKEW = timedelta(minutes=10)
RESEND_SECONDS = 10.0
"""How long `workers schedule` waits before it sends a refused run again."""
ADD_PERIODIC = "Add one with @app.periodic, in a module that the app imports."


def tick(arguments: argparse.Namespace) -> Exit:
    """Publish a scheduled run, as the chart's CronJobs do.

    You don't need to call this command yourself. To start a run by hand, use `workers trigger`.

    The command doesn't import the app. If the message is still waiting when the next run is due,
    workers skip the message.
    """
    parsed = Schedule.parse(arguments.schedule, arguments.time_zone)
    now = _now()

    scheduled_at = read_scheduled_time(arguments.job, now)
    if scheduled_at:
        next_at = parsed.next_after(scheduled_at)
    else:
        scheduled_at, next_at = now, None

    message = create_run(arguments.name, arguments.job, scheduled_at, next_at)
    return publish_one(message, arguments.queue, timeout=TICK_SECONDS)


def read_scheduled_time(job: str, now: datetime) -> datetime | None:
    """Return when a Job was due, or None if somebody has created it by hand.

    Kubernetes ends a scheduled Job's name with that time, in minutes since 1970.
    """
    found = re.search(r"-([0-9]{8})$", job)
    if not found:
        return None

    scheduled_at = datetime.fromtimestamp(int(found[1]) * 60, UTC)
    if now - LONGEST_WAIT < scheduled_at < now + CLOCK_SKEW:
        return scheduled_at
    return None


def add_tick_arguments(command: argparse.ArgumentParser) -> None:
    """Add the arguments of `tick`."""
    terminal.add_queue(command, "queue", "the periodic handler's queue")
    command.add_argument("name", metavar="NAME", help="the periodic handler's name")
    command.add_argument("--job", required=True, help="the Job's name, used as the message's id")
    command.add_argument("--schedule", required=True, help="the CronJob's schedule")
    command.add_argument(
        "--time-zone",
        default=DEFAULT_TIME_ZONE,
        help="the schedule's time zone (default: %(default)s)",
    )


def schedule(arguments: argparse.Namespace) -> Exit:
    """Publish an app's periodic runs on time, without the chart.

    Example: workers schedule shop:app

    Run the scheduler beside `workers run`, which handles the runs. Run exactly one scheduler for
    an app, and none if the chart deploys the app. Otherwise, every run happens twice.

    After an outage of the broker, the scheduler publishes only the latest run of each handler.
    Runs that were due while the scheduler wasn't running are missed.
    """
    connection, settings = load_settings(ProcessSettings)
    logs.set_up(settings.log_level, settings.log_format)

    app = _import_app(arguments.app)
    if not app.schedules:
        raise ConfigError(f"{arguments.app} has no periodic handlers. {ADD_PERIODIC}")

    metrics = Metrics()
    process = ProcessMetrics({"": metrics})
    health.serve(settings.health_port, process.status, process.registry, host=settings.health_host)
    drain = Drain(settings.shutdown_timeout)
    drain.listen()

    code = ConnectionSupervisor(connection, Scheduler(app, settings.app_id), drain, metrics).run()
    logs.event("ended", exit=code.name.lower())
    return code


class Scheduler(PublishingListener):
    """Publishes each run when it is due, and keeps trying until the handler's next run is due."""

    def __init__(self, app: App, app_id: str) -> None:
        super().__init__(MAX_UNCONFIRMED, PUBLISH_METRICS)
        self._schedules = app.schedules
        self._app_id = app_id
        self._is_draining = False
        self._latest: dict[str, Publication] = {}
        """Each handler's most recent run."""
        self._refused: list[Publication] = []
        self._resend_at = 0.0

        self._due_at: dict[str, datetime | None] = {}
        for name, periodic in self._schedules.items():
            self._due_at[name] = periodic.schedule.next_after(_now())
            logs.event("scheduled", handler=name, first_run=str(self._due_at[name]))

    @property
    def in_flight(self) -> int:
        """How many runs are due, and not confirmed yet."""
        return sum(not run.confirm.is_done for run in self._latest.values())

    def drain(self) -> None:
        """Start no more runs, and close the session once the started runs are confirmed."""
        self._is_draining = True
        if self._session and not self.in_flight:
            self._session.close()

    def tick(self) -> None:
        """Publish the runs that are due, and those that the broker refused a while ago."""
        if not self._is_draining:
            for name in self._schedules:
                self._enqueue_due_run(name)

        if monotonic() >= self._resend_at:
            self._publisher.resend(self._refused)
            self._refused.clear()

        super().tick()

    def _enqueue_due_run(self, name: str) -> None:
        periodic = self._schedules[name]

        # Several runs are due at once if the machine was suspended. Each cancels the one before.
        while (due_at := self._due_at[name]) and due_at <= _now():
            self._cancel_unconfirmed_run(name)
            next_at = self._due_at[name] = periodic.schedule.next_after(due_at)

            run_id = f"{name}-{int(due_at.timestamp()) // 60}"  # As Kubernetes names a Job.
            run = create_run(name, run_id, due_at, next_at)
            message = encode_message(run, run_id, self._app_id)
            self._latest[name] = Publication(message, periodic.queue)
            self._enqueue([self._latest[name]])

    def _cancel_unconfirmed_run(self, name: str) -> None:
        run = self._latest.get(name)
        if run and run.confirm.cancel():
            detail = "The broker had not confirmed this run when the next run was due."
            logs.event("skipped", logging.WARNING, id=run.message.id, detail=detail)

    def _on_answered(self, publications: list[Publication]) -> None:
        for run in publications:
            if run.error:
                logs.event("held", logging.WARNING, id=run.message.id, detail=str(run.error))
                self._refused.append(run)
                self._resend_at = monotonic() + RESEND_SECONDS
            else:
                logs.event("published", id=run.message.id, queue=run.routing_key)
                run.confirm.answer()


def _now() -> datetime:
    return datetime.now(UTC)


def add_schedule_arguments(command: argparse.ArgumentParser) -> None:
    """Add the arguments of `schedule`."""
    command.add_argument("app", metavar="module:app", help="the App, such as shop:app")


def trigger(arguments: argparse.Namespace) -> Exit:
    """Run a periodic handler now.

    Example: workers trigger shop:app send_digest

    The command imports the app to find the handler's queue, and publishes a message there. A worker
    must be running to handle that message.
    """
    app = _import_app(arguments.app)

    periodic = app.schedules.get(arguments.name)
    if periodic is None:
        advice = f"Choose from {', '.join(app.schedules)}." if app.schedules else ADD_PERIODIC
        raise ConfigError(
            f"{arguments.app} has no periodic handler {arguments.name!r}. {advice} To run a task,"
            " call its send() in Python."
        )

    message = create_manual_run(arguments.name)
    return publish_one(message, periodic.queue, timeout=TRIGGER_SECONDS)


def _import_app(name: str) -> App:
    """Import an app and restore the environment, so that its .env file can't change the broker."""
    environment = dict(os.environ)
    app = inspect_app(name)
    os.environ.clear()
    os.environ.update(environment)
    return app


def add_trigger_arguments(command: argparse.ArgumentParser) -> None:
    """Add the arguments of `trigger`."""
    command.add_argument("app", metavar="module:app", help="the App, such as shop:app")
    command.add_argument("name", metavar="NAME", help="the periodic handler's name")
