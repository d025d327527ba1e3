"""What the chart and `workers values` accept fits into Helm's release Secret. `-s` prints sizes."""

from __future__ import annotations

import base64
import json
import random
from bisect import bisect_left
from collections.abc import Callable
from pathlib import Path

import pytest

from chartproof import Release, ValuesError
from chartproof.chart.release_size import secret_size
from devcluster import REPOSITORY
from rabbitmq_workers.cli.values.bundle import KIB, _check_size
from rabbitmq_workers.errors import ConfigError

Render = Callable[..., Release]

# Helm's Secrets are up to 4% above the estimate: see tests/cluster/test_api_server.py.
SECRET_BYTES = 1024 * KIB * 0.96
FILE_CHARACTERS = 8000


def read_all(folder: Path, pattern: str) -> str:
    return "".join(path.read_text("utf-8") for path in sorted(folder.rglob(pattern)))


def noise() -> bytes:
    return random.Random(1).randbytes(300 * KIB)  # noqa: S311 - no secret


CONTENTS: dict[str, Callable[[], str]] = {
    "python": lambda: read_all(REPOSITORY / "tools", "*.py"),
    "prose": lambda: read_all(REPOSITORY / "docs", "*.md") * 2,
    "base64": lambda: base64.encodebytes(noise()).decode(),
    "base85": lambda: base64.b85encode(noise()).decode(),
    "numbers": lambda: json.dumps(list(noise())),
    "chinese": lambda: "".join(chr(0x4E00 + 80 * byte) for byte in noise()),
}


def as_files(text: str) -> dict[str, str]:
    """Split text into modules, which cost the most: the syntax check has a copy."""
    starts = range(0, len(text), FILE_CHARACTERS)
    return {f"shop/part_{start}.py": text[start : start + FILE_CHARACTERS] for start in starts}


def command_refuses(text: str) -> bool:
    try:
        _check_size(as_files(text))
    except ConfigError:
        return True
    return False


def test_defaults_leave_half_of_the_secret_free(release: Release) -> None:
    print(f"\ndefaults: Secret of {secret_size(release) // KIB} KiB")
    assert secret_size(release) < 512 * KIB


@pytest.mark.parametrize("kind", CONTENTS)
def test_most_code_that_is_accepted_fits_and_more_is_refused(render: Render, kind: str) -> None:
    def render_code(text: str) -> Release:
        return render({"workerDefaults": {"code": {"files": as_files(text)}}})

    text = CONTENTS[kind]()
    lengths = range(0, min(len(text), 401 * KIB), KIB)
    first_refused = bisect_left(lengths, True, key=lambda length: command_refuses(text[:length]))
    accepted = text[: lengths[first_refused - 1]]

    size = secret_size(render_code(accepted))
    print(f"\n{len(accepted.encode()) // KIB} KiB of {kind}: Secret of {size // KIB} KiB")
    assert size < SECRET_BYTES

    with pytest.raises(ValuesError, match=r"code\.files counts as 4[01]\d KiB, but a Helm release"):
        render_code(text[: lengths[first_refused]])
