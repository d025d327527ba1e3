"""Lint findings."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any

from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.manifest import Manifest
from chartproof.paths import FieldPath, dig


class Severity(StrEnum):
    """How much a finding matters; only errors make lint fail."""

    ERROR = "error"
    WARNING = "warning"
    NOTE = "note"


@dataclass(frozen=True)
class Finding:
    """A problem in a chart. `object` (`Kind/name`) and `field` are empty if they don't apply.

    `template` and `line` are its source, if known. `hint` is a suggested name, and `cases` names
    the affected cases. `manifest` and `path` are the object and the field themselves.
    """

    message: str
    severity: Severity = Severity.ERROR
    rule: str = ""
    object: str = ""
    field: str = ""
    template: str = ""
    line: int | None = None
    hint: str | None = None
    cases: tuple[str, ...] = ()
    manifest: Manifest | None = dataclasses.field(default=None, compare=False, repr=False)
    path: FieldPath = dataclasses.field(default=(), compare=False, repr=False)

    @classmethod
    def at(
        cls,
        manifest: Manifest,
        path: FieldPath,
        message: str,
        *,
        hint: str | None = None,
        severity: Severity = Severity.ERROR,
    ) -> Finding:
        """Create a finding for the field at `path` of an object."""
        template, line = manifest.origin(path)
        return cls(
            message,
            severity,
            object=f"{manifest.kind}/{manifest.name}",
            field=manifest.field_name(path),
            template=str(template),
            line=line,
            hint=hint,
            manifest=manifest,
            path=path,
        )

    @property
    def value(self) -> Any:
        """What the field holds, or None."""
        return dig(self.manifest.body, *self.path) if self.manifest else None


def sort_key(finding: Finding) -> tuple[int, str, int, str, str]:
    """Sort findings by severity, then by location."""
    weight = list(Severity).index(finding.severity)
    return weight, finding.template, finding.line or 0, finding.object, finding.field


def without_notes(findings: Iterable[Finding]) -> list[Finding]:
    """Return the errors and warnings."""
    return [finding for finding in findings if finding.severity is not Severity.NOTE]


def across_cases(found: Iterable[tuple[Case, Iterable[Finding]]]) -> list[Finding]:
    """Merge equal findings from different cases into one that names those cases."""
    names: dict[Finding, list[str]] = {}
    for case, findings in found:
        for finding in dict.fromkeys(findings):
            names.setdefault(finding, []).append(case.name)
    return [replace(finding, cases=tuple(cases)) for finding, cases in names.items()]
