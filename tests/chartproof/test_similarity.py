"""Long texts and long lists of names get the results that short ones get."""

from difflib import get_close_matches

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chartproof.errors import is_typo, nearest
from chartproof.similarity import LineMatcher
from chartproof.text_diff import CONTEXT, NEW, OLD, difference, edits

NAMES = [f"shop-{part}-{number}" for part in ("web", "cache", "worker") for number in range(100)]
LINES = st.lists(st.sampled_from(["", "{", "}", "a", "a: 1", "a: 2"]), max_size=30)


def panels(first_id: int) -> str:
    return "".join(f"{{\nid: {first_id + it}\ntitle: {it}\ntype: graph\n}}\n" for it in range(200))


@given(LINES, LINES, st.sampled_from([1, 100]))
def test_opcodes_turn_the_old_lines_into_the_new(
    old: list[str], new: list[str], times: int
) -> None:
    old, new = old * times, new * times

    rebuilt = []
    for tag, old_start, old_end, new_start, new_end in LineMatcher(old, new).get_opcodes():
        rebuilt += old[old_start:old_end] if tag == "equal" else new[new_start:new_end]

    assert rebuilt == new


def test_diff_of_a_long_text_shows_only_the_changed_lines() -> None:
    changed = [str(it) for it in difference(panels(0), panels(1000)) if it.mark in (OLD, NEW)]

    assert changed == [line for it in range(200) for line in (f"- id: {it}", f"+ id: {1000 + it}")]


def test_lines_that_are_inserted_into_a_long_text_are_one_edit() -> None:
    new = panels(0).replace("{\nid: 100\n", "{\nid: new\ntitle: new\ntype: graph\n}\n{\nid: 100\n")

    ((_, lines),) = edits(panels(0), new)

    assert [line.mark for line in lines if line.mark in (OLD, NEW)] == [NEW] * 5


def test_lines_between_a_removed_and_an_added_block_are_not_shown_as_changed() -> None:
    removed, added = ([f"{word}: {it}" for it in range(300)] for word in ("removed", "added"))
    kept = [f"kept: {it}" for it in range(200)]

    lines = difference("\n".join(removed + kept), "\n".join(kept + added))

    assert [line.text for line in lines if line.mark != CONTEXT] == removed + added


def test_diff_of_a_huge_text_shows_only_the_changed_lines() -> None:
    old, new = panels(0) * 30, panels(1000) * 30

    changed = [line.text for line in difference(old, new) if line.mark != CONTEXT]

    assert len(changed) == 2 * old.count("id:")
    assert all(text.startswith("id:") for text in changed)


@pytest.mark.parametrize("name", ["shop-wbe-17", "shop-cache", "shop-worker-100", "web-7", "other"])
def test_suggestion_among_many_names_is_that_of_difflib(name: str) -> None:
    assert nearest(name, NAMES) == next(iter(get_close_matches(name, NAMES, n=1)), None)


def test_typo_is_found_among_many_names() -> None:
    assert is_typo("shop-wroker-42", NAMES)
    assert not is_typo("mall-broker-42", NAMES)
