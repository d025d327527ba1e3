"""Probing a chart: change one value, render again, and see what happens."""

import math
import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from chartproof.chart import helm_sdk, template_errors
from chartproof.chart.chart import Chart
from chartproof.chart.findings import Finding, Severity
from chartproof.chart.options import RenderOptions
from chartproof.chart.values import merge, paths, with_value
from chartproof.chart.values_schema import refuses
from chartproof.lint.context import LintContext
from chartproof.paths import FieldPath, dig, format_path

BUDGET = 5_000_000
"""The characters that each rule may have Helm read, which takes about a second.

A limit in seconds would give different findings on different machines.
"""

_KEY = re.compile(r'[."]([A-Za-z_][\w-]*)')


class Budget:
    """Limits how many changes a rule tries on a large chart, unless `--deep` is given."""

    def __init__(self, context: LintContext) -> None:
        templates = sum(map(len, context.chart.templates.values()))
        values = sum(len(format_path(path)) for path, _ in paths(context.chart.own_values))
        self._limit = math.inf if context.is_deep else BUDGET // max(templates + values, 1)
        self._requested = 0

    def spend(self) -> bool:
        """Count a change, and return whether it may be tried."""
        self._requested += 1
        return self._requested <= self._limit

    def report(self) -> Iterator[Finding]:
        """Yield a note if any changes were skipped."""
        if self._requested > self._limit:
            skipped = self._requested - self._limit
            counts = f"tried {self._limit} value changes and skipped {skipped}"
            yield Finding(f"{counts} to save time: --deep tries all", Severity.NOTE)


@dataclass(frozen=True)
class Probe:
    """A chart with the values and options of a case, ready to render with one value changed."""

    chart: Chart
    values: Mapping[str, Any]
    options: RenderOptions

    @cached_property
    def lines(self) -> list[str] | None:
        """The unchanged output, or None if the render fails."""
        return self._render(self.values)

    def has_effect(self, path: FieldPath) -> bool:
        """Return whether another value at `path` breaks the render or changes a nonrandom line."""
        if self.lines is None:
            return False

        current = dig(merge(self.chart.own_values, self.values), *path)
        if self._changes_output(path, other_value(current)):
            return True

        # An empty map may be read only by key, as in `.Values.options.timeout`.
        if current != {}:
            return False
        keys = self._keys_near(str(path[-1]))
        return bool(keys) and self._changes_output(path, dict.fromkeys(keys, "changed"))

    def _keys_near(self, name: str) -> list[str]:
        """Return the field names and quoted words in the templates that mention `name`."""
        sources = [text for text in self.chart.templates.values() if name in text]
        return sorted({key for text in sources for key in _KEY.findall(text)})

    def _changes_output(self, path: FieldPath, value: Any) -> bool:
        changed = self._render(with_value(self.values, path, value))
        if changed is None or self.lines is None:
            return True
        if changed == self.lines:
            return False

        stable = Counter(self.lines) & Counter(self._second_render)
        is_resized = len(changed) != len(self.lines) == len(self._second_render)
        return is_resized or bool(stable - Counter(changed))

    def crash(self, path: FieldPath, value: Any) -> str | None:
        """Return Helm's error if `value` breaks a template, or None if it works or is rejected."""
        values = with_value(self.values, path, value)
        # Schema validation is slow, so it only runs to confirm a crash.
        error = self._error(self.chart.without_schema, values)
        return error and self._error(self.chart, values)

    @cached_property
    def is_broken(self) -> bool:
        """Whether a template crashes without any change."""
        return self._error(self.chart, self.values) is not None

    @property
    def is_random(self) -> bool:
        """Whether two unchanged renders differ. A random line hides changes to that line."""
        return self.lines != self._second_render

    @cached_property
    def _second_render(self) -> list[str]:
        """A second unchanged render, which reveals random lines."""
        return self._render(self.values) or []

    def _render(self, values: Mapping[str, Any]) -> list[str] | None:
        try:
            archive = self.chart.without_schema.archive
            files = helm_sdk.render_templates(archive, values, self.options)
        except helm_sdk.SdkError:
            return None
        return [line for text in files.values() for line in text.splitlines()]

    def _error(self, chart: Chart, values: Mapping[str, Any]) -> str | None:
        try:
            helm_sdk.render_templates(chart.archive, values, self.options)
        except helm_sdk.TemplateFailedError as error:
            return None if template_errors.is_refusal(str(error)) else str(error)
        except helm_sdk.SdkError:
            pass
        return None


def other_value(value: Any) -> Any:
    """Return a different value of the same type."""
    if isinstance(value, bool):
        return not value
    if isinstance(value, int | float):
        return value + 1
    if isinstance(value, list):
        return [] if value else ["changed"]
    if isinstance(value, Mapping):
        return {"changed": "changed"}
    return f"{value or ''}changed"


def find_crashes(
    context: LintContext, replace: Callable[[Any], tuple[str, Any]]
) -> Iterator[Finding]:
    """Replace each value in turn, and note the first case in which that breaks a template.

    `replace` takes the default and returns a description and the replacement.
    """
    chart, budget = context.chart, Budget(context)
    # Maps and strings cause most crashes, so try them before the budget runs out.
    rank: dict[type, int] = {dict: 0, str: 1}
    pending = dict(sorted(paths(chart.own_values), key=lambda item: rank.get(type(item[1]), 2)))

    for case in context.cases:
        probe = Probe(chart, case.values, case.options)
        for path, default in list(pending.items()):
            description, value = replace(default)
            if refuses(chart.schema or {}, path, value):
                del pending[path]
                continue
            if not budget.spend() or probe.is_broken:
                continue
            error = probe.crash(path, value)
            if not error:
                continue

            del pending[path]
            if isinstance(default, bool) and probe.crash(path, bool(value)) == error:
                description = str(bool(value)).lower()  # a valid value crashes too
            template, line = template_errors.place(error, chart)
            problem = template_errors.message(error)
            yield Finding(
                f"{description} for {format_path(path)} breaks the template: {problem}",
                Severity.NOTE,
                field=format_path(path),
                template=template,
                line=line,
                cases=(case.name,),
            )
    yield from budget.report()
