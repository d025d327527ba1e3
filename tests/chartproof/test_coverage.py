"""The options, output and exit codes of `chartproof coverage`."""

import json
import re
from pathlib import Path

import pytest

from tests.support.clones import commit
from tests.support.command_line import Run, runner
from tests.support.guide import follow, read_page, section
from tests.support.inline import write_chart

PAGE = section(read_page("guides/chartproof/snapshots.md"), "Coverage")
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
    """Provide a function that runs `chartproof coverage` next to `shop`, a chart with one case."""
    files = {
        "templates/a.yaml": TEMPLATE,
        "templates/b.yaml": "{{ with .Values.b }}b: 2{{ end }}\n",
        "ci/on-values.yaml": "a: 1\nb: 1\n",
    }
    write_chart(tmp_path / "shop", files)
    monkeypatch.chdir(tmp_path)
    return runner(monkeypatch, capsys, "coverage")


def test_coverage_guide_shows_the_real_output(tmp_path: Path) -> None:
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


def test_coverage_uses_the_defaults_and_all_cases_unless_some_are_named(run: Run) -> None:
    assert run("shop").out.endswith("100.0 % of 4 branches\n")
    report = json.loads(run("shop", "--case", "on", "-o", "json").out)
    assert (report["taken"], report["branches"]) == (2, 4)


def test_coverage_below_fail_under_exits_with_1(run: Run) -> None:
    ended = run("shop", "--case", "on", "--fail-under", "50.1")
    assert (ended.code, ended.err) == (1, "coverage is below --fail-under 50.1\n")
    assert run("shop", "--case", "on", "--fail-under", "50").code == 0


def test_one_of_two_charts_below_fail_under_exits_with_1(run: Run, tmp_path: Path) -> None:
    write_chart(tmp_path / "untested", {"templates/a.yaml": TEMPLATE})
    ended = run("shop", "untested", "--fail-under", "100")
    assert (ended.code, ended.err) == (1, "coverage is below --fail-under 100 in untested\n")


@pytest.mark.parametrize(
    ("words", "fault"),
    [
        (("shop", "--case", "oon"), "no case 'oon', did you mean on?"),
        (("shop", "--fail-under", "101"), "--fail-under: expected 0 to 100, found 101"),
        (("shelf",), "shelf: no such chart folder"),
    ],
)
def test_invalid_coverage_arguments_exit_with_2(
    run: Run, words: tuple[str, ...], fault: str
) -> None:
    ended = run(*words)
    assert ended.code == 2
    assert fault in ended.err


def test_coverage_with_a_unittest_suite_says_which_cases_it_counted(run: Run) -> None:
    Path("shop/tests").mkdir()
    Path("shop/tests/a_test.yaml").write_text("suite: a\ntests:\n- {it: works, set: {a: 2}}")

    assert "Counted 2 cases, and 1 helm-unittest test that no snapshot shows.\n" in run("shop").out
    assert "Counted 1 case.\n" in run("shop", "--case", "on").out
    report = json.loads(run("shop", "-o", "json").out)
    assert (report["cases"], report["unittestCases"]) == (2, 1)


def test_coverage_of_several_charts_counts_the_cases_of_each(run: Run) -> None:
    write_chart(Path("cart"), {"templates/a.yaml": TEMPLATE})
    assert "Counted 3 cases.\n" in run().out


def test_coverage_of_changed_charts_prints_only_totals_and_how_to_see_more(run: Run) -> None:
    commit(Path())
    Path("shop/ci/on-values.yaml").write_text("a: 1\n")

    assert run("--changed-since", "HEAD").out.splitlines() == [
        "shop     3 of    4",
        "Counted 2 cases.",
        "75.0 % of 4 branches",
        "To list the missed branches, leave out --changed-since.",
    ]
