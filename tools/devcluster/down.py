"""Removes a local cluster, or one release."""

from devcluster.choose import candidates, running_engine
from devcluster.clients import remove_clients
from devcluster.engine import cluster_name
from devcluster.helm import Target
from devcluster.install import uninstall
from devcluster.node.engine import NodeEngine
from devcluster.processes.engine import ProcessesEngine
from devcluster.progress import Progress


def remove_clusters(engine: str | None, progress: Progress) -> bool:
    """Stop the named engine, or all local ones, and return whether any was running."""
    was_running = False
    for candidate in candidates(None, engine):
        if candidate.running():
            was_running = True
            with progress.step(f"stop the {candidate.name} engine"):
                candidate.stop()
            remove_clients(_context_name(candidate.name))
        elif candidate.problem() is None:
            candidate.stop()  # An interrupted start or stop may have left something behind.
    return was_running


def _context_name(engine: str) -> str:
    """Return the kubeconfig context of an engine's cluster. k3d and kind add their prefix."""
    if engine == NodeEngine.name:
        return cluster_name()
    return f"{engine}-{cluster_name()}"


def remove_release(
    context: str | None, engine: str | None, namespace: str, release: str, progress: Progress
) -> bool:
    """Uninstall one release, and return whether it existed."""
    running = running_engine(context, engine)
    if running is None:
        return False
    if not isinstance(running, ProcessesEngine):
        return uninstall(Target(running.connect(), namespace, release), progress)
    if running.release() != f"{release} in {namespace}":
        return False
    return remove_clusters(running.name, progress)  # It runs nothing but this release.
