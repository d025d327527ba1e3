"""Sets a value to see what a chart does with it, such as a value that values.yaml has lost."""

from collections.abc import Mapping
from dataclasses import replace
from enum import IntEnum
from typing import Any

from chartproof.chart.rendering.release import Release
from chartproof.chart.rendering.render import TemplateError
from chartproof.chart.values import merge, with_value
from chartproof.diff.aliases import aliased_defaults
from chartproof.diff.cases.upgrade import Upgrade, render_parsed
from chartproof.errors import ChartproofError
from chartproof.paths import FieldPath, dig

MAX_TRIAL_CASES = 6
"""How many cases to try a value in. Each costs up to four renders."""
_MARKER = "chartproof-trial"


class Outcome(IntEnum):
    """What the new chart does with a removed value. If cases disagree, the lowest number wins."""

    REFUSED = 1
    READ = 2
    IGNORED = 3
    """The old chart read it, and the new one does not."""
    NEVER_READ = 4


def try_value(upgrade: Upgrade, path: FieldPath, default: Any) -> Outcome:
    """Set a non-default value at `path` in both charts, and classify the effect."""
    other = _other_value(default)
    with_other = _bodies_with(upgrade.new, path, other)
    if with_other is None and refuses(upgrade, path, default):
        return Outcome.REFUSED
    if with_other != _bodies(upgrade.new):
        return Outcome.READ
    if _bodies_with(upgrade.old, path, other) == _bodies(upgrade.old):
        return Outcome.NEVER_READ

    # The old release was rendered as an install, and some values are read only then. Render the new
    # chart as an install too, before calling the value ignored.
    install = replace(upgrade.new, options=upgrade.old.options)
    is_read = _bodies_with(install, path, other) != _bodies_with(install, path, default)
    return Outcome.READ if is_read else Outcome.IGNORED


def refuses(upgrade: Upgrade, path: FieldPath, value: Any) -> bool:
    """Return whether the new chart fails with a value."""
    return _bodies_with(upgrade.new, path, value) is None


def needs_map(release: Release, path: FieldPath) -> bool:
    """Return whether the templates crash unless a value is a map. `path` is as in a `Narrowing`.

    Try the empty value of each other type, since `if` and `with` let those pass most easily.
    """
    defaults, values = aliased_defaults(release.chart), switched_on(release, path)

    def crashes(values: Mapping[str, Any]) -> bool:
        try:
            render_parsed(release.chart.without_schema, values, release.options)
        except ChartproofError as error:
            return isinstance(error, TemplateError)
        return False

    # A null removes a default, so the schema never sees it.
    samples: list[Any] = ["", False, 0, [], *([None] if dig(defaults, *path) is None else [])]
    for step in reversed(path):
        samples = [[it] if step == "[]" else {step: it} for it in samples]
    return not path or (all(crashes(merge(values, it)) for it in samples) and not crashes(values))


def switched_on(release: Release, path: FieldPath) -> Mapping[str, Any]:
    """Return a release's values, with the features that a value belongs to turned on."""
    defaults, values = aliased_defaults(release.chart), release.values
    for switch in ((*path[:depth], "enabled") for depth in range(len(path))):
        if switch != path and dig(defaults, *switch) is False:
            values = with_value(values, switch, value=True)
    return values


def _bodies(release: Release) -> list[Mapping[str, Any]]:
    return [manifest.body for manifest in release.manifests]


def _bodies_with(release: Release, path: FieldPath, value: Any) -> list[Mapping[str, Any]] | None:
    """Render a release with a value, or return None if that fails."""
    values = with_value(release.values, path, value)
    try:
        return _bodies(render_parsed(release.chart, values, release.options))
    except ChartproofError:
        return None


def _other_value(value: Any) -> Any:
    """Return a different value of the same shape."""
    if isinstance(value, Mapping) and value:
        return {key: _other_value(inner) for key, inner in value.items()}
    if isinstance(value, bool):
        return not value
    if isinstance(value, int | float):
        return value + 1
    if isinstance(value, str) or value is None:
        return _MARKER
    if isinstance(value, Mapping):
        return {_MARKER: _MARKER}
    return [*value, _MARKER]
