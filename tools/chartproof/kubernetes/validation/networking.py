"""Checks of Services, Ingresses and NetworkPolicies (pkg/apis/{core,networking}/validation)."""

from collections.abc import Iterator

from chartproof.kubernetes.schemas import Violation
from chartproof.kubernetes.validation.checks import (
    DNS_SUBDOMAIN,
    IP,
    dns_label,
    dns_subdomain,
    exactly_one,
    forbidden,
    label_values,
    matches,
    not_above,
    not_empty,
    one_of,
    port,
    port_name,
    port_or_name,
    required,
    when,
)
from chartproof.kubernetes.validation.nodes import Checks, Node
from chartproof.kubernetes.validation.pods import PROTOCOL
from chartproof.paths import each, fields

_CLASS_ANNOTATION = "kubernetes.io/ingress.class"
_HOST = rf"(\*\.)?{DNS_SUBDOMAIN}"
_RULE_HOST = rf"(?!(\d+\.){{3}}\d+\Z){_HOST}"
_HOST_NAME = "a DNS name in lower case, without scheme, port or path"
_CIDR = rf"{IP}/\d+"


def _has_ports(node: Node) -> Iterator[Violation]:
    is_headless = node.get("clusterIP") == "None" or node.get("clusterIPs") == ["None"]
    if not (is_headless or node.get("type") == "ExternalName" or node.has("ports")):
        problem = "is empty; only a headless or ExternalName Service needs none"
        yield node.violation("ports", problem)


def _has_no_node_ports(node: Node) -> Iterator[Violation]:
    for path, declared in each(node.value, "ports"):
        if declared.get("nodePort"):
            problem = "nodePort is not allowed with type: ClusterIP; remove it or change the type"
            yield Violation((*node.path, *path, "nodePort"), problem)


def _node_ports_differ(node: Node) -> Iterator[Violation]:
    seen = []
    for path, declared in each(node.value, "ports"):
        number = declared.get("nodePort")
        key = number, declared.get("protocol") or "TCP"
        if number and key in seen:
            problem = f"another port has nodePort {number} too"
            yield Violation((*node.path, *path, "nodePort"), problem)
        seen.append(key)


def _has_one_class(node: Node) -> Iterator[Violation]:
    annotated = fields(node.value, "metadata", "annotations").get(_CLASS_ANNOTATION)
    named = node.get("spec.ingressClassName")
    if annotated and named and annotated != named:
        problem = f"differs from the annotation {_CLASS_ANNOTATION}; remove the annotation"
        yield node.violation("spec.ingressClassName", problem)


def _is_not_headless(node: Node) -> Iterator[Violation]:
    if node.get("clusterIP") == "None":
        yield node.violation("clusterIP", f"is None, which type: {node.get('type')} doesn't allow")


def _has_rules_or_default(node: Node) -> Iterator[Violation]:
    if not (node.has("rules") or node.has("defaultBackend")):
        yield node.violation("rules", "is empty, and there is no defaultBackend; add one of them")


def _backend_has_one_port(node: Node) -> Iterator[Violation]:
    if bool(node.get("port.name")) == bool(node.get("port.number")):
        yield node.violation("port", "needs either name or number")


def _peer_has_one_form(node: Node) -> Iterator[Violation]:
    has_selector = node.has("podSelector") or node.has("namespaceSelector")
    if has_selector == node.has("ipBlock"):
        yield node.violation("", "needs either ipBlock, or podSelector and namespaceSelector")


_ONLY_FOR_LOAD_BALANCERS = "without type: LoadBalancer"

CHECKS: Checks = {
    "core.ServiceSpec": [
        one_of("type", "ClusterIP", "NodePort", "LoadBalancer", "ExternalName"),
        one_of("sessionAffinity", "None", "ClientIP"),
        one_of("externalTrafficPolicy", "Cluster", "Local"),
        one_of("internalTrafficPolicy", "Cluster", "Local"),
        one_of("ipFamilyPolicy", "SingleStack", "PreferDualStack", "RequireDualStack"),
        one_of("ipFamilies", "IPv4", "IPv6"),
        not_empty(
            "loadBalancerClass", "internalTrafficPolicy", "ipFamilyPolicy", "trafficDistribution"
        ),
        matches("clusterIP", f"None|{IP}", "an IP address or None"),
        matches("externalIPs", IP, "an IP address"),
        matches("loadBalancerSourceRanges", rf"\s*{_CIDR}\s*", "a range such as 10.0.0.0/8"),
        label_values("selector"),
        _has_ports,
        _node_ports_differ,
        when(
            "type",
            (None, "ClusterIP"),
            _has_no_node_ports,
            when(
                "externalIPs", (None,), forbidden("externalTrafficPolicy", "with type: ClusterIP")
            ),
        ),
        when("type", ("NodePort", "LoadBalancer"), _is_not_headless),
        when(
            "type",
            (None, "ClusterIP", "NodePort", "ExternalName"),
            forbidden("loadBalancerSourceRanges", _ONLY_FOR_LOAD_BALANCERS),
            forbidden("loadBalancerClass", _ONLY_FOR_LOAD_BALANCERS),
            forbidden("allocateLoadBalancerNodePorts", _ONLY_FOR_LOAD_BALANCERS),
        ),
        when(
            "type",
            ("ExternalName",),
            required("externalName"),
            matches("externalName", rf"{DNS_SUBDOMAIN}\.?", _HOST_NAME),
            forbidden("clusterIP", "with type: ExternalName"),
        ),
    ],
    "core.ServicePort": [
        port("port"),
        port("nodePort", zero_is_unset=True),  # The node port range varies by cluster.
        port_or_name("targetPort", zero_is_unset=True),
        dns_label("name"),
        PROTOCOL,
        not_empty("appProtocol"),
    ],
    "networking.Ingress": [_has_one_class],
    "networking.IngressSpec": [
        _has_rules_or_default,
        dns_subdomain("ingressClassName"),
        not_empty("ingressClassName"),
    ],
    "networking.IngressRule": [matches("host", _RULE_HOST, _HOST_NAME)],
    "networking.IngressTLS": [matches("hosts", _HOST, _HOST_NAME), dns_subdomain("secretName")],
    "networking.HTTPIngressRuleValue": [required("paths")],
    "networking.HTTPIngressPath": [
        required("pathType"),
        one_of("pathType", "Exact", "Prefix", "ImplementationSpecific"),
        when("pathType", ("Exact", "Prefix"), required("path")),
        matches("path", "/.*", "a path that starts with '/'"),
    ],
    "networking.IngressBackend": [exactly_one("service", "resource")],
    "networking.IngressServiceBackend": [
        required("name"),
        dns_label("name"),
        _backend_has_one_port,
        port("port.number", zero_is_unset=True),
        port_name("port.name"),
    ],
    "networking.NetworkPolicySpec": [one_of("policyTypes", "Ingress", "Egress")],
    "networking.NetworkPolicyPort": [
        PROTOCOL,
        port_or_name("port"),
        not_empty("protocol", "port"),
        port("endPort"),
        not_above("port", "endPort"),
    ],
    "networking.NetworkPolicyPeer": [_peer_has_one_form],
    "networking.IPBlock": [
        required("cidr"),
        matches("cidr", _CIDR, "a range such as 10.0.0.0/8"),
        matches("except", _CIDR, "a range such as 10.0.0.0/8"),
    ],
}
