"""Removes a local cluster, or one release."""

from devcluster.engine import cluster_name
from devcluster.engines.choose import candidates, running_engine
from devcluster.progress import Progress
from devcluster.release.clients import remove_clients
from devcluster.release.helm import Target
from devcluster.release.install import uninstall


def remove_clusters(engine: str | None, progress: Progress) -> bool:
    """Stop the named engine, or all local ones, and return whether any was running."""
    was_running = False
    for candidate in candidates(None, engine):
        if candidate.running():
            was_running = True
            with progress.step(f"stop the {candidate.name} engine"):
                candidate.stop()
            remove_clients(cluster_name())
        elif candidate.problem() is None:
            candidate.stop()  # An interrupted start or stop may have left something behind.
    return was_running


def remove_release(
    context: str | None, engine: str | None, namespace: str, release: str, progress: Progress
) -> bool:
    """Uninstall one release, and return whether it existed."""
    running = running_engine(context, engine)
    if running is None:
        return False
    return uninstall(Target(running.connect(), namespace, release), progress)
