"""A command writes its whole result as UTF-8, or fails and leaves no partial file."""

import os
import subprocess
from pathlib import Path

import pytest

from tests.support.command_line import CHARTPROOF
from tests.support.files import write
from tests.support.inline import CHART_YAML

pytestmark = pytest.mark.slow

MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {a: %s}\n"
LONG_TEXT = "'{{ repeat 300000 `a` }}'"
ASCII = {"LC_ALL": "C", "PYTHONCOERCECLOCALE": "0", "PYTHONUTF8": "0"}
ROOM = 100 << 10


@pytest.fixture(autouse=True)
def chart(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    write(Path("chart"), {"Chart.yaml": CHART_YAML, "templates/a.yaml": MAP % "café"})


def run_on_a_small_disk(words: str, *, free: int) -> subprocess.CompletedProcess[str]:
    """Append the output to a file that has room for `free` bytes. Writes are then short."""
    Path("output").write_bytes(bytes(ROOM - free))
    with Path("output").open("ab") as output:
        return subprocess.run(
            ["prlimit", f"--fsize={ROOM}", str(CHARTPROOF), *words.split()],
            env={**os.environ, "PYTHONUNBUFFERED": "1", "PYTHONDONTWRITEBYTECODE": "1"},
            stdout=output,
            stderr=subprocess.PIPE,
            text=True,
            check=False,
        )


@pytest.mark.parametrize(
    "words", ["render chart", "lint chart --quick -o json", "diff chart chart -o json"]
)
def test_output_that_is_cut_short_fails_with_one_line(words: str) -> None:
    done = run_on_a_small_disk(words, free=10)

    assert (done.returncode, done.stderr) == (1, "[Errno 27] File too large\n")


def test_output_that_fits_succeeds() -> None:
    assert run_on_a_small_disk("render chart", free=1000).returncode == 0


def test_render_into_a_closed_pipe_fails_silently() -> None:
    reader, writer = os.pipe()
    os.close(reader)

    with os.fdopen(writer, "wb") as pipe:
        command = [str(CHARTPROOF), "render", "chart"]
        done = subprocess.run(command, stdout=pipe, stderr=subprocess.PIPE, check=False)

    assert (done.returncode, done.stderr) == (1, b"")


def test_snapshot_that_cannot_be_written_is_named_and_leaves_no_file() -> None:
    write(Path("chart"), {"templates/a.yaml": MAP % LONG_TEXT})

    done = run_on_a_small_disk("test chart --update", free=1000)

    assert done.returncode == 1
    assert done.stderr.endswith("default/a-configmap.yaml: File too large\n")
    assert not any(path.is_file() for path in Path("tests").rglob("*"))


def test_manifests_are_utf8_in_an_ascii_locale() -> None:
    command = [str(CHARTPROOF), "render", "chart"]

    done = subprocess.run(command, env={**os.environ, **ASCII}, capture_output=True, check=True)

    assert "café".encode() in done.stdout
