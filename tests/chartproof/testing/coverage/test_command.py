"""`chartproof coverage` tells what no case takes, and fails where that is too much."""

import json
import re
from pathlib import Path

import pytest

from tests.docs.guide import follow
from tests.support.command_line import Run, runner
from tests.support.inline import write_chart

PAGE = (Path(__file__).parents[4] / "docs/chartproof/coverage.md").read_text("utf-8")
TEMPLATE = """\
{{ if .Values.a }}
a: 1
{{ else }}
b: 1
{{ end }}
c: 1
"""


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Return how a chart is measured whose case takes two of four branches."""
    files = {
        "templates/a.yaml": TEMPLATE,
        "templates/b.yaml": "{{ with .Values.b }}b: 2{{ end }}\n",
        "ci/on-values.yaml": "a: 1\nb: 1\n",
    }
    write_chart(tmp_path / "shop", files)
    monkeypatch.chdir(tmp_path)
    return runner(monkeypatch, capsys, "coverage")


def test_the_page_shows_what_its_command_prints(tmp_path: Path) -> None:
    write_chart(
        tmp_path / "chart",
        {
            "templates/a.yaml": TEMPLATE,
            "templates/b.yaml": "{{ with .Values.b }}b: 2{{ end }}\n",
            "values.yaml": "a: 1\nb: 1\n",
        },
    )
    (outcome,) = follow(PAGE, tmp_path, "")
    (shown,) = re.findall(r"^```text\n(.*?)^```$", PAGE, re.M | re.S)
    assert (outcome.printed, outcome.code) == (shown, 0)


def test_cases_are_all_there_are_and_the_defaults_or_those_that_are_named(run: Run) -> None:
    assert run("shop").out.endswith("100.0 % of 4 branches\n")
    told = json.loads(run("shop", "--case", "on", "-o", "json").out)
    assert (told["taken"], told["branches"]) == (2, 4)


def test_less_than_is_asked_for_is_a_failure(run: Run) -> None:
    ended = run("shop", "--case", "on", "--fail-under", "50.1")
    assert (ended.code, ended.err) == (1, "coverage is below --fail-under 50.1\n")
    assert run("shop", "--case", "on", "--fail-under", "50").code == 0


@pytest.mark.parametrize(
    ("words", "fault"),
    [
        (("shop", "--case", "oon"), "no case 'oon', did you mean on?"),
        (("shop", "--fail-under", "101"), "equal to 100"),
        (("shelf",), "shelf: no such chart folder"),
    ],
)
def test_what_cannot_be_measured_is_reported(run: Run, words: tuple[str, ...], fault: str) -> None:
    ended = run(*words)
    assert ended.code == 2
    assert fault in ended.err
