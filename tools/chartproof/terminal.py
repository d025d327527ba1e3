"""Terminal output that is safe for untrusted text from charts and registries."""

import re
import sys

# Bidirectional overrides, and all control characters except tab and newline.
_CONTROL = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069]")
_COMMAND_START = re.compile(r"^[^\S\n]*::(?=[a-z])|##(?:vso)?\[", re.I | re.M)
"""Matches the start of a workflow command: text in a job's log that the CI runner obeys.

GitHub Actions obeys `::name` after any indentation, and `##[` anywhere (ActionCommand.cs in its
runner). Azure Pipelines obeys `##vso[`.
"""
_STYLES = {"bold": 1, "red": 31, "green": 32}


def sanitize(text: str) -> str:
    r"""Escape control characters and workflow commands: `\x1b` for ESC, `:\u003a` for `::`."""
    text = _CONTROL.sub(lambda match: match[0].encode("unicode_escape").decode(), text)
    return _COMMAND_START.sub(_escape_last_character, text)


def _escape_last_character(match: re.Match[str]) -> str:
    # Use JSON's escape syntax, so that JSON output still parses to the original text.
    return f"{match[0][:-1]}\\u{ord(match[0][-1]):04x}"


def find_workflow_command(text: str) -> str | None:
    """Find the first command in `text` that a CI runner would obey, such as `::error::`.

    Return its first word, shortened for an error message, or None. `text` must consist of whole
    lines, because a `::` command counts only at the start of a line.
    """
    for line in re.split("[\r\n]", text):
        for match in _COMMAND_START.finditer(line):
            if match[0].endswith("[") or "::" in line[match.end() :]:
                return line[match.start() :].split()[0][:20]
    return None


def echo(text: object, *, nl: bool = True, err: bool = False, style: str | None = None) -> None:
    """Print text with its control characters and workflow commands escaped.

    A `style` applies only at a terminal.
    """
    stream = sys.stderr if err else sys.stdout
    safe = sanitize(str(text))
    if style and stream.isatty():
        safe = f"\x1b[{_STYLES[style]}m{safe}\x1b[0m"
    stream.write(safe + ("\n" if nl else ""))
    stream.flush()


def pluralize(count: int, noun: str) -> str:
    """Format a count with its noun: `1 case`, `2 cases`."""
    return f"{count:,} {noun}{'' if count == 1 else 's'}"
