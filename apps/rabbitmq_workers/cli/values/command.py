"""The `workers values` command."""

from __future__ import annotations

import argparse
import json
import os
import re
import shlex
import sys
from collections.abc import Iterable, Iterator, Mapping
from contextlib import redirect_stdout
from pathlib import Path
from typing import Any, cast
from zlib import crc32

from rabbitmq_workers.app import BUILT_IN_EXCHANGES, App, check_app
from rabbitmq_workers.cli.destinations import undeclared
from rabbitmq_workers.cli.values import bundle, values_file
from rabbitmq_workers.cli.values.values_file import Values
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import Settings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.testing.capture import Capture

Key = tuple[str, ...]

SINGLE_ACTIVE = "x-single-active-consumer"
FROM_OPTIONS: tuple[Key, ...] = (
    ("deliveryLimit",),
    ("retry", "minDelay"),
    ("retry", "maxDelay"),
    ("arguments", SINGLE_ACTIVE),
)
"""The values of a consumed queue that only the app may set."""
WORKER_WIDE = {
    "concurrency": "concurrency",
    "prefetch": "prefetch",
    "pool": "pool",
    "batch": "batch",
    "batch_wait": "batchWaitSeconds",
    "handler_timeout": "handlerTimeoutSeconds",
}
"""The chart's value for each option that a worker and a queue can also set."""
MAX_DELAY: float = Settings.model_fields["retry_max_delay"].default
MIN_DELAY: float = Settings.model_fields["retry_delay"].default
LONGEST_WORKER = 20
"""Characters; with the release's name in front, Kubernetes allows 63."""
MISSING = object()
NOT_INCLUDED = "which ships only with --include"
NOT_VALUES = "error: workers values failed: this line makes Helm stop"


def values(arguments: argparse.Namespace) -> Exit:
    """Print the chart's values for an app.

    It imports the app, but doesn't run it. The code is the current folder's Python files and
    requirements.txt, without hidden files, virtualenvs and what git ignores. Anything else needs
    --include. Standard error lists what ships and what doesn't.

    With --check, it compares a file instead and exits with 1 if they have drifted apart. That file
    may hold other values too, such as replicas. Its code is compared if it has any. A worker-wide
    value that a decorator overrides gets a warning.
    """
    try:
        return _print_or_check(arguments)
    except BaseException:
        # Helm would take an empty pipe for the default values, and replace the app.
        if arguments.check is None and not sys.stdout.isatty():
            print(NOT_VALUES, flush=True)
        raise


def _print_or_check(arguments: argparse.Namespace) -> Exit:
    with Capture(), redirect_stdout(sys.stderr):
        app = load(arguments.app)
    _warn(undeclared(app))
    expected = chart_values(app, arguments.app, per_queue=arguments.per_queue)
    if arguments.check is not None:
        return _check(app, expected, arguments)
    # Null removes the code that an upgrade would reuse from the last revision.
    files = None if arguments.no_code else _code(arguments)
    expected["workerDefaults"] = {"code": {"files": files}}
    header = bundle.HEADER + _options(arguments, has_code=not arguments.no_code)
    # Helm reads UTF-8, whatever the terminal's encoding is.
    sys.stdout.buffer.write(f"{header}\n{values_file.dump(expected)}".encode())
    return Exit.DRAINED


def _check(app: App, expected: Values, arguments: argparse.Namespace) -> Exit:
    found = values_file.read(arguments.check)
    _warn(find_overridden(app, expected, found))
    differences = list(drift(app, expected, found))
    files = _get(found, ("workerDefaults", "code", "files"))
    saved_code = files if isinstance(files, dict) and not arguments.no_code else {}
    if saved_code:
        differences += _code_drift(_code(arguments), saved_code)
    if not differences:
        print(f"{arguments.check} matches {arguments.app}")
        return Exit.DRAINED
    for line in differences:
        print(logs.printable(f"{arguments.check}: {line}"))
    command = f"workers values {_options(arguments, has_code=bool(saved_code))}"
    print(f"edit these values, or replace the file with the output of `{command}`")
    if any(line.endswith(NOT_INCLUDED) for line in differences):
        print("to keep those files, add their --include to that command and to this check")
    return Exit.FAILED


def _options(arguments: argparse.Namespace, *, has_code: bool) -> str:
    words = [arguments.app]
    if arguments.per_queue:
        words.append("--per-queue")
    if has_code:
        words += [f"--include={pattern}" for pattern in arguments.include]
    else:
        words.append("--no-code")
    return logs.printable(shlex.join(words))


def _warn(warnings: Iterable[str]) -> None:
    for warning in warnings:
        print(logs.printable(f"warning: {warning}"), file=sys.stderr)


def _code(arguments: argparse.Namespace) -> dict[str, str]:
    """Return the current folder's files. Raises ConfigError if the app is not among them."""
    name = arguments.app
    module = name.partition(":")[0]
    stem = module.replace(".", "/")
    sources = [path for path in (f"{stem}.py", f"{stem}/__init__.py") if Path(path).is_file()]
    if not sources:
        why = f"there is no {stem}.py or {stem}/ here; run this in the folder that has it"
        raise loader.config_error("", name, f"{why}, or pass --no-code if your image has the code")

    outputs = [os.fstat(sys.stdout.fileno())]
    if arguments.check:
        outputs.append(arguments.check.stat())
    code = bundle.collect(Path.cwd(), arguments.include, outputs)
    if not arguments.check:
        print(*map(logs.printable, code.report()), sep="\n", file=sys.stderr)
    _warn(code.warnings)

    if not code.files.keys() & sources:
        why = f"{sources[0]} is left out of the code; see whether git ignores it"
        raise loader.config_error("", name, f"{why}, or pass --no-code if your image has the code")
    return code.files


def _code_drift(expected: Mapping[str, str], found: Values) -> Iterator[str]:
    for path in sorted(expected.keys() | map(str, found)):
        if path not in expected and os.path.lexists(path):
            yield f"workerDefaults.code.files has {path}, {NOT_INCLUDED}"
        elif path not in expected:
            yield f"workerDefaults.code.files has {path}; the folder doesn't"
        elif path not in found:
            yield f"workerDefaults.code.files lacks {path}"
        elif found[path] != expected[path]:
            yield f"workerDefaults.code.files has another version of {path}"


def load(name: str) -> App:
    """Import `module:app`. Raises ConfigError, also for a plain function."""
    app = loader.find("", name)
    if not isinstance(app, App):
        why = f"it is of type {type(app).__name__}; expected an App, which names its queues"
        raise loader.config_error("", name, why)
    check_app(app, "", name)
    return app


def chart_values(app: App, name: str, *, per_queue: bool = False) -> Values:
    """Return the values for the app at `module:app`, as one Deployment or one for each queue."""
    user = _slug(f"{name.partition(':')[0].partition('.')[0]}-app")
    consumer: Values = {"enabled": False}
    workers: Values = {}
    if per_queue:
        for queue, worker in _worker_names(app).items():
            workers[worker] = {"role": "consumer", "handler": name, "queues": [queue], "user": user}
    else:
        consumer = {"handler": name, "queues": list(app.consumers), "user": user}
    queues = {queue: _queue_values(app, queue) for queue in app.queues}
    sections = {
        "queues": {queue: entry for queue, entry in queues.items() if entry},
        "exchanges": {
            exchange: {"type": kind}
            for exchange, kind in app.exchanges.items()
            if exchange not in BUILT_IN_EXCHANGES
        },
        "users": {user: _user_values(app)},
        "producer": {"enabled": False},
        "consumer": consumer,
        "workers": workers,
    }
    return {section: content for section, content in sections.items() if content}


def drift(app: App, expected: Values, found: Values) -> Iterator[str]:
    """Yield a line for each value of `found` that contradicts the app."""
    wanted = dict(_leaves(expected))
    for queue in app.consumers:
        for key in FROM_OPTIONS:
            wanted.setdefault(("queues", queue, *key), MISSING)
    del wanted["producer", "enabled"]

    for key, value in wanted.items():
        own = _get(found, key)
        if not _is_binding(key) and _comparable(own) != _comparable(value):
            yield f"{'.'.join(key)} is {_show(own)}; the app has {_show(value, 'none')}"
    yield from _binding_drift(app, found)
    yield from _leftover_workers(expected, found)
    yield from _switches(app, expected, found)


def _queue_values(app: App, queue: str) -> Values:
    """Return what the broker must know of a queue.

    Options such as `concurrency` stay out: a copy in the values would override the decorator.
    """
    entry: Values = {}
    for binding in app.bindings:
        if binding.queue == queue:
            keys = entry.setdefault("bindings", {}).setdefault(binding.exchange, [])
            keys.append(binding.routing_key)

    if queue.endswith(".dead") and queue.removesuffix(".dead") in app.queues:
        return entry  # The chart declares it along with its source.
    if queue not in app.consumers:
        return {"deadLetter": {"enabled": True}}  # Consumed queues have this by default.

    options = app.consumers[queue].options
    if "retries" in options:
        entry["deliveryLimit"] = options["retries"]
    if options.keys() & {"retry_delay", "retry_max_delay"}:
        entry["retry"] = _retry_values(options)
    if options.get("single_active_consumer"):
        entry["arguments"] = {SINGLE_ACTIVE: True}
    return entry


def _retry_values(options: Mapping[str, Any]) -> Values:
    """Return both delays in milliseconds, of which the chart's least is 1."""
    first = options.get("retry_delay", MIN_DELAY)
    longest = options.get("retry_max_delay", max(first, MAX_DELAY) if first else 0)
    delays = {"minDelay": min(first, longest), "maxDelay": longest}
    return {key: max(1, round(seconds * 1000)) for key, seconds in delays.items()}


def _user_values(app: App) -> Values:
    """The chart adds what a worker needs for its queues, and for publishing to any queue."""
    if not app.exchanges:
        return {"tags": []}
    names = "|".join(map(re.escape, app.exchanges))
    return {"permissions": {"/": {"write": f"^(?:{names})$"}}}


def _worker_names(app: App) -> dict[str, str]:
    """Return a worker's name for each queue. The prefix avoids the chart's reserved names."""
    names: dict[str, str] = {}
    for queue in app.consumers:
        name = _slug(f"on-{queue}")
        if len(name) > LONGEST_WORKER:
            name = _slug(f"{name[: LONGEST_WORKER - 5]}-{crc32(queue.encode()) % 0x10000:04x}")
        if name in names.values():
            raise ConfigError(
                f"--per-queue: two queues would get the worker {name}; rename {queue!r}"
            )
        names[queue] = name
    return names


def _slug(text: str) -> str:
    return re.sub(r"[^a-z0-9]+", "-", text.lower()).strip("-")


def _is_binding(key: Key) -> bool:
    return key[0] == "queues" and key[2] == "bindings"


def _binding_drift(app: App, found: Values) -> Iterator[str]:
    """Compare the bindings of the queues that the app consumes."""
    for queue in app.consumers:
        expected = {
            (each.exchange, each.routing_key) for each in app.bindings if each.queue == queue
        }
        saved = set(_read_bindings(_get(found, ("queues", queue, "bindings"))))
        for exchange, key in sorted(expected - saved):
            yield f"queues.{queue}.bindings.{exchange} lacks {key!r}"
        for exchange, key in sorted(saved - expected):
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


def find_overridden(app: App, expected: Values, found: Values) -> Iterator[str]:
    """Describe each worker-wide value in `found` that a decorator overrides."""
    for worker in _app_workers(expected):
        for queue in cast("list[str]", _get(expected, (*worker, "queues"))):
            for option, name in WORKER_WIDE.items():
                key = (*worker, name)
                if _get(found, key) in (MISSING, None):
                    key = ("workerDefaults", name)
                value = _get(found, key)
                decorated = app.consumers[queue].options.get(option)

                is_set = value not in (MISSING, None, 0, Settings.model_fields[option].default)
                has_override = _get(found, ("queues", queue, name)) not in (MISSING, None)
                if is_set and decorated not in (None, value) and not has_override:
                    yield (
                        f"{'.'.join(key)} is {_show(value)}, but the decorator of {queue} sets"
                        f" {decorated}, which wins; to override it, set queues.{queue}.{name}"
                    )


def _app_workers(expected: Values) -> list[Key]:
    """Return the keys of the workers that run the app."""
    return [("workers", name) for name in expected.get("workers", {})] or [("consumer",)]


def _leftover_workers(expected: Values, found: Values) -> Iterator[str]:
    """Find workers that run this app on a queue of which it no longer knows."""
    (handler,) = {_get(expected, (*key, "handler")) for key in _app_workers(expected)}
    shared_handler = _get(found, ("workerDefaults", "handler"))
    workers = found.get("workers")
    for name, worker in workers.items() if isinstance(workers, dict) else ():
        is_ours = isinstance(worker, dict) and worker.get("handler", shared_handler) == handler
        if is_ours and worker.get("queues") and name not in expected.get("workers", {}):
            yield f"workers.{name} runs {handler} on {_show(worker['queues'])}; the app has none"


def _switches(app: App, expected: Values, found: Values) -> Iterator[str]:
    """Find what would stop the app, drop its dead letters, or start the chart's own producer."""
    dead_letters = [
        ("queueDefaults", "deadLetter"),
        *(("queues", it, "deadLetter") for it in app.consumers),
    ]
    for key in (*_app_workers(expected), *dead_letters):
        if _get(found, (*key, "enabled")) is False:
            yield f"{'.'.join(key)}.enabled is false; the app needs it"
    if (
        _get(found, ("producer", "enabled")) is not False
        and _get(found, ("producer", "source")) is MISSING
    ):
        yield "producer.enabled is not false, and it has no source: it would publish Hello World"


def _leaves(tree: Values, above: Key = ()) -> Iterator[tuple[Key, object]]:
    for name, value in tree.items():
        if isinstance(value, dict):
            yield from _leaves(value, (*above, name))
        else:
            yield (*above, name), value


def _get(tree: object, key: Key) -> object:
    for name in key:
        tree = tree.get(name, MISSING) if isinstance(tree, dict) else MISSING
    return tree


def _comparable(value: object) -> object:
    return sorted(map(str, value)) if isinstance(value, list) else value


def _show(value: object, missing: str = "not set") -> str:
    return missing if value is MISSING else json.dumps(value, default=str)


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the arguments of `values`."""
    command.add_argument("app", metavar="module:app", help="the App")
    command.add_argument(
        "--per-queue",
        action="store_true",
        help="one Deployment for each queue, to scale them apart",
    )
    code = command.add_mutually_exclusive_group()
    code.add_argument(
        "--include",
        metavar="PATH",
        action="append",
        default=[],
        help="also ship this file, folder or pattern, such as 'templates/*.html'; repeatable",
    )
    code.add_argument(
        "--no-code", action="store_true", help="leave out the code, for an image that has it"
    )
    command.add_argument("--check", metavar="FILE", type=Path, help="compare with this file")
