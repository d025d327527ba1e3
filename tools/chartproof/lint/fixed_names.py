"""Telling a fixed name, such as `license`, from one that a chart builds from the release's name.

Only the chart can be expected to create an object that is named after its release. A user or
another release may create an object with a fixed name.
"""

from dataclasses import replace

from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.release import Release, cached_per_release
from chartproof.chart.rendering.render import render
from chartproof.chart.values import with_values
from chartproof.errors import ChartproofError
from chartproof.kubernetes.references import references
from chartproof.paths import FieldPath, leaves

_OVERRIDES = ("nameOverride", "fullnameOverride")
_OTHER_NAME = "renamed"


def is_fixed_name(release: Release, name: str) -> bool:
    """Return whether a referenced name stays the same if the release gets another name."""
    if RenderOptions.release in name:
        return False

    own_names = (release.options.release, *_name_overrides(release).values())
    if not any(own in name for own in own_names):
        return True

    # It may be chance, as with the Secret `shop-license` in a release that is called `shop`.
    return name in _referenced_after_renaming(release)


def _name_overrides(release: Release) -> dict[FieldPath, str]:
    """Return the values that name the objects of the chart and its subcharts, by path."""
    return {
        path: value
        for path, value in leaves(release.all_values)
        if isinstance(value, str) and value and path[-1] in _OVERRIDES
        if all(isinstance(key, str) for key in path)  # An item of a list can't be overridden alone.
    }


@cached_per_release
def _referenced_after_renaming(release: Release) -> list[str]:
    """Return the names that the release refers to once it is renamed, or [] if that fails."""
    values = with_values(release.values, ((path, _OTHER_NAME) for path in _name_overrides(release)))
    options = replace(release.options, release=_OTHER_NAME)
    try:
        renamed = render(release.chart.without_schema, values, options)
        return [reference.name for reference in references(renamed)]
    except ChartproofError:
        return []
