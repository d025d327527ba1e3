"""Compares saved values with an app, for `workers values --check`."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator, Mapping
from typing import cast

from rabbitmq_workers.app import App, ConsumerSpec, with_options
from rabbitmq_workers.cli.consumer_timeout import consumer_timeout
from rabbitmq_workers.cli.definitions import is_dead_letter_queue
from rabbitmq_workers.cli.values.generate import CONSUMER_TIMEOUT, SINGLE_ACTIVE
from rabbitmq_workers.cli.values.values_file import Values
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.settings import Settings

Key = tuple[str, ...]

WORKER_WIDE = {
    "concurrency": "concurrency",
    "prefetch": "prefetch",
    "pool": "pool",
    "batch": "batch",
    "batch_wait": "batchWaitSeconds",
    "handler_timeout": "handlerTimeoutSeconds",
    "retries": "retries",
    "backoff": "backoffSeconds",
    "max_messages_per_process": "maxMessagesPerProcess",
}
"""The chart's value for each option that a worker and a queue can also set."""
SETS_CONSUMER_TIMEOUT = ("concurrency", "prefetch", "pool", "batch", "handler_timeout")
MISSING = object()
NOT_INCLUDED = "which ships only with --include"


def drift(app: App, expected: Values, saved: Values) -> Iterator[str]:
    """Yield a line for each value of `saved` that contradicts the app."""
    wanted = dict(_leaves(expected))
    for queue in app.consumers:
        wanted.setdefault(("queues", queue, "arguments", SINGLE_ACTIVE), MISSING)
        wanted.pop(("queues", queue, CONSUMER_TIMEOUT), None)  # A longer one is fine too.
    del wanted["producer", "enabled"]

    for key, value in wanted.items():
        actual = get_value(saved, key)
        if not _is_binding(key) and _comparable(actual) != _comparable(value):
            yield f"{'.'.join(key)} is {_show(actual)}; the app has {_show(value, 'none')}"

    for queue, entry in expected.get("queues", {}).items():
        if not entry and not isinstance(get_value(saved, ("queues", queue)), dict):
            yield f"queues.{queue} is not set; the app declares that queue"

    yield from _short_consumer_timeouts(app, expected, saved)
    yield from _binding_drift(app, saved)
    yield from _leftover_workers(expected, saved)
    yield from _leftover_schedules(app, saved)
    yield from _wrong_switches(app, expected, saved)


def find_code_drift(expected: Mapping[str, str], saved: Values) -> Iterator[str]:
    """Yield a line for each file that differs between the folder and the saved values."""
    for path in sorted(expected.keys() | map(str, saved)):
        if path not in expected and os.path.lexists(path):
            yield f"workerDefaults.code.files has {path}, {NOT_INCLUDED}"
        elif path not in expected:
            yield f"workerDefaults.code.files has {path}; the folder doesn't"
        elif path not in saved:
            yield f"workerDefaults.code.files lacks {path}"
        elif saved[path] != expected[path]:
            yield f"workerDefaults.code.files has another version of {path}"


def find_path_drift(folders: list[str], expected: Values, saved: Values) -> Iterator[str]:
    """Yield a line for each PYTHONPATH with which a worker wouldn't find the shipped code."""
    keys = set()
    for worker in _app_workers(expected):
        has_own = get_value(saved, (*worker, "env", "PYTHONPATH")) is not MISSING
        owner = worker if has_own else ("workerDefaults",)
        keys.add((*owner, "env", "PYTHONPATH"))

    for key in sorted(keys):
        actual = get_value(saved, key)
        if not set(folders) <= set(str(actual).split(":")):
            yield f"{'.'.join(key)} is {_show(actual)}; the code needs {':'.join(folders)}"


def find_overridden(app: App, expected: Values, saved: Values) -> Iterator[str]:
    """Describe each worker-wide value in `saved` that a decorator overrides."""
    for worker, queue in _consumed_queues(expected):
        for option, name in WORKER_WIDE.items():
            key = _worker_wide_key(saved, worker, name)
            value = _read_option(saved, key)
            is_default = value == Settings.model_fields[option].default
            has_override = _read_option(saved, ("queues", queue, name)) is not None
            if value is None or is_default or has_override:
                continue

            for owner, decorated in _find_decorated(app.consumers[queue], option):
                if value != decorated:
                    yield (
                        f"{'.'.join(key)} is {_show(value)}, but the decorator of {owner} sets"
                        f" {_show(decorated)}, which wins; to override it, set"
                        f" queues.{queue}.{name}"
                    )


def _find_decorated(spec: ConsumerSpec, option: str) -> Iterator[tuple[str, object]]:
    """Yield the name of the queue, or of each handler, that sets an option, with its value."""
    if option in spec.options:
        yield spec.queue, spec.options[option]
    for handler in spec.handlers:
        if option in handler.options:
            yield handler.name, handler.options[option]


def get_value(tree: object, key: Key) -> object:
    """Return the value at a key, or MISSING."""
    for name in key:
        tree = tree.get(name, MISSING) if isinstance(tree, dict) else MISSING
    return tree


def _consumed_queues(expected: Values) -> Iterator[tuple[Key, str]]:
    """Yield each of the app's queues, after the key of its worker."""
    for worker in _app_workers(expected):
        for queue in cast("list[str]", get_value(expected, (*worker, "queues"))):
            yield worker, queue


def _worker_wide_key(saved: Values, worker: Key, name: str) -> Key:
    """Return where a worker gets a value from."""
    if get_value(saved, (*worker, name)) in (MISSING, None):
        return ("workerDefaults", name)
    return (*worker, name)


def _read_option(saved: Values, key: Key) -> object:
    """Return a value as a setting would hold it, or None if the chart doesn't pass it on."""
    value = get_value(saved, key)
    if value in (MISSING, []) or (value == 0 and key[-1] != "retries"):
        return None
    return tuple(value) if isinstance(value, list) else value


def _short_consumer_timeouts(app: App, expected: Values, saved: Values) -> Iterator[str]:
    """Find queues whose broker would take a message back while it waits or runs in the worker."""
    for worker, queue in _consumed_queues(expected):
        if is_dead_letter_queue(app, queue):
            continue  # The chart has no values for its policy.

        try:
            needed = _needed_consumer_timeout(app, saved, worker, queue)
        except ConfigError as error:
            yield f"the worker of {queue} would not start: {error}"
            continue

        actual = get_value(saved, ("queues", queue, CONSUMER_TIMEOUT))
        if actual is MISSING:
            actual = get_value(saved, ("queueDefaults", CONSUMER_TIMEOUT))
        if needed and not (isinstance(actual, int) and actual >= needed):
            yield (
                f"queues.{queue}.{CONSUMER_TIMEOUT} is {_show(actual)};"
                f" its timeout and prefetch need at least {needed}"
            )


def _needed_consumer_timeout(app: App, saved: Values, worker: Key, queue: str) -> int | None:
    """Derive it as `workers values` does, but with the saved values. Raises ConfigError."""
    worker_wide, overrides = {}, {}
    for option in SETS_CONSUMER_TIMEOUT:
        name = WORKER_WIDE[option]
        if value := _read_option(saved, _worker_wide_key(saved, worker, name)):
            worker_wide[option] = value
        if value := _read_option(saved, ("queues", queue, name)):
            overrides[option] = value

    return consumer_timeout(with_options(app.consumers[queue], **overrides), worker_wide)


def _is_binding(key: Key) -> bool:
    return key[0] == "queues" and key[2] == "bindings"


def _binding_drift(app: App, saved: Values) -> Iterator[str]:
    """Compare the bindings of the queues that the app consumes."""
    for queue in app.consumers:
        expected = {
            (binding.exchange, binding.routing_key)
            for binding in app.bindings
            if binding.queue == queue
        }
        actual = set(_read_bindings(get_value(saved, ("queues", queue, "bindings"))))
        for exchange, key in sorted(expected - actual):
            yield f"queues.{queue}.bindings.{exchange} lacks {key!r}"
        for exchange, key in sorted(actual - expected):
            yield f"queues.{queue}.bindings.{exchange} has {key!r}; the app doesn't"


def _read_bindings(bindings: object) -> Iterator[tuple[str, str]]:
    """Yield the exchange and the routing key of each of a queue's bindings."""
    if not isinstance(bindings, dict):
        return
    for exchange, routes in bindings.items():
        if not isinstance(routes, list):
            continue
        for route in routes:
            key = route.get("routingKey") if isinstance(route, dict) else route
            yield str(exchange), str(key or "")


def _app_workers(expected: Values) -> list[Key]:
    """Return the keys of the workers that run the app."""
    return [("workers", name) for name in expected.get("workers", {})] or [("consumer",)]


def _leftover_workers(expected: Values, saved: Values) -> Iterator[str]:
    """Find workers that run this app on a queue of which it no longer knows."""
    workers = saved.get("workers")
    if not isinstance(workers, dict):
        return

    (handler,) = {get_value(expected, (*key, "handler")) for key in _app_workers(expected)}
    shared_handler = get_value(saved, ("workerDefaults", "handler"))
    for name, worker in workers.items():
        is_ours = isinstance(worker, dict) and worker.get("handler", shared_handler) == handler
        if is_ours and worker.get("queues") and name not in expected.get("workers", {}):
            yield f"workers.{name} runs {handler} on {_show(worker['queues'])}; the app has none"


def _leftover_schedules(app: App, saved: Values) -> Iterator[str]:
    """Find CronJobs that would send the app a message that none of its handlers takes."""
    schedules = saved.get("schedules")
    if not isinstance(schedules, dict):
        return

    for name, schedule in schedules.items():
        if name not in app.schedules and get_value(schedule, ("queue",)) in list(app.consumers):
            yield f"schedules.{name} is set; the app has no such periodic handler"


def _wrong_switches(app: App, expected: Values, saved: Values) -> Iterator[str]:
    """Find what would stop the app, drop its dead letters, or start the chart's own producer."""
    dead_letters = [
        ("queueDefaults", "deadLetter"),
        *(("queues", queue, "deadLetter") for queue in app.consumers),
    ]
    for key in (*_app_workers(expected), *dead_letters):
        if get_value(saved, (*key, "enabled")) is False:
            yield f"{'.'.join(key)}.enabled is false; the app needs it"

    has_producer = get_value(saved, ("producer", "enabled")) is not False
    if has_producer and get_value(saved, ("producer", "source")) is MISSING:
        yield "producer.enabled is not false, and it has no source: it would publish Hello World"


def _leaves(tree: Values, above: Key = ()) -> Iterator[tuple[Key, object]]:
    for name, value in tree.items():
        if isinstance(value, dict):
            yield from _leaves(value, (*above, name))
        else:
            yield (*above, name), value


def _comparable(value: object) -> object:
    return sorted(map(str, value)) if isinstance(value, list) else value


def _show(value: object, missing: str = "not set") -> str:
    return missing if value is MISSING else json.dumps(value, default=str)
