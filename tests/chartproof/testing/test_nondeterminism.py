"""Comparing renders finds random output, and chartproof proposes a mask to hide it."""

from pathlib import Path

import pytest

from chartproof import Chart
from chartproof.chart.config.cases import Case, Mask
from chartproof.testing.snapshots.nondeterminism import (
    differing_paths,
    random_fields,
    suggest_masks,
)
from chartproof.testing.snapshots.texts import render_case
from tests.support.inline import write_chart

TEMPLATES = """\
{{- $password := randAlphaNum 16 }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-login
stringData:
  user: admin
  pass/word: {{ $password }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-web
spec:
  template:
    spec:
      containers:
        - name: web
          env:
            - {name: STABLE, value: "1"}
            - {name: SEED, value: {{ randAlphaNum 9 | quote }}}
"""
LOGIN = Mask("Secret/login", ("/stringData/pass~1word",))
WEB = Mask("Deployment/web", ("/spec/template/spec/containers/web/env/SEED/value",))


@pytest.fixture
def random_chart(tmp_path: Path) -> Chart:
    (tmp_path / "templates").mkdir()
    (tmp_path / "Chart.yaml").write_text("{apiVersion: v2, name: lots, version: 1.0.0}")
    (tmp_path / "templates" / "all.yaml").write_text(TEMPLATES)
    return Chart.load(tmp_path)


def missing(chart: Chart, *masks: Mask) -> list[Mask]:
    return random_fields(chart, Case("it", masks=masks))


def test_each_random_value_gets_its_mask(random_chart: Chart) -> None:
    assert missing(random_chart) == [LOGIN, WEB]


def test_identical_renders_are_not_parsed(tmp_path: Path) -> None:
    write_chart(tmp_path, {"templates/a.yaml": "kind: Secret\nmetadata: {name: a"})
    chart = Chart.load(tmp_path)
    assert missing(chart) == []


def test_masked_field_is_not_proposed_again(random_chart: Chart) -> None:
    assert missing(random_chart, LOGIN) == [WEB]
    assert missing(random_chart, LOGIN, WEB) == []


def test_object_with_a_random_name_cannot_be_masked(random_chart: Chart) -> None:
    template = random_chart.path / "templates" / "all.yaml"
    template.write_text("kind: Job\nmetadata: {name: 'a{{ randNumeric 18 }}'}\n")
    found = missing(Chart.load(random_chart.path))
    assert [mask.paths for mask in found] == [()]
    assert "its name is random" in "\n".join(suggest_masks(found, "chartproof.yaml"))


def test_name_with_random_suffix_is_masked_in_object_and_file_name(random_chart: Chart) -> None:
    template = random_chart.path / "templates" / "all.yaml"
    random = "{{ randNumeric 18 }}"
    template.write_text(f"kind: Job\nmetadata: {{name: 'a-{random}'}}\nspec: '{random}'\n")
    chart = Chart.load(random_chart.path)
    mask = Mask("Job/a-*", ("/metadata/name", "/spec"))
    assert missing(chart) == [mask]
    assert missing(chart, mask) == []
    ((name, text),) = render_case(chart, Case("it", masks=(mask,))).items()
    assert (name, text.text.count("<masked>")) == ("a-job.yaml", 2)


@pytest.mark.parametrize(
    ("one", "other", "paths"),
    [
        ({"a": 1}, {"a": 1}, []),
        ({"a": 1, "b": {"c": 2}}, {"a": 1, "b": {"c": 3}}, [("b", "c")]),
        ({"a": [1, 2]}, {"a": [1, 3]}, [("a", 1)]),
        ({"a": [1]}, {"a": [1, 3]}, [("a",)]),
        ({"a": {"x": 1}}, {"a": {"y": 1}}, [("a",)]),
        ({"a": 1}, {"a": [1]}, [("a",)]),
        ({"a": {"x": 1}}, {"a": [1]}, [("a",)]),
    ],
)  # fmt: skip
def test_difference_is_reported_at_the_deepest_common_path(
    one: object, other: object, paths: list[tuple[str | int, ...]]
) -> None:
    assert list(differing_paths(one, other)) == paths


def test_proposed_masks_are_valid_configuration() -> None:
    assert list(suggest_masks([LOGIN], "chart/chartproof.yaml"))[2:] == [
        "masks:",
        "- object: Secret/login",
        "  paths: [/stringData/pass~1word]",
    ]


@pytest.mark.parametrize("time", ['now | date "20060102150405"', 'date "01-02" now', "now.Year"])
def test_current_time_counts_as_random(tmp_path: Path, time: str) -> None:
    job = 'kind: Job\nspec: {{ "now" }}{{ .Values.now }}\nmetadata:\n  name: x-{{ ' + time + " }}"
    chart = write_chart(tmp_path, {"templates/a.yaml": job})
    mask = Mask("Job/x-*", ("/metadata/name",))
    assert missing(chart) == [mask]


@pytest.mark.parametrize(
    "expression",
    [
        "keys .Values.map",
        "values .Values.map",
        'index (keys .Values.map (dict "c" 3)) 1',
        "tpl .Values.text .",
        'shuffle "aba"',
        "randInt 0 2",
        "randNumeric 1",
    ],
)
def test_output_that_rarely_differs_is_always_random(tmp_path: Path, expression: str) -> None:
    files = {
        "values.yaml": "map: {a: 1, b: 2}\ntext: '{{ keys .Values.map }}'",
        "templates/a.yaml": "kind: Job\nmetadata: {name: a}\nspec: '{{ " + expression + " }}'",
    }
    chart = write_chart(tmp_path, files)
    assert [missing(chart) for _ in range(8)] == [[Mask("Job/a", ("/spec",))]] * 8


def test_sorted_keys_are_not_random(tmp_path: Path) -> None:
    job = 'kind: Job\nspec: {{ keys (dict "a" 1 "b" 2) | sortAlpha }}{{ .Values.keys }}'
    assert missing(write_chart(tmp_path, {"templates/a.yaml": job})) == []
