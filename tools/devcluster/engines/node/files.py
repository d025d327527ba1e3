"""The configuration files of a node's components."""

import json
from collections.abc import Mapping
from typing import Any

import yaml

from devcluster.engines.node.layout import DOMAIN, ClusterLayout, NodeLayout

CONFIG = "/etc/kubernetes"
LOGS = "/var/log/node"
VOLUMES = "/var/lib/volumes"  # also in host-policy.yaml
PAUSE_IMAGE = "registry.k8s.io/pause:3.10"
CONTAINERD = "/run/containerd/containerd.sock"


def config_files(cluster: ClusterLayout, node: NodeLayout) -> Mapping[str, str]:
    """Return the text of each file in CONFIG, except the kubeconfigs."""
    files = {
        "kubelet.yaml": yaml.safe_dump(kubelet(cluster, node)),
        "proxy.yaml": yaml.safe_dump(proxy(node)),
        "containerd.toml": containerd(),
        "cni/10-pods.conflist": json.dumps(pod_network(node)),
    }
    if node.control_plane:
        files["Corefile"] = corefile(node)
        files["admission.yaml"] = yaml.safe_dump(admission())
    return files


def kubelet(cluster: ClusterLayout, node: NodeLayout) -> dict[str, Any]:
    """Return the kubelet's configuration."""
    return {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "authentication": {
            "anonymous": {"enabled": False},
            "webhook": {"enabled": True},
            "x509": {"clientCAFile": f"{CONFIG}/pki/ca.crt"},
        },
        "authorization": {"mode": "Webhook"},
        "tlsCertFile": f"{CONFIG}/pki/{node.name}-serving.crt",
        "tlsPrivateKeyFile": f"{CONFIG}/pki/{node.name}-serving.key",
        "containerRuntimeEndpoint": f"unix://{CONTAINERD}",
        "clusterDNS": [cluster.node(1).address],
        "clusterDomain": DOMAIN,
        "resolvConf": "/etc/resolv.conf",
        "cgroupDriver": "cgroupfs",
        "cgroupRoot": f"/{node.namespace}",
        "failCgroupV1": False,
        "failSwapOn": False,
        # Without a registry, a deleted image can't come back. So turn off image garbage collection,
        # and disk eviction, which also deletes images.
        "imageGCHighThresholdPercent": 100,
        "evictionHard": {"memory.available": "50Mi"},
        # How soon a pod sees a changed Secret. The default is a minute.
        "syncFrequency": "10s",
    }


def admission() -> dict[str, Any]:
    """Return the admission settings, which make PodSecurity "restricted" the default level."""
    defaults = {"enforce": "restricted", "enforce-version": "latest"}
    pod_security = {
        "apiVersion": "pod-security.admission.config.k8s.io/v1",
        "kind": "PodSecurityConfiguration",
        "defaults": defaults,
    }
    return {
        "apiVersion": "apiserver.config.k8s.io/v1",
        "kind": "AdmissionConfiguration",
        "plugins": [{"name": "PodSecurity", "configuration": pod_security}],
    }


def proxy(node: NodeLayout) -> dict[str, Any]:
    """Return kube-proxy's configuration."""
    return {
        "apiVersion": "kubeproxy.config.k8s.io/v1alpha1",
        "kind": "KubeProxyConfiguration",
        "mode": "iptables",
        "clientConnection": {"kubeconfig": f"{CONFIG}/proxy.kubeconfig"},
        "hostnameOverride": node.name,
        # Leave the host's connection-tracking limits alone.
        "conntrack": {"maxPerCore": 0, "tcpCloseWaitTimeout": "0s", "tcpEstablishedTimeout": "0s"},
    }


def pod_network(node: NodeLayout) -> dict[str, Any]:
    """Return the CNI configuration: a veth pair from each pod to its node.

    All traffic then passes kube-proxy's rules. With a bridge, that would need a host-wide setting.
    There is no plugin for host ports, which PodSecurity `restricted` refuses.
    """
    addresses = {"type": "host-local", "subnet": node.pods, "routes": [{"dst": "0.0.0.0/0"}]}
    return {
        "cniVersion": "1.0.0",
        "name": "pods",
        "plugins": [{"type": "ptp", "ipam": addresses}],
    }


def containerd() -> str:
    """Return containerd's configuration.

    restrict_oom_score_adj: where this machine denies CAP_SYS_RESOURCE, runc can't lower an OOM
    score, and would fail with "can't get final child's PID from pipe".
    no_sync: containerd's state is deleted when the node stops, so it needn't reach the disk.
    use_internal_loopback: otherwise containerd runs the CNI loopback plugin twice for each pod.
    """
    return f"""\
version = 3
[grpc]
  address = "{CONTAINERD}"
[plugins.'io.containerd.metadata.v1.bolt']
  no_sync = true
[plugins.'io.containerd.cri.v1.images'.pinned_images]
  sandbox = "{PAUSE_IMAGE}"
[plugins.'io.containerd.cri.v1.runtime']
  restrict_oom_score_adj = true
[plugins.'io.containerd.cri.v1.runtime'.cni]
  bin_dirs = ["/usr/lib/cni"]
  use_internal_loopback = true
  conf_dir = "{CONFIG}/cni"
"""


def corefile(node: NodeLayout) -> str:
    """Return CoreDNS's configuration: the cluster's own names and no others."""
    return f"""\
.:53 {{
  bind {node.address}
  errors
  kubernetes {DOMAIN} in-addr.arpa {{
    kubeconfig {CONFIG}/dns.kubeconfig
    pods insecure
  }}
  cache 5
}}
"""
