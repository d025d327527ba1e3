"""Every command that README.md, the other pages and docs/ show is tried by a test.

commands.yaml names the test, or says why there is none. A command that is new or has changed
fails here until it is tried.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from functools import cache
from importlib.util import find_spec
from pathlib import Path

import pytest
import yaml

from tests.docs.commands import ROOT, Typed, commands, tries

TABLE: Mapping[str, Mapping[str, str]] = yaml.safe_load(
    Path(__file__).with_name("commands.yaml").read_text("utf-8")
)
FOLLOWED, RUN, EXCUSED = TABLE["followed"], TABLE["run"], TABLE["excused"]
TYPED = tuple(commands())


def place(typed: Typed) -> str:
    """Return what a page, or a section of it, is called in the table."""
    return f"{typed.page}#{typed.section}"


def is_followed(typed: Typed) -> bool:
    """Tell whether a test takes every step of this page, or of this section of it."""
    return typed.is_step and (typed.page in FOLLOWED or place(typed) in FOLLOWED)


def normal(text: str) -> str:
    """Return a command as the table has it: in one line."""
    return " ".join(text.split())


@cache
def tried() -> Sequence[Sequence[str]]:
    """Return every command that a test runs, as its words."""
    steps = [words for it in TYPED if is_followed(it) for words in it.simple]
    entries = [Typed("", 0, "", text, is_step=True) for text in RUN]
    return [*steps, *(words for it in entries for words in it.simple)]


def is_tried(typed: Typed) -> bool:
    """Tell whether a test runs a command: a step by its own words, a mention by those it has."""
    if is_followed(typed) or normal(typed.text) in RUN:
        return True
    if typed.is_step:
        return False
    return all(any(tries(words, run) for run in tried()) for words in typed.simple)


def test_every_command_is_tried() -> None:
    assert len(TYPED) > 150
    assert [str(it) for it in TYPED if not is_tried(it) and it.text not in EXCUSED] == []


def test_every_entry_is_of_a_command_on_a_page() -> None:
    typed = {normal(it.text) for it in TYPED}
    assert [text for text in (*RUN, *EXCUSED) if text not in typed] == []


@pytest.mark.parametrize("name", FOLLOWED)
def test_what_is_followed_is_a_page_with_steps_and_its_test_names_it(name: str) -> None:
    page, _, heading = name.partition("#")
    steps = [it for it in TYPED if it.is_step and it.page == page]
    assert [it for it in steps if not heading or it.section == heading]
    file, _, _ = FOLLOWED[name].partition("::")
    text = (ROOT / file).read_text("utf-8")
    assert Path(page).name in text
    assert re.search(r"\b(follow|followed|types|commands)\(", text)


def test_each_test_of_the_table_is_in_its_file() -> None:
    for test in {*FOLLOWED.values(), *RUN.values()}:
        file, _, name = test.partition("::")
        assert re.search(rf"^def {name}\(", (ROOT / file).read_text("utf-8"), re.M), test


def test_a_module_that_python_runs_is_there() -> None:
    modules = {name for it in TYPED for name in re.findall(r"python -m (\S+)", it.text)}
    assert len(modules) == 3
    assert [name for name in modules if not find_spec(name)] == []
