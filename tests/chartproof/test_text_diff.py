"""A difference shows old and new with their path, and the template line they come from."""

from pathlib import Path
from textwrap import dedent

import pytest

from chartproof import Chart
from chartproof.chart.cases import Case
from chartproof.chart.render import render
from chartproof.paths import FieldPath, Item, indexed
from chartproof.testing.snapshots.explain import Explanation, cause
from chartproof.text_diff import difference, new_paths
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


def shown(old: str, new: str) -> list[str]:
    return [str(line) for line in difference(old, new)]


def paths(old: str, new: str) -> list[str]:
    return [line for line in shown(old, new) if line.startswith("@")]


def test_a_changed_value_shows_its_path_old_new_and_three_lines_around() -> None:
    assert shown(DEPLOYMENT, DEPLOYMENT.replace("replicas: 1", "replicas: 3")) == [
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


def test_a_removed_line_goes_by_the_path_it_had() -> None:
    assert shown(DEPLOYMENT, DEPLOYMENT.replace("  replicas: 1\n", ""))[0] == "@ spec.replicas"


def test_changes_close_together_go_by_the_path_to_them_all() -> None:
    changed = DEPLOYMENT.replace("web:1", "web:2").replace("- --verbose", "- --quiet")
    assert paths(DEPLOYMENT, changed) == ["@ spec.template.spec.containers[web]"]


def test_changes_a_line_apart_are_shown_together_with_both_paths() -> None:
    changed = DEPLOYMENT.replace("apps/v1", "apps/v2").replace("  name: web", "  name: shop")
    assert paths(DEPLOYMENT, changed) == ["@ apiVersion, metadata.name"]


def test_changes_far_apart_are_shown_apart() -> None:
    changed = DEPLOYMENT.replace("name: shop", "name: store").replace("proxy:1", "proxy:2")
    assert paths(DEPLOYMENT, changed) == [
        "@ metadata.labels[app.kubernetes.io/name]",
        "@ spec.template.spec.containers[proxy].image",
    ]


def test_a_removed_item_goes_by_its_name() -> None:
    without_proxy = DEPLOYMENT[: DEPLOYMENT.index("        - name: proxy")]
    assert paths(DEPLOYMENT, without_proxy) == ["@ spec.template.spec.containers[proxy]"]


def test_a_line_of_a_text_has_the_path_of_the_text() -> None:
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
def test_a_change_is_headed_by_its_path(text: str, path: str) -> None:
    old, new = (text.replace("VALUE", it) for it in ("one", "two"))
    assert paths(old, new) == [f"@ {path}".strip()]


def test_notes_are_compared_without_paths() -> None:
    assert shown("Thank you.\n\n  a: [\n", "Thanks.\n\n  a: [\n")[:3] == [
        "@",
        "- Thank you.",
        "+ Thanks.",
    ]


def test_equal_texts_have_no_difference() -> None:
    assert shown(DEPLOYMENT, DEPLOYMENT) == []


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
    ("parts", "told"),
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
def test_the_line_and_its_values_are_named(tmp_path: Path, parts: FieldPath, told: str) -> None:
    web = write_chart(tmp_path, {"templates/web.yaml": TEMPLATE, "values.yaml": VALUES})
    assert cause(render(web).get("Deployment", "web"), parts, web.path) == told


def test_items_go_by_name_or_by_number() -> None:
    body = {"a": [{"name": "x"}, {"b/c": 1}]}
    assert indexed(("a", Item("x")), body) == ("a", 0)
    assert indexed(("a", Item("1"), "b/c"), body) == ("a", 1, "b/c")
    assert indexed(("a", Item("7"), "b/c"), body) == ("a",)
    assert indexed(("a", Item("x"), "new"), body) == ("a", 0, "new")
    assert indexed(("a", Item("x")), {"a": ["x"]}) == ("a",)
    assert indexed(("a", Item("1")), {"a": "text"}) == ("a",)


def test_what_is_in_no_field_has_no_line() -> None:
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
        ("a: 1\n", []),
        ("a: 1\nb: 2\nc: 3\n", []),
    ],
)
def test_only_the_fields_that_are_new_or_changed_are_traced(
    new: str, found: list[tuple[str, ...]]
) -> None:
    assert new_paths("a: 1\nb: 2\nc: 3\n", new) == found


def test_what_stands_twice_in_its_file_is_traced_to_neither_template(tmp_path: Path) -> None:
    template = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: NAME\ntype: {{ .Values.type }}\n"
    template_of_two = template.replace("NAME", "two")
    tried = {
        "values.yaml": "type: b\n",
        "templates/one.yaml": template.replace("NAME", "one"),
        "templates/two.yaml": template_of_two + "---\n" + template_of_two,
    }
    write_chart(tmp_path, tried)
    explanation = Explanation(Chart.load(tmp_path), Case("it"))

    def told(name: str) -> list[str]:
        new = template.replace("NAME", name).replace("{{ .Values.type }}", "b")
        old = new.replace("type: b", "type: a")
        return list(explanation.causes(f"{name}-secret.yaml", old, new, tmp_path))

    assert told("one") == ["type is from templates/one.yaml:5, reads values at type"]
    assert told("two") == told("three") == []


def test_a_changed_field_that_no_line_renders_is_not_reported(tmp_path: Path) -> None:
    write_chart(tmp_path, {"templates/one.yaml": "{kind: Secret, metadata: {name: one}}"})
    explanation = Explanation(Chart.load(tmp_path), Case("it"))
    old = "kind: Secret\nmetadata:\n  name: two\nlast: 1\n"
    new = old.replace("two", "one") + "more: 1\n"
    assert list(explanation.causes("one-secret.yaml", old, new, tmp_path)) == [
        "metadata.name is from templates/one.yaml:1"
    ]
