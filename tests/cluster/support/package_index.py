"""A Python package index inside the cluster, whose nodes have no route outside."""

import tarfile
import tempfile

from kr8s.objects import Pod, Service

from chartproof.shell import run
from devcluster.engine import Cluster
from devcluster.engines.node.images import PYTHON_VERSION
from devcluster.host.cache import locked
from devcluster.release.install import ensure_namespace
from devcluster.release.watch import connect
from tests.cluster.support.probe_pods import NON_ROOT_USER, RESTRICTED
from tests.cluster.support.releases import TIMEOUT_SECONDS, worker_image_name
from tests.support.tools import KUBECTL
from tests.support.wheels import index_folder

NAME = "package-index"
PORT = 8000
URL = f"http://{NAME}.{NAME}.svc:{PORT}/simple"
UNPACK = "import sys, tarfile; tarfile.open(fileobj=sys.stdin.buffer, mode='r|').extractall()"


def package_index(cluster: Cluster, *requirements: str) -> str:
    """Start the index unless it is running, and return its URL for workerDefaults.packageIndex.

    The index always has the dependencies of `workers`. Each call adds `requirements` and their
    dependencies.
    """
    folder = index_folder(PYTHON_VERSION, *requirements)
    with locked(cluster.kubeconfig.with_name(f"{NAME}.lock")), tempfile.TemporaryFile() as packed:
        _start(cluster)
        with tarfile.open(fileobj=packed, mode="w") as archive:
            archive.add(folder / "simple", "simple")
        packed.seek(0)
        options = [f"--kubeconfig={cluster.kubeconfig}", f"--namespace={NAME}", "--stdin"]
        run([KUBECTL.path(), "exec", *options, NAME, "--", "python", "-c", UNPACK], stdin=packed)
    return URL


def _start(cluster: Cluster) -> None:
    api = connect(cluster.kubeconfig, None)
    ensure_namespace(api, NAME)
    metadata = {"name": NAME, "namespace": NAME, "labels": {"app": NAME}}
    container = {
        "name": NAME,
        "image": worker_image_name(cluster),
        "imagePullPolicy": "Never",
        "command": ["python", "-m", "http.server", str(PORT)],
        "workingDir": "/wheels",
        "volumeMounts": [{"name": "wheels", "mountPath": "/wheels"}],
        "readinessProbe": {"tcpSocket": {"port": PORT}, "periodSeconds": 2},
        "securityContext": RESTRICTED,
    }
    spec = {
        "containers": [container],
        "volumes": [{"name": "wheels", "emptyDir": {}}],
        **NON_ROOT_USER,
    }
    pod = Pod({"metadata": metadata, "spec": spec}, api=api)
    ports = {"selector": {"app": NAME}, "ports": [{"port": PORT}]}
    for each in (Service({"metadata": metadata, "spec": ports}, api=api), pod):
        if not each.exists():
            each.create()
    pod.wait("condition=Ready", timeout=TIMEOUT_SECONDS)
