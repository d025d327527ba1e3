"""Finds queues and exchanges that an app publishes to, but doesn't declare."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Iterator

from rabbitmq_workers.app import BUILT_IN_EXCHANGES, App
from rabbitmq_workers.runtime import loader

PUBLISH = ("publish", "publish_async", "publish_many")
PARAMETERS = ("body", "routing_key", "exchange")


def undeclared(app: App) -> list[str]:
    """Return a warning for each. It sees literal names in the handlers' own modules only."""
    modules = {inspect.getmodule(loader.routine(it.handler)) for it in app.consumers.values()}
    warnings = []
    for module in sorted(filter(None, modules), key=lambda each: each.__name__):
        try:
            tree = ast.parse(inspect.getsource(module))
        except (OSError, TypeError):  # It has no source.
            continue
        for kind, name, line in _destinations(tree):
            known = app.queues if kind == "queue" else [*app.exchanges, *BUILT_IN_EXCHANGES]
            if name not in known:
                warnings.append(
                    f"{module.__file__}:{line}: it publishes to the {kind} {name!r}, which the app"
                    " doesn't declare; unless another service does, add"
                    f" app.declare_{kind}({name!r})"
                )
    return warnings


def _destinations(tree: ast.Module) -> Iterator[tuple[str, str, int]]:
    """Yield `queue` or `exchange`, its name and the line of each call that names one."""
    functions = {f"rabbitmq_workers.{name}" for name in PUBLISH} | set(_imported_names(tree))
    for node in ast.walk(tree):
        if not (isinstance(node, ast.Call) and ast.unparse(node.func) in functions):
            continue
        given = dict(zip(PARAMETERS, node.args, strict=False))
        given |= {each.arg: each.value for each in node.keywords if each.arg}
        match given.get("exchange"), given.get("routing_key"):
            case None | ast.Constant(""), ast.Constant(str(queue)):
                yield "queue", queue, node.lineno
            case ast.Constant(str(exchange)), _ if exchange:
                yield "exchange", exchange, node.lineno


def _imported_names(tree: ast.Module) -> Iterator[str]:
    for node in ast.walk(tree):
        if isinstance(node, ast.ImportFrom) and node.module == "rabbitmq_workers":
            yield from (each.asname or each.name for each in node.names if each.name in PUBLISH)
