"""Formats a verdict as a pull request comment. Nothing from a chart can become markup in it."""

import html
import re
from collections.abc import Iterator, Sequence
from urllib.parse import quote

from chartproof.diff.change import Change, Level
from chartproof.diff.checks.schema_comparison import truncate
from chartproof.diff.report.wording import (
    ROUTINE,
    conclusion,
    diff_lines,
    entries,
    format_cases,
    format_charts,
    format_folder,
    format_place,
    one_line,
)
from chartproof.diff.verdict import Verdict

COMMENT_LIMIT = 60_000
"""The longest comment, in characters. GitHub allows 65,536."""
_TEXT_LIMIT = 500
"""Names and messages are cut to this many characters, so that none can fill the comment."""
_TRUNCATED = "The remaining differences do not fit in a comment.\n"
_MARKUP = re.compile(r"[\\`*_\[\]<>|#&~$!]")
# GitHub and GitLab turn even escaped text into mentions, issue links, URLs and emoji.
_AUTOLINK = re.compile(r"@|[#!](?=\w)|:(?=//|[\w+-]+:)|\bwww(?=\.)|\bGH(?=-\d)", re.IGNORECASE)
_ZERO_WIDTH_SPACE = "\u200b"


def format_markdown(verdict: Verdict, limit: int = COMMENT_LIMIT) -> str:
    """Format a verdict in at most `limit` characters.

    The first line is a hidden marker, by which a CI job finds its earlier comment. If the text is
    too long, the least important parts are dropped, and any open block is closed.
    """
    parts = list(_parts(verdict))
    if sum(len(text) for text, _ in parts) <= limit:
        return "".join(text for text, _ in parts)

    body, ending = "", ""
    for text, closing in parts:
        notice = f"{closing}\n{_TRUNCATED}"
        if len(body) + len(text) + len(notice) > limit:
            break
        body += text
        ending = notice
    return body + ending


def _parts(verdict: Verdict) -> Iterator[tuple[str, str]]:
    """Yield the comment in parts, each with the text that closes it if the comment ends there."""
    # A team may have two values folders for one chart.
    name = format_folder(verdict.new) if verdict.new.download else verdict.new.name
    name = quote(name[:_TEXT_LIMIT], safe="").replace("--", "-%2D")
    charts = _escape(format_charts(verdict)).replace(r"-\>", "→")
    yield f"<!-- chartproof diff {name} -->\n### {charts}: {verdict.status}\n\n", ""
    for line in conclusion(verdict):
        yield f"- {_escape(line)}\n", ""
    yield "\n", ""

    changes = entries(verdict)
    specific = [change for change in changes if not change.is_routine]
    # A reader who deploys these values wants to see the restarts, which are patches.
    folded = Level.NONE if verdict.edited or verdict.new.download else Level.PATCH
    for row in _table([change for change in specific if change.level > folded], verdict):
        yield row, ""
    patches = [change for change in specific if change.level <= folded]
    yield from _folded_table(f"{len(patches)} patch", patches, verdict)
    routine = [change for change in changes if change.is_routine]
    yield from _folded_table(ROUTINE, routine, verdict)

    for skipped in verdict.skipped:
        reason = _escape(skipped.reason)
        yield f"Skipped {_code(skipped.case)}, which the old chart rejects: {reason}\n\n", ""
    for change in specific:
        if change.fields or change.notes:
            yield _differences(change), ""


def _table(changes: Sequence[Change], verdict: Verdict) -> Iterator[str]:
    if not changes:
        return
    yield "| level | subject | change | cases |\n|---|---|---|---|\n"
    for change in changes:
        level = "info" if change.is_routine else change.level
        place, message = _code(format_place(change)), _escape(change.message)
        cases = _escape(format_cases(change, verdict) or "all")
        yield f"| {level} | {place} | {message} | {cases} |\n"
    yield "\n"


def _folded_table(
    title: str, changes: Sequence[Change], verdict: Verdict
) -> Iterator[tuple[str, str]]:
    if not changes:
        return
    closing = "\n</details>\n"
    yield _summary(title), closing
    for row in _table(changes, verdict):
        yield row, closing
    yield "</details>\n\n", ""


def _differences(change: Change) -> str:
    """Format a change's fields and notes as a folded diff."""
    lines = [line for field in change.fields for line in diff_lines(field)]
    lines += [f"  {note}" for note in change.notes]
    text = "\n".join(_without_marker(one_line(line)) for line in lines)

    longest = max(map(len, re.findall("`+", text)), default=0)
    fence = "`" * max(3, longest + 1)
    summary = _summary(f"{format_place(change)}: {change.message}")
    return f"{summary}{fence}diff\n{text}\n{fence}\n\n</details>\n\n"


def _summary(title: str) -> str:
    """Open a folded block. Its title is HTML, in which Markdown has no effect."""
    text = html.escape(_without_links(_inline(title)), quote=False)
    return f"<details><summary>{text}</summary>\n\n"


def _code(text: str) -> str:
    """Format text as code, which may be in a table cell."""
    text = _without_marker(_inline(text)).replace("`", "'")
    # Put a space in `\|` first: parsers disagree on whether `\\|` ends a table cell.
    text = text.replace("\\|", "\\ |").replace("|", "\\|")
    return f"`{text or ' '}`"


def _escape(text: str) -> str:
    return _MARKUP.sub(r"\\\g<0>", _without_marker(_without_links(_inline(text))))


def _inline(text: str) -> str:
    return truncate(one_line(" ".join(text.split())), _TEXT_LIMIT)


def _without_links(text: str) -> str:
    return _AUTOLINK.sub(rf"\g<0>{_ZERO_WIDTH_SPACE}", text)


def _without_marker(text: str) -> str:
    """Break up `<!--`, so that a chart's text can't forge the marker of another chart's comment."""
    return text.replace("<!--", f"<{_ZERO_WIDTH_SPACE}!--")
