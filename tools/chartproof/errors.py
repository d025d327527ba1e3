"""User-facing errors and "did you mean" suggestions."""

import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from enum import Enum, auto
from pathlib import Path
from typing import NamedTuple
lazy from difflib import get_close_matches

from chartproof.terminal import sanitize
lazy from chartproof.similarity import shortlist

SUPPORTED_SYSTEMS = "chartproof runs on Linux with glibc, such as Debian, and is untested on macOS"
VALUES_FOLDER_HINT = (
    "To test your values of a published chart, make a folder with these files:\n"
    "  values-prod.yaml, and one such file for each other environment\n"
    "  Chart.yaml, with `apiVersion: v2`, a `name`, a `version`, `type: library`,\n"
    "    and the published chart under `dependencies`\n"
    "  chartproof.yaml, with the line `chart: NAME`, where NAME is the published chart's name\n"
    "For an example, see docs/getting-started/test-your-values.md in chartproof's repository."
)

_LOGIN = re.compile(r"(?<=://)[^/\s]+(?=@)")
_MAX_TYPO_LENGTH_DIFFERENCE = 2


class ProblemKind(Enum):
    """The kind of a problem, for code to check instead of parsing the message."""

    OTHER = auto()
    INVALID_YAML = auto()
    MISSING_FIELD = auto()
    UNKNOWN_FIELD = auto()
    WRONG_TYPE = auto()


class Place(NamedTuple):
    """A location in a file. `lines` has several entries if they are all equally likely."""

    file: Path
    lines: tuple[int, ...] = ()
    column: int = 0

    @property
    def line(self) -> int | None:
        """The line, or None if there isn't exactly one candidate."""
        return self.lines[0] if len(self.lines) == 1 else None

    def __str__(self) -> str:
        return ":".join(str(part) for part in (self.file, self.line, self.column) if part)


class ChartproofError(Exception):
    """A failure with a complete message for the user, possibly on several lines.

    Credentials in URLs are masked, and control characters are escaped.

    `problem` is the text passed to the constructor, and `details` are lines shown below it.
    `places` lists where a template failed, followed by the places that called it.

    Example:
        >>> print(ChartproofError("cannot fetch https://me:secret@example.com"))
        cannot fetch https://***@example.com
    """

    exit_code = 1

    def __init__(
        self, *args: object, places: Sequence[Place] = (), details: Sequence[str | None] = ()
    ) -> None:
        super().__init__(*args)
        self.problem = super().__str__()
        self.places = places
        self.details = details

    @property
    def message(self) -> str:
        """The problem and its details, without the place."""
        text = "\n".join([self.problem, *filter(None, self.details)])
        return sanitize(_LOGIN.sub("***", text))

    def __str__(self) -> str:
        place = f"{self.places[0]}: " if self.places else ""
        return sanitize(place) + self.message


class InputError(ChartproofError):
    """Invalid usage or input, such as a missing file or a malformed option.

    Example:
        >>> from chartproof import load_values
        >>> try:
        ...     load_values(sets=["replicas"])
        ... except InputError as error:
        ...     print(error.exit_code)
        2
    """

    exit_code = 2


@contextmanager
def user_errors() -> Iterator[None]:
    """Convert RecursionError and OSError, which bad input can cause anywhere, to user errors.

    The error of a render that exceeds a limit is an OSError too.
    """
    try:
        yield
    except RecursionError as error:
        raise InputError("the chart's values or objects are nested too deeply") from error
    except OSError as error:
        message = f"{error.filename}: {error.strerror}" if error.filename else str(error)
        raise ChartproofError(message) from error


def forgotten_chart_hint(library: Path) -> str:
    """Return lines to add to a message about a library chart, or "" for a real library.

    A library without templates is probably a values folder that lacks the setting `chart`.
    """
    is_real = library.is_file() or (library / "templates").is_dir()
    return "" if is_real else f"\n{VALUES_FOLDER_HINT}"


def nearest(name: str, known: Iterable[str]) -> str | None:
    """Return the known name that looks most like `name`, or None when none comes close."""
    matches = get_close_matches(name, shortlist(name, known), n=1, cutoff=0.6)
    return matches[0] if matches else None


def is_typo(name: str, known: Iterable[str]) -> bool:
    """Return whether `name` is within about two keystrokes of a known name."""
    candidates = [
        other for other in known if abs(len(other) - len(name)) <= _MAX_TYPO_LENGTH_DIFFERENCE
    ]
    return bool(get_close_matches(name, shortlist(name, candidates), n=1, cutoff=0.85))


def did_you_mean(name: str, known: Iterable[str]) -> str:
    """Return " (did you mean ...?)", or "" if no known name is similar."""
    near = nearest(name, known)
    return f" (did you mean {near}?)" if near else ""
