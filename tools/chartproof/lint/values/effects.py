"""Tests whether values have an effect: changes them, renders again, and compares the output."""

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from chartproof.chart.chart import Chart
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.long_texts import render_shortened
from chartproof.chart.rendering.pinning import FIXED, pin
from chartproof.chart.values import merge, with_values
from chartproof.paths import FieldPath, dig

NewValues = Mapping[FieldPath, Any]

_KEY = re.compile(r'[."]([A-Za-z_][\w-]*)')
_MARKER = re.compile(r"changed\d+x")
_ENCODED_MARKER = "Y2hhbmdl"
"""How every marker starts in base64."""


@dataclass(frozen=True)
class Trial:
    """A chart with the values and options of one case, ready to render with some values changed.

    Many values are changed in one render. So the number of renders grows with the values that have
    an effect, not with all values.
    """

    chart: Chart
    defaults: Mapping[str, Any]
    values: Mapping[str, Any]
    options: RenderOptions

    @cached_property
    def all_values(self) -> dict[str, Any]:
        """The case's values, merged into the defaults."""
        return merge(self.defaults, self.values)

    @property
    def lines(self) -> list[str] | None:
        """The output's lines with no value changed, or None if the render fails."""
        return self._unchanged[1]

    def markers(self, paths: Iterable[FieldPath]) -> NewValues:
        """Return a new value for each path, with a unique marker to search for in the output."""
        return {
            path: _shaped_like(dig(self.all_values, *path), f"changed{number}x")
            for number, path in enumerate(paths)
        }

    def alternatives(self, paths: Iterable[FieldPath]) -> NewValues:
        """Return a replacement of the same type for each value."""
        return {path: self._alternative(path) for path in paths}

    def without_effect(self, groups: Sequence[NewValues]) -> list[NewValues]:
        """Return the groups of changes that have no effect on the output.

        A group has an effect if it breaks the render or alters a line that isn't random. All groups
        are applied at once, and those whose marker appears in the output are ruled out. If the
        output changes without showing a marker, the groups are bisected.
        """
        if not groups or self.lines is None:
            return list(groups)

        changes = (change for group in groups for change in group.items())
        lines = self._render(with_values(self.values, changes))
        shown = set(_MARKER.findall("\n".join(lines or ())))
        rest = [group for group in groups if shown.isdisjoint(_MARKER.findall(str(group)))]
        if len(rest) < len(groups):
            return self.without_effect(rest)

        if lines is not None and not self._differs(lines):
            return list(groups)
        if len(groups) == 1:
            return []

        half = len(groups) // 2
        return self.without_effect(groups[:half]) + self.without_effect(groups[half:])

    def _alternative(self, path: FieldPath) -> Any:
        value = dig(self.all_values, *path)
        if isinstance(value, bool):
            return not value
        if isinstance(value, int | float):
            return value + 1
        if isinstance(value, list):
            return [] if value else ["changed"]
        if isinstance(value, Mapping):
            # A template may read only certain keys of the map, as in `dig "options" "timeout"`. So
            # set every word that could be a key in the templates that mention the map.
            sources = (text for text in self.chart.templates.values() if str(path[-1]) in text)
            return dict.fromkeys(_KEY.findall("\n".join(sources)), "changed")
        return "" if value else "changed"

    def _differs(self, lines: list[str]) -> bool:
        """Return whether `lines` differ from the unchanged output, ignoring its random lines."""
        if lines == self.lines or self.lines is None:
            return False
        # A Secret's line is random by default, but still shows the password that replaces it.
        if any(_ENCODED_MARKER in line for line in {*lines} - {*self.lines}):
            return True

        stable = Counter(self.lines) & Counter(self._second_render)
        is_resized = len(lines) != len(self.lines) == len(self._second_render)
        return is_resized or bool(stable - Counter(lines))

    @cached_property
    def _unchanged(self) -> tuple[Chart, list[str] | None]:
        """The chart to experiment with, and its lines. Pin its clock, unless that breaks it."""
        plain = self.chart.without_schema
        for chart in dict.fromkeys([pin(plain, self.values, FIXED), plain]):
            if (lines := _lines(chart, self.values, self.options)) is not None:
                break
        return chart, lines

    @cached_property
    def _second_render(self) -> list[str]:
        """A second unchanged render, which reveals the random lines that pinning has missed."""
        return self._render(self.values) or []

    def _render(self, values: Mapping[str, Any]) -> list[str] | None:
        return _lines(self._unchanged[0], values, self.options)


def _lines(chart: Chart, values: Mapping[str, Any], options: RenderOptions) -> list[str] | None:
    def render(archive: bytes) -> helm_sdk.Rendered:
        return helm_sdk.Rendered(helm_sdk.render_templates(archive, values, options), crds={})

    try:
        files = render_shortened(chart.archive, render).files
    except helm_sdk.SdkError:
        return None
    return [line for text in files.values() for line in text.splitlines()]


def _shaped_like(value: Any, marker: str) -> Any:
    if isinstance(value, Mapping):
        return {marker: marker}
    return [marker] if isinstance(value, list) else marker
