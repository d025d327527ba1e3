"""Gateway API routes refer to a listener that their Gateway has.

If `sectionName` or `port` matches no listener, the route doesn't attach: its status is
`NoMatchingParent` and requests get a 404. Missing Gateways are reported by
reference-names-an-object.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.references import find, references
from chartproof.lint.findings import Finding
from chartproof.paths import dig, each


def check(release: Release) -> Iterator[Finding]:
    """Find routes that refer to a missing listener."""
    for reference in references(release):
        if reference.kind != "Gateway" or "parentRefs" not in reference.path:
            continue
        gateway = find(release, reference)
        if gateway is None:
            continue

        listeners = [listener for _, listener in each(gateway.body, "spec", "listeners")]
        for field, listener_field in (("sectionName", "name"), ("port", "port")):
            path = (*reference.path[:-1], field)
            requested = dig(reference.manifest.body, *path)
            available = [listener.get(listener_field) for listener in listeners]
            if requested is not None and requested not in available:
                known = [str(value) for value in available if value is not None]
                yield Finding.at(
                    reference.manifest,
                    path,
                    f"Gateway {gateway.name} has no listener with {listener_field} {requested!r}, "
                    f"it has {', '.join(known) or 'none'}",
                    hint=nearest(str(requested), known),
                )
