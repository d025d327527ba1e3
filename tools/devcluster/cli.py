"""The commands behind `make up`, `make load`, `make status`, `make logs` and `make down`."""

import os
import signal
import sys
from argparse import ArgumentParser, Namespace
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from chartproof.chart.values import parse_overrides
from chartproof.cli import options
from chartproof.cli.parsing import Commands, add_commands, between, run_command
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

PROGRAM = "python -m devcluster"
INTERRUPTED = 128 + signal.SIGINT


def _add_cluster(parser: ArgumentParser) -> None:
    parser.add_argument("--context", help="Use this kubeconfig context; others are never touched.")
    engines = "kind, node or processes (no cluster), by default the first usable; or k3d."
    parser.add_argument("--engine", help=engines)


def _add_release(parser: ArgumentParser) -> None:
    add = parser.add_argument
    _add_cluster(parser)
    add("--release", default=DEFAULT_RELEASE, help="Release name; default: %(default)s.")
    add("-n", "--namespace", default=DEFAULT_NAMESPACE, help="Namespace; default: %(default)s.")


def _add_up(parser: ArgumentParser) -> None:
    add = parser.add_argument
    options.add_values(parser)
    options.add_text_values(parser)
    add("--build", type=Path, metavar="FOLDER", help="Run the workers on this folder's Dockerfile.")
    add("--nodes", type=between(1, MAX_NODES), default=1, help="Number of nodes; default: 1.")
    _add_release(parser)


def up(arguments: Namespace) -> None:
    """Install the chart on a cluster, and check that no message is lost."""
    request = Request(
        files=arguments.values,
        sets=parse_overrides(arguments.set, arguments.set_string, arguments.set_file),
        build=arguments.build,
        release=arguments.release,
        namespace=arguments.namespace,
        context=arguments.context,
        engine=arguments.engine,
        nodes=arguments.nodes,
    )
    with _interruptible() as progress:
        outcome = bring_up(request, progress)

    commands = [f"  {command}" for command in outcome.commands]
    progress.note("\n".join(["", *outcome.result, "", "Try next:", *commands]))


def _add_load(parser: ArgumentParser) -> None:
    parser.add_argument("image", help="Such as my-consumer:1.")


def load(arguments: Namespace) -> None:
    """Copy an image from Docker, or else from buildah, onto the cluster's nodes."""
    with _interruptible() as progress:
        load_image(arguments.image, progress)


def status(arguments: Namespace) -> None:
    """Show the release's pods, revision and queue lengths."""
    cluster = arguments.context, arguments.engine
    current = release_status(*cluster, arguments.namespace, arguments.release)
    echo(current.headline)
    if current.pods:
        console().print(table(current.pods))
    if not current.all_ready:
        sys.exit(1)


def _add_logs(parser: ArgumentParser) -> None:
    component = "A component label; default: all pods."
    parser.add_argument("component", nargs="?", default="", help=component)
    _add_release(parser)


def logs(arguments: Namespace) -> None:
    """Follow the logs of the release's pods until Ctrl-C."""
    cluster = arguments.context, arguments.engine
    with following(arguments.component, *cluster, arguments.namespace, arguments.release):
        signal.pause()


def _add_down(parser: ArgumentParser) -> None:
    _add_cluster(parser)
    parser.add_argument("--release", help="Remove only this release.")
    parser.add_argument("-n", "--namespace", help="Remove only the release in this one.")


def down(arguments: Namespace) -> None:
    """Remove the cluster that `up` created, or only a release that you name."""
    context, release, namespace = arguments.context, arguments.release, arguments.namespace
    with _interruptible() as progress:
        if context or release or namespace:
            namespace, release = namespace or DEFAULT_NAMESPACE, release or DEFAULT_RELEASE
            was_up = remove_release(context, arguments.engine, namespace, release, progress)
        else:
            was_up = remove_clusters(arguments.engine, progress)
    if not was_up:
        echo("nothing is up")


def _add_broker(parser: ArgumentParser) -> None:
    for name, port in (("amqp_port", 5672), ("management_port", 15672)):
        text = f"Default: {port}."
        parser.add_argument(name, nargs="?", type=between(1, 65535), default=port, help=text)


def broker(arguments: Namespace) -> None:
    """Run one empty RabbitMQ on loopback, without root, until Ctrl-C or the end of input."""
    sys.exit(run_broker(arguments.amqp_port, arguments.management_port))


COMMANDS: Commands = {
    up: _add_up,
    load: _add_load,
    status: _add_release,
    logs: _add_logs,
    down: _add_down,
    broker: _add_broker,
}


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
        if not run_command(PROGRAM, COMMANDS, sys.argv[1:]):
            parser = ArgumentParser(PROGRAM, description="Run the chart on a local Kubernetes.")
            add_commands(parser, COMMANDS)
            parser.parse_args(sys.argv[1:2] or ["--help"])  # Prints the help or an error.
    except KeyboardInterrupt:
        sys.exit(INTERRUPTED)
    except ChartproofError as error:
        echo(error, err=True)
        sys.exit(error.exit_code)
    except OSError as error:
        echo(f"{error.filename}: {error.strerror}" if error.filename else error, err=True)
        sys.exit(1)
