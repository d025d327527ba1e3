"""Clusters in Docker containers, created by k3d or kind."""

import json
import os
import shutil
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from chartproof.errors import ChartproofError
from chartproof.shell import failure, run
from devcluster.engine import Cluster, Image, Problem, cluster_name, requested_version
from devcluster.host.cache import cache_dir, private
from devcluster.host.forward import LOOPBACK, free_ports
from devcluster.host.programs import DEFAULT_KUBERNETES, KIND
from devcluster.progress import Progress

# A kubeadm patch that lets pods run on the control plane.
NO_TAINTS = {"kind": "InitConfiguration", "nodeRegistration": {"taints": []}}
NO_REGISTRY = """\
Docker cannot pull kind's image. Check its network, or use an engine that needs no registry:
  make up ARGS="--engine node"       # as root on Debian
  make up ARGS="--engine processes"  # on Linux, without Kubernetes"""


def unavailable_reason() -> str | None:
    """Return why Docker is unavailable, or None if it works."""
    if shutil.which("docker") is None:
        return "docker is not installed"
    try:
        # Not `docker info --format`: in Docker 26 it succeeds without a daemon.
        run(["docker", "version"], timeout=20)
    except ChartproofError as error:
        reason = str(error).splitlines()[-1].strip()
        return f"cannot reach Docker: {reason.removesuffix('. Is the docker daemon running?')}"
    return None


@dataclass
class DockerCluster(Cluster):
    """A cluster whose nodes are containers."""

    import_archive: Callable[[Path], object]

    def load(self, images: Sequence[Image]) -> None:
        """Import images into every node, replacing those with the same tag."""
        for image in images:
            self.import_archive(image.archive)


class DockerEngine:
    """The base of engines that run in Docker. Their kubeconfig is separate from the user's."""

    name: str

    def __init__(self, nodes: int = 1) -> None:
        self.cluster = cluster_name()
        self.nodes = nodes

    def problem(self) -> Problem | None:
        """Return a problem unless Docker responds."""
        if reason := unavailable_reason():
            return Problem(reason, "install or start Docker")
        return None

    def _kubeconfig(self) -> Path:
        folder = private(cache_dir() / "clusters" / self.cluster)
        return folder / f"{self.name}.kubeconfig"


class K3dEngine(DockerEngine):
    """Runs k3s with k3d."""

    name = "k3d"

    def problem(self) -> Problem | None:
        """Return a problem unless k3d is on PATH and Docker responds."""
        if shutil.which("k3d") is None:
            return Problem("k3d is not installed", "install it from https://k3d.io, or use kind")
        return super().problem()

    def running(self) -> bool:
        """Return whether our cluster exists, stopped or not."""
        return self._describe() is not None

    def start(self, progress: Progress) -> DockerCluster:
        """Create the cluster, or start it if it is stopped."""
        description = self._describe()
        if description is None:
            options = ["--wait", "--agents", str(self.nodes - 1)]
            # By default, the API listens on every interface.
            (api_port,) = free_ports(1)
            options += ["--api-port", f"{LOOPBACK}:{api_port}"]
            # Leave the user's own kubeconfig alone.
            options += ["--kubeconfig-update-default=false", "--kubeconfig-switch-context=false"]
            # Some builds of k3d default to Kubernetes 1.21, which the chart refuses.
            version = requested_version() or DEFAULT_KUBERNETES
            options += ["--image", f"rancher/k3s:v{version}-k3s1"]
            with progress.step("create the k3d cluster"):
                run(["k3d", "cluster", "create", self.cluster, *options])
        elif description["serversRunning"] < description["serversCount"]:
            with progress.step("start the k3d cluster"):
                run(["k3d", "cluster", "start", self.cluster, "--wait"])
        return self.connect()

    def connect(self) -> DockerCluster:
        """Return the cluster, which must exist."""
        kubeconfig = self._kubeconfig()
        kubeconfig.touch(mode=0o600)
        kubeconfig.write_text(run(["k3d", "kubeconfig", "get", self.cluster]).stdout)

        # The default mode exits with 0 after a failure: https://github.com/k3d-io/k3d/issues/1484
        options = ["--cluster", self.cluster, "--mode", "direct"]
        return DockerCluster(
            kubeconfig,
            f"k3d-{self.cluster}",
            lambda archive: run(["k3d", "image", "import", archive, *options]),
        )

    def stop(self) -> None:
        """Delete the cluster."""
        if self.running():
            run(["k3d", "cluster", "delete", self.cluster])

    def _describe(self) -> dict[str, Any] | None:
        if shutil.which("k3d") is None:
            return None

        result = run(["k3d", "cluster", "list", "--output", "json"], check=False)
        if result.returncode != 0:
            return None

        clusters = json.loads(result.stdout)
        return next((cluster for cluster in clusters if cluster["name"] == self.cluster), None)


class KindEngine(DockerEngine):
    """Runs upstream Kubernetes with kind, which is downloaded unless it is on PATH."""

    name = "kind"

    def running(self) -> bool:
        """Return whether our cluster exists."""
        if not _has_kind():
            return False
        result = run([_kind(), "get", "clusters"], check=False)
        return result.returncode == 0 and self.cluster in result.stdout.split()

    def start(self, progress: Progress) -> DockerCluster:
        """Create the cluster if it doesn't exist."""
        if not _has_kind():
            with progress.step("download kind"):
                KIND.path()
        if not self.running():
            with progress.step("create the kind cluster"):
                self._create()
        return self.connect()

    def connect(self) -> DockerCluster:
        """Return the cluster, which must exist."""
        name_option = ["--name", self.cluster]
        kubeconfig = self._kubeconfig()
        try:
            run([_kind(), "export", "kubeconfig", *name_option, "--kubeconfig", kubeconfig])
        except ChartproofError as error:
            # Name the cluster in the advice, or `make down` would remove the default one.
            variable = f" DEVCLUSTER_NAME={self.cluster}" if "DEVCLUSTER_NAME" in os.environ else ""
            raise ChartproofError(
                f"{error}\nThe kind cluster has stopped, or its creation was interrupted. "
                f"To start over, run: make down{variable}"
            ) from error

        return DockerCluster(
            kubeconfig,
            f"kind-{self.cluster}",
            lambda archive: run([_kind(), "load", "image-archive", archive, *name_option]),
        )

    def stop(self) -> None:
        """Delete the cluster."""
        if self.running():
            delete = [_kind(), "delete", "cluster", "--name", self.cluster]
            run([*delete, "--kubeconfig", self._kubeconfig()])

    def _create(self) -> None:
        create = [_kind(), "create", "cluster", "--name", self.cluster, "--wait", "180s"]
        create += ["--config", "-", "--kubeconfig", str(self._kubeconfig())]
        # The user's own kind may not support the node image of the version that we test with.
        default = None if shutil.which("kind") else DEFAULT_KUBERNETES
        if version := requested_version() or default:
            create += ["--image", f"kindest/node:v{version}"]

        result = run(create, input=json.dumps(self._config()), check=False)
        if result.returncode == 0:
            return

        message = failure(create, result.returncode, result.stderr)
        if "failed to pull image" in result.stderr:
            message += f"\n{NO_REGISTRY}"
        raise ChartproofError(message)

    def _config(self) -> dict[str, Any]:
        roles = ["control-plane"] + ["worker"] * (self.nodes - 1)
        config: dict[str, Any] = {
            "apiVersion": "kind.x-k8s.io/v1alpha4",
            "kind": "Cluster",
            "nodes": [{"role": role} for role in roles],
        }
        # With one node, kind removes the control plane's taint itself, and fails if it is missing.
        if self.nodes > 1:
            config["kubeadmConfigPatches"] = [json.dumps(NO_TAINTS)]
        return config


def _has_kind() -> bool:
    return shutil.which("kind") is not None or KIND.prefix.exists()


def _kind() -> str:
    return shutil.which("kind") or str(KIND.path())
