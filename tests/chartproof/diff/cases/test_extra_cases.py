"""`diff` finds changes that only non-default values show, and names lines that no case reaches."""

import json
from pathlib import Path

import pytest

from chartproof.diff import CaseSelection, Level, Verdict, compare_charts
from chartproof.diff.report.text import format_json
from tests.chartproof.diff.planted import text_of
from tests.support.inline import write_chart

TEMPLATE = """\
apiVersion: v1
kind: ConfigMap
metadata: {name: a}
data:
  a: b
{{- if %s }}
  %s
{{- end }}
"""
VALUES = "{tls: {enabled: false}, other: false, size: 1, text: ''}"
HARD_TO_REACH = "gt (mod .Values.size 10) 6"


def compare(
    folder: Path, old: str, new: str, *, suite: str = "", selection: CaseSelection | None = None
) -> Verdict:
    files = {"values.yaml": VALUES, **({"tests/a_test.yaml": suite} if suite else {})}
    before = write_chart(folder / "old", {**files, "templates/a.yaml": old})
    after = write_chart(folder / "new", {**files, "templates/a.yaml": new})
    return compare_charts(before, after, selection)


def templates_under_condition(condition: str, old: str, new: str) -> tuple[str, str]:
    return TEMPLATE % (condition, old), TEMPLATE % (condition, new)


def test_new_crash_behind_a_switch_fails_the_upgrade(tmp_path: Path) -> None:
    verdict = compare(
        tmp_path,
        *templates_under_condition(".Values.tls.enabled", "c: d", "c: {{ .Values.no.such }}"),
    )
    (change,) = verdict.changes
    assert (change.rule, change.cases) == ("render-fails", ("--set tls.enabled=true",))
    assert verdict.level is Level.MAJOR


def test_change_behind_a_switch_is_shown_with_the_fewest_options(tmp_path: Path) -> None:
    verdict = compare(tmp_path, *templates_under_condition(".Values.tls.enabled", "c: d", "c: e"))
    assert verdict.cases == ["defaults", "--set tls.enabled=true"]
    assert 'data.c: "d" -> "e"' in text_of(verdict)
    assert verdict.unreached == []


def test_change_that_the_defaults_show_adds_no_case(tmp_path: Path) -> None:
    old = TEMPLATE % (".Values.tls.enabled", "c: d")
    assert compare(tmp_path, old, old.replace("a: b", "a: c")).cases == ["defaults"]


def test_deleted_object_adds_no_case_for_the_fields_that_it_had(tmp_path: Path) -> None:
    assert compare(tmp_path, TEMPLATE % (".Values.tls.enabled", "c: d"), "").cases == ["defaults"]


def test_change_that_only_a_suite_reaches_is_shown(tmp_path: Path) -> None:
    suite = "suite: a\ntests: [{it: is large, set: {size: 7}, asserts: []}]"
    verdict = compare(
        tmp_path, *templates_under_condition(HARD_TO_REACH, "c: d", "c: e"), suite=suite
    )
    assert [change.cases for change in verdict.changes] == [("test/large",)]
    assert verdict.unreached == []


@pytest.mark.parametrize(
    ("new", "place"), [("c: e", "templates/a.yaml:7"), ("", "templates/a.yaml:7 (removed)")]
)
def test_changed_line_that_no_case_reaches_is_named(tmp_path: Path, new: str, place: str) -> None:
    old, changed = templates_under_condition(HARD_TO_REACH, "c: d", new)
    verdict = compare(tmp_path, old, changed)
    assert f"because no case reached them: {place}\n" in text_of(verdict)
    assert "render the same release" not in text_of(verdict)
    assert json.loads(format_json(verdict))["unreached"][0]["firstLine"] == 7


def test_reached_line_that_differs_only_for_an_untried_value_is_named(tmp_path: Path) -> None:
    old, new = templates_under_condition(
        "true", "c: {{ min .Values.size 900 }}", "c: {{ min .Values.size 901 }}"
    )
    verdict = compare(tmp_path, old, new)
    assert "other values may show a difference in: templates/a.yaml:7\n" in text_of(verdict)
    assert "render the same release" not in text_of(verdict)
    assert json.loads(format_json(verdict))["withoutEffect"][0]["firstLine"] == 7


def test_changed_condition_that_is_never_true_is_named(tmp_path: Path) -> None:
    old = TEMPLATE % (HARD_TO_REACH, "c: d")
    verdict = compare(tmp_path, old, old.replace(") 6", ") 7"))
    assert [*map(str, verdict.unreached)] == ["templates/a.yaml:6"]


@pytest.mark.parametrize("comment", ["# %s", "{{/* %s */}}"])
def test_changed_comment_is_not_named(tmp_path: Path, comment: str) -> None:
    assert (
        compare(
            tmp_path, *templates_under_condition(HARD_TO_REACH, comment % "a", comment % "b")
        ).unreached
        == []
    )


@pytest.mark.parametrize("header", ["run: |", "run: >-", "run: |2 # a script"])
def test_changed_hash_line_in_a_block_scalar_is_named(tmp_path: Path, header: str) -> None:
    text = header + "\n\n{{- if true }}\n    #!/bin/%s\n{{- end }}\n  # about %s"
    verdict = compare(
        tmp_path,
        *templates_under_condition(HARD_TO_REACH, text % ("sh", "a"), text % ("bash", "b")),
    )
    assert [*map(str, verdict.unreached)] == ["templates/a.yaml:10"]


def test_changed_hash_line_in_a_helper_is_named(tmp_path: Path) -> None:
    helper = '{{ define "script" }}\n#!/bin/%s\n{{ end }}'
    old, new = (
        write_chart(tmp_path / shell, {"templates/_a.tpl": helper % shell})
        for shell in ("sh", "bash")
    )
    assert [*map(str, compare_charts(old, new).unreached)] == ["templates/_a.tpl:2"]


def test_unreached_line_that_reads_a_changed_file_is_named(tmp_path: Path) -> None:
    template = TEMPLATE % (HARD_TO_REACH, 'c: {{ .Files.Get "files/a.conf" }}')
    files = {"values.yaml": VALUES, "templates/a.yaml": template}
    old, new = (write_chart(tmp_path / it, {**files, "files/a.conf": it}) for it in ("old", "new"))
    assert [*map(str, compare_charts(old, new).unreached)] == ["templates/a.yaml:7"]


def test_guess_that_the_new_chart_refuses_is_no_major_change(tmp_path: Path) -> None:
    check = '{{ if not (hasPrefix "/" .Values.text) }}{{ fail "expected a path" }}{{ end }}'
    verdict = compare(tmp_path, *templates_under_condition(".Values.text", "c: d", f"c: d{check}"))
    assert verdict.level is Level.PATCH
    assert [*map(str, verdict.unreached)] == ["templates/a.yaml:7"]


def test_chart_that_refuses_all_values_is_said_to_be_not_compared(tmp_path: Path) -> None:
    verdict = compare(tmp_path, '{{ fail "no" }}', '{{ fail "never" }}')
    assert "no release was compared: the old chart rejects every case" in text_of(verdict)


def test_verdict_without_a_case_does_not_claim_the_same_release(tmp_path):
    files = {"values.yaml": VALUES, "templates/a.yaml": '{{ fail "no" }}'}
    old, new = (write_chart(tmp_path / it, {**files, "README.md": it}) for it in ("old", "new"))

    assert "the same release" not in text_of(compare_charts(old, new))


def test_object_that_stops_following_the_namespace_override_is_shown(tmp_path: Path) -> None:
    new = TEMPLATE % (".Values.other", "c: d")
    namespace = "{{ .Values.namespaceOverride | default .Release.Namespace }}"
    verdict = compare(tmp_path, new.replace("name: a", f"name: a, namespace: {namespace} "), new)
    assert verdict.changes[0].cases[0].startswith("--set namespaceOverride=")


def test_known_change_is_not_repeated_under_a_made_up_name(tmp_path: Path) -> None:
    name = "name: {{ .Values.fullnameOverride | default `a` }} "
    old = (TEMPLATE % (".Values.fullnameOverride", "c: d")).replace("name: a", name)
    old += f"---\napiVersion: v1\nkind: ServiceAccount\nmetadata: {{{name}, labels: {{e: f}}}}\n"
    verdict = compare(tmp_path, old, old.replace("c: d", "c: e").replace("e: f", "e: g"))
    config_map, account = (change.subject for change in verdict.changes)
    assert config_map.startswith("ConfigMap/")
    assert account == "ServiceAccount/a"


def test_item_added_to_a_list_is_one_entry_whatever_else_the_list_holds(tmp_path: Path) -> None:
    role = """\
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: a}
rules:
  - {apiGroups: [a], resources: [pods], verbs: [get]}
  {{- if .Values.other }}
  - {apiGroups: [a], resources: [jobs], verbs: [get]}
  {{- end }}
"""
    added = "  - {apiGroups: [a], resources: [nodes], verbs: [get]}\n"
    files = {"values.yaml": VALUES, "ci/other-values.yaml": "other: true"}
    old = write_chart(tmp_path / "old", {**files, "templates/a.yaml": role})
    new = write_chart(tmp_path / "new", {**files, "templates/a.yaml": role + added})

    verdict = compare_charts(old, new)

    assert text_of(verdict).count("Role/a") == 1


def test_unreached_block_is_named_once(tmp_path: Path) -> None:
    new = TEMPLATE % (HARD_TO_REACH, "c: d")
    printed = text_of(compare(tmp_path, new.partition("{{")[0], new))
    assert printed.count("templates/a.yaml:6") == 1


def test_named_case_is_compared_alone(tmp_path: Path) -> None:
    templates = templates_under_condition(".Values.tls.enabled", "c: d", "c: e")
    assert compare(tmp_path, *templates, selection=CaseSelection(["defaults"])).changes == []
