"""The keys and list items that a template spells out, nested by their indentation."""

import re
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import lru_cache

from chartproof.chart.templates.lexer import DEFINE, GAP, branches_by_line, lines_with_gaps

_KEY = re.compile(rf"[^#]+:(\s|{GAP}|$)")
_ELSE = re.compile(r"\{\{-?\s*else\b")
_INCLUDE = re.compile(r"\b(?:include|template) (.*)")
_VARIABLE = re.compile(r"(?P<name>\$\w+)(?P<assigns> :?=)?")
_INDENT = re.compile(r"\bn?indent (\d+)")


@dataclass(eq=False)
class Block:
    """A key, a list item, or the top level of a template or a helper.

    `includes` has the arguments of each `include` that may print further children.
    """

    file: str
    line: int = 0
    column: float = -1
    children: list[Block] = field(default_factory=list)
    includes: list[str] = field(default_factory=list)


@lru_cache(maxsize=256)
def outline(file: str, source: str) -> dict[str, Block]:
    """Return the top level of each helper in a file by name. The file's own has an empty name."""
    helpers = {define.start(): define[1] for define in DEFINE.finditer(source)}
    tops: dict[str, Block] = defaultdict(lambda: Block(file))
    variables: dict[str, list[str]] = {}

    lines = zip(source.split("\n"), lines_with_gaps(source), branches_by_line(source), strict=True)
    for number, (line, literal, branches) in enumerate(lines, 1):
        define = DEFINE.search(line)
        enclosing = helpers.get(min(branches, default=-1), "")
        top = tops[define[1] if define else enclosing]

        # If a helper's first keys are in an `else`, its `if` may compute the same keys.
        is_in_else = any(_ELSE.match(source, offset) for offset in branches)
        if enclosing and is_in_else and not top.children and _KEY.match(literal):
            continue

        for column in _columns(literal):
            parents = [block for block in _open_blocks(top) if block.column < column]
            parents[-1].children.append(Block(file, number, column))

        if includes := _printed_includes(line, variables):
            for block in _receivers(top, line):
                block.includes += includes
    return tops


def _printed_includes(line: str, variables: dict[str, list[str]]) -> list[str]:
    """Return the includes that a line prints. Save those that it only assigns in `variables`."""
    includes = _INCLUDE.findall(line)
    variable = _VARIABLE.search(line)
    if not variable:
        return includes
    if variable["assigns"]:
        variables[variable["name"]] = includes
        return []
    return includes + variables.get(variable["name"], [])


def _columns(line: str) -> Iterator[float]:
    """Yield the column of a line's dash and of its key, if it has them."""
    if line.lstrip().startswith("- "):
        yield line.index("-") + 0.5  # An item is deeper than its key, even if it isn't indented.
    if _KEY.match(text := line.lstrip(" -")):
        yield len(line) - len(text)


def _open_blocks(top: Block) -> list[Block]:
    """Return the blocks that the next line may continue, the outermost first."""
    blocks = [top]
    while blocks[-1].children:
        blocks.append(blocks[-1].children[-1])
    return blocks


def _receivers(top: Block, line: str) -> list[Block]:
    """Return the blocks that the `include` on a line may print children of."""
    blocks = _open_blocks(top)
    indent = _INDENT.search(line)
    if not indent:
        return blocks

    # The output lands in the last block to its left, or deeper if the helper indents its own lines.
    outer = [block for block in blocks if block.column < int(indent[1])]
    return blocks[len(outer) - 1 :]
