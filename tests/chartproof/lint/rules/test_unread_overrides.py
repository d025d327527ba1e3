"""Keys that a case or an environment sets without an effect."""

import time
from itertools import count
from pathlib import Path

import pytest

from chartproof.chart.helm import helm_sdk
from chartproof.lint.findings import Finding
from chartproof.lint.rules import RULES
from chartproof.lint.values.context import LintContext
from tests.support.inline import CHART_YAML, write_chart

FILES = {
    "Chart.yaml": CHART_YAML
    + "dependencies: [{name: db, alias: store, version: 1.x, condition: store.enabled}]",
    "charts/db/Chart.yaml": CHART_YAML.replace("shop", "db"),
    "charts/db/values.yaml": "size: 1",
    "charts/db/templates/a.yaml": "# {{ .Values.size }} {{ .Values.global.zone }}",
    "values.yaml": "{replicas: 1, image: {tag: a}, labels: {}, web: {enabled: false, host: a}}",
    "templates/a.yaml": """\
# {{ .Values.replicas }} {{ .Values.image.tag }} {{ .Values.optional }}
# {{ tpl (toJson .Values.labels) . }}
{{ with .Values.web }}{{ if .enabled }}# {{ .host }} {{ toJson $.Values.tls }}{{ end }}{{ end }}
""",
}


def found(folder: Path, files: dict[str, str]) -> list[Finding]:
    chart = write_chart(folder, FILES | files)
    return [*RULES["override-is-read"].findings_of_chart(LintContext(chart, chart.cases()))]


@pytest.mark.parametrize(
    ("values", "key", "likely"),
    [
        ("replcias: 3", "replcias", "replicas"),
        ("image: {tga: b}", "image.tga", "image.tag"),
        ("imgae: {tag: b, name: c}", "imgae", "image"),
        ("tag: b", "tag", "image.tag"),
        ("optinal: b", "optinal", "optional"),
        ("web: {hots: b}", "web.hots", "web.host"),
        ("store: {sise: 2}", "store.sise", "store.size"),
        ("global: {zoen: b}", "global.zoen", "global.zone"),
        ("xyz: 1", "xyz", None),
    ],
)
def test_key_without_effect_is_a_warning_with_the_likely_one(
    tmp_path: Path, values: str, key: str, likely: str | None
) -> None:
    (finding,) = found(tmp_path, {"values-prod.yaml": f"replicas: 2\n{values}"})
    assert (finding.field, finding.hint, finding.cases) == (key, likely, ("prod",))
    assert (finding.template, finding.line) == (str(tmp_path / "values-prod.yaml"), 2)


@pytest.mark.parametrize(
    "values",
    [
        "optional: a",
        "labels: {any: a, other: null}",
        "tls: {only: with the switch}",
        "web: {host: off for now}",
        "store: {enabled: true}",
        "store: {enabled: false, size: 2}\nglobal: {zone: a}",
        "x-count: &count 3\nreplicas: *count",
        "team: a\nlabels: {team: '{{ .Values.team }}'}",
    ],
)
def test_key_that_is_or_can_be_read_passes(tmp_path: Path, values: str) -> None:
    assert found(tmp_path, {"values-prod.yaml": values}) == []


def test_key_in_a_declared_case_is_checked_too(tmp_path: Path) -> None:
    files = {"ci/a-values.yaml": "one: 1", "chartproof.yaml": "cases: {b: {set: two=2}}"}
    assert [finding.field for finding in found(tmp_path, files)] == ["one", "two"]


def test_values_that_other_charts_share_are_checked_only_for_typos(tmp_path: Path) -> None:
    (tmp_path / "chartproof.yaml").write_text("environments: {files: ../e-*.yaml, set: all=1}")
    (tmp_path / "e-prod.yaml").write_text("{forOthers: 1, replcias: 3}")
    assert [finding.field for finding in found(tmp_path / "shop", {})] == ["replcias"]


def test_key_in_a_map_that_is_itself_unread_is_left_to_value_is_read(tmp_path: Path) -> None:
    files = {"values.yaml": "{image: {}, dead: {}}", "values-prod.yaml": "{dead: {a: 1}, xyz: 1}"}
    assert [finding.field for finding in found(tmp_path, files)] == ["xyz"]


@pytest.mark.parametrize(
    "clock", ["{{ now | unixEpoch }}", "{{ tpl .Values.stamp . }}", "{{ ago 1 }}"]
)
def test_keys_are_found_although_the_clock_ticks_between_renders(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, clock: str
) -> None:
    numbers, render = count(), helm_sdk.render_templates

    def tick_before_every_third_render(*arguments):
        if next(numbers) % 3 == 0:
            time.sleep(1.01 - time.time() % 1)
        return render(*arguments)

    monkeypatch.setattr(helm_sdk, "render_templates", tick_before_every_third_render)
    files = {
        "values.yaml": "stamp: '{{ now | unixEpoch }}'",
        "templates/a.yaml": f"# {{{{ uuidv4 }}}}\n# {clock}",
        "ci/a-values.yaml": "{first: 1, second: 2}",
    }

    assert [finding.field for finding in found(tmp_path, files)] == ["first", "second"]
