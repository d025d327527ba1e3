"""Waivers: findings that a chart's maintainer accepts, with a reason."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from pathlib import Path
from typing import NamedTuple

from chartproof.chart.config.file import sections, shared_sections
from chartproof.chart.config.node import Node
from chartproof.chart.findings import Finding, Severity
from chartproof.errors import InputError, nearest

UNUSED = "waiver-is-used"
"""The rule id for unused waivers."""

_PATTERNS = ("object", "field", "case")
_FIELDS = ("rule", *_PATTERNS, "reason")


@dataclass(frozen=True)
class Waiver:
    """A pattern for one rule's findings, defined at `line` of chartproof.yaml.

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
            and _fits(finding.object, self.object)
            and _fits(finding.field, self.field)
        )
        return tuple(it for it in finding.cases if _fits(it, self.case)) if matches else ()

    def __str__(self) -> str:
        given = {name: getattr(self, name) for name in _PATTERNS}
        return ", ".join(f"{name} {pattern}" for name, pattern in given.items() if pattern != "*")


class Waived(NamedTuple):
    """A finding, limited to its waived cases, and the reason."""

    finding: Finding
    reason: str


class Triage(NamedTuple):
    """The remaining findings, the waived ones, and the waivers that matched nothing."""

    kept: list[Finding]
    waived: list[Waived]
    unused: list[Waiver]


def waivers_of(folder: Path) -> tuple[Waiver, ...]:
    """Read the waivers of the chart in `folder`. Raises InputError with file, line and keys."""
    section = sections(folder).get("waivers")
    return tuple(map(_waiver, section.items())) if section else ()


def shared_waivers_of(folder: Path) -> tuple[Waiver, ...]:
    """Read the waivers of the repository around `folder`. Raises InputError."""
    section = shared_sections(folder).get("waivers")
    return tuple(_waiver(it, (*_FIELDS, "chart")) for it in section.items()) if section else ()


def _waiver(node: Node, known: Collection[str] = _FIELDS) -> Waiver:
    fields = node.fields(known)
    for needed in ("rule", "reason"):
        if needed not in fields:
            raise node.error(f"lacks {needed}: a waiver needs a rule and a reason")
    texts = {name: field.string() for name, field in fields.items()}
    return Waiver(**texts, line=node.line)


def apply(findings: Sequence[Finding], waivers: Sequence[Waiver]) -> Triage:
    """Separate waived findings. A finding remains for any case that isn't waived."""
    kept, waived = [], []
    used: set[Waiver] = set()
    for finding in findings:
        left = finding.cases
        for waiver in waivers:
            covered = waiver.cases_of(finding)
            if covered:
                used.add(waiver)
            if taken := tuple(case for case in left if case in covered):
                waived.append(Waived(replace(finding, cases=taken), waiver.reason))
                left = tuple(case for case in left if case not in taken)
        if left or not finding.cases:
            kept.append(replace(finding, cases=left))
    return Triage(kept, waived, [waiver for waiver in waivers if waiver not in used])


def check_rules(waivers: Sequence[Waiver], known: Collection[str], file: Path) -> None:
    """Raise InputError if a waiver in `file` names an unknown rule."""
    for waiver in waivers:
        if waiver.rule not in known:
            near = nearest(waiver.rule, known)
            hint = f"did you mean {near}?" if near else "chartproof lint names it in [brackets]"
            raise InputError(f"{file}:{waiver.line}: no rule {waiver.rule!r}, {hint}")


def stale(unused: Sequence[Waiver], findings: Sequence[Finding], file: Path) -> Iterator[Finding]:
    """Report unused waivers, with suggestions.

    A finding without a file means that its rule skipped some checks. That rule's waivers may still
    be needed, so they aren't reported.
    """
    for waiver in unused:
        there = [finding for finding in findings if finding.rule == waiver.rule]
        if not all(finding.template for finding in there):
            continue
        limits = f" with {waiver}" if there else " any more"
        yield Finding(
            f"unused waiver: {waiver.rule} finds nothing{limits}",
            Severity.WARNING,
            rule=UNUSED,
            template=str(file),
            line=waiver.line,
            hint=_suggestion(waiver, there),
        )


def _suggestion(waiver: Waiver, findings: Sequence[Finding]) -> str | None:
    """Suggest a replacement for the first pattern that matches no finding."""
    for name in _PATTERNS:
        pattern = getattr(waiver, name)
        known = [text for finding in findings for text in _texts(finding, name)]
        if not any(_fits(text, pattern) for text in known):
            return nearest(pattern, known)
    return None


def _texts(finding: Finding, name: str) -> Sequence[str]:
    return finding.cases if name == "case" else (getattr(finding, name),)


def _fits(text: str, pattern: str) -> bool:
    """Match a wildcard pattern. Brackets are literal, because field paths contain them."""
    return fnmatchcase(text, pattern.replace("[", "[[]"))
