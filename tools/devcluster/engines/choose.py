"""Picks an engine: the named one, else the running one, else the first usable one."""

from collections.abc import Callable, Mapping, Sequence

from chartproof.errors import ChartproofError, InputError, did_you_mean
from devcluster.engines.context import ContextEngine
from devcluster.engines.docker import K3dEngine, KindEngine
from devcluster.engines.node.engine import NodeEngine

Engine = K3dEngine | KindEngine | NodeEngine | ContextEngine
# In order of preference.
ENGINES: Mapping[str, Callable[[int], Engine]] = {
    "k3d": K3dEngine,
    "kind": KindEngine,
    "node": NodeEngine,
}
PROCESSES = "processes"
"""The `--engine` that runs the release as plain processes, without any cluster."""


class NoClusterError(InputError):
    """No engine can run here. The message has a line for what each engine lacks."""


def candidates(context: str | None, engine: str | None, nodes: int = 1) -> list[Engine]:
    """Return the engine or context that the user named, or else the local engines.

    The k3d engine is untested, so it is a default candidate only if its cluster already exists.
    """
    if context and engine:
        raise InputError("--context and --engine: use one or the other, not both")
    if context:
        return [ContextEngine(context)]

    names = [*ENGINES, PROCESSES]
    if engine and engine not in names:
        hint = did_you_mean(engine, names)
        raise InputError(f"--engine {engine}: no such engine{hint}; choose from {', '.join(names)}")

    engines = [make(nodes) for name, make in ENGINES.items() if engine in (None, name)]
    if engine:
        return engines
    return [local for local in engines if local.name != K3dEngine.name or local.running()]


def running_engine(context: str | None, engine: str | None) -> Engine | None:
    """Return the engine that is already running, if any.

    Raises InputError if `context` is unknown or its cluster doesn't answer.
    """
    engines = candidates(context, engine)
    if context:
        return choose(engines)
    return next((candidate for candidate in engines if candidate.running()), None)


def require_running_engine(context: str | None, engine: str | None) -> Engine:
    """Return the engine that is running. Raises ChartproofError if there is none."""
    running = running_engine(context, engine)
    if running is None:
        raise ChartproofError("nothing is up; run: make up")
    return running


def choose(engines: Sequence[Engine]) -> Engine:
    """Return the running engine, or else the first usable one.

    Raises NoClusterError if none is usable.
    """
    for engine in engines:
        if engine.running():
            return engine

    problems = []
    for engine in engines:
        problem = engine.problem()
        if problem is None:
            return engine
        problems.append(f"{engine.name}: {problem.reason}; {problem.remedy}")
    raise NoClusterError("\n".join(problems))
