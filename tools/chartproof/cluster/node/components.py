"""The programs that run in a node, in the order they start."""

from dataclasses import asdict, dataclass

from chartproof.cluster.node.files import CONFIG, LOGS
from chartproof.cluster.node.layout import API_PORT, SERVICES, ClusterLayout, NodeLayout

PROGRAMS = "/opt/kube"
KUBE = f"{PROGRAMS}/kube"
PKI = f"{CONFIG}/pki"
VOLUMES = "/var/lib/volumes"  # also in host-policy.yaml
ETCD = "127.0.0.1:2379"


@dataclass(frozen=True)
class Component:
    """A program that runs as long as its node; `after` is an address that must answer first."""

    name: str
    command: list[str]
    after: str = ""


def components(cluster: ClusterLayout, node: NodeLayout) -> list[Component]:
    """Return a node's components, including the control plane on the first node."""
    api = cluster.api
    kubelet = [
        *("--kubeconfig", f"{CONFIG}/kubelet.kubeconfig"),
        *("--config", f"{CONFIG}/kubelet.yaml"),
        *("--hostname-override", node.name),
        *("--node-ip", node.address),
    ]
    policies = [f"{CONFIG}/policies.kubeconfig", node.name, SERVICES, cluster.node(1).address]
    workers = [
        Component("containerd", ["containerd", "-c", f"{CONFIG}/containerd.toml"]),
        Component("kubelet", [KUBE, "kubelet", *kubelet], after=api),
        Component("proxy", [KUBE, "proxy", "--config", f"{CONFIG}/proxy.yaml"], after=api),
        Component("policies", [KUBE, "policies", *policies], after=api),
    ]
    if not node.control_plane:
        return workers
    etcd = [
        *("--data-dir", "/var/lib/etcd"),
        *("--listen-client-urls", f"http://{ETCD}"),
        *("--advertise-client-urls", f"http://{ETCD}"),
        # A cluster for tests doesn't need to survive a power failure.
        "--unsafe-no-fsync",
    ]
    scheduler = [KUBE, "scheduler", *_own_kubeconfig("scheduler")]
    storage = [KUBE, "storage", f"{CONFIG}/storage.kubeconfig", VOLUMES]
    return [
        Component("etcd", ["etcd", *etcd]),
        Component("apiserver", [KUBE, "apiserver", *_apiserver(node)], after=ETCD),
        *workers,
        Component("controller-manager", [KUBE, "controller-manager", *_controllers()], after=api),
        Component("scheduler", scheduler, after=api),
        Component("dns", [KUBE, "dns", "-conf", f"{CONFIG}/Corefile"], after=api),
        Component("storage", storage, after=api),
    ]


def boot_file(
    cluster: ClusterLayout, node: NodeLayout, lower: str, programs: str
) -> dict[str, object]:
    """Return the configuration of the node's init process: its mounts and components.

    `lower` is the shared root file system, and `programs` is the folder of built binaries.
    """
    binds = {
        CONFIG: node.config,
        LOGS: node.logs,
        PROGRAMS: programs,
        VOLUMES: cluster.volumes,
        # Containers cannot have an overlay on top of the node's overlay.
        "/var/lib/containerd": node.folder / "containerd",
        "/var/lib/kubelet": node.folder / "kubelet",
        "/var/lib/etcd": node.folder / "etcd",
    }
    return {
        "root": {
            "lower": lower,
            "upper": str(node.folder / "upper"),
            "work": str(node.folder / "work"),
            "target": str(node.folder / "root"),
        },
        "mounts": [{"source": str(source), "target": target} for target, source in binds.items()],
        "logs": LOGS,
        "forward": cluster.api if node.control_plane else "",
        "components": [asdict(component) for component in components(cluster, node)],
    }


def _apiserver(node: NodeLayout) -> list[str]:
    return [
        *("--etcd-servers", f"http://{ETCD}"),
        *("--bind-address", node.address),
        *("--advertise-address", node.address),
        *("--secure-port", str(API_PORT)),
        *("--tls-cert-file", f"{PKI}/apiserver.crt"),
        *("--tls-private-key-file", f"{PKI}/apiserver.key"),
        *("--client-ca-file", f"{PKI}/ca.crt"),
        *("--authorization-mode", "Node,RBAC"),
        *("--enable-admission-plugins", "NodeRestriction"),
        *("--admission-control-config-file", f"{CONFIG}/admission.yaml"),
        *("--feature-gates", "ManifestBasedAdmissionControlConfig=true"),  # default from 1.37
        *("--service-cluster-ip-range", SERVICES),
        *("--service-account-issuer", "https://kubernetes.default.svc"),
        *("--service-account-key-file", f"{PKI}/service-account.pub"),
        *("--service-account-signing-key-file", f"{PKI}/service-account.key"),
        # For logs and exec: node names don't resolve.
        *("--kubelet-preferred-address-types", "InternalIP"),
        *("--kubelet-certificate-authority", f"{PKI}/ca.crt"),
        *("--kubelet-client-certificate", f"{PKI}/apiserver-kubelet.crt"),
        *("--kubelet-client-key", f"{PKI}/apiserver-kubelet.key"),
        # Metrics APIs and the like are served by pods that trust this certificate.
        *("--proxy-client-cert-file", f"{PKI}/front-proxy.crt"),
        *("--proxy-client-key-file", f"{PKI}/front-proxy.key"),
        *("--requestheader-client-ca-file", f"{PKI}/front-proxy-ca.crt"),
        *("--requestheader-allowed-names", "front-proxy-client"),
        *("--requestheader-username-headers", "X-Remote-User"),
        *("--requestheader-group-headers", "X-Remote-Group"),
        *("--requestheader-extra-headers-prefix", "X-Remote-Extra-"),
        "--enable-aggregator-routing",
    ]


def _controllers() -> list[str]:
    return [
        *_own_kubeconfig("controller-manager"),
        *("--root-ca-file", f"{PKI}/ca.crt"),
        *("--service-account-private-key-file", f"{PKI}/service-account.key"),
        "--use-service-account-credentials",
        # The default of 15 s makes experiments with autoscalers slow.
        *("--horizontal-pod-autoscaler-sync-period", "5s"),
    ]


def _own_kubeconfig(name: str) -> list[str]:
    file = f"{CONFIG}/{name}.kubeconfig"
    return [
        *("--kubeconfig", file),
        *("--authentication-kubeconfig", file),
        *("--authorization-kubeconfig", file),
        "--leader-elect=false",
    ]
