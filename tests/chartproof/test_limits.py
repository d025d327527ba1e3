"""Oversized input is refused by name, and a render that never ends is stopped."""

import os
import subprocess
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest

from chartproof import isolation, load_values, yamlio
from chartproof.errors import InputError
from tests.support.command_line import CHARTPROOF, Run
from tests.support.files import write
from tests.support.inline import CHART_YAML

MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"
LOOP = "{{ if .Values.loops }}" + "{{ range until 1000 }}" * 5 + "{{ end }}" * 6


def merges(levels: int) -> str:
    rows = (f"a{n + 1}: &a{n + 1} {{<<: [{f'*a{n}, ' * 9}]}}\n" for n in range(levels))
    return "a0: &a0 {k: v}\n" + "".join(rows)


def nested(depth: int) -> str:
    return "{a: " * depth + "1" + "}" * depth


CHAIN = "".join(f"a{n + 1}: &a{n + 1} {nested(30).replace('1', f'*a{n}')}\n" for n in range(5))
OVERSIZED = {
    "merges": (merges(9), "excessive aliasing"),
    "long text": (f"a: &a {'x' * 10_000}\nb: [{'*a, ' * 1000}]", "excessive aliasing"),
    "cycle": ("a: &a [*a]", "excessive aliasing"),
    "depth": (nested(101), "more than 100 levels"),
    "depth that would crash libyaml": ("a:\n" + "- " * 200_000, "more than 100 levels"),
    "depth by aliases": (f"a0: &a0 1\n{CHAIN}", "more than 100 levels"),
    "depth after a redefined anchor": (f"a: [&a 1, &a 2]\nb: {nested(500)}", "100 levels"),
}


@pytest.fixture(autouse=True)
def chart(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    write(Path("chart"), {"Chart.yaml": CHART_YAML, "templates/a.yaml": MAP + LOOP})


@pytest.mark.parametrize(("text", "problem"), OVERSIZED.values(), ids=OVERSIZED)
@pytest.mark.parametrize(
    "file",
    [
        "chartproof-baseline.yaml",
        "chart/chartproof.yaml",
        "chart/values.yaml",
        "chart/Chart.lock",
        "chart/ci/a-values.yaml",
        "chart/templates/a.yaml",
    ],
)
def test_yaml_beyond_a_limit_is_refused_by_name(
    chartproof: Run, file: str, text: str, problem: str
) -> None:
    write(Path(), {file: text.replace("}}", "} }")})

    code, out, err = chartproof("lint", "chart", "--quick")

    assert code != 0
    assert file in out + err
    assert problem in out + err


@pytest.mark.parametrize("text", [merges(2), nested(100)], ids=["merges", "depth"])
def test_values_within_the_limits_are_tested(chartproof: Run, text: str) -> None:
    template = MAP + "spec: {{ toJson .Values.a.a }}" if text.startswith("{") else MAP
    write(Path("chart"), {"values.yaml": text, "templates/a.yaml": template})

    assert chartproof("test", "chart", "--update").code == 0
    assert yamlio.load(text)


@pytest.mark.parametrize("file", ["chart/chartproof.yaml", "chart/ci/a-values.yaml"])
def test_file_is_refused_only_above_the_size_limit(chartproof: Run, file: str) -> None:
    write(Path(), {file: "#" * ((5 << 20) - 1) + "\n", "chart/.helmignore": Path(file).name})
    assert chartproof("test", "chart", "--update").code == 0

    write(Path(), {file: "#" * (5 << 20) + "\n"})
    _, out, err = chartproof("test", "chart")

    assert f"{file}: is larger than the limit of 5 MiB" in out + err


def test_endless_stream_of_values_is_refused() -> None:
    with pytest.raises(InputError, match=r"^/dev/zero: is larger than the limit"):
        load_values([Path("/dev/zero")])


def test_recursive_include_names_each_call_once(chartproof: Run) -> None:
    lines = ['{{ define "a" }}{{ include "b" . }}{{ end }}', '{{ include "a" . }}']
    lines.append('{{ define "b" }}{{ include "a" . }}{{ end }}')
    write(Path("chart"), {"templates/a.yaml": "\n".join(lines)})

    code, _, err = chartproof("render", "chart")

    assert code == 1
    assert "nested reference name: a" in err
    assert err.count("called from") == 2


def run_with_timeout(*command: str | Path) -> tuple[int, str]:
    """Run a command in its own process, because an abandoned render goes on until that ends."""
    env = {**os.environ, "CHARTPROOF_RENDER_TIMEOUT": "2"}
    done = subprocess.run(command, env=env, capture_output=True, text=True, timeout=50, check=False)
    return done.returncode, done.stdout + done.stderr


@pytest.mark.slow
@pytest.mark.parametrize("words", ["test chart", "lint chart", "diff chart chart"])
def test_endless_render_is_stopped_and_its_case_is_named(words: str) -> None:
    write(Path("chart"), {"ci/busy-values.yaml": "loops: true"})

    code, output = run_with_timeout(CHARTPROOF, *words.split())

    assert code == 1
    assert output.startswith("case busy: the render didn't end within 2 seconds")


@pytest.mark.slow
def test_endless_render_leaves_the_next_chart_checked() -> None:
    write(Path("chart"), {"ci/busy-values.yaml": "loops: true"})
    write(Path("other"), {"Chart.yaml": CHART_YAML, "templates/a.yaml": MAP})

    code, output = run_with_timeout(CHARTPROOF, "test", "--update", "--jobs=1")

    assert code == 1
    assert "chart: case busy: the render didn't end" in output
    assert Path("tests/other/snapshots/default/a-configmap.yaml").exists()


def test_ordinary_error_leaves_the_process_to_the_next_chart(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    start_child = Mock(wraps=isolation.Child)
    monkeypatch.setattr(isolation, "Child", start_child)

    results = dict(isolation.map_charts(Path.read_bytes, [Path("a"), Path("b")], jobs=1))

    assert str(results[Path("b")]) == "b: No such file or directory"
    assert start_child.call_count == 1


@pytest.mark.slow
def test_endless_render_fails_in_pytest_even_if_a_failure_is_expected() -> None:
    settings = "cases: {busy: {set: loops=true, expectFailure: render}}"
    write(Path(), {"chart/chartproof.yaml": settings})
    write(Path(), {"pytest.ini": "[pytest]\nchartproof_charts = chart"})

    code, output = run_with_timeout(sys.executable, "-m", "pytest", "--chartproof-update")

    assert code == 1
    assert "case busy: the render didn't end" in output
    assert "raise " not in output


@pytest.mark.slow
def test_value_that_renders_itself_is_stopped_before_it_exhausts_the_memory() -> None:
    call = "{{ tpl .Values.text . }}"
    write(Path("chart"), {"values.yaml": f"text: '{call}'", "templates/a.yaml": call})
    program = (
        "from chartproof.chart.helm import render_limits; render_limits.MAX_MIB = 100;"
        " from chartproof.__main__ import main; main()"
    )
    command = [sys.executable, "-c", program, "test", "chart"]

    done = subprocess.run(command, capture_output=True, text=True, check=False)

    assert done.returncode == 1
    assert done.stderr.startswith("case default: the render took more than 100 MiB of memory")


@pytest.mark.parametrize("seconds", ["soon", "0", "-1"])
def test_invalid_timeout_is_refused(
    chartproof: Run, monkeypatch: pytest.MonkeyPatch, seconds: str
) -> None:
    monkeypatch.setenv("CHARTPROOF_RENDER_TIMEOUT", seconds)

    assert "CHARTPROOF_RENDER_TIMEOUT: expected" in chartproof("render", "chart").err
