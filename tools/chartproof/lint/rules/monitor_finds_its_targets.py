"""ServiceMonitors and PodMonitors match a target and port in the release.

A monitor that matches nothing produces no error and no metrics. A ServiceMonitor matches the
Service's labels, not its pods' labels, and refers to the port by name, not number. The rule skips
monitors that watch Kubernetes itself, only other namespaces, or what an operator creates.

A PodMonitor gets only a warning if the chart renders no pod at all.
"""

from collections.abc import Iterator, Sequence

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.generated import operator_resource_for
from chartproof.kubernetes.monitors import ENDPOINTS, Target, selected_targets, watches_any_target
from chartproof.kubernetes.pods import pods
from chartproof.kubernetes.scope import SYSTEM_NAMESPACES, selects_cluster_component
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.nearest_pods import missing_pods_severity
from chartproof.paths import dig, each, fields, leaves

SEVERITIES = (Severity.ERROR, Severity.WARNING)


def check(release: Release) -> Iterator[Finding]:
    """Find monitors that match no target or port."""
    for monitor in release.of_kind(*ENDPOINTS):
        namespace_selector = fields(monitor.body, "spec", "namespaceSelector")
        if any(str(named) in SYSTEM_NAMESPACES for _, named in leaves(namespace_selector)):
            continue

        targets = selected_targets(release, monitor)
        target_kind = monitor.kind.removesuffix("Monitor")
        if targets:
            yield from _check_ports(monitor, targets)
        elif _has_unrendered_targets(release, monitor):
            continue
        elif not namespace_selector or watches_any_target(release, monitor):
            is_for_pods = target_kind == "Pod"
            yield Finding.at(
                monitor,
                ("spec", "selector"),
                f"no {target_kind} of the release has the labels it selects",
                severity=missing_pods_severity(release, monitor) if is_for_pods else Severity.ERROR,
            )


def _has_unrendered_targets(release: Release, monitor: Manifest) -> bool:
    labels = fields(monitor.body, "spec", "selector", "matchLabels")
    # Only labels that the chart's own pods lack suggest that an operator creates the targets.
    own = {key for pod in pods(release) for key in pod.labels}
    names = (str(value) for key, value in labels.items() if key not in own)

    is_operated = any(operator_resource_for(release, name) for name in names)
    return is_operated or selects_cluster_component(labels)


def _check_ports(monitor: Manifest, targets: Sequence[Target]) -> Iterator[Finding]:
    for at, endpoint in each(monitor.body, "spec", ENDPOINTS[monitor.kind]):
        field = "port" if "port" in endpoint else "targetPort"
        port_name = dig(endpoint, field)
        available = [
            port
            for target in targets
            for port in (target.ports if field == "port" else target.pod_ports)
            if port is not None
        ]
        if port_name is not None and port_name not in available:
            yield Finding.at(
                monitor,
                (*at, field),
                f"no selected target has port {port_name!r}, "
                f"available: {', '.join(map(str, available)) or 'no named ports'}",
                hint=nearest(str(port_name), map(str, available)),
            )
