"""The cases that both charts are rendered with."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import NamedTuple

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case, Mask
from chartproof.chart.config.file import all_cases, base_case, environments_of
from chartproof.diff.cases.renames import find_renames, is_same_release
from chartproof.errors import InputError, nearest


@dataclass(frozen=True)
class CaseSelection:
    """Which cases to compare, and values that override theirs.

    `names` selects cases, `files` is `--values`, and `sets` is `--set`. Without `names`, the given
    values are compared as a single case.
    """

    names: Sequence[str] = ()
    files: Sequence[Path] = ()
    sets: Sequence[str] = ()

    @property
    def is_whole(self) -> bool:
        """Whether all of the charts' own cases are compared, without overrides."""
        return not (self.names or self.files or self.sets)


class CasePair(NamedTuple):
    """The case that is installed with the old chart, and the case that it is upgraded to.

    Only an environment goes from its old values to its new values. Any other case stands for a
    user who upgrades without editing their values, so both sides are the same.
    """

    old: Case
    new: Case
    is_environment: bool = False

    @property
    def is_edited(self) -> bool:
        """Whether the values change. Raises InputError if the new values don't load."""
        return self.is_environment and self.old.values != self.new.values


@dataclass(frozen=True)
class Skipped:
    """A case that could not be compared, and why."""

    case: str
    reason: str


class SelectedCases(NamedTuple):
    """The cases to compare, the environments that have no upgrade, and both charts' masks."""

    pairs: list[CasePair]
    not_compared: list[Skipped]
    masks: list[Mask]


def select_cases(old: Chart, new: Chart, selection: CaseSelection) -> SelectedCases:
    """Return the selected cases: by default, the defaults and the cases of both charts.

    Cases that are expected to fail are left out. If a case differs between the charts, and is no
    environment, both versions are returned. Raises InputError for an unknown name.
    """
    # The first case is the defaults. Only a values folder deploys them, and so needs the old ones.
    earlier = old.checked_cases if old.download else old.checked_cases[1:]
    old_cases = {case.name: case for case in earlier if is_readable(case)}
    new_cases = {case.name: case for case in all_cases(new.path)}
    masks = [*dict.fromkeys(it for case in (*earlier, *new_cases.values()) for it in case.masks)]

    # A packaged chart doesn't say which values were deployed with it.
    has_folders = all(chart.source or chart.download for chart in (old, new))
    renames = _renamed_environments(old, new) if has_folders else {}
    new_names = {case.name: name for name, case in renames.items()}
    old_cases = {name: case for name, case in old_cases.items() if name not in new_names} | renames

    if selection.names:
        known = {**old_cases, **new_cases}
        chosen = list(dict.fromkeys(new_names.get(name, name) for name in selection.names))
        for name in chosen:
            if name not in known:
                similar = nearest(name, known)
                hint = f", did you mean {similar}?" if similar else f": {', '.join(sorted(known))}"
                raise InputError(f"--case: neither chart has a case {name!r}{hint}")
    elif selection.files or selection.sets:
        base = base_case(new.path, "given values") if new.download else Case("given values")
        given = base.with_values(selection.files, selection.sets)
        return SelectedCases([CasePair(given, given)], [], masks)
    else:
        defaults = next(iter(new_cases))
        chosen = list(dict.fromkeys((defaults, *old_cases, *new_cases)))

    def overridden(case: Case) -> Case:
        return case.with_values(selection.files, selection.sets)

    selected = SelectedCases([], [], masks)
    for name in chosen:
        before, after = old_cases.get(name), new_cases.get(name)
        case = after or old_cases[name]
        if not (has_folders and _is_deployed(case)):
            cases = map(overridden, _unedited_cases(before, after))
            selected.pairs.extend(CasePair(same, same) for same in cases)
        elif reason := _why_not_an_upgrade(before, after):
            selected.not_compared.append(Skipped(name, reason))
        else:
            # The new options describe the cluster as it is now, which both releases run in.
            installed = replace(old_cases[name], options=case.options)
            selected.pairs.append(CasePair(overridden(installed), overridden(case), True))

    if has_folders and not selection.names:
        for file in environments_of(new.path).encrypted():
            selected.not_compared.append(Skipped(file.name, "it is encrypted"))
    return selected


def _is_deployed(case: Case) -> bool:
    """Return whether a case is an environment that isn't only a test."""
    is_in_ci = case.home is not None and Path(str(case.home).lower()).match("ci/*-values.*")
    return case.is_environment and not is_in_ci and case.expected_failure is None


def _renamed_environments(old: Chart, new: Chart) -> dict[str, Case]:
    """Return the old case of each environment that now has another name, by its new name."""
    removed, added = _only_in(old, new), _only_in(new, old)

    # Somebody may have deployed values.yaml alone, although environments stood beside it.
    has_lost_values = old.download and _has_values_file(old) and not _has_values_file(new)
    if has_lost_values and all(case.home for case in removed):
        alone = base_case(old.path, "values.yaml")
        if is_readable(alone) and environments_of(new.path).may_deploy_values_alone():
            removed.append(alone)
    return find_renames(removed, added)


def _only_in(chart: Chart, other: Chart) -> list[Case]:
    """Return the environments of `chart` whose name the `other` chart lacks.

    A folder's values.yaml is an environment while it has no others. That can begin or end without
    a rename, so values.yaml counts only if the other folder has no such file.
    """
    others = {case.name for case in other.checked_cases}
    return [
        case
        for case in chart.checked_cases
        if case.name not in others and _is_deployed(case) and is_readable(case)
        if case.home or not _has_values_file(other)
    ]


def _has_values_file(chart: Chart) -> bool:
    return (chart.path / "values.yaml").exists()


def _why_not_an_upgrade(old: Case | None, new: Case | None) -> str | None:
    """Return why an environment has no upgrade to compare, or None if it has one."""
    if new is None:
        return "it is no longer an environment"
    if old is None or old.expected_failure is not None:
        return "it is new, or its earlier values don't load"
    if not is_same_release(old, new):
        return "its release or namespace changed, so Helm would make a new install"
    return None


def is_readable(case: Case) -> bool:
    """Return whether a case's values load. No release can run with values that don't load."""
    try:
        _ = case.values
    except InputError:
        return False
    return True


def _unedited_cases(old: Case | None, new: Case | None) -> Iterator[Case]:
    """Yield each version of a case, for the users who keep that version's values."""
    if new and new.expected_failure is None:
        yield new
    is_same = old and new and (old.values, old.options) == (new.values, new.options)
    if old and old.expected_failure is None and not is_same:
        yield with_old_label(old) if new else old


def with_old_label(case: Case) -> Case:
    """Name the old version of a case, so that a report can tell it from the new version."""
    return replace(case, name=f"{case.name} (old values)")
