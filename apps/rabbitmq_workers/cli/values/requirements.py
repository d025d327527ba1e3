"""Dependency lists: the files that they refer to, and the lines that don't belong in a pod."""

import posixpath
import re
from pathlib import PurePosixPath

from rabbitmq_workers.errors import ConfigError

REQUIREMENTS = "requirements.txt"
"""The list that pods install."""
PYPROJECT = "pyproject.toml"
LOCK_FILES = ("uv.lock", "poetry.lock", "pdm.lock", "pylock.toml")
OTHER_LISTS = (
    "*requirements*.txt",
    "*requirements*.in",
    "*constraints*.txt",
    "requirements/*",
    PYPROJECT,
    "setup.cfg",
    "setup.py",
    "Pipfile",
    "*.lock",
    "pylock*.toml",
    "environment.y*ml",
)
REFERENCE = re.compile(
    r"""\s*(?:-[^#]*\s)?(?:-[rc]|--(?:requirem|cons)\w*)[\s=]*(".*?"|'.*?'|\S+)"""
)
LOCAL_PATH = re.compile(
    r"""
    \s*(?:(?:-e|--editable)[\s=]*)?(?:[\w.-]+\s*(?:\[.*?\])?\s*@\s*)?
    (?:
        [./~] | [a-z]:[\\/] | \w[\w.-]*[/\\]           # a path
        | (?:\w+\+)?file:
        | \{(?:root|home):                             # as Hatch writes it
        | [\w.+-]+\.(?:whl|zip|tar\.gz)(?!\S)          # an archive
    )
    | \s*(?:-e|--editable)[\s=]+[\w-]+(?![^\s\[])      # a folder's bare name
    """,
    re.VERBOSE | re.IGNORECASE,
)
URL = re.compile(r"\s*(?:(?:-e|--editable)[\s=]*|\w[^#;]*?@\s*)?([\w+]+)://([^\s#?;]*)")
REFUSED_BY_PODS = {
    r"(-.*\s)?(-i|--i|--py)": "names an index. Remove it, and set workerDefaults.packageIndex.url.",
    r"(-.*\s)?(--no-b|--o.*:none:)": "builds packages, which the pods can't do. Remove the option.",
    r"(-.*\s)?(-[rc]|--(requirem|cons)\w*)[\s=]*\w+://": (
        "includes a list from a URL, which the pods don't read. Save that list in your project."
    ),
    r"rabbitmq[-_.]+workers\b[^;]*@": "names a URL for a package that the pods have. Remove it.",
    r"workers(?![\w.-])": "names somebody else's package. Ours is rabbitmq-workers.",
}
"""The lines that the chart's installer/install.py refuses. A test compares the two."""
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
    """Return whether a file's name is that of a dependency list, such as requirements.txt."""
    return any(map(PurePosixPath(path).match, OTHER_LISTS))


def lists_packages(text: str) -> bool:
    """Return whether a requirements file has more than comments and rabbitmq-workers."""
    return bool(re.search(r"^\s*(?!#|rabbitmq[-_]workers\b)\S", text, re.MULTILINE))


def referenced_files(path: str, text: str) -> list[str]:
    """Return the paths after `-r` and `-c` in a requirements file, joined to its folder."""
    paths = []
    for line in _logical_lines(text).values():
        reference = REFERENCE.match(line)
        if reference and "://" not in reference[1]:
            joined = posixpath.join(posixpath.dirname(path), reference[1].strip("\"'"))
            paths.append(posixpath.normpath(joined))
    return paths


def check_requirements(path: str, text: str) -> list[str]:
    """Check each line of a requirements file, as `check_line` does."""
    lines = _logical_lines(text).items()
    return [warning for number, line in lines for warning in check_line(f"{path}:{number}", line)]


def check_line(place: str, line: str) -> list[str]:
    """Return warnings about a requirement. Raises ConfigError if the pods can't install it."""
    _refuse_credentials_in_line(place, line)

    bare = re.sub(r"""(^|\s)#.*|["'\\]""", "", line).strip()
    for pattern, problem in REFUSED_BY_PODS.items():
        if re.match(pattern, bare, re.IGNORECASE):
            raise ConfigError(f"{place} {problem}")

    if LOCAL_PATH.match(line):
        raise ConfigError(
            f"{place} names a local path, which the pods can't install. If the path is this"
            " project or rabbitmq-workers, remove the requirement, because the pods already have"
            " both. Otherwise, build a custom image and pass --no-code."
        )

    url = URL.match(line)
    if not url or url[2].endswith(".whl"):
        return []

    warning = f"{place} makes each pod run a URL's build code, which can read the pod's Secrets."
    if url[1].startswith("git"):
        warning += " Also, the default images have no git."
    return [f"{warning} Use a wheel instead, or build a custom image."]


def refuse_credentials(path: str, text: str) -> None:
    """Raise ConfigError if a URL has a password or a token, even in a comment."""
    for number, line in _logical_lines(text).items():
        _refuse_credentials_in_line(f"{path}:{number}", line)


def _refuse_credentials_in_line(place: str, line: str) -> None:
    if CREDENTIALS.search(HARMLESS.sub("", line)):
        raise ConfigError(
            f"{place} has a URL with credentials, which your values would expose. Remove the"
            " credentials. For a package index, set workerDefaults.packageIndex.url and its"
            " existingSecret. For any other URL, write ${NAME} in their place, and set that"
            " variable from a Secret in the worker's env."
        )


def _logical_lines(text: str) -> dict[int, str]:
    """Return the lines by number. A backslash joins two, as in pip."""
    lines: dict[int, str] = {}
    start = 1
    for number, line in enumerate(text.splitlines(), 1):
        lines[start] = lines.get(start, "") + line.removesuffix("\\")
        if not line.endswith("\\") or line.lstrip().startswith("#"):
            start = number + 1
    return lines
