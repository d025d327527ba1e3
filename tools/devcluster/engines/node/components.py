"""The programs that run in a node, in the order they start."""

import sys
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from pathlib import Path

from devcluster.engines.node import volumes
from devcluster.engines.node.files import CONFIG, LOGS, VOLUMES
from devcluster.engines.node.layout import API_PORT, SERVICES, ClusterLayout, NodeLayout

# Where a node sees the prebuilt programs.
KUBERNETES = "/opt/kubernetes"
COREDNS = "/opt/coredns"
PKI = f"{CONFIG}/pki"
ETCD = "127.0.0.1:2379"


@dataclass(frozen=True)
class Component:
    """A program that runs as long as its node; `after` is an address that must answer first."""

    name: str
    command: list[str]
    after: str = ""


@dataclass(frozen=True)
class Software:
    """The host's folders that all nodes run from: Debian's files, and two conda prefixes."""

    root: Path
    kubernetes: Path
    coredns: Path


def components(cluster: ClusterLayout, node: NodeLayout) -> list[Component]:
    """Return a node's components, including the control plane on the first node."""
    kubelet = {
        "kubeconfig": f"{CONFIG}/kubelet.kubeconfig",
        "config": f"{CONFIG}/kubelet.yaml",
        "hostname-override": node.name,
        "node-ip": node.address,
    }
    workers = [
        Component("containerd", ["containerd", f"--config={CONFIG}/containerd.toml"]),
        _kubernetes("kubelet", kubelet, after=cluster.api),
        _kubernetes("kube-proxy", {"config": f"{CONFIG}/proxy.yaml"}, after=cluster.api),
    ]
    if not node.control_plane:
        return workers

    etcd = [
        "etcd",
        "--data-dir=/var/lib/etcd",
        f"--listen-client-urls=http://{ETCD}",
        f"--advertise-client-urls=http://{ETCD}",
        "--unsafe-no-fsync",  # A cluster for tests doesn't need to survive a power failure.
    ]
    coredns = [f"{COREDNS}/bin/coredns", f"-conf={CONFIG}/Corefile"]
    return [
        Component("etcd", etcd),
        _kubernetes("kube-apiserver", _apiserver_flags(node), after=ETCD),
        *workers,
        _kubernetes("kube-controller-manager", _controller_flags(), after=cluster.api),
        _kubernetes("kube-scheduler", _client_flags("scheduler"), after=cluster.api),
        Component("coredns", coredns, after=cluster.api),
    ]


def description(cluster: ClusterLayout, node: NodeLayout, software: Software) -> dict[str, object]:
    """Return what the node's init process reads: its mounts and components.

    `host_commands` run in the node's network namespace, but see the host's file system.
    """
    binds = {
        CONFIG: node.config,
        LOGS: node.logs,
        KUBERNETES: software.kubernetes,
        COREDNS: software.coredns,
        VOLUMES: cluster.volumes,
        # Use host folders: a container's overlay can't be mounted on top of the node's overlay.
        "/var/lib/containerd": node.folder / "containerd",
        "/var/lib/kubelet": node.folder / "kubelet",
        "/var/lib/etcd": node.folder / "etcd",
    }
    provisioner = [sys.executable, "-P", "-m", volumes.__name__]
    provisioner += [str(node.config / "storage.kubeconfig"), str(cluster.volumes)]

    return {
        "root": {
            "lower": str(software.root),
            "upper": str(node.folder / "upper"),
            "work": str(node.folder / "work"),
            "target": str(node.folder / "root"),
        },
        "binds": {target: str(source) for target, source in binds.items()},
        "logs": LOGS,
        "forward": cluster.api if node.control_plane else "",
        "host_commands": [provisioner] if node.control_plane else [],
        "components": [asdict(component) for component in components(cluster, node)],
    }


def _kubernetes(name: str, flags: Mapping[str, str], after: str) -> Component:
    arguments = [f"--{flag}={value}" for flag, value in flags.items()]
    return Component(name, [f"{KUBERNETES}/bin/{name}", *arguments], after)


def _apiserver_flags(node: NodeLayout) -> dict[str, str]:
    return {
        "etcd-servers": f"http://{ETCD}",
        "bind-address": node.address,
        "advertise-address": node.address,
        "secure-port": str(API_PORT),
        "tls-cert-file": f"{PKI}/apiserver.crt",
        "tls-private-key-file": f"{PKI}/apiserver.key",
        "client-ca-file": f"{PKI}/ca.crt",
        "authorization-mode": "Node,RBAC",
        "enable-admission-plugins": "NodeRestriction",
        "admission-control-config-file": f"{CONFIG}/admission.yaml",
        "service-cluster-ip-range": SERVICES,
        "service-account-issuer": "https://kubernetes.default.svc",
        "service-account-key-file": f"{PKI}/service-account.pub",
        "service-account-signing-key-file": f"{PKI}/service-account.key",
        # Reach the kubelets by IP for logs and exec, because node names don't resolve.
        "kubelet-preferred-address-types": "InternalIP",
        "kubelet-certificate-authority": f"{PKI}/ca.crt",
        "kubelet-client-certificate": f"{PKI}/apiserver-kubelet.crt",
        "kubelet-client-key": f"{PKI}/apiserver-kubelet.key",
        # Pods that serve aggregated APIs, such as metrics, trust this certificate.
        "proxy-client-cert-file": f"{PKI}/front-proxy.crt",
        "proxy-client-key-file": f"{PKI}/front-proxy.key",
        "requestheader-client-ca-file": f"{PKI}/front-proxy-ca.crt",
        "requestheader-allowed-names": "front-proxy-client",
        "requestheader-username-headers": "X-Remote-User",
        "requestheader-group-headers": "X-Remote-Group",
        "requestheader-extra-headers-prefix": "X-Remote-Extra-",
        "enable-aggregator-routing": "true",
        "enable-priority-and-fairness": "false",  # So few clients need no request queues.
        "feature-gates": "APIResponseCompression=false",  # Responses don't leave this machine.
    }


def _controller_flags() -> dict[str, str]:
    return {
        **_client_flags("controller-manager"),
        "root-ca-file": f"{PKI}/ca.crt",
        "service-account-private-key-file": f"{PKI}/service-account.key",
        "use-service-account-credentials": "true",
        # The default of 15 s makes experiments with autoscalers slow.
        "horizontal-pod-autoscaler-sync-period": "5s",
    }


def _client_flags(user: str) -> dict[str, str]:
    file = f"{CONFIG}/{user}.kubeconfig"
    return {
        "kubeconfig": file,
        "authentication-kubeconfig": file,
        "authorization-kubeconfig": file,
        "leader-elect": "false",
    }
