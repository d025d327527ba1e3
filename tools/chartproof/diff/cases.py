"""The cases that both charts are rendered with."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from chartproof.chart.cases import Case
from chartproof.chart.chart import Chart
from chartproof.errors import InputError, nearest

DEFAULTS = "defaults"


@dataclass(frozen=True)
class Wanted:
    """The cases to compare, and values to override them. Values without names form one case."""

    names: Sequence[str] = ()
    files: Sequence[Path] = ()
    sets: Sequence[str] = ()


def cases_of_both(old: Chart, new: Chart, wanted: Wanted) -> list[Case]:
    """Return the defaults and both charts' cases, except those expected to fail.

    A case that changed is returned in both forms. Raises InputError for an unknown name.
    """
    ours, theirs = ({case.name: case for case in chart.cases()} for chart in (old, new))
    if wanted.names:
        known = {**ours, **theirs, DEFAULTS: Case(DEFAULTS)}
        for name in wanted.names:
            if name not in known:
                near = nearest(name, known)
                hint = f", did you mean {near}?" if near else f": {', '.join(sorted(known))}"
                raise InputError(f"--case: neither chart has a case {name!r}{hint}")
        chosen = list(wanted.names)
    elif wanted.files or wanted.sets:
        return [Case("given values").with_values(wanted.files, wanted.sets)]
    else:
        chosen = list(dict.fromkeys((DEFAULTS, *ours, *theirs)))
    cases = [case for name in chosen for case in _named(name, ours, theirs)]
    return [case.with_values(wanted.files, wanted.sets) for case in cases]


def _named(name: str, ours: dict[str, Case], theirs: dict[str, Case]) -> Iterator[Case]:
    if name == DEFAULTS and name not in {**ours, **theirs}:
        yield Case(DEFAULTS)
    old, new = ours.get(name), theirs.get(name)
    if new and new.expected_failure is None:
        masks = (*new.masks, *(old.masks if old else ()))
        yield replace(new, masks=masks)
    is_same = old and new and (old.values, old.options) == (new.values, new.options)
    if old and old.expected_failure is None and not is_same:
        yield replace(old, name=f"{name} (old values)" if new else name)
