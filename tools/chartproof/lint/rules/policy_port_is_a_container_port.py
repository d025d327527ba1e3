"""NetworkPolicy ports match ports on the selected pods.

Policies apply to the pod's port, not the Service's. If a Service forwards 80 to 8080, allowing 80
lets nobody in.

An unknown port name is an error, or a warning if another port listed with it matches. An undeclared
port number can still work, so it is a warning, unless it appears in an argument, variable or config
file. `egress` ports are checked if the destination pods are in the release.
"""

from collections.abc import Iterator
from typing import Any

from chartproof.chart.findings import Finding, Severity
from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.pods import Pod, pods
from chartproof.kubernetes.ports import format_port, is_configured
from chartproof.kubernetes.selectors import policy_pods, selects
from chartproof.paths import FieldPath, each, fields

SEVERITIES = (Severity.ERROR, Severity.WARNING)


def check(release: Release) -> Iterator[Finding]:
    """Find ports that the pods behind a policy do not declare."""
    for policy in release.of_kind("NetworkPolicy"):
        near = [pod for pod in pods(release) if pod.owner.namespace == policy.namespace]
        for at, _ in each(policy.body, "spec", "ingress"):
            yield from _check_rule(release, policy, at, policy_pods(release, policy))
        for at, rule in each(policy.body, "spec", "egress"):
            peers = [peer for _, peer in each(rule, "to")]
            if all("podSelector" in peer and len(peer) == 1 for peer in peers):
                selectors = [fields(peer, "podSelector") for peer in peers]
                called = [pod for pod in near if any(selects(it, pod) for it in selectors)]
                yield from _check_rule(release, policy, at, called)


def _check_rule(
    release: Release, policy: Manifest, rule: FieldPath, about: list[Pod]
) -> Iterator[Finding]:
    declared = [port for pod in about for port in pod.ports()]
    if not about or not all(list(pod.ports()) for pod in about):
        return
    names = [str(port["name"]) for port in declared if "name" in port]
    numbers = [port.get("containerPort") for port in declared]
    ports = list(each(policy.body, *rule, "ports"))
    missed = [(at, opened) for at, opened in ports if not _is_there(opened, names, numbers)]
    for at, opened in missed:
        port = opened["port"]
        is_closed = isinstance(port, str) and len(missed) == len(ports)
        if not (isinstance(port, int) and is_configured(release, port, "containerport")):
            yield Finding.at(
                policy,
                (*at, "port"),
                f"no container of the selected pods declares port {port!r}, "
                f"they declare {', '.join(map(format_port, declared))}",
                hint=nearest(str(port), names),
                severity=Severity.ERROR if is_closed else Severity.WARNING,
            )


def _is_there(opened: dict[str, Any], names: list[str], numbers: list[Any]) -> bool:
    port, last = opened.get("port"), opened.get("endPort")
    if isinstance(port, int) and isinstance(last, int):
        return any(isinstance(it, int) and port <= it <= last for it in numbers)
    return port is None or port in names or port in numbers
