"""Dependency lists: the files that they refer to, and the credentials that they must not hold."""

from __future__ import annotations

import posixpath
import re
from pathlib import PurePosixPath

from rabbitmq_workers.errors import ConfigError

REQUIREMENTS = "requirements.txt"
"""The list that pods install."""
OTHER_LISTS = (
    "*requirements*.txt",
    "*requirements*.in",
    "*constraints*.txt",
    "requirements/*",
    "pyproject.toml",
    "setup.cfg",
    "setup.py",
    "Pipfile",
    "*.lock",
    "pylock*.toml",
    "environment.y*ml",
)
REFERENCE = re.compile(
    r"""\s*(?:-[^#]*\s)?(?:-[rc]|--requirement|--constraint)[\s=]*(".*?"|'.*?'|\S+)"""
)
HARMLESS = re.compile(
    r"""
    (?<=ssh://)[\w.-]+@                     # an SSH user, such as git
    | (?<=://)([^/\s:@]*:)?\$\{\w+\}@       # pip reads ${TOKEN} from the pod's environment
    | (?<=://)\$\{\w+\}:x-oauth-basic@
    | =\$\{\w+\}
    """,
    re.VERBOSE,
)
CREDENTIALS = re.compile(
    r"""
    ://[^/\s]+@                             # a login or a token
    | ://[^/\s:]+:(?!\d+/)\S*@              # a password with a slash
    | ://\S*[?&][\w-]*(auth|code|credential|jwt|key|pass|pwd|secret|sig|token)[\w-]*=
    """,
    re.VERBOSE | re.IGNORECASE,
)


def is_dependency_list(path: str) -> bool:
    """Return whether a file has the usual name of one."""
    return any(map(PurePosixPath(path).match, OTHER_LISTS))


def referenced_files(path: str, text: str) -> list[str]:
    """Return the paths after `-r` and `-c` in a requirements file, joined to its folder."""
    paths = []
    for line in _logical_lines(text).values():
        reference = REFERENCE.match(line)
        if reference and "://" not in reference[1]:
            joined = posixpath.join(posixpath.dirname(path), reference[1].strip("\"'"))
            paths.append(posixpath.normpath(joined))
    return paths


def refuse_credentials(path: str, text: str) -> None:
    """Raise ConfigError if a URL has a password or a token, even in a comment."""
    for number, line in _logical_lines(text).items():
        if CREDENTIALS.search(HARMLESS.sub("", line)):
            raise ConfigError(
                f"{path}:{number}: a URL has credentials, which a ConfigMap would expose. Remove"
                " them. For an index, set workerDefaults.packageIndex.url and its existingSecret;"
                " otherwise write ${NAME}, and set that variable from a Secret in the worker's env"
            )


def _logical_lines(text: str) -> dict[int, str]:
    """Return the lines by number. A backslash joins two, as in pip."""
    lines: dict[int, str] = {}
    start = 1
    for number, line in enumerate(text.removeprefix("\ufeff").splitlines(), 1):
        lines[start] = lines.get(start, "") + line.removesuffix("\\")
        if not line.endswith("\\") or line.lstrip().startswith("#"):
            start = number + 1
    return lines
