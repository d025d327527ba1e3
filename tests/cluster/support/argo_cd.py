"""A real Argo CD, without its UI: Redis, the repository server and the controller as processes."""

import os
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

import yaml

from devcluster.engines.node.cluster import NodeCluster
from devcluster.engines.node.machine import init_pid
from devcluster.engines.node.pki import kubeconfig, save_secret
from devcluster.host.forward import free_ports
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import create_target, delete_namespace
from tests.support.helm import homes
from tests.support.tools import ARGO_CD, HELM3, REDIS
from tests.support.words import Words

GROUP = "argoproj.io"
SERVER = "https://kubernetes.default.svc"


@contextmanager
def argo_cd(cluster: NodeCluster, namespace: str, folder: Path) -> Iterator[ReleaseClient]:
    """Run an Argo CD that manages `namespace`, and yield a client for Argo CD's own namespace.

    Argo CD's logs are in `folder`.
    """
    client = ReleaseClient(create_target(cluster, f"{namespace}-argocd"))
    for objects in (_definitions(), _settings(namespace)):
        client.kubectl("apply", "--server-side", "--filename=-", text=yaml.safe_dump_all(objects))
        crds = (f"crd/{plural}.{GROUP}" for plural in ("applications", "appprojects"))
        client.kubectl("wait", "--for=condition=Established", *crds)

    layout = cluster.layout
    folder.mkdir()
    login = kubeconfig(layout.pki, "admin", layout.api, layout.name)
    save_secret(folder / "kubeconfig", login.encode())

    with ExitStack() as stack:
        stack.callback(delete_namespace, client.target)
        for name, command in _commands(client.target.namespace).items():
            stack.enter_context(_running(cluster, name, command, folder))
        yield client


def _commands(namespace: str) -> Mapping[str, Words]:
    redis_port, repository_port = free_ports(2)
    shared: Words = [ARGO_CD.path(), f"--redis=127.0.0.1:{redis_port}", "--metrics-port=0"]
    return {
        "redis": [REDIS.path(), "--bind", "127.0.0.1", "--port", str(redis_port), "--save", ""],
        "argocd-repo-server": [
            *shared,
            "--address=127.0.0.1",
            f"--port={repository_port}",
            "--disable-tls",
        ],
        "argocd-application-controller": [
            *shared,
            f"--namespace={namespace}",
            f"--repo-server=127.0.0.1:{repository_port}",
            "--repo-server-plaintext",
        ],
    }


@contextmanager
def _running(cluster: NodeCluster, name: str, command: Words, folder: Path) -> Iterator[None]:
    environment = {
        **os.environ,
        **homes(folder),
        "PATH": f"{HELM3.path().parent}{os.pathsep}{os.environ['PATH']}",
        "TMPDIR": str(folder),
        "KUBECONFIG": str(folder / "kubeconfig"),
        "ARGOCD_ASK_PASS_SOCK": "askpass.sock",
        "ARGOCD_BINARY_NAME": name,
        "ARGOCD_FAKE_IN_CLUSTER": "true",
        "ARGOCD_GPG_ENABLED": "false",
    }
    # Run in a node's network namespace: the controller's metrics port can't be limited to loopback.
    in_node: Words = ["nsenter", f"--target={init_pid(cluster.layout.node(1))}", "--net"]

    with (folder / f"{name}.log").open("wb") as log:
        process = subprocess.Popen(
            [*in_node, *command], cwd=folder, env=environment, stdout=log, stderr=log
        )
    try:
        yield
    finally:
        process.kill()
        process.wait()


def _definitions() -> Iterator[dict[str, Any]]:
    """Yield minimal CRDs, because the Argo CD download has none.

    They need no schema: the controller parses these objects itself.
    """
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    for kind in ("Application", "AppProject"):
        plural = f"{kind.lower()}s"
        yield {
            "apiVersion": "apiextensions.k8s.io/v1",
            "kind": "CustomResourceDefinition",
            "metadata": {"name": f"{plural}.{GROUP}"},
            "spec": {
                "group": GROUP,
                "names": {"kind": kind, "plural": plural},
                "scope": "Namespaced",
                "versions": [
                    {"name": "v1alpha1", "served": True, "storage": True, "schema": schema}
                ],
            },
        }


def _settings(namespace: str) -> Iterator[dict[str, Any]]:
    labels = {"app.kubernetes.io/part-of": "argocd"}
    yield {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "argocd-cm", "labels": labels},
    }
    yield {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": "argocd-secret", "labels": labels},
        "stringData": {"server.secretkey": "unused"},
    }
    yield {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": "cluster", "labels": {"argocd.argoproj.io/secret-type": "cluster"}},
        "stringData": {"server": SERVER, "namespaces": namespace, "config": "{}"},
    }
    yield {
        "apiVersion": f"{GROUP}/v1alpha1",
        "kind": "AppProject",
        "metadata": {"name": "default"},
        "spec": {
            "sourceRepos": ["*"],
            "destinations": [{"server": SERVER, "namespace": namespace}],
            "clusterResourceWhitelist": [{"group": "", "kind": "Namespace"}],
        },
    }
