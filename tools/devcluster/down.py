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
    for found in candidates(None, engine):
        if found.running():
            was_running = True
            with progress.step(f"stop the {found.name} engine"):
                found.stop()
            is_node = found.name == NodeEngine.name
            remove_clients(cluster_name() if is_node else f"{found.name}-{cluster_name()}")
        elif found.problem() is None:
            found.stop()  # An interrupted start or stop may have left something behind.
    return was_running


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
