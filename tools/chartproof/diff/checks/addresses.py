"""Finds addresses that stop working after an upgrade."""

from collections.abc import Iterator
from typing import Any

from chartproof.diff.cases.upgrade import Upgrade
from chartproof.diff.change import Change, Level
from chartproof.diff.checks.restarts import WORKLOAD_TEMPLATE
from chartproof.diff.pairing import Pair, Resource
from chartproof.kubernetes.pods import unmatched
from chartproof.paths import dig, each, fields, list_at

_SERVICE_TYPES = ("ClusterIP", "NodePort", "LoadBalancer")
"""Service types, from least to most exposed."""


def find_broken_addresses(upgrade: Upgrade) -> Iterator[Change]:
    """Yield removed ports and hosts, changed Service types, and Services briefly without pods."""
    for pair in upgrade.objects.same:
        if pair.old.kind == "Service":
            yield from _removed_ports(pair)
            yield from _changed_type(pair)
            yield from _selector_mismatch(pair, upgrade)
        if pair.old.kind == "Ingress" or pair.old.kind.endswith("Route"):
            yield from _removed_hosts(pair)


def _removed_ports(pair: Pair) -> Iterator[Change]:
    before, after = _port_set(pair.old), _port_set(pair.new)
    added = sorted(after - before)
    for port in sorted(before - after):
        message = f"no longer exposes {port}"
        if added:
            message += f"; new: {', '.join(added)}"
        yield Change("port-removed", Level.MAJOR, pair.old.label, message, "spec.ports")


def _port_set(service: Resource) -> set[str]:
    """Return a Service's ports, each as `80/TCP`."""
    ports = each(service.body, "spec", "ports")
    return {f"{port.get('port')}/{port.get('protocol') or 'TCP'}" for _, port in ports}


def _changed_type(pair: Pair) -> Iterator[Change]:
    old, new = (str(dig(side.body, "spec", "type") or "ClusterIP") for side in pair)
    if old == new:
        return

    message = f"is {new} instead of {old}"
    are_known = old in _SERVICE_TYPES and new in _SERVICE_TYPES
    if are_known and _SERVICE_TYPES.index(new) > _SERVICE_TYPES.index(old):
        level = Level.MINOR
    else:
        level = Level.MAJOR
        message += ": existing clients may lose access"
    yield Change("service-type-changes", level, pair.old.label, message, "spec.type")


def _selector_mismatch(pair: Pair, upgrade: Upgrade) -> Iterator[Change]:
    """Report a Service whose new selector doesn't match its running pods."""
    old, new = (fields(side.body, "spec", "selector") for side in pair)
    if not old or not new or old == new:
        return

    for workload, _ in upgrade.objects.same:
        if workload.kind not in WORKLOAD_TEMPLATE:
            continue
        labels = fields(workload.body, *WORKLOAD_TEMPLATE[workload.kind], "metadata", "labels")
        missed = unmatched(new, labels)
        if missed and not unmatched(old, labels):
            labels_text = ", ".join(f"{label}={new[label]}" for label in missed)
            yield Change(
                "service-without-pods",
                Level.MINOR,
                pair.old.label,
                f"selects {labels_text}, which the running pods of {workload.label} lack: it has no"
                " endpoints until new pods are ready",
                field="spec.selector",
            )


def _removed_hosts(pair: Pair) -> Iterator[Change]:
    """Yield removed hosts and paths. A rule without a host is reported under the host `*`."""
    before, after = (_routes(side.body) for side in pair)
    for host in sorted(before):
        if host not in after:
            message = f"no longer routes {host}"
            yield Change("host-removed", Level.MAJOR, pair.old.label, message, "spec")
            continue
        for path in sorted(before[host] - after[host]):
            message = f"no longer routes {host}{path}"
            yield Change("path-removed", Level.MAJOR, pair.old.label, message, "spec")


def _routes(body: Any) -> dict[str, set[str]]:
    """Return the paths of an Ingress or a route, by host."""
    hostnames = [str(name) for name in list_at(body, "spec", "hostnames")]
    hosts: dict[str, set[str]] = {name: set() for name in hostnames}
    default_hosts = hostnames or ["*"]

    for _, rule in each(body, "spec", "rules"):
        matches = [path.get("path") for _, path in each(rule, "http", "paths")]
        matches += [dig(match, "path", "value") for _, match in each(rule, "matches")]
        rule_hosts = [str(rule["host"])] if rule.get("host") else default_hosts
        for host in rule_hosts:
            hosts.setdefault(host, set()).update(str(path) for path in matches if path)
    return hosts
