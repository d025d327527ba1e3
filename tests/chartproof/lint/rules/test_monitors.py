"""Targets of ServiceMonitors and PodMonitors."""

import pytest

from tests.support.findings import found, location_of
from tests.support.inline import found_in

RULE = "monitor-finds-its-targets"


def test_monitor_without_target_or_port_is_reported() -> None:
    findings = found("monitor-finds-its-targets", "monitor-finds-its-targets/bad")
    assert [location_of(finding) for finding in findings] == [
        (34, "ServiceMonitor/labels-of-the-pods", "spec.selector"),
        (49, "ServiceMonitor/port-of-the-pods", "spec.endpoints[0].port"),
        (50, "ServiceMonitor/port-of-the-pods", "spec.endpoints[1].targetPort"),
        (61, "PodMonitor/port-of-the-service", "spec.podMetricsEndpoints[0].port"),
        (69, "PodMonitor/elsewhere", "spec.selector"),
        (87, "PodMonitor/anywhere", "spec.podMetricsEndpoints[0].port"),
        (97, "ServiceMonitor/back-home", "spec.selector"),
    ]
    behind, above = findings[2].message, findings[3].message
    assert behind == "no selected target has port 9090, available: http, 8080, 9000"
    assert above == "no selected target has port 'web', available: http"


RELEASE_SERVICE = """
---
apiVersion: v1
kind: Service
metadata: {name: release-name-web, labels: {app: web}}
spec: {selector: {app: web}, ports: [{name: http, port: 80}]}
"""
SERVICE_MONITOR = """
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  namespaceSelector: {matchNames: NAMES}
  endpoints: [{port: PORT}]
"""


@pytest.mark.parametrize("names", ["[]", "web", "7"])
def test_monitor_without_namespace_selector_watches_own_namespace(names: str) -> None:
    monitor = SERVICE_MONITOR.replace("NAMES", names)
    assert found_in(RULE, RELEASE_SERVICE + monitor.replace("PORT", "http")) == []
    (finding,) = found_in(RULE, RELEASE_SERVICE + monitor.replace("PORT", "web"))
    assert finding.message == "no selected target has port 'web', available: http"


def test_monitor_finding_mentions_unnamed_ports() -> None:
    service = RELEASE_SERVICE.replace("name: http, ", "")
    monitor = SERVICE_MONITOR.replace("NAMES", "[]").replace("PORT", "http")
    (finding,) = found_in(RULE, service + monitor)
    assert finding.message.endswith("available: no named ports")


OTHER_LABEL_SERVICE = """
---
apiVersion: v1
kind: Service
metadata: {name: web, labels: {app: other}}
spec: {ports: [{name: http, port: 80}]}
"""
NAMESPACED_MONITOR = """
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {name: web}
spec: {selector: {matchLabels: {app: web}}, namespaceSelector: {matchNames: NAMES}}
"""


@pytest.mark.parametrize(
    ("names", "count"), [("[elsewhere]", 0), ("[default, elsewhere]", 1), ("[]", 1)]
)
def test_monitor_of_other_namespaces_needs_no_rendered_target(names: str, count: int) -> None:
    found = found_in(
        "monitor-finds-its-targets",
        OTHER_LABEL_SERVICE + NAMESPACED_MONITOR.replace("NAMES", names),
    )
    assert len(found) == count
