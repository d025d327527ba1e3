"""Derives the chart's values from an app, and writes them as YAML."""

import re
import sys
from typing import Any
from zlib import crc32

lazy import yaml

from rabbitmq_workers.app import App
from rabbitmq_workers.consume.definitions import (
    gets_dead_letters,
    is_dead_letter_queue,
    own_exchanges,
)
from rabbitmq_workers.errors import ConfigError

MAX_WORKER_NAME = 63
"""The longest worker name, which the chart uses as a label's value."""

Values = dict[str, Any]

AMBIGUOUS = re.compile(r"[yYnN]|[-+.0-9].*")
"""Helm reads `y`, `1e3` and `0o7` as booleans and numbers; PyYAML would leave them unquoted."""


def chart_values(app: App, name: str, *, per_queue: bool = False) -> Values:
    """Return the values for the app at `module:app`, as one Deployment or one for each queue."""
    package = name.partition(":")[0].partition(".")[0]
    user = _slug(f"{package}-app")

    # Helm merges files, and an earlier one may have turned the workers off.
    running = {"enabled": True, "handler": name, "user": user}
    consumer: Values = {"enabled": False}
    workers: Values = {}
    if per_queue:
        for queue, worker in _worker_names(app).items():
            workers[worker] = {"role": "consumer", **running, "queues": [queue]}
    else:
        consumer = {**running, "queues": list(app.consumers)}

    queues = {queue: _queue_values(app, queue) for queue in app.queues}
    # A queue that the app only publishes to needs an entry, even an empty one, so that the chart
    # declares it. Its settings are left to the release that consumes it.
    declared = [queue for queue in app.queues if queue not in app.consumers]
    declared = [queue for queue in declared if not is_dead_letter_queue(app, queue)]
    bindings = _bindings(app)
    declared += bindings
    sections = {
        "queues": {queue: entry for queue, entry in queues.items() if entry or queue in declared},
        "exchanges": {exchange: {"type": kind} for exchange, kind in own_exchanges(app).items()},
        # Printed even without bindings, because the chart keeps the bindings of an absent app.
        "appBindings": {_slug(name): bindings},
        "users": {user: _user_values(app)},
        "producer": {"enabled": False},
        "consumer": consumer,
        "workers": workers,
        "schedules": {
            key: {"schedule": schedule.text, "timeZone": schedule.time_zone, "queue": queue}
            for key, (_, queue, schedule) in app.schedules.items()
        },
    }
    return {section: content for section, content in sections.items() if content}


def _bindings(app: App) -> Values:
    """Return the app's routing keys, by queue and exchange."""
    bindings: Values = {}
    for binding in app.bindings:
        keys = bindings.setdefault(binding.queue, {}).setdefault(binding.exchange, [])
        keys.append(binding.routing_key)
    return bindings


def _queue_values(app: App, queue: str) -> Values:
    """Return what the broker must know of a queue.

    Options such as `concurrency` stay out: a copy in the values would override the decorator.
    """
    entry: Values = {}
    if queue not in app.consumers or is_dead_letter_queue(app, queue):
        return entry

    if gets_dead_letters(app, queue):
        entry["deliveryLimit"] = -1

    spec = app.consumers[queue]
    if seconds := spec.resolve().consumer_timeout:
        entry["consumerTimeoutSeconds"] = seconds
    if spec.options.get("single_active_consumer"):
        entry["arguments"] = {"x-single-active-consumer": True}
    return entry


def _user_values(app: App) -> Values:
    """Return the values of the app's RabbitMQ user: write permission on the app's exchanges.

    The chart adds the permissions for the worker's queues, and for publishing to any queue.
    """
    if not app.exchanges:
        return {"tags": []}
    names = "|".join(map(re.escape, app.exchanges))
    return {"permissions": {"/": {"write": f"^(?:{names})$"}}}


def _worker_names(app: App) -> dict[str, str]:
    """Return a worker's name for each queue. The prefix avoids the chart's reserved names."""
    names: dict[str, str] = {}
    for queue in app.consumers:
        name = _slug(f"on-{queue}")
        if len(name) > MAX_WORKER_NAME:
            name = _slug(f"{name[: MAX_WORKER_NAME - 5]}-{crc32(queue.encode()) % 0x10000:04x}")
        if name in names.values():
            raise ConfigError(
                f"--per-queue would give {queue!r} and another queue the same worker name, {name}."
                " Leave out --per-queue. If the queue is not in use yet, you can rename it instead."
            )
        names[queue] = name
    return names


def _slug(text: str) -> str:
    return re.sub(r"[^a-z0-9]+", "-", text.lower()).strip("-")


def dump(values: Values) -> str:
    """Return YAML from which Helm reads the same strings, with readable blocks where it can."""

    class Dumper(yaml.SafeDumper):
        def represent_str(self, data: str) -> yaml.ScalarNode:
            return self.represent_scalar("tag:yaml.org,2002:str", data, _style(data))

    Dumper.add_representer(str, Dumper.represent_str)
    return yaml.dump(values, Dumper=Dumper, sort_keys=False, allow_unicode=True, width=sys.maxsize)


def _style(text: str) -> str | None:
    if not text.replace("\n", "").isprintable():
        return '"'  # Only this style has escapes. Others turn U+0085 and CRLF into line feeds.
    if "\n" in text:
        return "|"
    return '"' if AMBIGUOUS.fullmatch(text) else None
