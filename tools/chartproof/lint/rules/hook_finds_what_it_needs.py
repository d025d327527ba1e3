"""A pod's dependencies exist before Helm starts it, including in hooks.

Pre-install hooks run before regular objects are created, so a hook Job that needs a regular
ConfigMap or ServiceAccount hangs until Helm times out.

Make each dependency a hook too. Use the same event with a lower weight (or the same weight and an
earlier name), or an earlier event without deleting it. This includes a ServiceAccount's bindings
and roles. Post-delete hooks can't use the release's objects, and regular workloads can't depend on
later hooks.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release, indexed_per_release
from chartproof.kubernetes.hooks import events, unavailable_reason
from chartproof.kubernetes.pods import pods
from chartproof.kubernetes.references import Reference, Target, find, references
from chartproof.lint.findings import Finding


def check(release: Release) -> Iterator[Finding]:
    """Find pods whose dependencies are created too late or deleted too early."""
    if not release.hooks:
        return

    owners = {id(pod.owner) for pod in pods(release)}
    reported = set()

    for reference in references(release):
        manifest = reference.manifest
        if id(manifest) not in owners or reference.optional:
            continue
        for needed in _dependencies(release, reference):
            for event in sorted(events(manifest)):
                key = (id(manifest), id(needed), event)
                reason = unavailable_reason(needed, manifest, event)
                if reason and key not in reported:
                    reported.add(key)
                    message = f"it needs {needed.kind} {needed.name} at {event}, but {reason}"
                    yield Finding.at(manifest, reference.path, message)


def _dependencies(release: Release, reference: Reference) -> Iterator[Manifest]:
    """Yield a reference's target and, for a ServiceAccount, its bindings and roles."""
    if needed := find(release, reference):
        yield needed
    if reference.kind != "ServiceAccount":
        return

    for binding in _bindings_of(release, reference.target):
        yield binding
        yield from _roles_of(release, binding)


@indexed_per_release
def _bindings_of(release: Release) -> Iterator[tuple[Target, Manifest]]:
    return ((it.target, it.manifest) for it in references(release) if "subjects" in it.path)


@indexed_per_release
def _roles_of(release: Release) -> Iterator[tuple[Manifest, Manifest]]:
    for reference in references(release):
        if "roleRef" in reference.path and (role := find(release, reference)):
            yield reference.manifest, role
