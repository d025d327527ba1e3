"""Runs every check on an upgrade and returns the verdict."""

import shlex
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial

from chartproof.chart.cases import Case
from chartproof.chart.chart import Chart
from chartproof.diff.addresses import addresses
from chartproof.diff.cases import CaseSelection, cases_of_both
from chartproof.diff.change import Change, Level, merge_cases, needed_version
from chartproof.diff.credentials import credentials
from chartproof.diff.failures import format_error, render_failure, reuse_values
from chartproof.diff.invalid import invalid_objects
from chartproof.diff.loss import losses, scale, volumes
from chartproof.diff.metadata import metadata_changes
from chartproof.diff.objects import hooks, objects, refusals
from chartproof.diff.restarts import images, restarts
from chartproof.diff.schema import definitions, schema_changes
from chartproof.diff.secrets import secrets_of, without_secrets
from chartproof.diff.upgrade import Upgrade, simulate_install, simulate_upgrade
from chartproof.diff.values import ignored_values, value_changes
from chartproof.errors import ChartproofError, InputError
from chartproof.semver import Version
from chartproof.threads import parallel_map

Check = Callable[[Upgrade], Iterator[Change]]

OBJECT_CHECKS: Sequence[Check] = (
    refusals,
    losses,
    volumes,
    scale,
    addresses,
    images,
    restarts,
    objects,
)
"""The checks that run twice on each case: on its routine changes, and on the others."""
RELEASE_CHECKS: Sequence[Check] = (
    invalid_objects,
    credentials,
    hooks,
    definitions,
    ignored_values,
    reuse_values,
)
"""The checks that run once on each case."""

_REPORTED_ONCE = ("value-removed", "value-renamed", "value-retyped", "default-removed")
TRIALS = 6
"""How many cases to test a removed value in. Each costs up to four renders."""


@dataclass(frozen=True)
class Skipped:
    """A case that could not be compared, and why."""

    case: str
    reason: str


@dataclass(frozen=True)
class Verdict:
    """What an upgrade does. `skipped` lists the cases that the old chart rejects."""

    old: Chart
    new: Chart
    changes: Sequence[Change]
    cases: Sequence[str]
    skipped: Sequence[Skipped] = ()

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
        if self.level is Level.NONE:
            return True
        version, needed = Version.read(self.new.version), self.needed
        return bool(version and needed and version.numbers >= needed.numbers)

    @property
    def is_refused(self) -> bool:
        """Whether the upgrade fails in some case."""
        return any(change.is_refused for change in self.changes)


def compare_charts(old: Chart, new: Chart, selection: CaseSelection | None = None) -> Verdict:
    """Rate an upgrade. Raises InputError for an unknown case or missing subcharts."""
    for chart in (old, new):
        if missing := chart.missing_dependencies:
            names, path = ", ".join(missing), shlex.quote(str(chart.path))
            raise InputError(
                f"{chart.path / 'charts'}: lacks {names}: run helm dependency build {path}"
            )
    upgrades: list[Upgrade] = []
    skipped: list[Skipped] = []
    by_case: list[tuple[str, Sequence[Change]]] = []
    cases = cases_of_both(old, new, selection or CaseSelection())
    outcomes = parallel_map(partial(_compare_case, old, new), cases)
    for case, outcome in zip(cases, outcomes, strict=True):
        if isinstance(outcome, Skipped):
            skipped.append(outcome)
            continue
        upgrade, changes = outcome
        by_case.append((case.name, changes))
        if upgrade is not None:
            upgrades.append(upgrade)
    compared = [name for name, _ in by_case]
    of_charts = [*metadata_changes(old, new), *_of_values(old, new, upgrades)]
    merged = merge_cases([*by_case, ("", of_charts)])
    secrets = secrets_of(release for it in upgrades for release in (it.old, it.new))
    return Verdict(old, new, [without_secrets(it, secrets) for it in merged], compared, skipped)


def _of_values(old: Chart, new: Chart, upgrades: Sequence[Upgrade]) -> list[Change]:
    defaults = list(value_changes(old, new, upgrades[:TRIALS]))
    # A removed or retyped key also narrows the schema. Report it only once.
    reported = {change.field for change in defaults if change.rule in _REPORTED_ONCE}
    of_schema = [it for it in schema_changes(old, new) if not _is_reported(it, reported)]
    return defaults + of_schema


def _is_reported(change: Change, reported: set[str]) -> bool:
    if change.rule not in ("value-refused", "value-narrowed", "value-required"):
        return False
    return any(f"{change.field}.".startswith((f"{it}.", f"{it}[")) for it in reported)


def _compare_case(
    old: Chart, new: Chart, case: Case
) -> tuple[Upgrade | None, list[Change]] | Skipped:
    """Return a case's upgrade and its changes. The upgrade is None if the new chart fails."""
    try:
        installed = simulate_install(old, case)
    except ChartproofError as error:
        return Skipped(case.name, format_error(error, old))
    try:
        upgrade = simulate_upgrade(installed, new, case)
    except ChartproofError as error:
        failure = render_failure(error, installed, new)
        return None, [without_secrets(failure, secrets_of([installed]))]
    changes = [change for check in (*OBJECT_CHECKS, *RELEASE_CHECKS) for change in check(upgrade)]
    return upgrade, [*changes, *_routine_changes(upgrade)]


def _routine_changes(upgrade: Upgrade) -> Iterator[Change]:
    routine = replace(upgrade, objects=upgrade.routine)
    for check in OBJECT_CHECKS:
        for change in check(routine):
            # `credentials` already names each replaced key of a Secret.
            is_secret = change.rule == "object-changes" and change.subject.startswith("Secret/")
            if not is_secret:
                yield change.as_routine()
