"""A snapshot's lines as a report shows them: with their secrets hidden, as in `diff`."""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from itertools import groupby
from textwrap import dedent

from chartproof.chart.rendering.masks import MASKED
from chartproof.kubernetes.redaction import HIDDEN, HIDDEN_CHANGED, Secrets, hide, is_secret_flag
from chartproof.text_diff import NEW, OLD, Line, paths_of_lines

_HEAD = re.compile(r""" *(?:- )*(?:(?:'[^']*'|"[^"]*"|[^'" -][^'"]*?):(?: |$))?""")


def find_hidden(kind: str, text: str, wanted: set[str], secrets: Secrets) -> dict[str, str]:
    """Return what to show for each of the `wanted` lines of a snapshot that has a secret.

    Without a `kind`, the snapshot is plain text.
    """
    lines = text.splitlines()
    paths = paths_of_lines(text) if kind else [()] * len(lines)

    hidden: dict[str, str] = {}
    previous = ""
    for path, group in groupby(zip(paths, lines, strict=True), key=lambda pair: pair[0]):
        own = [line for _, line in group]
        head, value = _split(own[0])
        field = (*path, previous) if is_secret_flag(previous) and ":" not in head else path
        previous = value
        if wanted.isdisjoint(own):
            continue

        hide_text = partial(hide, kind, field or ("data",), secrets=secrets)
        if not path or value.startswith("|"):
            hidden.update(_hide_block(own[1:] if path else own, hide_text))
        elif value == MASKED:
            hidden[own[0]] = own[0]
        elif value not in ("", "{}", "[]") and (shown := hide_text(value)) != value:
            hidden[own[0]] = head + shown.replace("\n", r"\n")
    return hidden


def with_hidden(diff: Sequence[Line], hidden: Mapping[str, str]) -> Iterator[Line]:
    """Replace the `hidden` lines of one edit, but show that their secrets differ."""
    removed = {hidden.get(line.text, line.text) for line in diff if line.mark == OLD}
    # Only the new render says which texts are secret, so their old values may be unknown.
    is_replaced = bool(removed) and any(it.mark == NEW and it.text in hidden for it in diff)

    for line in diff:
        text = hidden.get(line.text, line.text)
        if line.mark == OLD and is_replaced and line.text not in hidden:
            text = _split(text)[0] + HIDDEN
        elif line.mark == NEW and (is_replaced or text in removed):
            text = text.replace(HIDDEN, HIDDEN_CHANGED)
        yield Line(line.mark, text)


def _hide_block(lines: Sequence[str], hide_text: Callable[[str], str]) -> Iterator[tuple[str, str]]:
    """Hide a text as a whole, because a secret's name may stand on another line."""
    kept = {"", *map(str.strip, hide_text(dedent("\n".join(lines))).splitlines())}
    for line in lines:
        if (own := line.strip()) not in kept:
            named = f"{re.split('[ :=]', own)[0]}: {HIDDEN}"
            shown = next((it for it in (named, hide_text(own)) if it in kept), HIDDEN)
            yield line, line.partition(own)[0] + shown


def _split(line: str) -> tuple[str, str]:
    """Split a line of a snapshot into its indentation and key, and its value without quotes."""
    head = _HEAD.match(line)
    value = line[head.end() if head else 0 :]
    if value.startswith("'"):
        value = value[1:-1].replace("''", "'")
    elif value.startswith('"'):
        value = value[1:-1].replace(r"\n", "\n").replace(r"\"", '"')
    return head[0] if head else "", value
