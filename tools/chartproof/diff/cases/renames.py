"""Finds the environments whose file was renamed, so that each is compared with its old self."""

import json
from collections.abc import Sequence
from difflib import SequenceMatcher
from itertools import product

from chartproof.chart.config.cases import Case
from chartproof.paths import leaves


def find_renames(removed: Sequence[Case], added: Sequence[Case]) -> dict[str, Case]:
    """Return the removed environment that each added one takes over from, by the new name.

    Helm upgrades whatever has the same release name and namespace. If several environments share
    those, such as environments in different clusters, the most similar ones belong together.
    """
    candidates = [(old, new) for old, new in product(removed, added) if is_same_release(old, new)]

    renames: dict[str, Case] = {}
    for old, new in sorted(candidates, key=lambda pair: _similarity(*pair), reverse=True):
        if new.name not in renames and old not in renames.values():
            renames[new.name] = old
    return renames


def is_same_release(old: Case, new: Case) -> bool:
    """Return whether Helm would upgrade one case to the other, and not make a new install."""
    before, after = old.options, new.options
    return (before.release, before.namespace) == (after.release, after.namespace)


def _similarity(old: Case, new: Case) -> tuple[int, float]:
    """Rate two environments by how few of their values differ, and then by their names."""
    before, after = ({*map(json.dumps, leaves(case.values))} for case in (old, new))
    return -len(before ^ after), SequenceMatcher(None, old.name, new.name).ratio()
