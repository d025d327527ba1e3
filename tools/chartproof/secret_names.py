"""The names that mark a value as secret, and hiding such a value in a quoted line of YAML."""

import re
from collections.abc import Iterator, Sequence

_HIDDEN = "(hidden)"

CREDENTIAL_NAME = r"(?:pass(?:word|wd|phrase)|secret|token|(?:api|private|access)[_-]?key)"
"""Matches the end of a name whose value is almost certainly secret. Use it with re.IGNORECASE."""
SECRET_NAME = (
    rf"(?:{CREDENTIAL_NAME}|passwords|tokens|cookie|signature|(?<!by)pass|pwd|(?<![a-z])sig"
    r"|(?:account|encryption|licen[sc]e|master|secret|signing)[_-]?key|(?<=[?&])(?:key|code))"
)
"""Matches the end of a name whose value no message may show. Use it with re.IGNORECASE.

Such a value may be harmless, so the name is no reason for a finding or a verdict.
"""

_NAMES_A_SECRET = re.compile(
    rf"""(?:{SECRET_NAME}|stringData)["']?\s*[:=]|\bname:.*{SECRET_NAME}["']?\s*(?:,|$)""",
    re.IGNORECASE,
)
_VALUE_IN_KEY = re.compile(rf"({SECRET_NAME}[:=]).+", re.IGNORECASE)
_PRIVATE_KEY_MARK = "PRIVATE KEY-----"
"""Ends the first and the last line of a private key in PEM format."""
_KEY = re.compile(r"""[\s-]*(?:["']?[\w./-]+["']?: )?""")
_INDENTATION = re.compile(r"\s*(?:-(?=\s))?")


def hide_secret(lines: Sequence[str], index: int) -> str:
    """Return a line of YAML, without its value if that may be a secret. The YAML may be invalid."""
    line = lines[index]
    if sum(above.count(_PRIVATE_KEY_MARK) for above in lines[:index]) % 2:
        return _HIDDEN

    parents = _parents(lines, index)
    is_named_above = any(map(_NAMES_A_SECRET.search, parents))
    if is_named_above and not line.lstrip().startswith("value:"):
        return _HIDDEN  # Even what looks like a key may be a part of the secret.

    key = _KEY.match(line)
    is_secret = is_named_above or _NAMES_A_SECRET.search(line) or _PRIVATE_KEY_MARK in line
    return f"{key[0]}{_HIDDEN}" if key and is_secret else line


def hide_secret_in_key(key: str) -> str:
    """Return a key without a secret that it has swallowed: YAML reads `{token:abc}` as one key."""
    return _VALUE_IN_KEY.sub(rf"\1{_HIDDEN}", key) if ":" in key or "=" in key else key


def _parents(lines: Sequence[str], index: int) -> Iterator[str]:
    """Yield the lines that a line may belong to, the closest first."""
    depth = _depth(lines[index])
    if ": " not in lines[index]:
        depth += 1  # It may be the rest of a value that has lost its indentation.

    for line in reversed(lines[:index]):
        if line.strip() and not line.lstrip().startswith("#") and _depth(line) < depth:
            depth = _depth(line)
            yield line


def _depth(line: str) -> int:
    """Return a line's indentation. A list's dash counts, as it may stand right below its key."""
    indentation = _INDENTATION.match(line)
    return indentation.end() if indentation else 0
