"""Brings a chart up on a cluster, and takes it down again."""

from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext
from dataclasses import dataclass
from pathlib import Path

from chartproof.chart import Chart
from chartproof.chart.options import RenderOptions
from chartproof.chart.release import Release
from chartproof.chart.render import render
from chartproof.chart.values import Given, load_values, merge
from chartproof.cluster import DEFAULT_NAMESPACE, DEFAULT_RELEASE
from chartproof.cluster.choose import LONG_S, ClusterEngine, at_work, candidates, choose
from chartproof.cluster.context import ContextEngine
from chartproof.cluster.engine import Image
from chartproof.cluster.helm import Target
from chartproof.cluster.images import build_image, image_values
from chartproof.cluster.install import install, test, uninstall
from chartproof.cluster.node import NodeEngine
from chartproof.cluster.preview import preview
from chartproof.cluster.processes.engine import ProcessesEngine
from chartproof.cluster.progress import Progress
from chartproof.cluster.proof import Proof, prove, recording
from chartproof.cluster.settings import Settings, allowed_settings
from chartproof.cluster.status import reach
from chartproof.errors import InputError
from chartproof.kubernetes.pods import pods

PROVING = "run the chart's proof"


@dataclass(frozen=True)
class Request:
    """What to bring up, and where."""

    chart: Path
    files: Sequence[Path] = ()
    sets: Sequence[Given] = ()
    release: str = DEFAULT_RELEASE
    namespace: str = DEFAULT_NAMESPACE
    context: str | None = None
    engine: str | None = None
    nodes: int = 1
    trust: bool | None = None


@dataclass(frozen=True)
class Outcome:
    """The result of `up`.

    `kubeconfig` is set for local clusters. `caveat` lists what the engine couldn't test.
    """

    notes: str = ""
    proof: Proof | None = None
    kubeconfig: Path | None = None
    caveat: str = ""


def up(request: Request, progress: Progress) -> Outcome:
    """Start a cluster if needed, install the chart, and run its tests and proof.

    Raises InputError for bad input or if no engine is usable, and ChartproofError for failures.
    """
    chart = Chart.load(request.chart)
    settings = allowed_settings(request.chart, request.trust)
    values = merge(load_values(request.files, request.sets), settings.values)
    options = RenderOptions(release=request.release, namespace=request.namespace)
    rendered = render(chart, values, options)
    engines = candidates(request.context, request.engine, request.nodes)
    engine = choose(engines, progress)
    if isinstance(engine, ProcessesEngine):
        engine.run(rendered, progress)
        proof = None
        if settings.prove:
            with recording(engine) as logs, progress.stage(PROVING) as show:
                proof = prove(settings.prove, rendered, logs, show)
        return Outcome(proof=proof, caveat=engine.not_proven)
    processes = next((each for each in engines if isinstance(each, ProcessesEngine)), None)
    can_preview = settings.prove and settings.entrypoint
    shown = processes if can_preview and _is_to_be_built(engine) else None
    with preview(shown, rendered, settings.prove, progress) if shown else nullcontext():
        outcome = _up_cluster(engine, rendered, settings, progress)
    if processes and processes.running():
        processes.stop()
    return outcome


def _is_to_be_built(engine: ClusterEngine) -> bool:
    """Return whether Kubernetes itself has to be built first, which takes minutes."""
    return isinstance(engine, NodeEngine) and engine.check().first_start_s > LONG_S


def _up_cluster(
    engine: ClusterEngine, rendered: Release, settings: Settings, progress: Progress
) -> Outcome:
    chart, values, options = rendered.chart, rendered.values, rendered.options
    references = image_references(rendered)
    is_own = not isinstance(engine, ContextEngine)
    if isinstance(engine, ContextEngine):
        progress.note(f"context {engine.context} must be able to pull: {', '.join(references)}")
    images: list[Image] = []
    with ThreadPoolExecutor() as pool:
        started = pool.submit(engine.start, progress)
        for path, context in settings.images.items() if is_own else ():
            images.append(build_image(chart.name, context, progress))
            values = merge(values, image_values(path, images[-1]))
        if isinstance(engine, NodeEngine):
            images += engine.images(references, progress)
        cluster = started.result()
    with progress.stage("load images"):
        cluster.load(images)
    target = Target(cluster, options.namespace, options.release)
    proof = None
    # Start recording first, so that the proof also covers the rollout.
    with recording(target) if settings.prove else nullcontext() as logs:
        notes = install(target, chart, values, progress)
        test(target, progress)
        if logs:
            with progress.stage(PROVING) as show:
                proof = prove(settings.prove, rendered, logs, show, cluster)
    return Outcome(notes, proof, cluster.kubeconfig if is_own else None)


def image_references(release: Release) -> list[str]:
    """Return the distinct images of a release's pods, including hooks."""
    images = (body.get("image") for pod in pods(release) for _, body in pod.containers())
    return list(dict.fromkeys(filter(None, images)))


def down(
    context: str | None,
    engine: str | None,
    namespace: str,
    release: str,
    progress: Progress,
    *,
    is_named: bool = False,
) -> bool:
    """Stop the named engine, or all local ones, and return whether anything was running.

    With a context, or if the release `is_named`, remove only that release.
    """
    if context and not (check := ContextEngine(context).check()).usable:
        raise InputError(check.reason)
    if context or is_named:
        at = at_work(context, engine)
        if not isinstance(at, ProcessesEngine):
            return at is not None and uninstall(reach(at, namespace, release), progress)
        if at.release() != f"{release} in {namespace}":
            return False
        engine = at.name  # It runs nothing but this release.
    was_there = False
    for found in candidates(context, engine):
        if found.running():
            was_there = True
            with progress.stage(f"stop {found.name}"):
                found.stop()
        elif found.check().usable:
            found.stop()  # An interrupted start or stop may have left something behind.
    return was_there
