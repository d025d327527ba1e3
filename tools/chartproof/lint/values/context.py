"""The input of rules that check a whole chart."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.helm import helm_sdk
from chartproof.chart.values import with_value
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.values.mentions import Mentions
from chartproof.paths import FieldPath, format_path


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
        """Each subchart's values.yaml, nested under its name or alias. Nulls are kept."""
        values: dict[str, Any] = {}
        for prefix, folder in reversed(self.mentions.folders.items()):
            if prefix:
                text = self.chart.files.get(f"{folder}/values.yaml", "")
                values = with_value(values, prefix, helm_sdk.parse_values(text))
        return values

    @property
    def values_text(self) -> str:
        """The source of values.yaml."""
        return self.chart.files.get(f"{self.chart.name}/values.yaml", "")

    def finding(
        self, path: FieldPath, message: str, severity: Severity, hint: str | None = None
    ) -> Finding:
        """Create a finding for a value in values.yaml."""
        return Finding(
            message,
            severity,
            field=format_path(path),
            template=str(self.chart.path / "values.yaml"),
            line=yamlio.line_of(self.values_text, path),
            hint=hint,
        )
