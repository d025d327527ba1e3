"""The input of rules that check a whole chart."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.values import parse, with_value
from chartproof.lint.mentions import Mentions


@dataclass(frozen=True)
class LintContext:
    """A chart and its cases.

    `sizes` gives the length of each case's output in characters, if known.
    """

    chart: Chart
    cases: Sequence[Case]
    sizes: Mapping[str, int] = field(default_factory=dict)

    @cached_property
    def mentions(self) -> Mentions:
        """The values that the templates mention."""
        return Mentions(self.chart)

    @cached_property
    def subchart_defaults(self) -> dict[str, Any]:
        """The subcharts' own values, with their nulls, and under their aliases."""
        values: dict[str, Any] = {}
        for prefix, folder in reversed(self.mentions.folders.items()):
            if prefix:
                text = self.chart.files.get(f"{folder}/values.yaml", "")
                values = with_value(values, prefix, parse(text))
        return values
