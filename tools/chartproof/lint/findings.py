"""Lint findings."""

import dataclasses
import re
from collections.abc import Iterable
from dataclasses import dataclass, replace
from enum import StrEnum
from pathlib import Path
from typing import Any

from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.manifest import Manifest, ManifestError
from chartproof.errors import ChartproofError, Place, ProblemKind
from chartproof.kubernetes.schemas import Violation
from chartproof.paths import FieldPath, dig


class Severity(StrEnum):
    """How much a finding matters. Errors fail lint, and with `--strict` so do warnings."""

    ERROR = "error"
    WARNING = "warning"
    NOTE = "note"


@dataclass(frozen=True)
class Finding:
    """A problem in a chart. `object` (`Kind/name`) and `field` are empty if they don't apply.

    `template` and `line` say where the problem is in the chart, if that is known. `lines` has every
    candidate if several lines could have rendered the field. `hint` is a suggested name, and
    `cases` names the affected cases. `manifest` is the rendered object, and `path` leads to the
    field in it.

    `message` is for people. To tell findings apart in code, use `kind` and `names`: the missing
    fields, or the volumes and files that the message lists.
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
    kind: ProblemKind = dataclasses.field(default=ProblemKind.OTHER, compare=False, repr=False)
    names: tuple[str, ...] = dataclasses.field(default=(), compare=False, repr=False)
    lines: tuple[int, ...] = dataclasses.field(default=(), repr=False)

    @classmethod
    def at(
        cls,
        manifest: Manifest,
        path: FieldPath,
        message: str,
        *,
        hint: str | None = None,
        severity: Severity = Severity.ERROR,
        names: Iterable[str] = (),
    ) -> Finding:
        """Create a finding for the field at `path` of an object."""
        place = manifest.place_to_fix(path)
        return cls(
            message,
            severity,
            object=f"{manifest.kind}/{manifest.name}",
            field=manifest.field_name(path),
            template=str(place.file),
            line=place.line,
            hint=hint,
            manifest=manifest,
            path=path,
            names=tuple(names),
            lines=place.lines,
        )

    @classmethod
    def from_violation(cls, manifest: Manifest, violation: Violation) -> Finding:
        """Create a finding for an object that doesn't fit its schema."""
        finding = cls.at(manifest, violation.path, violation.describe(manifest))
        return replace(finding, hint=violation.hint, kind=violation.kind, names=violation.names)

    @classmethod
    def from_error(cls, error: ChartproofError, rule: str = "") -> Finding:
        """Create a finding for a failed render, at the place where it failed."""
        if not error.places:
            return cls(error.message, rule=rule)

        place = error.places[0]
        is_invalid_yaml = isinstance(error, ManifestError)
        return cls(
            error.message,
            rule=rule,
            template=str(place.file),
            line=place.line,
            kind=ProblemKind.INVALID_YAML if is_invalid_yaml else ProblemKind.OTHER,
            lines=place.lines,
        )

    @property
    def place(self) -> Place:
        """The finding's template, with every line that may have caused it."""
        return Place(Path(self.template), (self.line,) if self.line else self.lines)

    @property
    def object_kind(self) -> str:
        """The Kubernetes kind of the finding's object, or "" if there is no object."""
        return self.manifest.kind if self.manifest else ""

    @property
    def value(self) -> Any:
        """The rendered value of the finding's field, or None."""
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


def across_names(findings: Iterable[Finding]) -> list[Finding]:
    """Merge the findings of different cases that differ only in what the objects are called.

    Waivers and the baseline go by an object's name, so apply them first.
    """
    merged: list[Finding] = []
    indices: dict[tuple[str, Place, Severity], list[int]] = {}
    for finding in findings:
        alike = indices.setdefault((finding.rule, finding.place, finding.severity), [])
        for index in alike:
            if _is_renamed(earlier := merged[index], finding):
                merged[index] = replace(earlier, cases=(*earlier.cases, *finding.cases))
                break
        else:
            alike.append(len(merged))
            merged.append(finding)
    return merged


def _is_renamed(one: Finding, other: Finding) -> bool:
    if one.object == other.object or {*one.cases} & {*other.cases}:
        return False

    names = set(re.findall(r"\w+", f"{one.object} {other.object}"))

    def without_names(finding: Finding) -> list[str]:
        words = re.findall(r"\w+", f"{finding.field} {finding.message}")
        return [word for word in words if word not in names]

    return without_names(one) == without_names(other)
