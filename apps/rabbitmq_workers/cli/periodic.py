"""The commands that start a periodic run: `workers tick` and `workers trigger`."""

from __future__ import annotations

import argparse
import os
import re
from datetime import UTC, datetime, timedelta

from rabbitmq_workers.app import App
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.cli.inspection import inspect_app
from rabbitmq_workers.cli.publish import publish_one
from rabbitmq_workers.periodic import DEFAULT_TIME_ZONE, Schedule, create_manual_tick, create_tick
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.runtime.shutdown import Exit

TICK_SECONDS = 30.0
TRIGGER_SECONDS = 5.0
"""How long each command waits for the broker."""
LONGEST_WAIT = timedelta(days=30)
"""How old the time in a Job's name may be. Digits that give an older time aren't a timestamp."""
CLOCK_SKEW = timedelta(minutes=10)


def tick(arguments: argparse.Namespace) -> Exit:
    """Publish a scheduled run, as the chart's CronJobs do.

    It doesn't import the app. Workers skip the message once the next run is due. To start a run by
    hand, use `workers trigger`.
    """
    schedule = Schedule.parse(arguments.schedule, arguments.time_zone)
    now = datetime.now(UTC)

    scheduled_at = read_scheduled_time(arguments.job, now)
    if scheduled_at:
        next_at = schedule.next_after(scheduled_at)
    else:
        scheduled_at, next_at = now, None

    message = create_tick(arguments.name, arguments.job, scheduled_at, next_at)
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
    command.add_argument("queue", metavar="QUEUE", type=terminal.queue_name, help="its queue")
    command.add_argument("name", metavar="NAME", help="the handler's name")
    command.add_argument("--job", required=True, help="the Job's name, which is the message's id")
    command.add_argument("--schedule", required=True, help="the CronJob's schedule")
    command.add_argument("--time-zone", default=DEFAULT_TIME_ZONE, help="default: %(default)s")


def trigger(arguments: argparse.Namespace) -> Exit:
    """Run a periodic handler now.

    It imports the app to find the handler's queue, and publishes a message, which a worker handles.
    Without MQ_URL, it uses the broker that `workers dev` starts.

    Example: workers trigger shop:app send_digest
    """
    app = _import_app(arguments.app)

    periodic = app.schedules.get(arguments.name)
    if periodic is None:
        known = ", ".join(app.schedules) or "a function with @app.periodic"
        reason = f"it has no periodic handler {arguments.name!r}; expected {known}"
        raise loader.config_error("", arguments.app, reason)

    message = create_manual_tick(arguments.name)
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
    command.add_argument("app", metavar="module:app", help="the App")
    command.add_argument("name", metavar="NAME", help="the handler's name")
