"""What the chart and `workers values` accept fits into a release. `-s` prints sizes."""

import base64
import json
import random
from bisect import bisect_left
from collections.abc import Callable
from pydoc_data.topics import topics
from string import ascii_lowercase

import pytest

from chartproof import Release, ValuesError
from chartproof.lint.release_size import secret_size
from devcluster import REPOSITORY
from rabbitmq_workers.cli.values.bundle import KIB, _check_size
from rabbitmq_workers.errors import ConfigError
from tests.chart.support.rendering import Render
from tests.chart.support.sizes import spare_bytes

# Leave 4%, by which a real Secret may exceed the size estimate: tests/cluster/test_api_server.py.
SECRET_BYTES = 1024 * KIB * 0.96
CODE_BYTES = 330 * KIB
"""Room for users' code and other values. Real code of the largest size adds 190 to 280 KiB."""
FILE_CHARACTERS = 8000


def python() -> str:
    return "".join(path.read_text("utf-8") for path in sorted(REPOSITORY.glob("tools/**/*.py")))


def noise() -> bytes:
    return random.Random(1).randbytes(300 * KIB)  # noqa: S311 - no secret


CONTENTS: dict[str, Callable[[], str]] = {
    "code.py": python,
    "prose.py": lambda: "".join(topics.values()),
    "base64.py": lambda: base64.encodebytes(noise()).decode(),
    "base85.py": lambda: base64.b85encode(noise()).decode(),
    "numbers.py": lambda: json.dumps(list(noise())),
    "chinese.py": lambda: "".join(chr(0x4E00 + 80 * byte) for byte in noise()),
    "words.txt": lambda: "".join(f"{ascii_lowercase}  \n\n"[byte % 30] for byte in noise()),
}
"""Sample contents, by the suffix of their file names.

Python modules take the most room, because the syntax check has another copy of them.
"""
INCOMPRESSIBLE = ("base64.py", "base85.py", "chinese.py", "words.txt")
"""These fill Helm's Secret before their own, as docs/guides/chart/code.md says."""


def as_files(text: str, kind: str) -> dict[str, str]:
    starts = range(0, len(text), FILE_CHARACTERS)
    return {f"shop/part_{start}_{kind}": text[start : start + FILE_CHARACTERS] for start in starts}


def command_refuses(text: str, kind: str) -> bool:
    try:
        _check_size(as_files(text, kind))
    except ConfigError:
        return True
    return False


def test_defaults_leave_room_for_the_code_that_is_accepted(release: Release) -> None:
    print(f"\ndefaults: Secret of {secret_size(release) // KIB} KiB")
    assert secret_size(release) < SECRET_BYTES - CODE_BYTES


@pytest.mark.parametrize("kind", CONTENTS)
@pytest.mark.slow
def test_most_code_that_is_accepted_fits_and_more_is_refused(render: Render, kind: str) -> None:
    def render_code(text: str) -> Release:
        return render({"workerDefaults": {"code": {"files": as_files(text, kind)}}})

    text = CONTENTS[kind]()
    lengths = range(0, min(len(text), 256 * KIB), KIB)
    first_refused = bisect_left(lengths, True, key=lambda end: command_refuses(text[:end], kind))
    accepted = text[: lengths[first_refused - 1]]

    release = render_code(accepted)
    assert min(map(spare_bytes, release.manifests)) > 4 * KIB

    size = secret_size(release)
    print(f"\n{len(accepted.encode()) // KIB} KiB of {kind}: Secret of {size // KIB} KiB")
    assert size < SECRET_BYTES or kind in INCOMPRESSIBLE

    with pytest.raises(ValuesError, match=r"code\.files takes 2[45]\d KiB as JSON, but the chart"):
        render_code(text[: lengths[first_refused]])
