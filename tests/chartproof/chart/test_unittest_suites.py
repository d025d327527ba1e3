"""The tests in helm-unittest suites become cases for `coverage`, `diff` and `render`."""

import json
from pathlib import Path
from typing import Any

import pytest

from chartproof.chart.config.cases import Case
from chartproof.chart.config.unittest_suites import find_case, suite_cases
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.template_selection import is_selected
from chartproof.errors import InputError
from chartproof.testing.coverage.measure import measure
from tests.support.command_line import runner
from tests.support.inline import write_chart

SUITE = "tests/pod_test.yaml"
ONE_TEST = "tests:\n  - it: should scale\n    set: {replicas: 2}\n"
POD = """\
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}
spec:
  serviceAccountName: {{ .Release.Name }}
  {{- with .Values.affinity }}
  affinity: {{ toJson . }}
  {{- end }}
  containers:
    - name: main
      image: main:1
      env:
        - name: PORT
          value: {{ .Values.port | default "http" }}
"""
ACCOUNT = """\
{{- if .Values.needsHost }}{{ required "host is needed" .Values.host }}{{ end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
"""
TEMPLATES = {"templates/pod.yaml": POD, "templates/z-account.yaml": ACCOUNT}


def cases_in(folder: Path, files: dict[str, str]) -> list[Case]:
    """Write files, and return the cases of their suites."""
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return suite_cases(folder)


def pod_suite(*sets: dict[str, Any], **suite: Any) -> str:
    """Return a helm-unittest suite for the template pod.yaml, with a test for each `set` block."""
    tests = "".join(f"  - it: test\n    set: {json.dumps(block)}\n" for block in sets)
    head = "".join(f"{key}: {json.dumps(value)}\n" for key, value in suite.items())
    return f"templates: [pod.yaml]\n{head}tests:\n{tests}"


@pytest.mark.parametrize(
    "name", [SUITE, "unittests/pod-test.yaml", "unit-tests/a/b/pod.yml", "ci/pod_test.yaml"]
)
def test_suite_is_found_by_its_content(tmp_path: Path, name: str) -> None:
    (case,) = cases_in(tmp_path, {name: ONE_TEST, ".helmignore": "*test*\n"})
    assert (case.name, case.values, case.is_partial) == ("pod/scale", {"replicas": 2}, True)


def test_fixtures_and_suites_of_other_charts_give_no_cases(tmp_path: Path) -> None:
    files = {
        "tests/values/on.yaml": "tests:\n  enabled: true\n",
        "tests/broken.yaml": "{{",
        "charts/sub/tests/pod_test.yaml": ONE_TEST,
        "tests-chart/Chart.yaml": "",
        "tests-chart/templates/pod_test.yaml": ONE_TEST,
    }
    assert cases_in(tmp_path, files) == []


def test_values_merge_in_order_of_files_then_suite_set_then_test_set(tmp_path: Path) -> None:
    suite = """
values: [values/suite.yaml]
set: {c: suite-set, d: suite-set}
tests:
  - it: merges
    values: [../ci/test.yaml]
    set: {d: test-set}
"""
    files = {
        "tests/values/suite.yaml": "{a: suite, b: suite}",
        "ci/test.yaml": "{b: test, c: test}",
    }
    (case,) = cases_in(tmp_path, {SUITE: suite, **files})
    assert case.values == {"a": "suite", "b": "test", "c": "suite-set", "d": "test-set"}


@pytest.mark.parametrize(
    ("block", "values"),
    [
        ({"a.b": "7"}, {"a": {"b": "7"}}),
        ({"a.b": None}, {"a": {"b": None}}),
        ({"a.b": 1, "a": {"c.d": 2}}, {"a": {"b": 1, "c.d": 2}}),
        ({"a[1].x": 1, "a[1].z": 2}, {"a": [None, {"x": 1, "z": 2}]}),
        ({"a": 1, "a[0]": 2}, {"a": [2]}),
        ({"a.[b.io/c].d": 1}, {"a": {"b.io/c": {"d": 1}}}),
        ({"[b.io/c]": 1}, {"b.io/c": 1}),
        ({"a.b\\.io/c": 1}, {"a": {"b.io/c": 1}}),
    ],
)
def test_set_paths_become_nested_values(
    tmp_path: Path, block: dict[str, Any], values: dict[str, Any]
) -> None:
    (case,) = cases_in(tmp_path, {SUITE: pod_suite(block)})
    assert case.values == values


def test_options_of_a_test_extend_those_of_its_suite(tmp_path: Path) -> None:
    suite = """
release: {name: demo, namespace: NAMESPACE}
capabilities: {majorVersion: 1, minorVersion: 29, apiVersions: [a/v1]}
kubernetesProvider:
  objects: [{apiVersion: v1, kind: Secret, metadata: {name: key}}]
tests:
  - it: extends
    release: {upgrade: true, revision: 3}
    capabilities: {minorVersion: "30+", apiVersions: [b/v1]}
  - it: drops the APIs
    capabilities: {apiVersions: null}
"""
    extended, dropped = cases_in(tmp_path, {SUITE: suite})
    secret = '{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "key"}}'
    apis = ("a/v1", "b/v1")
    assert extended.options == RenderOptions(
        release="demo",
        namespace="namespace",
        kube_version="1.30",
        api_versions=apis,
        is_upgrade=True,
        objects=(secret,),
        revision=3,
    )
    assert (dropped.options.kube_version, dropped.options.api_versions) == ("1.29", ())


def test_skipped_repeated_and_empty_tests_give_no_case(tmp_path: Path) -> None:
    suite = """
skip: {reason: broken}
tests: [{it: skipped suite, set: {a: 1}}]
---
templates: [a.yaml]
tests:
  - {it: skipped, set: {a: 2}, skip: {reason: broken}}
  - {it: defaults}
  - {it: scales, set: {a.b: 3}}
---
templates: [b.yaml]
tests:
  - {it: repeats, set: {a: {b: 3}}}
  - {it: scales, set: {a: 4}}
"""
    first, second = cases_in(tmp_path, {SUITE: suite})
    assert (first.name, first.templates) == ("pod/scales", ("a.yaml", "b.yaml"))
    assert second.name == "pod/scales-2"
    assert find_case(tmp_path, "pod/repeats").values == first.values
    with pytest.raises(InputError, match="did you mean pod/scales"):
        find_case(tmp_path, "pod/scale")


@pytest.mark.parametrize(
    ("test", "message"),
    [
        ("set: [a]", r":5: tests\[0\].set: expected a mapping"),
        ("set: {'a[x]': 1}", ":5: .* expected a path such as"),
        ("set: {'a[99999999999]': 1}", ":5: .* expected a path such as"),
        ("set: {a: .inf}", ":5: .* finite numbers"),
        ("values: [gone.yaml]", ":5: .* no such file"),
        ("release: {upgrade: 2}", ":5: .* expected true or false"),
        ("capabilities: {minorVersion: new}", ":5: .* expected a whole number"),
        ("kubernetesProvider: {objects: [{kind: A}]}", ":5: .* expected an object"),
        ("set: a: b", ":5:11: mapping values are not allowed"),
    ],
)
def test_malformed_suite_is_reported_with_its_line(tmp_path: Path, test: str, message: str) -> None:
    with pytest.raises(InputError, match=f"pod_test.yaml{message}"):
        cases_in(tmp_path, {SUITE: f"suite: first\n---\ntests:\n  - it: a\n    {test}\n"})


def test_values_file_outside_the_project_is_refused(tmp_path: Path) -> None:
    (tmp_path / "secret.yaml").write_text("token: hunter2")
    with pytest.raises(InputError, match="expected a file of the project"):
        cases_in(tmp_path / "chart", {SUITE: pod_suite({}, values=["../../secret.yaml"])})


@pytest.mark.parametrize(
    ("pattern", "expected"),
    [("web/pod.yaml", True), ("templates/web/*.yaml", True), ("**/pod.yaml", True), ("a", False)],
)
def test_templates_are_selected_by_pattern(tmp_path: Path, pattern: str, expected: bool) -> None:
    chart = write_chart(tmp_path, {"templates/web/pod.yaml": ""})
    template = f"{chart.name}/templates/web/pod.yaml"
    assert is_selected(chart, Case("", templates=(pattern,)), template) is expected
    assert is_selected(chart, Case("", excluded_templates=(pattern,)), template) is not expected


def test_coverage_counts_a_test_that_another_template_refuses(tmp_path: Path) -> None:
    suite = pod_suite({"needsHost": True, "affinity": {"a": 1}})
    chart = write_chart(tmp_path, {**TEMPLATES, SUITE: suite})
    coverage = measure(chart, [Case("defaults"), *suite_cases(tmp_path)])[tmp_path]
    added = [branch.file for branch, case in coverage.taken.items() if case == "pod/test"]
    assert added == [f"{tmp_path}/templates/pod.yaml"]


def test_failed_template_counts_for_coverage(tmp_path: Path) -> None:
    suite = "tests: [{it: fails, set: {needsHost: true}, asserts: [{failedTemplate: {}}]}]"
    chart = write_chart(tmp_path, {**TEMPLATES, SUITE: suite})
    cases = [Case("defaults"), *suite_cases(tmp_path)]
    assert "pod/fails" in measure(chart, cases)[tmp_path].taken.values()


def test_commands_use_suites_but_lint_and_snapshots_do_not(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    chart = write_chart(tmp_path, {**TEMPLATES, SUITE: pod_suite({"port": 8080})})

    def run(command: str, *options: str) -> str:
        return runner(monkeypatch, capsys)(command, tmp_path, *options).out

    assert "value: 8080" in run("render", "--case", "pod/test")
    assert "%" in run("coverage", "--case", "pod/test")
    assert chart.cases() == []
    assert "in 1 case" in run("lint")

    refused = runner(monkeypatch, capsys)("lint", tmp_path, "--case", "pod/test")
    assert "found a test of helm-unittest" in refused.err


def test_unknown_escape_is_read_as_a_backslash_in_its_own_document(tmp_path: Path) -> None:
    lenient = r'tests: [{it: a, set: {text: "\${name} \\d \."}}]'
    valid = r'tests: [{it: b, set: {text: "one\ttwo"}}]'

    cases = cases_in(tmp_path, {SUITE: f"{lenient}\n---\n{valid}"})

    assert [case.values["text"] for case in cases] == [r"\${name} \d \.", "one\ttwo"]


def test_mistake_after_an_unknown_escape_is_reported_at_its_line(tmp_path: Path) -> None:
    with pytest.raises(InputError, match=r"pod_test\.yaml:3:"):
        cases_in(tmp_path, {SUITE: 'tests:\n  - it: "\\$"\n    set: a: b\n'})
