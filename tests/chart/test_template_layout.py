"""The templates have the layout that CONTRIBUTING.md describes."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

import pytest

from devcluster import CHART

NAMES = sorted(str(path.relative_to(CHART)) for path in CHART.glob("**/templates/**/[!.]*.*"))

ACTION = re.compile(r'\{\{-? ?(/\*.*?\*/ ?-?|(?:"(?:\\.|[^"\\])*"|`[^`]*`|[^"`])*?)\}\}', re.S)
OPENING = re.compile(r"<(define|if|range|with)>")
PRINTS_NOTHING = re.compile(r"<(if|else|range|with|end|comment|assignment)>")
PRINTS_YAML = re.compile(r"\S+:( |$)|- |\[")
PRINTS_MESSAGES = re.compile(r'define "rabbitmq-workers\.(checks|warnings)')
# A URL or a pattern on a line of its own, or a YAML comment, which reaches the manifest.
MAY_BE_LONG = re.compile(r" *(\S+|# .*)")


@dataclass
class Line:
    number: int
    source: str
    outline: str
    """The line without its indentation, and with each action shortened, as in `<if>true<end>`."""
    depth: int
    """How many blocks surround the line."""

    @property
    def indentation(self) -> int:
        return len(self.source) - len(self.source.lstrip())


def shorten(action: re.Match[str]) -> str:
    kind = action[1].split()[0]
    if kind == "/*":
        kind = "comment"
    elif re.match(r"\$\w+ :?= ", action[1]):
        kind = "assignment"
    return f"<{kind}>" + "\n" * action[0].count("\n")


def blocks(template: str) -> Iterator[list[Line]]:
    """Yield the lines of each block, from its `define`, `if`, `range` or `with` to its `end`."""
    lines: list[Line] = []
    starts: list[int] = []
    sources = template.splitlines()
    for index, outline in enumerate(map(str.strip, ACTION.sub(shorten, template).splitlines())):
        if not outline:
            continue

        depth = len(starts) - outline.startswith(("<else>", "<end>"))
        lines.append(Line(index + 1, sources[index], outline, depth))
        starts += [len(lines) - 1] * len(OPENING.findall(outline))
        for _ in range(outline.count("<end>")):
            yield lines[starts.pop() :]


def is_logic(block: list[Line]) -> bool:
    if PRINTS_MESSAGES.search(block[0].source):
        return True
    if block[0].outline == "<define>":
        return not any(PRINTS_YAML.match(line.outline) for line in block)
    return all(PRINTS_NOTHING.fullmatch(line.outline) for line in block)


@pytest.mark.parametrize("name", NAMES)
def test_logic_is_indented_by_its_depth(name: str) -> None:
    for first, *others in filter(is_logic, blocks((CHART / name).read_text())):
        for line in others:
            spaces = first.indentation + 2 * (line.depth - first.depth)
            may_continue_message = not line.source.lstrip().startswith(("{{-", "- ", "WARNING: "))
            allowed = (spaces, spaces + 2) if may_continue_message else (spaces,)
            assert line.indentation in allowed, f"{name}:{line.number}: indent by {spaces} spaces"


@pytest.mark.parametrize("name", NAMES)
def test_line_that_can_be_wrapped_has_at_most_120_characters(name: str) -> None:
    for number, line in enumerate((CHART / name).read_text().splitlines(), start=1):
        is_in_notes = name == "templates/NOTES.txt" and not line.lstrip().startswith("{{-")
        if not is_in_notes and not MAY_BE_LONG.fullmatch(line):
            assert len(line) <= 120, f"{name}:{number}: wrap the line, or name one of its parts"
