"""Shell scripts in ConfigMaps and arguments."""

import re
from collections.abc import Iterator

from chartproof.kubernetes.texts import without_comments

_OPENS = re.compile(
    r"(?:^|;)[ \t]*then\b|^[ \t]*case\b.*\bin$|^[ \t]*(?:function )?[\w-]+ ?\(\) ?\{"
)
_CLOSES = re.compile(r"(?:^|;)[ \t]*(?:fi|esac)\b|^[ \t]*\}$|^[ \t]*elif\b")


def is_conditional(script: str, *words: str) -> bool:
    """Return whether some line has all the words, and each such line is in a branch or function."""
    depths = [depth for line, depth in _nesting(script) if all(word in line for word in words)]
    return bool(depths) and all(depths)


def _nesting(script: str) -> Iterator[tuple[str, int]]:
    """Yield each line with the number of branches and functions around it."""
    depth = 0
    for line in without_comments(script).splitlines():
        yield line, depth
        code = line.rstrip()
        depth = max(depth + len(_OPENS.findall(code)) - len(_CLOSES.findall(code)), 0)
