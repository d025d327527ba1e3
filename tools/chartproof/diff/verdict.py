"""Runs every check on an upgrade and returns the verdict."""

import json
import shlex
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from typing import NamedTuple

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Mask
from chartproof.chart.source.environment_files import find_environment_files
from chartproof.comparison import FieldChange
from chartproof.diff.blocking import Block, find_block
from chartproof.diff.cases.changed_lines import Lines
from chartproof.diff.cases.extra_cases import ExtraCase, ExtraCases, find_extra_cases
from chartproof.diff.cases.selection import (
    CasePair,
    CaseSelection,
    Skipped,
    is_readable,
    select_cases,
    with_old_label,
)
from chartproof.diff.cases.trial import MAX_TRIAL_CASES
from chartproof.diff.cases.upgrade import Upgrade, simulate_install, simulate_upgrade
from chartproof.diff.change import (
    Change,
    Level,
    is_bumped_to,
    merge_cases,
    merge_key,
    needed_version,
)
from chartproof.diff.checks.addresses import find_broken_addresses
from chartproof.diff.checks.crds import find_crd_changes
from chartproof.diff.checks.credentials import find_replaced_secrets
from chartproof.diff.checks.declared_immutable import find_declared_changes
from chartproof.diff.checks.failures import (
    OBJECTS_ADVICE,
    REUSE_VALUES,
    find_reuse_values_failure,
    format_error,
    may_miss_secret,
    render_failure,
)
from chartproof.diff.checks.ignored_values import find_ignored_values
from chartproof.diff.checks.invalid import find_invalid_objects
from chartproof.diff.checks.loss import (
    find_abandoned_claims,
    find_removed_objects,
    find_scale_downs,
)
from chartproof.diff.checks.metadata import metadata_changes, support_changes
from chartproof.diff.checks.objects import (
    find_changed_hooks,
    find_changed_objects,
    find_immutable_changes,
)
from chartproof.diff.checks.restarts import IMAGE_CHANGES, find_restarts, is_refreshed
from chartproof.diff.checks.schema import schema_changes
from chartproof.diff.checks.values import removed_values_in_use, value_changes
from chartproof.diff.checks.values_alone import find_lost_storage, try_upgrade, values_alone
from chartproof.diff.version_bump import split_by_version
from chartproof.errors import ChartproofError, InputError
from chartproof.kubernetes.redaction import Secrets, collect_secrets
from chartproof.paths import leaves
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
    find_declared_changes,
    find_replaced_secrets,
    find_changed_hooks,
    find_crd_changes,
    find_reuse_values_failure,
)
"""The checks that run once on each case."""

BLOCKED, NOT_COMPARED = "blocked", "not compared"
_REPORTED_ONCE = ("value-removed", "value-renamed", "value-retyped", "default-removed")
_SEE_THE_LOG = "The error is in the log (stderr)"


class _Outcome(NamedTuple):
    """The result of one case. `upgrade` is None if either side fails to render.

    A `skipped` case still has a result if two installs were compared in place of its upgrade.
    `withheld` are errors that the report may not show. `needs_advice` is about a missing Secret.
    """

    upgrade: Upgrade | None = None
    changes: Sequence[Change] = ()
    skipped: Skipped | None = None
    withheld: Sequence[str] = ()
    needs_advice: bool = False


@dataclass(frozen=True)
class Verdict:
    """What an upgrade does. `skipped` lists the cases that the old chart rejects.

    `unreached` are the changed template lines that no case reaches. `without_effect` are the
    changed lines that a case does reach, and is filled only if no case shows any difference. Both
    are empty if the user chose cases or gave values.

    `edited` names the environments whose values change, and `not_compared` those that have no
    upgrade to compare. `withheld` are errors for the log only, since they may quote a masked value.
    `secret_advice_cases` names the cases that may fail only because `diff` can't see a Secret.
    `renamed` has the old name of each environment that now has another.
    """

    old: Chart
    new: Chart
    changes: Sequence[Change]
    cases: Sequence[str]
    skipped: Sequence[Skipped] = ()
    unreached: Sequence[Lines] = ()
    without_effect: Sequence[Lines] = ()
    edited: Sequence[str] = ()
    not_compared: Sequence[Skipped] = ()
    withheld: Sequence[str] = ()
    secret_advice_cases: Sequence[str] = ()
    block: Block | None = None
    renamed: Mapping[str, str] = field(default_factory=dict)

    @property
    def level(self) -> Level:
        """The highest level of any change, and at least a patch if any file differs."""
        return max([self.chart_level, *(change.level for change in self.changes)])

    @property
    def chart_changes(self) -> list[Change]:
        """The changes that the chart causes: all but those that only `edited` environments show."""
        edited = set(self.edited)
        return [it for it in self.changes if not (it.cases and edited.issuperset(it.cases))]

    @property
    def chart_level(self) -> Level:
        """The level that the chart's version must announce, which is NONE if no file differs."""
        if self._has_same_files:
            return Level.NONE
        return max([Level.PATCH, *(change.level for change in self.chart_changes)])

    @cached_property
    def _has_same_files(self) -> bool:
        """Whether no file differs, apart from the environments, which an archive leaves out."""
        return _packaged_files(self.old) == _packaged_files(self.new)

    @property
    def is_blocked(self) -> bool:
        """Whether a change blocks the upgrade, and no major bump lifts the block."""
        return self.block is not None and not self.block.is_lifted

    @property
    def status(self) -> str:
        """The result in a word or two: `blocked`, `not compared`, or the level."""
        if self.is_blocked:
            return BLOCKED
        has_result = self.cases and self.level > Level.NONE
        return NOT_COMPARED if self.not_compared and not has_result else str(self.level)

    @property
    def needed(self) -> Version | None:
        """The lowest acceptable new version, or None if the old version isn't SemVer.

        A patch is enough for a minor change, because many charts release new values that way.
        """
        level = self.chart_level
        return self._version_for(Level.PATCH if level is Level.MINOR else level)

    @property
    def suggested(self) -> Version | None:
        """The new version that SemVer asks for, or None if the old version isn't SemVer."""
        return self._version_for(self.chart_level)

    def _version_for(self, level: Level) -> Version | None:
        version = Version.read(self.old.version)
        return needed_version(version, level) if version else None

    @property
    def is_bump_enough(self) -> bool:
        """Whether no file changed, or the new version is higher and at least `needed`.

        Always true for a values folder, whose owner can't choose the published chart's numbers.
        """
        if self.chart_level is Level.NONE or self.new.download:
            return True
        old, new = Version.read(self.old.version), Version.read(self.new.version)
        if not (old and new and self.needed):
            return False
        return is_bumped_to(self.needed, old, new)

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
    _require_subcharts(old)
    _require_subcharts(new)

    comparison = _Comparison(old, new, selection or CaseSelection())
    comparison.compare_selected_cases()
    verdict = _rate_values_folder(comparison) if new.download else _rate_chart(comparison)

    # In other charts, `--strict` covers what an environment loses without being edited.
    guarded = [pair.new.name for pair in comparison.environments if new.download or pair.is_edited]
    return replace(verdict, block=find_block(old, new, verdict.changes, guarded))


def _require_subcharts(chart: Chart) -> None:
    if missing := chart.missing_dependencies:
        names, path = ", ".join(missing), shlex.quote(str(chart.path))
        raise InputError(
            f"{chart.path / 'charts'}: lacks {names}: run chartproof dependencies {path}"
        )


class _Comparison:
    """Compares two charts case by case, and collects the results for a verdict."""

    def __init__(self, old: Chart, new: Chart, selection: CaseSelection) -> None:
        self.old, self.new, self.selection = old, new, selection
        self.pairs, self.not_compared, self.masks = select_cases(old, new, selection)
        self.environments = [pair for pair in self.pairs if pair.is_environment]
        self.edited = [pair.new.name for pair in self.environments if pair.is_edited]

        self.by_case: list[tuple[str, Sequence[Change]]] = []
        self.upgrades: list[Upgrade] = []
        self.skipped: list[Skipped] = []
        self.withheld: list[str] = []
        self.secret_advice_cases: list[str] = []

    def compare_selected_cases(self) -> None:
        """Compare the charts' own cases, or those that the user chose."""
        outcomes = parallel_map(partial(_compare_pair, self.old, self.new, self.masks), self.pairs)
        for pair, outcome in zip(self.pairs, outcomes, strict=True):
            if outcome.skipped:
                (self.not_compared if pair.is_environment else self.skipped).append(outcome.skipped)
            if outcome.upgrade or outcome.changes:
                self.by_case.append((pair.new.name, outcome.changes))
            if outcome.upgrade:
                self.upgrades.append(outcome.upgrade)
            if outcome.needs_advice:
                self.secret_advice_cases.append(pair.new.name)
            self.withheld += outcome.withheld

    def compare_extra_cases(self, extras: Iterable[ExtraCase]) -> None:
        """Compare further cases, and keep those that show something new."""
        for extra in extras:
            upgrade, changes = _compare_extra_case(self.old, self.new, self.masks, extra)
            known = [it for name, own in self.by_case if name not in self.edited for it in own]
            if changes := _worth_showing(changes, extra, known):
                self.by_case.append((extra.case.name, changes))
            if upgrade:
                self.upgrades.append(upgrade)

    def compare_values_alone(self) -> None:
        """Add a values folder's values.yaml as an environment, but only if it loses storage."""
        pair = values_alone(self.old, self.new, self.environments)
        if pair is None or not (upgrade := try_upgrade(self.old, self.new, pair)):
            return

        if losses := [*find_lost_storage(upgrade)]:
            self.environments.append(pair)
            self.by_case.append((pair.new.name, losses))
            self.upgrades.append(upgrade)

    def verdict(self, chart_changes: Sequence[Change]) -> Verdict:
        """Merge the cases' changes with those to Chart.yaml and the values, and hide secrets."""
        images = [it for _, own in self.by_case for it in own if it.rule == IMAGE_CHANGES]
        chart_changes = [change for change in chart_changes if not _repeats_image(change, images)]
        by_case = [*self.by_case, ("", chart_changes)]

        secrets = collect_secrets(
            [release for it in self.upgrades for release in (it.old, it.baseline, it.new)],
            self.masks,
            [case.values for pair in self.environments for case in (pair.old, pair.new)],
        )
        by_case = [(name, [it.without(secrets) for it in own]) for name, own in by_case]

        return Verdict(
            self.old,
            self.new,
            changes=merge_cases(by_case),
            cases=[name for name, _ in self.by_case],
            skipped=self.skipped,
            edited=self.edited,
            not_compared=self.not_compared,
            withheld=[*map(secrets.hide, self.withheld)],
            secret_advice_cases=self.secret_advice_cases,
            renamed={new.name: old.name for old, new, _ in self.pairs if old.name != new.name},
        )


def _rate_values_folder(comparison: _Comparison) -> Verdict:
    """Rate an upgrade for one team, to whom no other values matter than its own."""
    old, new = comparison.old, comparison.new
    cases = [pair.new for pair in comparison.pairs if is_readable(pair.new)]
    defaults = [
        *value_changes(old, new, comparison.upgrades[:MAX_TRIAL_CASES]),
        *find_ignored_values(old, new, comparison.upgrades),
    ]
    chart_changes = [*support_changes(old, new), *removed_values_in_use(defaults, cases)]

    if comparison.selection.is_whole:
        comparison.compare_values_alone()

    comparison.by_case = [(name, [*map(_with_rollout, own)]) for name, own in comparison.by_case]
    verdict = comparison.verdict(chart_changes)

    # The team passes its values files to every upgrade, so it has no use for `--reuse-values`.
    changes = [change for change in verdict.changes if change.rule != REUSE_VALUES]
    return replace(verdict, changes=changes)


def _with_rollout(change: Change) -> Change:
    """Move a new image's rollout into its message, or merging would show dev's rollout for prod."""
    if change.rule != IMAGE_CHANGES or change.is_routine:
        return change

    (rollout,) = change.notes
    return replace(change, message=f"{change.message}: {rollout}", notes=())


def _rate_chart(comparison: _Comparison) -> Verdict:
    """Rate an upgrade for all users of a chart, who may have values that no case has."""
    old, new = comparison.old, comparison.new
    chart_changes = [*metadata_changes(old, new), *_compare_values(old, new, comparison.upgrades)]
    if not _may_render_differently(old, new):
        return comparison.verdict(chart_changes)

    comparison.compare_extra_cases(_without_edits(comparison.environments))
    if not comparison.selection.is_whole:
        chart_changes += find_ignored_values(old, new, comparison.upgrades)
        return comparison.verdict(chart_changes)

    tried = [pair.old for pair in comparison.pairs if is_readable(pair.old)]
    extra_cases, found = find_extra_cases(old, new, tried)
    comparison.compare_extra_cases(found)
    chart_changes += find_ignored_values(old, new, comparison.upgrades)

    verdict = comparison.verdict(chart_changes)
    unreached, without_effect = _unexplained_lines(extra_cases, comparison.by_case)
    return replace(verdict, unreached=unreached, without_effect=without_effect)


def _unexplained_lines(
    extra_cases: ExtraCases, by_case: Sequence[tuple[str, Sequence[Change]]]
) -> tuple[list[Lines], list[Lines]]:
    """Return the changed lines that no case reaches, and those that seem to have no effect."""
    unreached = extra_cases.unreached()
    if not all(change.is_routine for _, changes in by_case for change in changes):
        return unreached, []

    # No case shows a difference, but a changed line may still matter with other values.
    changed = extra_cases.changed_lines()
    return unreached, [lines for lines in changed if not any(map(lines.starts_like, unreached))]


def _without_edits(environments: Sequence[CasePair]) -> Iterator[ExtraCase]:
    """Yield each edited environment with its old values, to show what the chart alone changes."""
    for pair in environments:
        if pair.is_edited:
            yield ExtraCase(with_old_label(pair.old), is_realistic=True)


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
    old: Chart, new: Chart, masks: Sequence[Mask], extra: ExtraCase
) -> tuple[Upgrade | None, list[Change]]:
    """Compare an extra case, leaving out routine changes.

    If no real release is likely to have the case's values, also leave out failures, and rate the
    other changes as at most a patch.
    """
    outcome = _compare_case(old, new, masks, CasePair(extra.case, extra.case))
    changes = [change for change in outcome.changes if not change.is_routine]
    if not extra.is_realistic:
        accepted = (change for change in changes if not change.is_refused)
        changes = [replace(change, level=min(change.level, Level.PATCH)) for change in accepted]
    return outcome.upgrade, changes


def _compare_values(old: Chart, new: Chart, upgrades: Sequence[Upgrade]) -> list[Change]:
    default_changes = list(value_changes(old, new, upgrades[:MAX_TRIAL_CASES]))
    # A removed or retyped key also narrows the schema. Report it only once.
    reported = {change.field for change in default_changes if change.rule in _REPORTED_ONCE}
    schema = schema_changes(old, new, upgrades)
    return default_changes + [change for change in schema if not _is_reported(change, reported)]


def _is_reported(change: Change, reported: set[str]) -> bool:
    if change.rule not in ("value-refused", "value-narrowed", "value-required"):
        return False
    return any(f"{change.field}.".startswith((f"{field}.", f"{field}[")) for field in reported)


def _compare_pair(old: Chart, new: Chart, masks: Sequence[Mask], pair: CasePair) -> _Outcome:
    """Compare a case, and keep an environment's errors out of the report where that is needed."""
    outcome = _compare_case(old, new, masks, pair)
    if outcome.upgrade or not pair.is_environment:
        return outcome

    name = pair.new.name
    if outcome.skipped:
        skipped = Skipped(name, f"the old chart rejects its earlier values. {_SEE_THE_LOG}")
        return _Outcome(skipped=skipped, withheld=[f"{name}: {outcome.skipped.reason}"])

    (failure,) = outcome.changes
    if failure.is_routine:
        return _compare_installs(old, new, masks, pair, _log_entry(pair, failure))
    return _report_refusal(failure, masks, pair)._replace(needs_advice=outcome.needs_advice)


def _compare_installs(
    old: Chart, new: Chart, masks: Sequence[Mask], pair: CasePair, upgrade_error: str
) -> _Outcome:
    """Compare two installs of an environment whose chart refuses every upgrade.

    Often the chart only misses a Secret that the real cluster has. But the refusal may be real, so
    the upgrade still counts as not compared.
    """
    name, reason = pair.new.name, "even an upgrade that changes nothing fails"
    outcome = _compare_case(old, new, masks, pair, as_install=True)
    if not outcome.upgrade:
        (failure,) = outcome.changes
        if failure.is_routine:
            skipped = Skipped(name, f"{reason}. {_SEE_THE_LOG}")
            return _Outcome(skipped=skipped, withheld=[upgrade_error])
        outcome = _report_refusal(failure, masks, pair)

    instead = "Only two installs were compared, one before and one after your change"
    skipped = Skipped(name, f"{reason}. {_SEE_THE_LOG}. {instead}. {OBJECTS_ADVICE}")
    return outcome._replace(skipped=skipped, withheld=[upgrade_error, *outcome.withheld])


def _report_refusal(failure: Change, masks: Sequence[Mask], pair: CasePair) -> _Outcome:
    """Report that an environment fails to render, without showing a secret.

    A failed render has no objects in which to find the masked values, and its error can quote one.
    """
    if not masks:
        return _Outcome(changes=[failure.without(_added_strings(pair))])

    message = f"the chart refuses the upgrade, and may quote a masked value. {_SEE_THE_LOG}"
    refusal = replace(failure, message=message, notes=())
    return _Outcome(changes=[refusal], withheld=[_log_entry(pair, failure)])


def _added_strings(pair: CasePair) -> Secrets:
    """Collect the strings that an edit adds to values, as they are and as an error may quote them.

    If the chart refuses the edit, no render shows which of these strings were meant for a Secret.
    """
    added = {value for _, value in leaves(pair.new.values) if isinstance(value, str)}
    added -= {value for _, value in leaves(pair.old.values) if isinstance(value, str)}
    return Secrets.of(added | {json.dumps(text, ensure_ascii=False)[1:-1] for text in added})


def _log_entry(pair: CasePair, failure: Change) -> str:
    return "\n".join((f"{pair.new.name}: {failure.message}", *failure.notes))


def _compare_case(
    old: Chart, new: Chart, masks: Sequence[Mask], pair: CasePair, *, as_install: bool = False
) -> _Outcome:
    try:
        installed = simulate_install(old, pair.old)
    except ChartproofError as error:
        return _Outcome(skipped=Skipped(pair.new.name, format_error(error, old)))
    try:
        upgrade = simulate_upgrade(installed, new, pair.new, as_install=as_install)
    except ChartproofError as error:
        failure = render_failure(error, installed, new, pair.new.values, as_install=as_install)
        failure = failure.without(collect_secrets([installed], masks))
        if pair.is_environment and (failure.is_routine or as_install):
            return _Outcome(changes=[failure])  # `_compare_installs` gives the advice itself.
        needs_advice = may_miss_secret(error, installed, new, pair.new.values)
        return _Outcome(changes=[failure], needs_advice=needs_advice)

    changes = [change for check in (*OBJECT_CHECKS, *RELEASE_CHECKS) for change in check(upgrade)]
    changes = [*split_by_version(changes, upgrade), *_routine_changes(upgrade)]
    return _Outcome(upgrade, [change for change in changes if not is_refreshed(change, upgrade)])


def _routine_changes(upgrade: Upgrade) -> Iterator[Change]:
    routine = replace(upgrade, objects=upgrade.routine)
    for check in OBJECT_CHECKS:
        for change in check(routine):
            # `find_replaced_secrets` already names each replaced key of a Secret.
            is_secret = change.rule == "object-changes" and change.subject.startswith("Secret/")
            if not is_secret:
                yield change.as_routine()


def _packaged_files(chart: Chart) -> dict[str, str]:
    left_out = find_environment_files(chart.source) if chart.source else {}
    return {name: text for name, text in chart.files.items() if chart.locate(name) not in left_out}
