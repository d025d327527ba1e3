"""Simulates one case: an install of the old chart, then an upgrade to the new one."""

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Any

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.pinning import Draw, render_pinned
from chartproof.chart.rendering.release import Release
from chartproof.diff.baseline import split_upgrade
from chartproof.diff.pairing import Pairing, Resource, pair_hooks, with_string_data_merged
from chartproof.errors import ChartproofError
from chartproof.kubernetes.hooks import INSTALL, events, is_deleted

_INSTALL_EVENTS = {"pre-install", INSTALL, "post-install"}
UPGRADE_EVENTS = {"pre-upgrade", INSTALL, "post-upgrade"}


@dataclass(frozen=True)
class Upgrade:
    """One case's releases before and after an upgrade, and their paired objects.

    `baseline` is `old`, upgraded to the same chart again. `routine` has the changes to `old` that
    `baseline` and `new` share, and `objects` has the other changes in `new`. `hooks` compares
    `baseline` with `new`, because some hooks are rendered only in an upgrade.
    """

    old: Release
    baseline: Release
    new: Release
    objects: Pairing
    routine: Pairing
    hooks: Pairing


def simulate_install(chart: Chart, case: Case) -> Release:
    """Render a case as an install, with `now` in the past. Raises the same errors as `render`."""
    return render_parsed(chart, case.values, replace(case.options, is_upgrade=False, revision=1))


def simulate_upgrade(
    installed: Release, chart: Chart, case: Case, *, as_install: bool = False
) -> Upgrade:
    """Render a case's values as an upgrade of `installed`. Raises the same errors as `render`."""
    new = render_upgrade(installed, chart, case.values, as_install=as_install)
    baseline = _render_baseline(installed, as_install=as_install)
    routine, objects = split_upgrade(_objects(installed), _objects(baseline), _objects(new))
    hooks = pair_hooks(_hooks(baseline), _hooks(new))
    return Upgrade(installed, baseline, new, objects, routine, hooks)


def compare_installs(old: Release, new: Release) -> Upgrade:
    """Pair the objects of two separate installs, as if one were upgraded to the other."""
    routine, objects = split_upgrade(_objects(old), _objects(old), _objects(new))
    return Upgrade(old, old, new, objects, routine, pair_hooks(_hooks(old), _hooks(new)))


def render_upgrade(
    installed: Release, chart: Chart, values: Mapping[str, Any], *, as_install: bool = False
) -> Release:
    """Render an upgrade of `installed`, in which `lookup` finds the installed objects.

    With `as_install`, the templates see `.Release.IsInstall`, and so skip their upgrade checks.
    Raises the same errors as `render`.
    """
    objects = installed.options.objects
    if _may_look_up(chart) or "lookup" in json.dumps(values):
        objects = (*objects, *_as_stored(installed))
    options = replace(installed.options, is_upgrade=not as_install, revision=2, objects=objects)
    return render_parsed(chart, values, options)


def render_parsed(
    chart: Chart, values: Mapping[str, Any], options: RenderOptions, variant: int = 0
) -> Release:
    """Render and parse a release, with repeatable random values.

    Raises the same errors as `render`.
    """
    is_after_install = options.is_upgrade or options.revision > 1
    release = render_pinned(chart, values, options, Draw(is_after_install, variant))
    release.parse()
    return release


def applied_objects(release: Release) -> list[Manifest]:
    """Return the objects that an install or upgrade leaves in the cluster, including hooks."""
    running = UPGRADE_EVENTS if release.options.is_upgrade else _INSTALL_EVENTS
    return [
        manifest
        for manifest in release.manifests
        if events(manifest) & running and not is_deleted(manifest)
    ]


def _render_baseline(installed: Release, *, as_install: bool) -> Release:
    chart = installed.chart.without_schema  # The install has already validated these values.
    try:
        return render_upgrade(installed, chart, installed.values, as_install=as_install)
    except ChartproofError:  # Don't blame the new chart for the old one's errors.
        return installed


def _objects(release: Release) -> list[Resource]:
    return [
        Resource.from_manifest(manifest) for manifest in release.manifests if not manifest.is_hook
    ]


def _hooks(release: Release) -> list[Resource]:
    return [Resource.from_manifest(manifest) for manifest in release.hooks]


@lru_cache(maxsize=8)
def _may_look_up(chart: Chart) -> bool:
    """Return whether a chart may call `lookup`. Search all files, because `tpl` can run any."""
    return any(b"lookup" in content for content in chart.contents.values())


def _as_stored(release: Release) -> Iterator[str]:
    """Yield the release's objects as JSON, as the API server would return them."""
    for manifest in applied_objects(release):
        if manifest.api_version and manifest.kind and manifest.name:
            metadata = {"namespace": manifest.namespace, **manifest.metadata}
            body = {**with_string_data_merged(manifest.body), "metadata": metadata}
            yield json.dumps(body)
