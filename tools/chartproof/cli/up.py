"""`chartproof up`."""

from __future__ import annotations

import shlex
import sys
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from chartproof.cli import options
from chartproof.cluster import DEFAULT_NAMESPACE, DEFAULT_RELEASE

if TYPE_CHECKING:
    from chartproof.cluster.progress import Progress
    from chartproof.cluster.up import Outcome, Request

VERBS = ("status", "logs", "down")
Trust = Annotated[
    bool | None, typer.Option(help="Allow or skip the builds and the proof in chartproof.yaml.")
]


def up(
    chart: Annotated[Path, typer.Argument(help="The chart's folder.")] = Path("chart"),
    files: options.Files = None,
    sets: options.Sets = None,
    set_strings: options.SetStrings = None,
    set_files: options.SetFiles = None,
    context: options.Context = None,
    engine: options.Engine = None,
    nodes: Annotated[
        int, typer.Option("--nodes", min=1, max=3, help="Number of nodes in a new cluster.")
    ] = 1,
    release: options.Release = DEFAULT_RELEASE,
    namespace: options.Namespace = DEFAULT_NAMESPACE,
    trust: Trust = None,
) -> None:
    """Install a chart on a cluster, then run its tests and its `prove` command."""
    from chartproof.chart.values import assignments
    from chartproof.cluster.helm import apply_as_helm
    from chartproof.cluster.progress import Progress
    from chartproof.cluster.up import Request
    from chartproof.cluster.up import up as bring_up

    apply_as_helm()
    progress = Progress()
    request = Request(
        chart=chart,
        files=files or (),
        sets=assignments(sets, set_strings, set_files),
        release=release,
        namespace=namespace,
        context=context,
        engine=engine,
        nodes=nodes,
        trust=trust,
    )
    outcome = bring_up(request, progress)
    show(outcome, next_commands(request), progress)
    if outcome.proof and not outcome.proof.passed:
        raise typer.Exit(1)


def show(outcome: Outcome, following: str, progress: Progress) -> None:
    """Print the timings, the next steps and the proof."""
    from chartproof.cluster.progress import timing_table

    console = progress.console
    console.print()
    console.print(timing_table(progress.timings, progress.seconds))
    console.print()
    if outcome.kubeconfig:
        progress.note(f"export KUBECONFIG={shlex.quote(str(outcome.kubeconfig))}\n")
    for text in (outcome.notes, following, outcome.caveat):
        if text:
            progress.note(f"{text.strip()}\n")
    if outcome.proof:
        progress.note(outcome.proof.report)


def next_commands(request: Request) -> str:
    """Return the follow-up commands, with the options that select this release."""
    found = {
        "context": (request.context, None),
        "engine": (request.engine, None),
        "release": (request.release, DEFAULT_RELEASE),
        "namespace": (request.namespace, DEFAULT_NAMESPACE),
    }
    given = "".join(
        f" --{name} {shlex.quote(value)}"
        for name, (value, usual) in found.items()
        if value and value != usual
    )
    commands = [f"  {shlex.quote(sys.argv[0])} {verb}{given}" for verb in VERBS]
    return "\n".join(["Check the pods, follow their logs, or clean up:", *commands])
