"""`lint --deep`: flip each switch and enum, and check what the chart renders then."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from chartproof.chart.cases import Case
from chartproof.chart.chart import Chart
from chartproof.chart.findings import Finding, Severity
from chartproof.chart.manifest import ManifestError
from chartproof.chart.release import Release
from chartproof.chart.render import TemplateError, render
from chartproof.chart.values import merge, with_value
from chartproof.errors import ChartproofError, InputError
from chartproof.lint.explanations import TEMPLATES_RENDER
from chartproof.lint.fake_keys import with_fake_keys
from chartproof.lint.rules import RULES
from chartproof.lint.switches import Flip, flips_of, format_flip
from chartproof.lint.unset_values import UnsetValues
from chartproof.paths import format_path
from chartproof.threads import parallel_map

_Key = tuple[str, str, int | None, str]
_MISSING_OBJECT_RULES = ("reference-names-an-object", "url-names-a-service")


def check_flips(chart: Chart, cases: Sequence[Case], known: Collection[Finding]) -> list[Finding]:
    """Return the errors that only a flip causes, each once, without those in `known`.

    Flips start from the first case that renders. If the chart refuses one there, the next case may
    have the values that it needs. A finding's case is the shortest `--set` that reproduces it.
    """
    chart = with_fake_keys(chart)
    bases = [case for case in cases if _renders(chart, case)]
    if not bases:
        return []

    flips = flips_of(chart, merge(chart.own_values, bases[0].values))
    results = parallel_map(lambda flip: _first_accepted(chart, bases, flip), flips)

    reported = {_key(finding) for finding in known if finding.severity is Severity.ERROR}
    findings: dict[_Key, Finding] = {}
    for trial, errors in filter(None, results):
        for error in errors:
            key = _key(error)
            if key not in reported and key not in findings:
                findings[key] = _shortest(trial, key).describe(error)
    return list(findings.values())


def names_a_flip(case: str) -> bool:
    """Return whether a case name, or a waiver's pattern for one, is that of a flip."""
    return "--set" in case


@dataclass(frozen=True)
class _Trial:
    """A case with a flip applied."""

    chart: Chart
    base: Case
    flip: Flip

    @property
    def name(self) -> str:
        options = format_flip(self.flip)
        return f"{self.base.name} {options}" if self.base.values else options

    @property
    def values(self) -> dict[str, Any]:
        values = self.base.values
        for path, choice in self.flip:
            values = with_value(values, path, choice)
        return values

    def errors(self) -> list[Finding] | None:
        """Render and run the rules. Return None if the chart refuses the values."""
        try:
            release = render(self.chart, self.values, self.base.options)
            release.parse()
        except (TemplateError, ManifestError) as error:
            return [Finding(str(error), rule=TEMPLATES_RENDER.id)]
        except InputError:
            return None
        return list(_errors(release))

    def describe(self, error: Finding) -> Finding:
        """Name the flip in an error. Make it a note if the user only has to supply something."""
        error = replace(error, cases=(self.name,))
        unset = UnsetValues(self.chart.without_schema, self.values, self.base.options)
        if path := unset.cause_of(error):
            return _as_note(error, f"{format_path(path)} needs a value")
        switch, choice = self.flip[-1]
        if switch[-1] == "create" and not choice and error.rule in _MISSING_OBJECT_RULES:
            return _as_note(error, "you must create the object")
        return error


def _renders(chart: Chart, case: Case) -> bool:
    try:
        render(chart, case.values, case.options).parse()
    except ChartproofError:
        return False
    return True


def _first_accepted(
    chart: Chart, bases: Sequence[Case], flip: Flip
) -> tuple[_Trial, list[Finding]] | None:
    for base in bases:
        trial = _Trial(chart, base, flip)
        if (errors := trial.errors()) is not None:
            return trial, errors
    return None


def _shortest(trial: _Trial, key: _Key) -> _Trial:
    """Drop each parent switch that the error doesn't need."""
    for assignment in trial.flip[:-1]:
        shorter = replace(trial, flip=tuple(other for other in trial.flip if other != assignment))
        if key in map(_key, shorter.errors() or ()):
            trial = shorter
    return trial


def _errors(release: Release) -> Iterator[Finding]:
    for rule in RULES.values():
        if Severity.ERROR in rule.severities:
            findings = rule.findings(release)
            yield from (finding for finding in findings if finding.severity is Severity.ERROR)


def _as_note(error: Finding, reason: str) -> Finding:
    return replace(error, severity=Severity.NOTE, message=f"{reason}, or else: {error.message}")


def _key(finding: Finding) -> _Key:
    """Identify a problem by its place, because other values change names and messages."""
    place = finding.template or finding.message.partition(": ")[0]
    return finding.rule, place, finding.line, finding.field
