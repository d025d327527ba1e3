"""Imports an app without running it, and finds what it publishes to but doesn't declare."""

from __future__ import annotations

import ast
import inspect
import sys
from collections.abc import Iterable, Iterator
from contextlib import redirect_stdout
from typing import NamedTuple

from rabbitmq_workers.app import BUILT_IN_EXCHANGES, App, check_app
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.testing.capture import Capture

MODULES = ("rabbitmq_workers", "rabbitmq_workers.publishing")
FUNCTIONS = ("publish", "publish_async", "publish_many")
PARAMETERS = ("body", "routing_key", "exchange")


def inspect_app(name: str) -> App:
    """Import `module:app`, and warn about what it publishes to but doesn't declare.

    Meanwhile nothing reaches a broker or standard output. Raises ConfigError, also for a function.
    """
    with Capture(), redirect_stdout(sys.stderr):
        app = loader.find("", name)
        if not isinstance(app, App):
            why = f"it is of type {type(app).__name__}; expected an App, which names its queues"
            raise loader.config_error("", name, why)
        check_app(app, "", name)

    warn(undeclared(app))
    return app


def warn(warnings: Iterable[str]) -> None:
    """Print warnings to standard error."""
    for warning in warnings:
        print(logs.printable(f"warning: {warning}"), file=sys.stderr)


class Destination(NamedTuple):
    """A queue or an exchange that a call names."""

    kind: str
    """`queue` or `exchange`."""
    name: str
    line: int


def undeclared(app: App) -> list[str]:
    """Return a warning per undeclared destination that a handler's module names literally."""
    declared = {"queue": [*app.queues], "exchange": [*app.exchanges, *BUILT_IN_EXCHANGES]}
    handlers = [handler for spec in app.consumers.values() for handler in spec.handlers]
    modules = {inspect.getmodule(loader.unwrap_callable(each.function)) for each in handlers}

    warnings = []
    for module in sorted(filter(None, modules), key=lambda module: module.__name__):
        try:
            tree = ast.parse(inspect.getsource(module))
        except (OSError, TypeError):  # It has no source.
            continue

        for kind, name, line in find_destinations(tree):
            if name not in declared[kind]:
                warnings.append(
                    f"{module.__file__}:{line}: it publishes to the {kind} {name!r}, which the app"
                    " doesn't declare; unless another service does, add"
                    f" app.declare_{kind}({name!r})"
                )
    return warnings


def find_destinations(tree: ast.Module) -> Iterator[Destination]:
    """Yield the destination of each call of our publishing functions that has a literal one."""
    imports = dict(_imported_names(tree))
    for node in ast.walk(tree):
        if not (isinstance(node, ast.Call) and _is_publish(node.func, imports)):
            continue

        arguments = dict(zip(PARAMETERS, node.args, strict=False))
        arguments |= {keyword.arg: keyword.value for keyword in node.keywords if keyword.arg}
        match arguments.get("exchange"), arguments.get("routing_key"):
            case None | ast.Constant(""), ast.Constant(str(queue)):
                yield Destination("queue", queue, node.lineno)
            case ast.Constant(str(exchange)), _ if exchange:
                yield Destination("exchange", exchange, node.lineno)


def _is_publish(callee: ast.expr, imports: dict[str, str]) -> bool:
    first, dot, rest = ast.unparse(callee).partition(".")
    full_name = f"{imports.get(first, first)}{dot}{rest}"
    module, _, function = full_name.rpartition(".")
    return module in MODULES and function in FUNCTIONS


def _imported_names(tree: ast.Module) -> Iterator[tuple[str, str]]:
    """Yield each name that an import binds, with the full name that it stands for."""
    for node in ast.walk(tree):
        match node:
            case ast.Import(names=aliases):
                yield from ((alias.asname, alias.name) for alias in aliases if alias.asname)
            case ast.ImportFrom(module=str(module), level=0) if module in MODULES:
                for alias in node.names:
                    if alias.name == "*":
                        yield from ((name, f"{module}.{name}") for name in FUNCTIONS)
                    else:
                        yield alias.asname or alias.name, f"{module}.{alias.name}"
