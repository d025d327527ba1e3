"""A branch counts as covered exactly when Helm takes it while rendering."""

from collections.abc import Mapping
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from unittest.mock import Mock

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.render import render_files
from chartproof.chart.templates import probes
from chartproof.errors import InputError
from chartproof.testing.coverage.coverage import Coverage
from chartproof.testing.coverage.measure import measure
from chartproof.threads import THREADS
from tests.support.inline import write_chart


def covered(files: Mapping[str, str], *values: dict[str, Any], failure: str = "") -> Coverage:
    """Measure a chart with one case per `values`. With `failure`, the last case expects it."""
    cases = [Case(f"case-{number}", inline=each) for number, each in enumerate(values)]
    if failure:
        cases[-1] = Case("failing", inline=values[-1], expected_failure=failure)
    with TemporaryDirectory() as folder:
        return measure(write_chart(Path(folder), files), cases)[Path(folder)]


def missing(files: Mapping[str, str], *values: dict[str, Any], failure: str = "") -> list[str]:
    found = covered(files, *values, failure=failure).missing
    return [f"{Path(it.file).name}:{it.line}: {it.missed}" for it in found]


def test_each_case_takes_its_own_branches() -> None:
    template = "{{ if .Values.a }}a: 1{{ else }}b: 1{{ end }}\n"
    files = {"templates/a.yaml": template}
    assert missing(files, {"a": 1}) == ["a.yaml:1: never taken"]
    assert missing(files, {"a": 0}) == ["a.yaml:1: never true"]
    assert missing(files, {"a": 0}, {"a": 1}) == []
    taken = covered(files, {"a": 0}, {"a": 1}).taken
    assert {it.condition: by for it, by in taken.items()} == {
        "if .Values.a": "case-1",
        "else of if .Values.a": "case-0",
    }


SCOPES = {
    "the top scope": ".",
    "a map that holds it": '(dict "top" $ "more" 1)',
    "a list that holds it": "(list 1 $)",
    "a map without it": '(dict "a" .Values.a)',
    "a text": ".Values.a",
    "nothing": "nil",
}


@pytest.mark.parametrize("scope", SCOPES.values(), ids=SCOPES)
def test_helper_branches_are_measured_with_any_scope(scope: str) -> None:
    files = {
        "templates/_it.tpl": '{{ define "it" }}{{ if . }}yes{{ else }}no{{ end }}{{ end }}',
        "templates/a.yaml": f'a: {{{{ include "it" {scope} | quote }}}}\n',
    }
    never = "never true" if scope == "nil" else "never taken"
    assert missing(files, {"a": "x"}) == [f"_it.tpl:1: {never}"]


def test_helper_that_nothing_includes_is_reported() -> None:
    files = {"templates/_it.tpl": 'x\n{{ define "it" }}{{ end }}', "templates/a.yaml": "a: 1\n"}
    assert missing(files, {}) == ["_it.tpl:2: never included"]


def test_instrumentation_does_not_change_a_helpers_output() -> None:
    # If the instrumentation added whitespace, the helper's output would no longer equal "true".
    files = {
        "templates/_it.tpl": (
            '{{- define "is" -}}\n{{- if .Values.a -}}\n  true\n{{- end -}}\n{{- end -}}\n'
        ),
        "templates/a.yaml": '{{ if eq (include "is" .) "true" }}a: 1{{ end }}\n',
    }
    assert missing(files, {"a": 1}) == ["_it.tpl:2: never false", "a.yaml:1: never false"]
    assert missing(files, {"a": 0}) == ["_it.tpl:2: never true", "a.yaml:1: never true"]


def test_template_that_inspects_the_root_context_is_measured() -> None:
    files = {
        "templates/a.yaml": "{{ if .Values.a }}{{ end }}\n"
        "{{ range $key, $_ := . }}{{ if hasPrefix `chartproof` $key }}{{ $key }}: 1\n"
        "{{ end }}{{ end }}"
    }
    assert missing(files, {"a": 1}) == [
        "a.yaml:1: never false",
        "a.yaml:2: never true",
        "a.yaml:2: never empty",
    ]


@pytest.mark.parametrize(
    ("template", "renders"),
    [
        ("a: 1\n", 3),
        ("a: {{ randAlphaNum 9 }}\n", 4),
        ("a: 1{{ if true }} # kept\n{{ else }}{{ end }}\n", 3),
        ("a: 1\n{{ if true -}}  # trimmed\n{{ else }}{{ end }}\n", 3),
    ],
    ids=["plain", "random", "with white space", "with white space that goes"],
)
def test_many_branches_of_a_case_take_few_renders(
    template: str, renders: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    calls = []

    def counting(*args: Any) -> Any:
        calls.append(args)
        return render_files(*args)

    monkeypatch.setattr("chartproof.chart.rendering.reach.render_files", counting)
    coverage = covered({"templates/a.yaml": template + 9 * "{{ if .Values.a }}{{ end }}\n"}, {})
    assert len([it for it in coverage.taken if it.condition == "if .Values.a"]) == 9
    assert len(calls) == renders


def test_by_file_gives_each_template_only_its_own_branches(tmp_path: Path) -> None:
    files = {
        "templates/a.yaml": "{{ if .Values.a }}{{ end }}",
        "templates/b.yaml": "{{ if .Values.a }}{{ end }}{{ if .Values.b }}{{ end }}",
        "templates/c.yaml": "",
    }
    coverage = measure(write_chart(tmp_path, files), [Case("one"), Case("two", sets=("b=1",))])[
        tmp_path
    ]
    assert [*coverage.by_file()] == [f"{tmp_path}/templates/{name}.yaml" for name in "ab"]
    assert round(coverage.percent, 2) == 66.67
    own = coverage.by_file()[f"{tmp_path}/templates/b.yaml"]
    assert own.percent == 75
    assert [(it.condition, it.missed, it in own.taken) for it in own.branches] == [
        ("if .Values.a", "never true", False),
        ("if .Values.a", "never false", True),
        ("if .Values.b", "never true", True),
        ("if .Values.b", "never false", True),
    ]
    assert own.taken.items() <= coverage.taken.items()
    assert len(own.taken) == 3


def test_template_with_random_output_is_measured() -> None:
    files = {"templates/a.yaml": "a: {{ randAlphaNum 9 }}\n{{ if .Values.a }}b: 1{{ end }}\n"}
    assert missing(files, {"a": 1}) == ["a.yaml:2: never false"]


def test_case_with_an_expected_failure_covers_the_failing_branch() -> None:
    files = {"templates/a.yaml": '{{ if .Values.bad }}{{ fail "no" }}{{ end }}a: 1\n'}
    assert missing(files, {}) == ["a.yaml:1: never true"]
    assert missing(files, {}, {"bad": 1}, failure="no") == []


def test_notes_are_measured_and_subcharts_are_not() -> None:
    files = {
        "templates/NOTES.txt": "{{ if .Values.a }}hello{{ end }}",
        "charts/sub/Chart.yaml": "apiVersion: v2\nname: sub\nversion: 1.0.0\n",
        "charts/sub/templates/a.yaml": "{{ if .Values.a }}a: 1{{ end }}\n",
    }
    assert missing(files, {"a": 1}) == ["NOTES.txt:1: never false"]


def test_unexpected_failure_names_the_case() -> None:
    files = {"templates/a.yaml": "{{ if .Values.a }}{{ end }}{{ .Values.b.c }}"}
    with pytest.raises(InputError, match=r"^case case-0: .*templates/a\.yaml:1"):
        covered(files, {})


def test_chart_without_branches_is_covered() -> None:
    assert covered({"templates/a.yaml": "a: 1\n"}, {}).percent == 100


TREES = st.recursive(
    st.just(()), lambda inner: st.tuples(st.integers(0, 3), inner, st.none() | inner), max_leaves=9
)


def as_template(tree: Any) -> str:
    """Turn a tree of conditions into a template. A node is (N, body, else), and tests `vN`."""
    if not tree:
        return " x "
    number, body, otherwise = tree
    trim = "-" if number % 2 else ""
    tail = "" if otherwise is None else f"{{{{{trim} else }}}}{as_template(otherwise)}"
    return f"{{{{{trim} if .Values.v{number} {trim}}}}}{as_template(body)}{tail}{{{{{trim} end }}}}"


def taken_branches(tree: Any, values: Mapping[str, bool], path: str = "") -> set[str]:
    """Return the branches that `values` take, each named by the outcomes that lead to it."""
    if not tree:
        return set()
    number, body, otherwise = tree
    taken = values[f"v{number}"]
    way = f"{path}/{taken}"
    return {way} | taken_branches(body if taken else otherwise or (), values, way)


@settings(max_examples=40, deadline=None)
@given(tree=TREES, cases=st.lists(st.tuples(*[st.booleans()] * 4), min_size=1, max_size=3))
def test_coverage_of_nested_conditions_matches_a_model(
    tree: Any, cases: list[tuple[bool, ...]]
) -> None:
    values = [{f"v{at}": flag for at, flag in enumerate(case)} for case in cases]
    expected = set[str]().union(*(taken_branches(tree, each) for each in values))
    coverage = covered({"templates/a.yaml": f"a: 1 # {as_template(tree)}\n"}, *values)
    assert len(coverage.taken) == len(expected)


@pytest.mark.parametrize("condition", ['required "no" .Values.a', "gt .Values.a 0.0"])
def test_failing_defaults_are_skipped_if_there_are_other_cases(condition: str) -> None:
    files = {"templates/a.yaml": f"{{{{ if {condition} }}}}a: 1{{{{ end }}}}\n"}
    assert missing(files, {}, {"a": 1}) == ["a.yaml:1: never false"]


@pytest.mark.parametrize(
    "action", ["with $", 'range dict "a" 1', "range until 3", "range (list 1)", "if true"]
)
def test_constant_condition_has_no_missed_branch(action: str) -> None:
    assert missing({"templates/a.yaml": f"{{{{ {action} }}}}a: 1\n{{{{ end }}}}"}, {}) == []


def test_cases_that_take_no_new_branch_share_one_probed_chart(monkeypatch) -> None:
    with_failures = Mock(wraps=probes.with_failures)
    monkeypatch.setattr(probes, "with_failures", with_failures)
    files = {"templates/a.yaml": "{{ if .Values.a }}a: 1{{ end }}\n"}

    assert missing(files, *({"b": number} for number in range(20))) == ["a.yaml:1: never true"]
    assert with_failures.call_count <= THREADS
