"""Snapshot diffs show the changed paths, and the template lines that cause them."""

from pathlib import Path
from textwrap import dedent

import pytest

from chartproof import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.render import render
from chartproof.paths import FieldPath, Item, indexed
from chartproof.testing.snapshots.explain import cause, explain
from chartproof.testing.snapshots.files import Text
from chartproof.text_diff import NEW, OLD, Line, cut_long_lines, edits
from tests.support.charts import chart
from tests.support.inline import write_chart

DEPLOYMENT = dedent(
    """\
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
      labels:
        app.kubernetes.io/name: shop
    spec:
      replicas: 1
      template:
        spec:
          containers:
            - name: web
              args:
                - --verbose
              image: web:1
              command:
                - sh
                - -c
                - |
                  echo one
                  echo two
            - name: proxy
              image: proxy:1
    """
)


def diff_lines(old: str, new: str) -> list[str]:
    return [str(line) for _, lines in edits(old, new) for line in lines]


def paths(old: str, new: str) -> list[str]:
    return [line for line in diff_lines(old, new) if line.startswith("@")]


def test_changed_value_is_shown_with_its_path_and_three_lines_of_context() -> None:
    assert diff_lines(DEPLOYMENT, DEPLOYMENT.replace("replicas: 1", "replicas: 3")) == [
        "@ spec.replicas",
        "    labels:",
        "      app.kubernetes.io/name: shop",
        "  spec:",
        "-   replicas: 1",
        "+   replicas: 3",
        "    template:",
        "      spec:",
        "        containers:",
    ]


def test_removed_line_is_headed_by_its_old_path() -> None:
    assert diff_lines(DEPLOYMENT, DEPLOYMENT.replace("  replicas: 1\n", ""))[0] == "@ spec.replicas"


def test_adjacent_changes_are_headed_by_their_common_path() -> None:
    changed = DEPLOYMENT.replace("web:1", "web:2").replace("- --verbose", "- --quiet")
    assert paths(DEPLOYMENT, changed) == ["@ spec.template.spec.containers[web]"]


def test_distant_changes_get_separate_hunks() -> None:
    changed = DEPLOYMENT.replace("name: shop", "name: store").replace("proxy:1", "proxy:2")
    assert paths(DEPLOYMENT, changed) == [
        "@ metadata.labels[app.kubernetes.io/name]",
        "@ spec.template.spec.containers[proxy].image",
    ]


def test_removed_list_item_is_identified_by_name() -> None:
    without_proxy = DEPLOYMENT[: DEPLOYMENT.index("        - name: proxy")]
    assert paths(DEPLOYMENT, without_proxy) == ["@ spec.template.spec.containers[proxy]"]


def test_change_in_a_multiline_string_has_the_path_of_the_string() -> None:
    changed = DEPLOYMENT.replace("echo two", "echo three")
    assert paths(DEPLOYMENT, changed) == ["@ spec.template.spec.containers[web].command[2]"]


@pytest.mark.parametrize(
    ("text", "path"),
    [
        ("a.b: VALUE\n", "[a.b]"),
        ("a/b: VALUE\n", "[a/b]"),
        ("a-b: VALUE\n", "a-b"),
        ("a:\n- image: VALUE\n  name: web\n", "a[web].image"),
        ("a:\n- image: VALUE\n  name: {of: web}\n", "a[0].image"),
        ("a:\n- image: VALUE\n", "a[0].image"),
        ("- VALUE\n", ""),
        ("Thank you, VALUE.\n", ""),
    ],
)
def test_change_is_headed_by_its_path(text: str, path: str) -> None:
    old, new = (text.replace("VALUE", it) for it in ("one", "two"))
    assert paths(old, new) == [f"@ {path}".strip()]


def test_notes_are_compared_without_paths() -> None:
    assert diff_lines("Thank you.\n\n  a: [\n", "Thanks.\n\n  a: [\n")[:3] == [
        "@",
        "- Thank you.",
        "+ Thanks.",
    ]


def test_each_long_line_is_cut_at_its_own_change_although_a_line_was_inserted() -> None:
    first, second = "a" * 2000, "b" * 3000
    old = [f"{first}one{first}", f"{second}two"]
    new = ["inserted", f"{first}ONE{first}", f"{second}TWO"]
    lines = [*(Line(OLD, text) for text in old), *(Line(NEW, text) for text in new)]

    shown = [line.text for line in cut_long_lines(lines)]

    expected = ["aonea", "btwo (cut", "inserted", "aONEa", "bTWO (cut"]
    assert all(part in text for part, text in zip(expected, shown, strict=True))
    assert max(map(len, shown)) < 300


@pytest.mark.parametrize(("ending", "has_more"), [("two", False), ("TWO", True)])
def test_cut_line_says_whether_it_hides_another_change(ending: str, has_more: bool) -> None:
    filler = "a" * 2000
    lines = [Line(OLD, f"one{filler}two"), Line(NEW, f"longer{filler}{ending}")]

    assert ["with more changes" in it.text for it in cut_long_lines(lines)] == [has_more] * 2


@pytest.mark.parametrize(
    ("length", "shown"), [(1000, "a" * 1000), (1001, "a" * 200 + "... (cut from 1,001 characters)")]
)
def test_added_line_is_cut_to_its_start_only_if_it_is_very_long(length: int, shown: str) -> None:
    assert [*cut_long_lines([Line(NEW, "a" * length)])] == [Line(NEW, shown)]


def test_equal_texts_have_no_difference() -> None:
    assert diff_lines(DEPLOYMENT, DEPLOYMENT) == []


TEMPLATE = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-web
spec:
  replicas: {{ .Values.web.replicas }}
  template:
    spec:
      containers:
        - name: side
          image: side:1
        - name: web
          image: {{ .Values.image.name }}:{{ .Values.image.tag }}
"""
VALUES = "{web: {replicas: 2}, image: {name: web, tag: '1'}}"


@pytest.mark.parametrize(
    ("parts", "expected"),
    [
        (("spec", "replicas"), "templates/web.yaml:6, reads values at web.replicas"),
        (
            ("spec", "template", "spec", "containers", Item("web"), "image"),
            "templates/web.yaml:13, reads values at image.name, image.tag",
        ),
        (
            ("spec", "template", "spec", "containers", Item("side"), "image"),
            "templates/web.yaml:11",
        ),
        (("spec", "gone"), "templates/web.yaml:5"),
    ],
)  # fmt: skip
def test_cause_names_the_template_line_and_the_values_it_reads(
    tmp_path: Path, parts: FieldPath, expected: str
) -> None:
    web = write_chart(tmp_path, {"templates/web.yaml": TEMPLATE, "values.yaml": VALUES})
    assert cause(render(web).get("Deployment", "web"), parts, web.path) == expected


def test_indexed_resolves_items_by_name_or_index() -> None:
    body = {"a": [{"name": "x"}, {"b/c": 1}]}
    assert indexed(("a", Item("x")), body) == ("a", 0)
    assert indexed(("a", Item("1"), "b/c"), body) == ("a", 1, "b/c")
    assert indexed(("a", Item("7"), "b/c"), body) == ("a",)
    assert indexed(("a", Item("x"), "new"), body) == ("a", 0, "new")
    assert indexed(("a", Item("x")), {"a": ["x"]}) == ("a",)
    assert indexed(("a", Item("1")), {"a": "text"}) == ("a",)


def test_missing_field_has_no_cause() -> None:
    notes: Chart = chart("notes")
    (manifest,) = render(notes).manifests
    assert cause(manifest, ("gone",), notes.path) is None
    assert cause(manifest, ("kind",), notes.path) == str(Path("templates/one.yaml:2"))


@pytest.mark.parametrize(
    ("new", "found"),
    [
        ("a: 1\nb: 2\nc: 4\n", [("c",)]),
        ("a: 0\nb: 2\nc: 0\n", [("a",), ("c",)]),
        ("a: 1\nb: 2\nc: 3\nd: 4\n", [("d",)]),
        ("a: 1\nc: 3\n", [("b",)]),
        ("a: 1\nb: 2\nc: 3\n", []),
    ],
)
def test_each_added_changed_or_removed_field_is_an_edit(
    new: str, found: list[tuple[str, ...]]
) -> None:
    assert [path for path, _ in edits("a: 1\nb: 2\nc: 3\n", new)] == found


def causes_in(folder: Path, file: str, old: str, new: str) -> list[str]:
    approved, rendered = {file: old.encode()}, {file: Text(new, ())}
    changes = explain(Chart.load(folder), Case("it"), approved, rendered, folder)
    return [line for change in changes for line in change.lines if " is from " in line]


def test_duplicate_object_has_no_cause(tmp_path: Path) -> None:
    template = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: NAME\ntype: {{ .Values.type }}\n"
    template_of_two = template.replace("NAME", "two")
    files = {
        "values.yaml": "type: b\n",
        "templates/one.yaml": template.replace("NAME", "one"),
        "templates/two.yaml": template_of_two + "---\n" + template_of_two,
    }
    write_chart(tmp_path, files)

    def causes(name: str) -> list[str]:
        new = template.replace("NAME", name).replace("{{ .Values.type }}", "b")
        old = new.replace("type: b", "type: a")
        return causes_in(tmp_path, f"{name}-secret.yaml", old, new)

    assert causes("one") == ["type is from templates/one.yaml:5, reads values at type"]
    assert causes("two") == causes("three") == []


def test_changed_field_that_no_line_renders_is_not_reported(tmp_path: Path) -> None:
    write_chart(tmp_path, {"templates/one.yaml": "{kind: Secret, metadata: {name: one}}"})
    old = "kind: Secret\nmetadata:\n  name: two\nlast: 1\n"
    new = old.replace("two", "one") + "more: 1\n"
    assert causes_in(tmp_path, "one-secret.yaml", old, new) == [
        "metadata.name is from templates/one.yaml:1"
    ]
