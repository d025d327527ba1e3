"""NetworkPolicy ports match ports on the selected pods.

Policies apply to the pod's port, not the Service's. If a Service forwards 80 to 8080, allowing 80
lets nobody in.

An unknown port name is an error, or a warning if another port listed with it matches. An undeclared
port number can still work, so it is a warning, unless it appears in an argument, variable or config
file. `egress` ports are checked if the destination pods are in the release.
"""

from collections.abc import Iterator
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.pods import Pod, pods_in
from chartproof.kubernetes.ports import format_port, is_configured
from chartproof.kubernetes.selectors import policy_pods, selects
from chartproof.lint.findings import Finding, Severity
from chartproof.paths import FieldPath, each, fields

SEVERITIES = (Severity.ERROR, Severity.WARNING)


def check(release: Release) -> Iterator[Finding]:
    """Find ports that the pods behind a policy do not declare."""
    for policy in release.of_kind("NetworkPolicy"):
        for at, _ in each(policy.body, "spec", "ingress"):
            yield from _check_rule(release, policy, at, policy_pods(release, policy))
        for at, rule in each(policy.body, "spec", "egress"):
            yield from _check_rule(release, policy, at, _destinations(release, policy, rule))


def _destinations(release: Release, policy: Manifest, rule: dict[str, Any]) -> list[Pod]:
    """Return the pods that an egress rule allows, or [] if it may allow others too."""
    peers = [peer for _, peer in each(rule, "to")]
    if any(set(peer) != {"podSelector"} for peer in peers):
        return []

    selectors = [fields(peer, "podSelector") for peer in peers]
    local_pods = pods_in(release, policy.namespace)
    return [pod for pod in local_pods if any(selects(selector, pod) for selector in selectors)]


def _check_rule(
    release: Release, policy: Manifest, rule: FieldPath, targets: list[Pod]
) -> Iterator[Finding]:
    if not targets or not all(list(pod.ports()) for pod in targets):
        return

    declared = [port for pod in targets for port in pod.ports()]
    names = [str(port["name"]) for port in declared if "name" in port]
    numbers = [port.get("containerPort") for port in declared]
    ports = list(each(policy.body, *rule, "ports"))
    undeclared = [
        (at, allowed) for at, allowed in ports if not _is_declared(allowed, names, numbers)
    ]

    for at, allowed in undeclared:
        port = allowed["port"]
        blocks_everything = isinstance(port, str) and len(undeclared) == len(ports)
        if not (isinstance(port, int) and is_configured(release, port, "containerport")):
            yield Finding.at(
                policy,
                (*at, "port"),
                f"no container of the selected pods declares port {port!r}, "
                f"they declare {', '.join(map(format_port, declared))}",
                hint=nearest(str(port), names),
                severity=Severity.ERROR if blocks_everything else Severity.WARNING,
            )


def _is_declared(allowed: dict[str, Any], names: list[str], numbers: list[Any]) -> bool:
    port, last = allowed.get("port"), allowed.get("endPort")
    if isinstance(port, int) and isinstance(last, int):
        return any(isinstance(number, int) and port <= number <= last for number in numbers)
    return port is None or port in names or port in numbers
