"""Replaces the line numbers in errors with the source lines, so tests survive edits."""

import re
from pathlib import Path

_PLACE = re.compile(r"\((/[^()]+?)(?::(\d+))?\)")


def with_source_line(error: object) -> str:
    """Return an error's text, replacing `(/folder/file.py:3)` by `(file.py: CODE OF LINE 3)`."""

    def written(place: re.Match[str]) -> str:
        file = Path(place[1])
        line = f": {file.read_text().splitlines()[int(place[2]) - 1].strip()}" if place[2] else ""
        return f"({file.name}{line})"

    return _PLACE.sub(written, str(error))
