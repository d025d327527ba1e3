"""Every object uses an API that the target Kubernetes version serves.

A removed API fails the install. After a cluster upgrade it also blocks the next Helm upgrade,
because Helm can't read the stored release. An API that a later version removes is a warning.

Versions come from the installed schemas, and custom resources are skipped.
`.Capabilities.APIVersions` includes kinds here, as on a real cluster, whereas `helm template` lists
only groups and versions.
"""

from collections.abc import Iterator
from dataclasses import replace

from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.chart.rendering.render import render
from chartproof.errors import ChartproofError, nearest
from chartproof.kubernetes.schemas import (
    Schemas,
    Version,
    format_version,
    group_of,
    schemas_for,
    schemas_of,
    version_of,
    versions,
)
from chartproof.lint.findings import Finding, Severity

SEVERITIES = (Severity.ERROR, Severity.WARNING)

# The version that removed each group's beta APIs. Our schemas don't go back that far. Source:
# kubernetes.io/docs/reference/using-api/deprecation-guide
_BETA_REMOVED_IN = {
    "apps": (1, 16),
    **dict.fromkeys(
        ("autoscaling", "batch", "discovery.k8s.io", "events.k8s.io", "node.k8s.io", "policy"),
        (1, 25),
    ),
}
_OTHER_BETAS_REMOVED_IN = (1, 22)


def check(release: Release) -> Iterator[Finding]:
    """Find unknown APIs, removed ones, and those that a later version removes."""
    found = list(_check_apis(release))
    if not found:
        return

    # The chart may choose another API once it sees a real cluster's capabilities.
    try:
        on_cluster = render(release.chart, release.values, _with_all_apis(release))
    except ChartproofError:
        yield from found
        return

    cluster_findings = set(_check_apis(on_cluster))
    yield from (finding for finding in found if finding in cluster_findings)


def _with_all_apis(release: Release) -> RenderOptions:
    """Return options that list every served API and kind, as on a real cluster."""
    current = schemas_of(release)
    served = (api for version, kind in current.kinds for api in (version, f"{version}/{kind}"))
    apis = dict.fromkeys((*release.options.api_versions, *served))
    return replace(release.options, api_versions=tuple(apis))


def _check_apis(release: Release) -> Iterator[Finding]:
    current = schemas_of(release)
    for manifest in release.manifests:
        api = manifest.api_version, manifest.kind
        if not all(api):
            missing = "apiVersion" if manifest.kind else "kind"
            yield Finding.at(manifest, ("metadata",), f"the object has no {missing}")
            continue
        if not current.is_built_in(manifest.api_version):
            continue
        if _is_older_beta(manifest.api_version, release):
            continue

        if api not in current.kinds:
            yield _not_served(manifest, current, min(version_of(release), current.version))
        elif removal := _find_removal(api, current):
            yield Finding.at(
                manifest,
                ("apiVersion",),
                f"Kubernetes {format_version(removal.version)} no longer has {api[0]} {api[1]}, "
                f"{_alternative(manifest.kind, removal)}",
                severity=Severity.WARNING,
            )


def _is_older_beta(api_version: str, release: Release) -> bool:
    """Return whether the target Kubernetes is so old that it may still serve this beta API.

    Our schemas don't go back that far, so the API can't be checked.
    """
    removed_in = _BETA_REMOVED_IN.get(group_of(api_version), _OTHER_BETAS_REMOVED_IN)
    return "beta" in api_version and version_of(release) < removed_in


def _find_removal(api: tuple[str, str], current: Schemas) -> Schemas | None:
    """Return the schemas of the version that removes an API, or None."""
    if current.version == versions()[-1] or api in schemas_for(versions()[-1]).kinds:
        return None
    later = (schemas_for(version) for version in versions() if version > current.version)
    return next(schemas for schemas in later if api not in schemas.kinds)


def _not_served(manifest: Manifest, current: Schemas, version: Version) -> Finding:
    kinds = {kind for api_version, kind in current.kinds if api_version == manifest.api_version}
    return Finding.at(
        manifest,
        ("apiVersion",),
        f"Kubernetes {format_version(version)} has no {manifest.api_version} {manifest.kind}, "
        f"{_alternative(manifest.kind, current)}",
        hint=nearest(manifest.kind, kinds),
    )


def _alternative(kind: str, schemas: Schemas) -> str:
    known = schemas.api_versions_of(kind)
    return f"it has {' and '.join(known)}" if known else "and no other API of that kind"
