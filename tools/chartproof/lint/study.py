"""The input of rules that check a whole chart."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from chartproof import yamlio
from chartproof.chart import Chart
from chartproof.chart.cases import Case
from chartproof.lint.findings import Finding, Severity
from chartproof.paths import FieldPath, written


@dataclass(frozen=True)
class Study:
    """A chart and its cases. `is_deep` removes the limit on probing values.

    `sizes` gives the length of each case's output in characters, if known.
    """

    chart: Chart
    cases: Sequence[Case]
    is_deep: bool = False
    sizes: Mapping[str, int] = field(default_factory=dict)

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
            field=written(path),
            template=str(self.chart.path / "values.yaml"),
            line=yamlio.line_of(self.values_text, path),
            hint=hint,
        )
