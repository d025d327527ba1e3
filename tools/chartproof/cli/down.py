"""`chartproof down`."""

from chartproof.cli import options
from chartproof.cluster import DEFAULT_NAMESPACE, DEFAULT_RELEASE


def down(
    context: options.Context = None,
    engine: options.Engine = None,
    release: options.OneRelease = None,
    namespace: options.OneNamespace = None,
) -> None:
    """Remove the cluster that `up` created, or just the given release."""
    from chartproof.cluster.progress import Progress
    from chartproof.cluster.up import down as take_down

    progress = Progress()
    where = namespace or DEFAULT_NAMESPACE, release or DEFAULT_RELEASE
    if not take_down(context, engine, *where, progress, is_named=bool(namespace or release)):
        progress.note("nothing is up")
