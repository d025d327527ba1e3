"""Runs every check on an upgrade and returns the verdict."""

import shlex
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial

from chartproof.chart.cases import Case
from chartproof.chart.chart import Chart
from chartproof.chart.manifest import ManifestError
from chartproof.chart.render import TemplateError, ValuesError
from chartproof.diff.addresses import addresses
from chartproof.diff.cases import Wanted, cases_of_both
from chartproof.diff.change import CHART_YAML, VALUES, Change, Level, gathered, needed_version
from chartproof.diff.loss import losses, scale, volumes
from chartproof.diff.metadata import metadata_changes
from chartproof.diff.objects import hooks, objects, refusals
from chartproof.diff.restarts import images, restarts
from chartproof.diff.schema import definitions, schema_changes
from chartproof.diff.upgrade import Upgrade, installed, upgrade
from chartproof.diff.values import ignored_values, value_changes
from chartproof.errors import ChartproofError, InputError
from chartproof.semver import Version
from chartproof.threads import parallel_map

OF_RELEASE: Sequence[Callable[[Upgrade], Iterator[Change]]] = (
    *(refusals, losses, volumes, scale, addresses, images, restarts, hooks, definitions, objects),
    ignored_values,
)
"""The checks that run on each case."""

_TOLD_ONCE = ("value-removed", "value-renamed", "value-retyped", "default-removed")
TRIALS = 6
"""How many cases to test a removed value in. Each costs up to four renders."""


@dataclass(frozen=True)
class Skipped:
    """A case that could not be compared, and why."""

    case: str
    reason: str


@dataclass(frozen=True)
class Verdict:
    """What an upgrade does. `left` lists the cases that the old chart rejects."""

    old: Chart
    new: Chart
    changes: Sequence[Change]
    cases: Sequence[str]
    left: Sequence[Skipped] = ()

    @property
    def level(self) -> Level:
        """The highest level of any change. Any changed file is at least a patch."""
        level = max((change.level for change in self.changes), default=Level.NONE)
        is_other = self.old.files != self.new.files
        return max(level, Level.PATCH) if is_other else level

    @property
    def needed(self) -> Version | None:
        """The lowest acceptable new version, or None if the old one isn't SemVer."""
        version = Version.read(self.old.version)
        return needed_version(version, self.level) if version else None

    @property
    def is_bump_enough(self) -> bool:
        """Whether the version bump is large enough."""
        version, needed = Version.read(self.new.version), self.needed
        return bool(version and needed and version.numbers >= needed.numbers)

    @property
    def is_refused(self) -> bool:
        """Whether the upgrade fails in some case."""
        return any(change.is_refused for change in self.changes)


def compare_charts(old: Chart, new: Chart, wanted: Wanted | None = None) -> Verdict:
    """Rate an upgrade. Raises InputError for an unknown case or missing subcharts."""
    for chart in (old, new):
        if missing := chart.missing_dependencies:
            names, path = ", ".join(missing), shlex.quote(str(chart.path))
            raise InputError(
                f"{chart.path / 'charts'}: lacks {names}: run helm dependency build {path}"
            )
    upgrades: list[Upgrade] = []
    left: list[Skipped] = []
    found: list[tuple[str, list[Change]]] = []
    cases = cases_of_both(old, new, wanted or Wanted())
    outcomes = parallel_map(partial(_tried, old, new), cases)
    for case, outcome in zip(cases, outcomes, strict=True):
        if isinstance(outcome, Skipped):
            left.append(outcome)
        elif isinstance(outcome, Change):
            found.append((case.name, [outcome]))
        else:
            upgrades.append(outcome)
            changes = [change for look in OF_RELEASE for change in look(outcome)]
            found.append((case.name, changes))
    of_charts = [*metadata_changes(old, new), *_of_values(old, new, upgrades)]
    changes = gathered([*found, ("", of_charts)])
    compared = [case.name for case in cases if case.name not in {it.case for it in left}]
    return Verdict(old, new, changes, compared, left)


def _of_values(old: Chart, new: Chart, upgrades: Sequence[Upgrade]) -> list[Change]:
    defaults = list(value_changes(old, new, upgrades[:TRIALS]))
    # A removed or retyped key also narrows the schema. Report it only once.
    told = {change.field for change in defaults if change.rule in _TOLD_ONCE}
    return [*defaults, *(it for it in schema_changes(old, new) if not _is_told(it, told))]


def _is_told(change: Change, told: set[str]) -> bool:
    is_narrow = change.rule in ("value-refused", "value-narrowed", "value-required")
    return is_narrow and any(f"{change.field}.".startswith((f"{it}.", f"{it}[")) for it in told)


def _tried(old: Chart, new: Chart, case: Case) -> Upgrade | Change | Skipped:
    """Render a case with both charts, or say which of them fails."""
    try:
        before = installed(old, case)
    except ChartproofError as error:
        return Skipped(case.name, _told(error, old))
    try:
        return upgrade(before, new, case)
    except ChartproofError as error:
        rule, subject, said = "upgrade-refused", CHART_YAML, "Helm rejects the new chart"
        if isinstance(error, ValuesError):
            rule, subject = "values-refused", VALUES
            said = "the new chart rejects values that the old one accepts"
        elif isinstance(error, TemplateError | ManifestError):
            rule, subject = "render-fails", VALUES
            said = "the new chart fails with values that the old one accepts"
        first, *notes = _told(error, new).splitlines()
        message = f"{said}: {first}"
        return Change(rule, Level.MAJOR, subject, message, notes=tuple(notes), is_refused=True)


def _told(error: ChartproofError, chart: Chart) -> str:
    """Format an error without the temporary folder, to keep reports reproducible."""
    folder = f"{chart.path}/" if chart.path.is_absolute() else ""
    return str(error).replace(folder, "")
