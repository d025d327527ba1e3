"""`chartproof status`."""

import typer

from chartproof.cli import options
from chartproof.cluster import DEFAULT_NAMESPACE, DEFAULT_RELEASE


def status(
    context: options.Context = None,
    engine: options.Engine = None,
    release: options.Release = DEFAULT_RELEASE,
    namespace: options.Namespace = DEFAULT_NAMESPACE,
) -> None:
    """Show the release's pods, revision and queue lengths."""
    from chartproof.cluster import progress
    from chartproof.cluster.status import status as look
    from chartproof.cluster.status import table

    console = progress.console()
    found = look(context, engine, namespace, release)
    if found is None:
        console.print("nothing is up; run: chartproof up")
        raise typer.Exit(1)
    console.print(found.headline, highlight=False)
    if found.members:
        console.print(table(found.members))
    if not found.all_ready:
        raise typer.Exit(1)
