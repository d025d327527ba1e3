"""Waivers: findings that a chart's maintainer accepts, with a reason."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from pathlib import Path
from typing import NamedTuple

from chartproof.chart.config.file import sections, shared_sections
from chartproof.chart.config.node import Node
from chartproof.errors import InputError, nearest
from chartproof.lint.findings import Finding, Severity

UNUSED = "waiver-is-used"
"""The rule id for unused waivers."""

_PATTERNS = ("object", "field", "case")
_FIELDS = ("rule", *_PATTERNS, "reason")


@dataclass(frozen=True)
class Waiver:
    """Accepts the findings of one rule that match its patterns. `line` is in chartproof.yaml.

    `object` (`Kind/name`), `field` and `case` support the wildcards `*` and `?`.
    """

    rule: str
    reason: str
    object: str = "*"
    field: str = "*"
    case: str = "*"
    line: int = 0
    chart: str = "*"
    """In a repository's chartproof.yaml, a pattern for the paths of charts."""

    def cases_of(self, finding: Finding) -> tuple[str, ...]:
        """Return the finding's cases that this waiver covers."""
        matches = (
            self.rule == finding.rule
            and _matches(finding.object, self.object)
            and _matches(finding.field, self.field)
        )
        if not matches:
            return ()
        return tuple(case for case in finding.cases if _matches(case, self.case))

    def __str__(self) -> str:
        patterns = {name: getattr(self, name) for name in _PATTERNS}
        return ", ".join(
            f"{name} {pattern}" for name, pattern in patterns.items() if pattern != "*"
        )


class Waived(NamedTuple):
    """A waived finding and the waiver's reason. The finding lists only its waived cases."""

    finding: Finding
    reason: str


class Triage(NamedTuple):
    """The remaining findings, the waived ones, and the waivers that matched nothing."""

    kept: list[Finding]
    waived: list[Waived]
    unused: list[Waiver]


def waivers_of(folder: Path) -> tuple[Waiver, ...]:
    """Read the waivers of the chart in `folder`. An InputError names file, line and YAML path."""
    section = sections(folder).get("waivers")
    return tuple(map(_read_waiver, section.items())) if section else ()


def shared_waivers_of(folder: Path) -> tuple[Waiver, ...]:
    """Read the waivers of the repository around `folder`. Raises InputError."""
    section = shared_sections(folder).get("waivers")
    if not section:
        return ()
    return tuple(_read_waiver(node, (*_FIELDS, "chart")) for node in section.items())


def _read_waiver(node: Node, known: Collection[str] = _FIELDS) -> Waiver:
    fields = node.fields(known)
    for name in ("rule", "reason"):
        if name not in fields:
            raise node.error(f"lacks {name}: a waiver needs a rule and a reason")
    texts = {name: field.string() for name, field in fields.items()}
    return Waiver(**texts, line=node.line)


def apply_waivers(findings: Sequence[Finding], waivers: Sequence[Waiver]) -> Triage:
    """Separate waived findings. A finding remains for any case that isn't waived."""
    kept, waived = [], []
    used: set[Waiver] = set()
    for finding in findings:
        remaining = finding.cases
        for waiver in waivers:
            covered = waiver.cases_of(finding)
            if covered:
                used.add(waiver)
            newly_waived = tuple(case for case in remaining if case in covered)
            if newly_waived:
                waived.append(Waived(replace(finding, cases=newly_waived), waiver.reason))
                remaining = tuple(case for case in remaining if case not in newly_waived)

        if remaining or not finding.cases:
            kept.append(replace(finding, cases=remaining))
    return Triage(kept, waived, [waiver for waiver in waivers if waiver not in used])


def check_rules(waivers: Sequence[Waiver], known: Collection[str], file: Path) -> None:
    """Raise InputError if a waiver in `file` names an unknown rule."""
    for waiver in waivers:
        if waiver.rule not in known:
            near = nearest(waiver.rule, known)
            hint = f"did you mean {near}?" if near else "chartproof lint names it in [brackets]"
            raise InputError(f"{file}:{waiver.line}: no rule {waiver.rule!r}, {hint}")


def report_unused(
    unused: Sequence[Waiver], findings: Sequence[Finding], file: Path
) -> Iterator[Finding]:
    """Report unused waivers, with suggestions.

    A finding without a file can mean that its rule skipped some checks. That rule's waivers may be
    for the skipped checks, so they aren't reported.
    """
    for waiver in unused:
        rule_findings = [finding for finding in findings if finding.rule == waiver.rule]
        if not all(finding.template for finding in rule_findings):
            continue

        limits = f" with {waiver}" if rule_findings else " any more"
        yield Finding(
            f"unused waiver: {waiver.rule} finds nothing{limits}",
            Severity.WARNING,
            rule=UNUSED,
            template=str(file),
            line=waiver.line,
            hint=_suggestion(waiver, rule_findings),
        )


def _suggestion(waiver: Waiver, findings: Sequence[Finding]) -> str | None:
    """Suggest a replacement for the first pattern that matches no finding."""
    for name in _PATTERNS:
        pattern = getattr(waiver, name)
        known = [text for finding in findings for text in _texts(finding, name)]
        if not any(_matches(text, pattern) for text in known):
            return nearest(pattern, known)
    return None


def _texts(finding: Finding, name: str) -> Sequence[str]:
    return finding.cases if name == "case" else (getattr(finding, name),)


def _matches(text: str, pattern: str) -> bool:
    """Match a wildcard pattern. Brackets are literal, because field paths contain them."""
    return fnmatchcase(text, pattern.replace("[", "[[]"))
