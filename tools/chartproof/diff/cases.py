"""The cases that both charts are rendered with."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.config.file import all_cases, base_case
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


def select_cases(old: Chart, new: Chart, selection: CaseSelection) -> list[Case]:
    """Return the selected cases: by default, the defaults and the cases of both charts.

    Cases that are expected to fail are left out. If a case differs between the charts, both
    versions are returned. Raises InputError for an unknown name.
    """
    old_cases = {case.name: case for case in old.cases() if is_readable(case)}
    new_cases = {case.name: case for case in all_cases(new.path)}

    if selection.names:
        known = {**old_cases, **new_cases}
        for name in selection.names:
            if name not in known:
                suggestion = nearest(name, known)
                hint = (
                    f", did you mean {suggestion}?"
                    if suggestion
                    else f": {', '.join(sorted(known))}"
                )
                raise InputError(f"--case: neither chart has a case {name!r}{hint}")
        chosen = list(selection.names)
    elif selection.files or selection.sets:
        base = base_case(new.path, "given values") if new.download else Case("given values")
        return [base.with_values(selection.files, selection.sets)]
    else:
        defaults = next(iter(new_cases))
        chosen = list(dict.fromkeys((defaults, *old_cases, *new_cases)))

    cases = [case for name in chosen for case in _cases_named(name, old_cases, new_cases)]
    return [case.with_values(selection.files, selection.sets) for case in cases]


def is_readable(case: Case) -> bool:
    """Return whether a case's values load. No release can run with values that don't load."""
    try:
        _ = case.values
    except InputError:
        return False
    return True


def _cases_named(
    name: str, old_cases: dict[str, Case], new_cases: dict[str, Case]
) -> Iterator[Case]:
    old, new = old_cases.get(name), new_cases.get(name)
    if new and new.expected_failure is None:
        yield new
    is_same = old and new and (old.values, old.options) == (new.values, new.options)
    if old and old.expected_failure is None and not is_same:
        yield replace(old, name=f"{name} (old values)" if new else name)
