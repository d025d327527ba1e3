"""Init containers and regular containers have different names.

`kubectl logs -c`, metrics and pod status identify a container by name alone, so the API server
rejects a pod that reuses one. The workload then has no pods. Duplicates within one list are
reported by item-is-listed-once.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.pods import pods
from chartproof.lint.findings import Finding
from chartproof.paths import each


def check(release: Release) -> Iterator[Finding]:
    """Find init containers that reuse a container's name."""
    for pod in pods(release):
        body = pod.owner.body
        taken = [container.get("name") for _, container in each(body, *pod.spec, "containers")]
        for at, container in each(body, *pod.spec, "initContainers"):
            name = container.get("name")
            if name and name in taken:
                message = f"the pod already has a container named {name!r}"
                yield Finding.at(pod.owner, (*at, "name"), message)
