"""Builds third-party add-ons, such as KEDA, and installs them in the test cluster.

Each is built from its Go module and installed from the manifests in that module. Nothing is
uninstalled before the cluster is deleted.
"""

import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import yaml

from devcluster.engine import Cluster, Image
from devcluster.engines import oci
from devcluster.engines.node.cluster import NodeCluster
from devcluster.engines.node.files import CONFIG
from devcluster.engines.node.layout import SERVICES
from devcluster.engines.node.machine import ENVIRONMENT, inside
from devcluster.engines.node.pki import kubeconfig, save_secret
from devcluster.engines.oci import Entry
from devcluster.release.install import ensure_namespace
from devcluster.release.watch import connect
from tests.cluster.support.releases import helm
from tests.support import go_programs
from tests.support.go_modules import CERT_MANAGER, KEDA, METRICS_SERVER, GoModule
from tests.support.tools import HELM4
from tests.support.words import Words

Object = dict[str, Any]

USER = "1000"  # The add-ons' pods require a user other than root.
KEDA_MANIFESTS = ("crd/bases", "rbac", "manager", "metrics-server", "service_account")
KEDA_IMAGE = f"localhost/keda:{KEDA.version}"
METRICS_SERVER_IMAGE = f"localhost/metrics-server:{METRICS_SERVER.version}"
# The cluster's CA certificate, which every pod mounts. This CA also signs the kubelets'
# certificates.
CLUSTER_CA = "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt"


def network_policies(cluster: NodeCluster) -> None:
    """Start the NetworkPolicy controller on every running node. It runs until the node stops."""
    layout = cluster.layout
    for node in cluster.running_nodes():
        shutil.copy(go_programs.network_policies(), node.config / "network-policies")
        login = kubeconfig(layout.pki, "admin", layout.api, layout.name)
        save_secret(node.config / "admin.kubeconfig", login.encode())
        command = [f"{CONFIG}/network-policies", f"{CONFIG}/admin.kubeconfig"]
        command += [node.name, SERVICES, layout.node(1).address]
        with (node.logs / "network-policies.log").open("ab") as log:
            subprocess.run(
                [*inside(node), "setsid", "--fork", *command],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=ENVIRONMENT,
                check=True,
            )


def keda(cluster: Cluster) -> None:
    """Install KEDA's operator, metrics API, CRDs and RBAC, but not its admission webhooks."""
    built = go_programs.keda()
    load(cluster, KEDA_IMAGE, {"keda": built / "operator", "keda-adapter": built / "adapter"})
    objects = [_with_image(each, KEDA_IMAGE) for each in manifests(KEDA, "config", KEDA_MANIFESTS)]
    install(cluster, "keda", objects)


def metrics_server(cluster: NodeCluster) -> None:
    """Install metrics-server from its own chart, set to verify the kubelets' certificates."""
    built = go_programs.metrics_server()
    load(cluster, METRICS_SERVER_IMAGE, {"metrics-server": built / "metrics-server"})
    repository, _, tag = METRICS_SERVER_IMAGE.rpartition(":")
    values = {
        "image": {"repository": repository, "tag": tag, "pullPolicy": "Never"},
        "args": [f"--kubelet-certificate-authority={CLUSTER_CA}"],
    }
    chart = METRICS_SERVER.folder() / "charts" / "metrics-server"
    with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
        yaml.safe_dump(values, file)
        file.flush()
        words = ("install", "metrics-server", chart, "-f", file.name, "--wait")
        helm(HELM4, cluster, "kube-system", *words)


@contextmanager
def cert_manager(cluster: Cluster) -> Iterator[None]:
    """Install cert-manager's CRDs, and run its issuing controllers as a process on this machine."""
    objects = manifests(CERT_MANAGER, "deploy", ["crds"])
    install(cluster, "cert-manager", objects)
    command: Words = [go_programs.cert_manager() / "proof", "--kubeconfig", cluster.kubeconfig]
    with subprocess.Popen(command) as controllers:
        try:
            yield
            assert controllers.poll() is None, "cert-manager's controllers have ended"
        finally:
            controllers.terminate()


def load(cluster: Cluster, reference: str, binaries: Mapping[str, Path]) -> None:
    """Build an image from static binaries, and load it into the cluster.

    `binaries` maps each file name in the image to a local file. The first is the entrypoint.
    """
    entries = [Entry(name, program.read_bytes()) for name, program in binaries.items()]
    config = {"Entrypoint": [f"/{entries[0].path}"], "User": USER}
    with tempfile.TemporaryDirectory() as folder:
        layer = oci.layer(Path(folder) / "layer.tar", entries)
        archive = Path(folder) / "image.tar"
        oci.write_archive(archive, reference, [layer], config)
        repository, _, tag = reference.rpartition(":")
        cluster.load([Image(repository, tag, archive)])


def manifests(module: GoModule, folder: str, parts: Sequence[str]) -> list[Object]:
    """Read the Kubernetes objects in some folders of a Go module, except kustomization.yaml."""
    files = [
        file
        for part in parts
        for file in sorted((module.folder() / folder / part).glob("*.yaml"))
        if file.name != "kustomization.yaml"
    ]
    return [
        each
        for file in files
        for each in yaml.load_all(file.read_text(), yaml.CSafeLoader)
        if each is not None
    ]


def install(cluster: Cluster, name: str, objects: Sequence[Object]) -> None:
    """Install objects as a Helm release in the namespace `name`, and wait until they are ready."""
    ensure_namespace(connect(cluster.kubeconfig, None), name)
    with tempfile.TemporaryDirectory() as folder:
        chart = Path(folder)
        (chart / "templates").mkdir()
        (chart / "Chart.yaml").write_text(f"{{apiVersion: v2, name: {name}, version: 0.0.0}}\n")
        for number, each in enumerate(objects):
            text = yaml.dump(each, Dumper=yaml.CSafeDumper, sort_keys=False)
            assert "{{" not in text, "Helm would take it for an expression"
            (chart / "templates" / f"{number}.yaml").write_text(text)
        # An earlier test on this cluster may have installed the same add-on.
        helm(HELM4, cluster, name, "upgrade", "--install", name, chart, "--wait")


def _with_image(each: Object, reference: str) -> Object:
    if each["kind"] == "Deployment":
        for container in each["spec"]["template"]["spec"]["containers"]:
            container |= {"image": reference, "imagePullPolicy": "Never"}
    return each
