"""Runs every check on an upgrade and returns the verdict."""

import shlex
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.comparison import FieldChange
from chartproof.diff.addresses import find_broken_addresses
from chartproof.diff.cases import CaseSelection, is_readable, select_cases
from chartproof.diff.change import Change, Level, merge_cases, merge_key, needed_version
from chartproof.diff.changed_lines import Lines
from chartproof.diff.crds import find_crd_changes
from chartproof.diff.credentials import find_replaced_secrets
from chartproof.diff.extra_cases import ExtraCase, ExtraCases
from chartproof.diff.failures import find_reuse_values_failure, format_error, render_failure
from chartproof.diff.invalid import find_invalid_objects
from chartproof.diff.loss import find_abandoned_claims, find_removed_objects, find_scale_downs
from chartproof.diff.metadata import metadata_changes
from chartproof.diff.objects import find_changed_hooks, find_changed_objects, find_immutable_changes
from chartproof.diff.restarts import IMAGE_CHANGES, find_restarts, is_refreshed
from chartproof.diff.schema import schema_changes
from chartproof.diff.secrets import collect_secrets, without_secrets
from chartproof.diff.upgrade import Upgrade, simulate_install, simulate_upgrade
from chartproof.diff.values import value_changes
from chartproof.errors import ChartproofError, InputError
from chartproof.semver import Version
from chartproof.threads import parallel_map

Check = Callable[[Upgrade], Iterator[Change]]

OBJECT_CHECKS: Sequence[Check] = (
    find_immutable_changes,
    find_removed_objects,
    find_abandoned_claims,
    find_scale_downs,
    find_broken_addresses,
    find_restarts,
    find_changed_objects,
)
"""The checks that run twice on each case: on its routine changes, and on the others."""
RELEASE_CHECKS: Sequence[Check] = (
    find_invalid_objects,
    find_replaced_secrets,
    find_changed_hooks,
    find_crd_changes,
    find_reuse_values_failure,
)
"""The checks that run once on each case."""

_REPORTED_ONCE = ("value-removed", "value-renamed", "value-retyped", "default-removed")
_MAX_TRIAL_CASES = 6
"""How many cases to test a removed value in. Each costs up to four renders."""


@dataclass(frozen=True)
class Skipped:
    """A case that could not be compared, and why."""

    case: str
    reason: str


@dataclass(frozen=True)
class Verdict:
    """What an upgrade does. `skipped` lists the cases that the old chart rejects.

    `unreached` are the changed template lines that no case reaches. `without_effect` are the
    changed lines that a case does reach, and is filled only if no case shows any difference. Both
    are empty if the user chose cases or gave values.
    """

    old: Chart
    new: Chart
    changes: Sequence[Change]
    cases: Sequence[str]
    skipped: Sequence[Skipped] = ()
    unreached: Sequence[Lines] = ()
    without_effect: Sequence[Lines] = ()

    @property
    def level(self) -> Level:
        """The highest level of any change, and at least a patch if any file differs."""
        level = max((change.level for change in self.changes), default=Level.NONE)
        has_changed_files = self.old.files != self.new.files
        return max(level, Level.PATCH) if has_changed_files else level

    @property
    def needed(self) -> Version | None:
        """The lowest acceptable new version, or None if the old version isn't SemVer.

        A patch is enough for a minor change, because many charts release new values that way.
        """
        return self._version_for(Level.PATCH if self.level is Level.MINOR else self.level)

    @property
    def suggested(self) -> Version | None:
        """The new version that SemVer asks for, or None if the old version isn't SemVer."""
        return self._version_for(self.level)

    def _version_for(self, level: Level) -> Version | None:
        version = Version.read(self.old.version)
        return needed_version(version, level) if version else None

    @property
    def is_bump_enough(self) -> bool:
        """Whether nothing changed, or the new version is higher and at least `needed`.

        Always true for a values folder, whose owner can't choose the published chart's numbers.
        """
        if self.level is Level.NONE or self.new.download:
            return True
        old, new = Version.read(self.old.version), Version.read(self.new.version)
        if not (old and new and self.needed):
            return False
        return new > old and new.numbers >= self.needed.numbers

    @property
    def is_refused(self) -> bool:
        """Whether the upgrade fails in some case."""
        return any(change.is_refused for change in self.changes)


def compare_charts(old: Chart, new: Chart, selection: CaseSelection | None = None) -> Verdict:
    """Rate an upgrade. Raises InputError for an unknown case or missing subcharts.

    Example:
        old = Chart.load(Path("shop-1.0.0.tgz"))
        new = Chart.load(Path("shop"))
        verdict = compare_charts(old, new)
        for change in verdict.changes:
            print(change.level, change.subject, change.message)
        assert verdict.is_bump_enough
    """
    for chart in (old, new):
        if missing := chart.missing_dependencies:
            names, path = ", ".join(missing), shlex.quote(str(chart.path))
            raise InputError(
                f"{chart.path / 'charts'}: lacks {names}: run chartproof dependencies {path}"
            )

    upgrades: list[Upgrade] = []
    skipped: list[Skipped] = []
    by_case: list[tuple[str, Sequence[Change]]] = []
    selection = selection or CaseSelection()
    cases = select_cases(old, new, selection)
    outcomes = parallel_map(partial(_compare_case, old, new), cases)
    for case, outcome in zip(cases, outcomes, strict=True):
        if isinstance(outcome, Skipped):
            skipped.append(outcome)
            continue
        upgrade, changes = outcome
        by_case.append((case.name, changes))
        if upgrade is not None:
            upgrades.append(upgrade)

    chart_changes = [*metadata_changes(old, new), *_compare_values(old, new, upgrades)]

    unreached: list[Lines] = []
    without_effect: list[Lines] = []
    # For a values folder, no other values matter than those of its own cases.
    if selection.is_whole and not new.download and _may_render_differently(old, new):
        extra_cases = ExtraCases(old, new, [*filter(is_readable, cases)])
        for extra in extra_cases.find():
            upgrade, changes = _compare_extra_case(old, new, extra)
            known = [change for _, earlier in by_case for change in earlier]
            if changes := _worth_showing(changes, extra, known):
                by_case.append((extra.case.name, changes))
            if upgrade is not None:
                upgrades.append(upgrade)
        unreached = extra_cases.unreached()

        # No case shows a difference, but a changed line may still matter with other values.
        if all(change.is_routine for _, changes in by_case for change in changes):
            without_effect = [
                lines
                for lines in extra_cases.changed_lines()
                if not any(map(lines.starts_like, unreached))
            ]

    compared = [name for name, _ in by_case]
    images = [
        change for _, changes in by_case for change in changes if change.rule == IMAGE_CHANGES
    ]
    chart_changes = [change for change in chart_changes if not _repeats_image(change, images)]
    merged = merge_cases([*by_case, ("", chart_changes)])
    secrets = collect_secrets(
        release for upgrade in upgrades for release in (upgrade.old, upgrade.new)
    )
    hidden = [without_secrets(change, secrets) for change in merged]
    return Verdict(old, new, hidden, compared, skipped, unreached, without_effect)


def _worth_showing(changes: list[Change], extra: ExtraCase, known: list[Change]) -> list[Change]:
    """Return the changes of an extra case that are worth reporting.

    Drop those that repeat a `known` change on an object with a made-up name. Return [] if the
    remaining changes are all `known` too.
    """
    known_keys = set(map(_nameless_key, known))

    def is_repeat(change: Change) -> bool:
        is_made_up = any(name in change.subject for name in extra.made_up_names)
        return is_made_up and _nameless_key(change) in known_keys

    kept = [change for change in changes if not is_repeat(change)]
    return kept if set(map(merge_key, kept)) - set(map(merge_key, known)) else []


def _nameless_key(change: Change) -> object:
    """Return a key that identifies a change, ignoring the names of its object and containers."""
    kind = change.subject.partition("/")[0]
    keys = tuple(field.path[-1:] for field in change.fields)
    return change.rule, change.level, kind, change.message, keys


def _repeats_image(change: Change, images: Sequence[Change]) -> bool:
    """Return whether a new default or appVersion only says again that an image changes."""
    if change.rule not in ("default-changes", "application-changes"):
        return False
    (field,) = change.fields
    return any(
        change.level <= image.level and _is_part_of(field, image.fields[0]) for image in images
    )


def _is_part_of(value: FieldChange, image: FieldChange) -> bool:
    if not (isinstance(value.old, str) and value.old):
        return False
    return bool(image.old.replace(value.old, str(value.new)) == image.new)


def _may_render_differently(old: Chart, new: Chart) -> bool:
    """Return whether more changed than Chart.yaml and the documentation."""

    def sources(chart: Chart) -> dict[str, bytes]:
        files = {name.partition("/")[2]: content for name, content in chart.contents.items()}
        return {name: files[name] for name in files.keys() - {"Chart.yaml", "README.md"}}

    return sources(old) != sources(new)


def _compare_extra_case(
    old: Chart, new: Chart, extra: ExtraCase
) -> tuple[Upgrade | None, list[Change]]:
    """Compare an extra case, leaving out routine changes.

    If no real release is likely to have the case's values, also leave out failures, and rate the
    other changes as at most a patch.
    """
    outcome = _compare_case(old, new, extra.case)
    if isinstance(outcome, Skipped):
        return None, []

    upgrade, changes = outcome
    changes = [change for change in changes if not change.is_routine]
    if not extra.is_realistic:
        accepted = (change for change in changes if not change.is_refused)
        changes = [replace(change, level=min(change.level, Level.PATCH)) for change in accepted]
    return upgrade, changes


def _compare_values(old: Chart, new: Chart, upgrades: Sequence[Upgrade]) -> list[Change]:
    default_changes = list(value_changes(old, new, upgrades[:_MAX_TRIAL_CASES]))
    # A removed or retyped key also narrows the schema. Report it only once.
    reported = {change.field for change in default_changes if change.rule in _REPORTED_ONCE}
    schema = [change for change in schema_changes(old, new) if not _is_reported(change, reported)]
    return default_changes + schema


def _is_reported(change: Change, reported: set[str]) -> bool:
    if change.rule not in ("value-refused", "value-narrowed", "value-required"):
        return False
    return any(f"{change.field}.".startswith((f"{field}.", f"{field}[")) for field in reported)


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
        return None, [without_secrets(failure, collect_secrets([installed]))]

    changes = [change for check in (*OBJECT_CHECKS, *RELEASE_CHECKS) for change in check(upgrade)]
    changes += _routine_changes(upgrade)
    return upgrade, [change for change in changes if not is_refreshed(change, upgrade)]


def _routine_changes(upgrade: Upgrade) -> Iterator[Change]:
    routine = replace(upgrade, objects=upgrade.routine)
    for check in OBJECT_CHECKS:
        for change in check(routine):
            # `find_replaced_secrets` already names each replaced key of a Secret.
            is_secret = change.rule == "object-changes" and change.subject.startswith("Secret/")
            if not is_secret:
                yield change.as_routine()
