"""Finds the commands that a page shows, in code blocks and within sentences."""

from collections.abc import Iterator

from markdown_it import MarkdownIt
from markdown_it.token import Token

MARKDOWN = MarkdownIt("commonmark").enable("table")


def inline_code(page: str) -> Iterator[str]:
    """Yield a page's inline code spans, from both sentences and tables."""
    for token in MARKDOWN.parse(page):
        for child in token.children or []:
            if child.type == "code_inline":
                yield child.content


def shell_lines(page: str) -> Iterator[str]:
    """Yield the commands of a page's shell scripts and consoles."""
    for token in MARKDOWN.parse(page):
        if token.type == "fence":
            yield from _commands_in_block(token)


def _commands_in_block(block: Token) -> Iterator[str]:
    for line in block.content.replace("\\\n", "").splitlines():
        if block.info == "console" and line.startswith("$ "):
            yield line.removeprefix("$ ")
        elif block.info in ("sh", "bash"):
            yield line.partition("  #")[0].strip()
