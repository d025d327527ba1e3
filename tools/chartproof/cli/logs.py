"""`chartproof logs`."""

from typing import Annotated

import typer

from chartproof.cli import options
from chartproof.cluster import DEFAULT_NAMESPACE, DEFAULT_RELEASE


def logs(
    component: Annotated[str, typer.Argument(help="A component label; default: all pods.")] = "",
    context: options.Context = None,
    engine: options.Engine = None,
    release: options.Release = DEFAULT_RELEASE,
    namespace: options.Namespace = DEFAULT_NAMESPACE,
) -> None:
    """Follow the logs of a release's pods until Ctrl-C."""
    import time

    from chartproof.cluster.status import following

    with following(component, context, engine, namespace, release):
        while True:
            time.sleep(1)
