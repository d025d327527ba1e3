"""Follows a page as its reader would: writes its files and types its commands.

A code block after a line such as "`shop.py`:" is a file. In a `console` block, each line that
starts with `$ ` is a command, and the lines below it must appear in its output. `...` at either end
of such a line marks a part of the output that the page leaves out.
"""

import os
import re
import subprocess
import sys
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from tests.support.waiting import COMMAND_TIMEOUT_SECONDS

DOCS = Path(__file__).parents[2] / "docs"
_FENCE = re.compile(
    r"(?:^`(?P<file>[^`\n]+)`(?P<more>, at its end)?:\n\n)?"
    r"^```(?P<kind>\w+)\n(?P<text>.*?)^```$",
    re.M | re.S,
)
_CUT = re.compile(r"^\.\.\. ?| ?\.\.\.$")


@dataclass(frozen=True)
class Command:
    """A command from a page, and the lines that its output must contain."""

    words: str
    shows: tuple[str, ...]


@dataclass(frozen=True)
class File:
    """A file that the reader writes, or appends to."""

    name: str
    text: str
    is_appended: bool = False

    def write(self, folder: Path) -> None:
        """Save it in `folder`."""
        path = folder / self.name
        path.parent.mkdir(parents=True, exist_ok=True)
        with path.open("a" if self.is_appended else "w") as file:
            file.write(self.text)


@dataclass(frozen=True)
class Outcome:
    """A command's output and exit code."""

    command: Command
    printed: str
    code: int

    @property
    def missing(self) -> list[str]:
        """The lines that the page shows and the command did not print."""
        return [line for line in self.command.shows if line.strip() not in self.printed]


def steps(page: str) -> Iterator[Command | File]:
    """Yield a page's files and commands, in order."""
    for fence in _FENCE.finditer(page):
        if fence["file"]:
            yield File(fence["file"], fence["text"], is_appended=bool(fence["more"]))
        elif fence["kind"] == "console":
            yield from _commands(fence["text"])


def read_page(name: str) -> str:
    """Return a page of docs/, such as guides/workers/retries.md."""
    return (DOCS / name).read_text("utf-8")


def read_files(name: str) -> dict[str, str]:
    """Return the files on a page of docs/, by name."""
    return {step.name: step.text for step in steps(read_page(name)) if isinstance(step, File)}


def section(page: str, heading: str) -> str:
    """Return the text under a heading, including its subsections."""
    found = re.search(rf"^(#+) {re.escape(heading)}$", page, re.M)
    assert found, f"no heading {heading!r}"
    next_one = re.compile(rf"^#{{1,{len(found[1])}}} ", re.M)
    # Hide the code blocks, whose comments look like headings.
    blank = _FENCE.sub(lambda fence: re.sub(r"[^\n]", " ", fence[0]), page)
    end = next_one.search(blank, found.end())
    return page[found.end() : end.start() if end else len(page)]


def headings_by_anchor(page: str) -> dict[str, str]:
    """Return a page's headings, by the anchors that GitHub gives them."""
    headings = re.findall(r"(?m)^#+ (.+)", _FENCE.sub("", page))
    return {re.sub(r"[^\w -]", "", it).lower().replace(" ", "-"): it for it in headings}


def follow(page: str, folder: Path, path: str = "", venv: Path | None = None) -> Iterator[Outcome]:
    """Write a page's files and run its commands in `folder`. Yield each command's outcome.

    PATH starts with the programs of `venv`, followed by the folders in `path`. The default `venv`
    is the one that runs the tests.
    """
    for step in steps(page):
        if isinstance(step, File):
            step.write(folder)
            continue

        result = subprocess.run(
            ["bash", "-c", step.words],
            cwd=folder,
            env=_environment(path, venv),
            capture_output=True,
            text=True,
            check=False,
            timeout=COMMAND_TIMEOUT_SECONDS,
        )
        yield Outcome(step, result.stdout + result.stderr, result.returncode)


def check_page(page: str, folder: Path, path: str = "", venv: Path | None = None) -> list[int]:
    """Follow a page, check each command's output against the page, and return the exit codes."""
    codes = []
    for outcome in follow(page, folder, path, venv):
        assert not outcome.missing, f"$ {outcome.command.words}\n{outcome.printed}"
        codes.append(outcome.code)
    return codes


def _commands(text: str) -> Iterator[Command]:
    for typed in re.split(r"^\$ ", text, flags=re.M)[1:]:
        words, *shows = typed.replace("\\\n", "").splitlines()
        uncut = (_CUT.sub("", line) for line in shows)
        yield Command(words, tuple(filter(None, uncut)))


def _environment(path: str, venv: Path | None) -> Mapping[str, str]:
    programs = Path(sys.executable).parent
    packages = os.pathsep.join(filter(None, sys.path))
    if venv:
        programs, packages = venv / "bin", ""

    inherited = {key: text for key, text in os.environ.items() if not key.startswith("PYTEST_")}
    return {
        **inherited,
        "PATH": os.pathsep.join(filter(None, [str(programs), path, os.environ["PATH"]])),
        "PYTHONPATH": packages,
        "PYTHONDONTWRITEBYTECODE": "1",
        "NO_COLOR": "1",
    }
