"""Brings the chart up on a cluster, and checks that it loses no message."""

import os
import re
import shlex
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from textwrap import indent
from typing import Any

from chartproof import Chart
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.release import Release
from chartproof.chart.rendering.render import render
from chartproof.chart.values import Override, load_values, merge
from chartproof.errors import InputError
from chartproof.paths import fields
from devcluster import CHART, DEFAULT_NAMESPACE, DEFAULT_RELEASE, REPOSITORY
from devcluster.engine import Cluster, Image, cluster_name, requested_version
from devcluster.engines.choose import PROCESSES, Engine, NoClusterError, candidates, choose
from devcluster.engines.context import ContextEngine
from devcluster.engines.docker import DockerEngine
from devcluster.engines.images import (
    Builder,
    build_worker_image,
    extend_worker_image,
    image_references,
    image_values,
)
from devcluster.engines.node.engine import NodeEngine, cluster_version
from devcluster.engines.node.layout import cluster_layout
from devcluster.engines.pods import NeedsKubernetesError
from devcluster.engines.processes import run_as_processes
from devcluster.host.programs import DEFAULT_KUBERNETES
from devcluster.parallel import in_parallel
from devcluster.progress import Progress
from devcluster.release.clients import clients_folder, download_clients, write_clients
from devcluster.release.helm import Target
from devcluster.release.install import install, run_tests
from devcluster.release.ledger import auditing
from devcluster.release.messages import check_messages, workloads
from devcluster.release.watch import connect

# The release runs on until `make down`. At 100 messages a second, it would take half a core.
DEFAULT_VALUES = {"producer": {"rate": 10}}
# The ledger reads the workers' audit lines.
FIXED_VALUES = {"audit": True}


@dataclass(frozen=True)
class Request:
    """What to bring up, and where. The Dockerfile in `build` extends the worker image."""

    files: Sequence[Path] = ()
    sets: Sequence[Override] = ()
    build: Path | None = None
    release: str = DEFAULT_RELEASE
    namespace: str = DEFAULT_NAMESPACE
    context: str | None = None
    engine: str | None = None
    nodes: int = 1


@dataclass(frozen=True)
class Outcome:
    """What to tell the user: the lines of the result, and shell commands to try next."""

    result: Sequence[str]
    commands: Sequence[str]


def up(request: Request, progress: Progress) -> Outcome:
    """Start a cluster if needed, install the chart, test it, and check its messages.

    Where no cluster can run, it checks the release as plain processes. Raises InputError for bad
    input, and ChartproofError for failures.
    """
    requested_version()  # Refuse a malformed $KUBERNETES_VERSION before anything starts.
    if request.build and not (request.build / "Dockerfile").is_file():
        raise InputError(f"--build {request.build}: expected a folder with a Dockerfile")

    given = load_values(request.files, request.sets)
    _refuse_own_images(given)
    values = merge(merge(DEFAULT_VALUES, given), FIXED_VALUES)
    if not request.context:  # Local engines may reach no package index, so use a preloaded image.
        values = merge(values, {"workerDefaults": {"image": {"pullPolicy": "Never"}}})

    options = RenderOptions(release=request.release, namespace=request.namespace)
    release = render(Chart.load(CHART), values, options)

    engines = candidates(request.context, request.engine, request.nodes)
    if request.engine == PROCESSES:
        return _up_as_processes(release, request, f"you chose --engine {PROCESSES}", progress)
    try:
        engine = choose(engines)
    except NoClusterError as error:
        if request.context or request.engine:
            raise
        return _up_as_processes(release, request, str(error), progress)
    return _up_on_cluster(engine, release, request, progress)


def _refuse_own_images(values: Mapping[str, Any]) -> None:
    """Refuse `framework: none`, since only our workers log what the ledger counts."""
    paths = ["workerDefaults", "producer", "consumer"]
    paths += [f"workers.{name}" for name in fields(values, "workers")]
    for path in paths:
        if fields(values, *path.split(".")).get("framework") == "none":
            raise InputError(
                f"{path}.framework is none, but `up` can count only the messages of our workers;"
                " install these values with Helm, as docs/getting-started/own-images.md shows"
            )


def _up_on_cluster(
    engine: Engine, release: Release, request: Request, progress: Progress
) -> Outcome:
    version = requested_version() or DEFAULT_KUBERNETES
    image: Mapping[str, Any] = {}
    caveats = []
    match engine:
        case ContextEngine() if request.build:
            raise InputError("--build: the context engine can't load images; use k3d, kind or node")
        case ContextEngine():  # The user's cluster pulls its own images.
            download_clients(version, progress)
            cluster = engine.connect()
        case NodeEngine():  # It must work without a registry, even on a machine with Docker.
            version = cluster_version(cluster_layout())
            start = partial(_start_with_stand_ins, engine, release)
            cluster, image = _start_and_build(start, "buildah", version, request, progress)
            if release.of_kind("NetworkPolicy"):
                caveats.append("This cluster doesn't enforce NetworkPolicies.")
        case DockerEngine():
            cluster, image = _start_and_build(engine.start, "docker", version, request, progress)

    _check_version(cluster)
    target = Target(cluster, request.namespace, request.release)
    clients = clients_folder(request.context or cluster_name())
    write_clients(target, version, clients)

    # Start the ledger first, so that it also covers the rollout.
    with auditing(target) as ledger:
        install(target, merge(release.values, image), progress)
        run_tests(target, progress)
        result = [check_messages(release, ledger, progress), *caveats]

    kubectl_arguments = ["get", "pods"]
    if consumers := workloads(release, "run"):
        kubectl_arguments = ["logs", f"deploy/{consumers[0].name}", "--tail=10"]
    commands = [
        f'export PATH="$PWD/{os.path.relpath(clients)}:$PATH"',
        shlex.join(["kubectl", *kubectl_arguments]),
        shlex.join(["helm", "status", request.release]),
        down_command(request),
    ]
    return Outcome(result, commands)


def _start_and_build(
    start: Callable[[Progress], Cluster],
    builder: Builder,
    version: str,
    request: Request,
    progress: Progress,
) -> tuple[Cluster, Mapping[str, Any]]:
    """Start a cluster while the worker image is built. Return it, and the values for that image."""

    def start_cluster() -> Cluster:
        download_clients(version, progress)
        return start(progress)

    def build_image() -> Image:
        image = build_worker_image(progress, builder=builder)
        if request.build:
            return extend_worker_image(image, request.build, progress, builder)
        return image

    cluster, worker = in_parallel(start_cluster, build_image)
    with progress.step("load the worker image"):
        cluster.load([worker])
    return cluster, image_values(worker)


def _start_with_stand_ins(engine: NodeEngine, release: Release, progress: Progress) -> Cluster:
    """Return a running cluster that has every image but the worker's."""
    cluster, images = in_parallel(
        partial(engine.start, progress),
        partial(engine.stand_in_images, image_references(release), progress),
    )
    cluster.load(images)
    return cluster


def _check_version(cluster: Cluster) -> None:
    """Raise InputError if $KUBERNETES_VERSION is set, and the cluster runs another version."""
    requested = requested_version()
    running = connect(cluster.kubeconfig, cluster.context).version()["gitVersion"]
    if requested and not re.match(rf"v{re.escape(requested)}\b", running):
        raise InputError(
            f"KUBERNETES_VERSION: found {requested}, but the cluster has {running}; "
            "unset it, or remove the cluster first"
        )


def _up_as_processes(release: Release, request: Request, why: str, progress: Progress) -> Outcome:
    no_cluster = f"No Kubernetes ran, because:\n{indent(why, '  ')}"
    if request.build or request.nodes > 1 or requested_version():
        raise InputError(f"--build, --nodes and KUBERNETES_VERSION need Kubernetes. {no_cluster}")

    logs = Path(os.path.relpath(REPOSITORY / "build/logs" / cluster_name()))
    try:
        messages = run_as_processes(release, logs, progress)
    except NeedsKubernetesError as error:
        raise InputError(f"{error}. {no_cluster}") from error

    stopped = "The release ran as plain processes, and has stopped."
    return Outcome([messages, "", stopped, no_cluster], [f"tail -n 3 {logs}/*.log"])


def down_command(request: Request) -> str:
    """Return `make down` with the variables and options that select this release."""
    options = []
    if request.context:
        options += ["--context", request.context]
    if request.engine:
        options += ["--engine", request.engine]

    # Given --release or --namespace, `down` removes only the release, not the local cluster.
    if request.context and request.release != DEFAULT_RELEASE:
        options += ["--release", request.release]
    if request.context and request.namespace != DEFAULT_NAMESPACE:
        options += ["--namespace", request.namespace]

    variables = filter(os.environ.get, ("DEVCLUSTER_NAME", "DEVCLUSTER_CACHE"))
    words = ["make", "down", *(f"{name}={shlex.quote(os.environ[name])}" for name in variables)]
    if options:
        words.append(f"ARGS={shlex.quote(shlex.join(options))}")
    return " ".join(words)
