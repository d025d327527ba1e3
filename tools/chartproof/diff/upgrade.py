"""Renders one case as an install of the old chart and an upgrade to the new one."""

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from chartproof.chart.cases import Case, Mask
from chartproof.chart.chart import Chart
from chartproof.chart.manifest import Manifest
from chartproof.chart.masks import masked
from chartproof.chart.nondeterminism import random_values, rendered_earlier
from chartproof.chart.release import Release
from chartproof.chart.render import render
from chartproof.diff.pairing import Pairing, Resource, pair, with_string_data_merged
from chartproof.errors import ChartproofError


@dataclass(frozen=True)
class Upgrade:
    """Both releases of a case, with `masks` for their random fields.

    `repeated` is the old chart rendered as an upgrade, because some hooks only appear then.
    """

    case: Case
    old: Release
    new: Release
    repeated: Release
    masks: tuple[Mask, ...] = ()

    @cached_property
    def objects(self) -> Pairing:
        """The paired objects, without hooks."""
        return self._paired(self.old, are_hooks=False)

    @cached_property
    def hooks(self) -> Pairing:
        """The paired hooks."""
        return self._paired(self.repeated, are_hooks=True)

    @cached_property
    def old_bodies(self) -> list[Mapping[str, Any]]:
        """The manifests of the old release, masked."""
        return self.bodies(self.old)

    @cached_property
    def new_bodies(self) -> list[Mapping[str, Any]]:
        """The manifests of the new release, masked."""
        return self.bodies(self.new)

    def bodies(self, release: Release) -> list[Mapping[str, Any]]:
        """Return a release's manifests with their random fields masked."""
        return [masked(manifest, self.masks) for manifest in release.manifests]

    def _paired(self, before: Release, *, are_hooks: bool) -> Pairing:
        old, new = (
            [Resource(it, self.masks) for it in side.manifests if it.is_hook is are_hooks]
            for side in (before, self.new)
        )
        return pair(old, new, may_be_renamed=not are_hooks)


def upgrade(before: Release, new: Chart, case: Case) -> Upgrade:
    """Render a case as an upgrade from `before`. Raises the same errors as `render`.

    `lookup` finds the old release's objects. Both charts render twice, to detect random fields.
    """
    # The install is in the past, so a name made from `now` differs in the upgrade.
    today, before = before, rendered_earlier(before)
    objects = case.options.objects
    if _looks_up(new) or _looks_up(before.chart):
        objects = (*objects, *_in_cluster(before))
    options = replace(case.options, is_upgrade=True, revision=2, objects=objects)
    after = render(new, case.values, options)
    after.parse()
    masks = list(case.masks)
    masks += random_values(before, today, masks)
    masks += random_values(after, rendered_earlier(after), masks)
    repeated = before
    if any(manifest.is_hook for manifest in before.manifests):
        with suppress(ChartproofError):  # Don't blame the new chart for the old one's errors.
            repeated = render(today.chart, case.values, options)
            repeated.parse()
    return Upgrade(case, before, after, repeated, tuple(masks))


def installed(old: Chart, case: Case) -> Release:
    """Render a case as an install. Raises the same errors as `render`."""
    release = render(old, case.values, replace(case.options, is_upgrade=False))
    release.parse()
    return release


def _looks_up(chart: Chart) -> bool:
    return any("lookup" in text for text in chart.templates.values())


def _in_cluster(release: Release) -> Sequence[str]:
    """Return the release's objects as JSON, for `lookup`."""
    kept = [_as_held(manifest) for manifest in release.manifests if not manifest.is_hook]
    return [json.dumps(body) for body in kept if body.get("apiVersion") and body.get("metadata")]


def _as_held(manifest: Manifest) -> dict[str, Any]:
    """Return an object as the API server would."""
    metadata = {"namespace": manifest.namespace, **manifest.metadata}
    return {**with_string_data_merged(manifest.body), "metadata": metadata}
