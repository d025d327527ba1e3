"""The commands behind `make up`, `make load`, `make status`, `make logs` and `make down`."""

import os
import signal
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Annotated

import typer

from chartproof.chart.values import parse_overrides
from chartproof.cli.options import Files, Namespace, Release, SetFiles, Sets, SetStrings
from chartproof.errors import ChartproofError
from chartproof.terminal import echo
from devcluster import DEFAULT_NAMESPACE, DEFAULT_RELEASE
from devcluster.down import remove_clusters, remove_release
from devcluster.engines.node.layout import MAX_NODES
from devcluster.host.broker import run_broker
from devcluster.load import load_image
from devcluster.progress import Progress, console
from devcluster.status import following, release_status, table
from devcluster.up import Request
from devcluster.up import up as bring_up

Context = Annotated[
    str | None, typer.Option(help="Use this kubeconfig context; others are never touched.")
]
Engine = Annotated[
    str | None,
    typer.Option(help="kind, node or processes (no cluster), by default the first usable; or k3d."),
]
Nodes = Annotated[int, typer.Option(min=1, max=MAX_NODES, help="Number of nodes.")]
Build = Annotated[
    Path | None,
    typer.Option(metavar="FOLDER", help="Run the workers on this folder's Dockerfile."),
]
INTERRUPTED = 128 + signal.SIGINT

app = typer.Typer(
    help="Run the chart on a local Kubernetes.",
    no_args_is_help=True,
    add_completion=False,
    pretty_exceptions_enable=False,
)


@app.command()
def up(
    files: Files = None,
    sets: Sets = None,
    set_strings: SetStrings = None,
    set_files: SetFiles = None,
    build: Build = None,
    context: Context = None,
    engine: Engine = None,
    nodes: Nodes = 1,
    release: Release = DEFAULT_RELEASE,
    namespace: Namespace = DEFAULT_NAMESPACE,
) -> None:
    """Install the chart on a cluster, and check that no message is lost."""
    request = Request(
        files=files or (),
        sets=parse_overrides(sets, set_strings, set_files),
        build=build,
        release=release,
        namespace=namespace,
        context=context,
        engine=engine,
        nodes=nodes,
    )
    with _interruptible() as progress:
        outcome = bring_up(request, progress)

    commands = [f"  {command}" for command in outcome.commands]
    progress.note("\n".join(["", *outcome.result, "", "Try next:", *commands]))


@app.command()
def load(image: Annotated[str, typer.Argument(help="Such as my-consumer:1.")]) -> None:
    """Copy an image from Docker, or else from buildah, onto the cluster's nodes."""
    with _interruptible() as progress:
        load_image(image, progress)


@app.command()
def status(
    context: Context = None,
    engine: Engine = None,
    release: Release = DEFAULT_RELEASE,
    namespace: Namespace = DEFAULT_NAMESPACE,
) -> None:
    """Show the release's pods, revision and queue lengths."""
    current = release_status(context, engine, namespace, release)
    echo(current.headline)
    if current.pods:
        console().print(table(current.pods))
    if not current.all_ready:
        raise typer.Exit(1)


@app.command()
def logs(
    component: Annotated[str, typer.Argument(help="A component label; default: all pods.")] = "",
    context: Context = None,
    engine: Engine = None,
    release: Release = DEFAULT_RELEASE,
    namespace: Namespace = DEFAULT_NAMESPACE,
) -> None:
    """Follow the logs of the release's pods until Ctrl-C."""
    with following(component, context, engine, namespace, release):
        signal.pause()


@app.command()
def down(
    context: Context = None,
    engine: Engine = None,
    release: Annotated[str | None, typer.Option(help="Remove only this release.")] = None,
    namespace: Annotated[
        str | None, typer.Option("--namespace", "-n", help="Remove only the release in this one.")
    ] = None,
) -> None:
    """Remove the cluster that `up` created, or only a release that you name."""
    with _interruptible() as progress:
        if context or release or namespace:
            namespace, release = namespace or DEFAULT_NAMESPACE, release or DEFAULT_RELEASE
            was_up = remove_release(context, engine, namespace, release, progress)
        else:
            was_up = remove_clusters(engine, progress)
    if not was_up:
        echo("nothing is up")


@app.command()
def broker(
    amqp_port: Annotated[int, typer.Argument(min=1, max=65535)] = 5672,
    management_port: Annotated[int, typer.Argument(min=1, max=65535)] = 15672,
) -> None:
    """Run one empty RabbitMQ on loopback, without root, until Ctrl-C or the end of input."""
    raise typer.Exit(run_broker(amqp_port, management_port))


@contextmanager
def _interruptible() -> Iterator[Progress]:
    """Yield a progress display, and exit at once on Ctrl-C, without waiting for downloads."""
    progress = Progress()
    try:
        yield progress
    except KeyboardInterrupt:
        progress.close()
        echo("interrupted; run the command again to continue", err=True)
        os._exit(INTERRUPTED)


def main() -> None:
    """Run the command line. On an error, print its message to stderr and exit with its code."""
    os.umask(0o022)  # Containers run as other users, who must read the images' files.
    try:
        app(prog_name="python -m devcluster")
    except ChartproofError as error:
        echo(error, err=True)
        sys.exit(error.exit_code)
    except OSError as error:
        echo(f"{error.filename}: {error.strerror}" if error.filename else error, err=True)
        sys.exit(1)
