"""Picks an engine: the named one, else the running one, else the first usable one."""

import io
from collections.abc import Callable, Mapping, Sequence

from rich.console import Console
from rich.table import Table
from rich.text import Text

from chartproof.cluster.context import ContextEngine
from chartproof.cluster.docker import K3dEngine, KindEngine
from chartproof.cluster.engine import Check
from chartproof.cluster.node import NodeEngine
from chartproof.cluster.processes.engine import ProcessesEngine
from chartproof.cluster.progress import Progress
from chartproof.errors import InputError, meant

ClusterEngine = K3dEngine | KindEngine | NodeEngine | ContextEngine
Engine = ClusterEngine | ProcessesEngine
# In order of preference: fastest first, least realistic last.
ENGINES: Mapping[str, Callable[[int], Engine]] = {
    "k3d": K3dEngine,
    "kind": KindEngine,
    "node": NodeEngine,
    "processes": lambda _: ProcessesEngine(),
}
LONG_S = 60


def candidates(context: str | None, engine: str | None, nodes: int = 1) -> list[Engine]:
    """Return the engine or context that the user named, or else all local engines."""
    if context and engine:
        raise InputError("--context and --engine: use one or the other, not both")
    if context:
        return [ContextEngine(context)]
    if engine and engine not in ENGINES:
        hint = meant(engine, ENGINES)
        raise InputError(
            f"--engine {engine}: no such engine{hint}; choose from {', '.join(ENGINES)}"
        )
    return [make(nodes) for name, make in ENGINES.items() if engine in (None, name)]


def at_work(context: str | None, engine: str | None) -> Engine | None:
    """Return the engine that is already running, if any."""
    return next((found for found in candidates(context, engine) if found.running()), None)


def choose(engines: Sequence[Engine], progress: Progress) -> Engine:
    """Return the running engine, or print a table of all and return the first usable one.

    Raises InputError with that table if none is usable.
    """
    running = [engine for engine in engines if engine.running()]
    # Running processes may just be a preview, so prefer a cluster.
    if running and (running[0].name != ProcessesEngine.name or len(engines) == 1):
        return running[0]
    checks = [(engine, engine.check()) for engine in engines]
    for engine, check in checks:
        if check.usable:
            if engine not in running:
                progress.console.print(table(checks))
            return engine
    text = io.StringIO()
    Console(file=text, width=120).print(table(checks))
    raise InputError(f"nothing here can run a release:\n\n{text.getvalue().rstrip()}")


def table(checks: Sequence[tuple[Engine, Check]]) -> Table:
    """Tabulate whether each engine is usable, why, and its start time or remedy."""
    shown = Table(box=None, pad_edge=False, header_style="bold")
    for column in ("engine", "usable", "why", "start time or remedy"):
        shown.add_column(column, overflow="fold")
    for engine, check in checks:
        verdict = Text("yes", style="green") if check.usable else Text("no", style="red")
        outlook = check.remedy
        if check.usable and check.first_start_s <= LONG_S:
            outlook = f"about {check.first_start_s} s"
        elif check.usable:  # The build is cached.
            outlook = f"about {check.first_start_s / 60:.0f} min, the first time"
        shown.add_row(engine.name, verdict, Text(check.reason), Text(outlook))
    return shown
