"""ServiceMonitors and PodMonitors match a target and port in the release.

A monitor that matches nothing produces no error and no metrics. A ServiceMonitor matches the
Service's labels, not its pods' labels, and refers to the port by name, not number. The rule skips
monitors that watch Kubernetes itself or only other namespaces.
"""

from collections.abc import Iterator, Sequence

from chartproof.chart.findings import Finding
from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.monitors import ENDPOINTS, Target, chosen, in_sight
from chartproof.kubernetes.scope import SYSTEM_NAMESPACES, selects_cluster_component
from chartproof.paths import dig, each, fields, leaves


def check(release: Release) -> Iterator[Finding]:
    """Find monitors that match no target or port."""
    for monitor in release.of_kind(*ENDPOINTS):
        where = fields(monitor.body, "spec", "namespaceSelector")
        if any(str(named) in SYSTEM_NAMESPACES for _, named in leaves(where)):
            continue
        near = in_sight(release, monitor)
        found = chosen(monitor, near)
        what = monitor.kind.removesuffix("Monitor")
        if found:
            yield from _check_ports(monitor, found)
        elif selects_cluster_component(fields(monitor.body, "spec", "selector", "matchLabels")):
            continue
        elif near or not where:
            yield Finding.at(
                monitor, ("spec", "selector"), f"no {what} of the release has the labels it selects"
            )


def _check_ports(monitor: Manifest, found: Sequence[Target]) -> Iterator[Finding]:
    for at, endpoint in each(monitor.body, "spec", ENDPOINTS[monitor.kind]):
        field = "port" if "port" in endpoint else "targetPort"
        wanted = dig(endpoint, field)
        there = [
            port
            for target in found
            for port in (target.ports if field == "port" else target.behind)
            if port is not None
        ]
        if wanted is not None and wanted not in there:
            yield Finding.at(
                monitor,
                (*at, field),
                f"no selected target has port {wanted!r}, "
                f"available: {', '.join(map(str, there)) or 'no named ports'}",
                hint=nearest(str(wanted), map(str, there)),
            )
