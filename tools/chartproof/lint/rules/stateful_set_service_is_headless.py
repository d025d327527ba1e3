"""A StatefulSet's Service is headless and selects its pods.

`serviceName` gives each pod a DNS name, `pod-0.service.namespace.svc`, which cluster members use to
find each other. These names exist only if `clusterIP` is None and the selector matches. This is a
warning if there are several pods or the release uses such a name, and a note otherwise.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.pods import pods
from chartproof.kubernetes.services import is_headless, needs_pod_dns
from chartproof.lint.findings import Finding, Severity
from chartproof.paths import dig, fields

SEVERITIES = (Severity.WARNING, Severity.NOTE)

_FIELD = ("spec", "serviceName")


def check(release: Release) -> Iterator[Finding]:
    """Find StatefulSets whose Service gives the pods no DNS names."""
    services = {
        (service.namespace, service.name): service for service in release.of_kind("Service")
    }
    for pod in pods(release):
        owner = pod.owner
        service = services.get((owner.namespace, str(dig(owner.body, *_FIELD))))
        if owner.kind != "StatefulSet" or service is None:
            continue

        selector = fields(service.body, "spec", "selector")
        if not is_headless(service):
            problem = "is not headless (clusterIP: None)"
        elif missed := pod.lacks(selector):
            problem = f"requires {missed[0]}={selector[missed[0]]}, which the pods do not have"
        else:
            continue

        yield Finding.at(
            owner,
            _FIELD,
            f"Service {service.name} {problem}: the pods get no DNS names",
            severity=Severity.WARNING if needs_pod_dns(release, owner) else Severity.NOTE,
        )
