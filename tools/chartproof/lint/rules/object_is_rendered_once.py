"""No object is rendered twice.

Depending on its version, Helm rejects the release or overwrites the first copy. Look for a loop
with a fixed name, or two templates that produce the same name. Hooks for different events don't
count as duplicates. Neither does a hook that `hook-succeeded` deletes before the rest is installed.
"""

from collections.abc import Iterator
from itertools import combinations

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.hooks import events, is_deleted
from chartproof.kubernetes.schemas import group_of
from chartproof.kubernetes.scope import namespace_of
from chartproof.lint.findings import Finding


def check(release: Release) -> Iterator[Finding]:
    """Report each duplicated object once."""
    by_identity: dict[tuple[str, ...], list[Manifest]] = {}
    for manifest in release.manifests:
        group = group_of(manifest.api_version)
        key = (group, manifest.kind, namespace_of(manifest), manifest.name)
        by_identity.setdefault(key, []).append(manifest)

    for manifests in by_identity.values():
        for first, second in combinations(manifests, 2):
            if first.name and _collide(first, second):
                yield Finding.at(
                    second,
                    ("metadata", "name"),
                    f"{second.kind} {second.name} is already rendered by {first.template}",
                )
                break


def _collide(first: Manifest, second: Manifest) -> bool:
    if first.is_hook != second.is_hook:
        return not is_deleted(second)  # `second` is the hook, since a release lists hooks last.
    return bool(events(first) & events(second))
