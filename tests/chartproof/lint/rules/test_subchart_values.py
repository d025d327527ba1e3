"""Which chart reads a value: a wrapper, or one of its subcharts."""

from pathlib import Path

import pytest

from chartproof import Case
from chartproof.chart.helm import helm_sdk
from chartproof.lint.rules import RULES
from chartproof.lint.values.context import LintContext
from tests.support.inline import CHART_YAML, write_chart

APP = {
    "Chart.yaml": CHART_YAML.replace("shop", "app")
    + "dependencies: [{name: db, alias: store, version: 1.x, condition: useStore, tags: [data]}]",
    "values.yaml": "{image: {tag: a}, probe: {path: a}}",
    "templates/_helpers.tpl": '{{ define "app.name" }}{{ .Values.nameOverride }}{{ end }}',
    "templates/a.yaml": """\
# {{ .Values.image.tag }} {{ include "app.name" . }}
# {{ with .Values.probe }}{{ .path }}{{ end }}
""",
    "charts/db/Chart.yaml": CHART_YAML.replace("shop", "db"),
    "charts/db/templates/a.yaml": "{{ if .Values.size }}# {{ .Values.global.zone }}{{ end }}",
}
WRAPPER = {
    "Chart.yaml": f"""{CHART_YAML}dependencies:
- {{name: app, alias: web, version: 1.x, import-values: [ports, {{child: urls, parent: links}}]}}
""",
    **{f"charts/app/{name}": text for name, text in APP.items()},
}


def found(folder: Path, files: dict[str, str], *sets: str) -> list[tuple[str, str | None]]:
    chart = write_chart(folder, files)
    context = LintContext(chart, [Case("given", sets=sets), *chart.cases()])
    return [
        (finding.field, finding.hint)
        for rule in ("value-is-read", "override-is-read")
        for finding in RULES[rule].findings_of_chart(context)
    ]


@pytest.mark.parametrize("file", ["values.yaml", "values-prod.yaml", "ci/a-values.yaml"])
@pytest.mark.parametrize(
    ("values", "key", "likely"),
    [
        ("image: {tag: b}", "image.tag", "web.image.tag"),
        ("image: {tag: b, name: c}", "image", "web.image"),
        ("nameOverride: b", "nameOverride", "web.nameOverride"),
        ("app: {nameOverride: b}", "app.nameOverride", "web.nameOverride"),
        ("size: 2", "size", "web.store.size"),
        ("web: {size: 2}", "web.size", "web.store.size"),
        ("store: {size: 2}", "store.size", "web.store.size"),
        ("web: {probe: {paths: b}}", "web.probe.paths", "web.probe.path"),
    ],
)
def test_key_that_misses_its_subchart_is_a_warning_with_the_right_path(
    tmp_path: Path, file: str, values: str, key: str, likely: str
) -> None:
    assert found(tmp_path, WRAPPER | {file: values}) == [(key, likely)]


@pytest.mark.parametrize("repository", ["file://../app", "https://example.com"])
def test_set_that_misses_a_local_or_packed_subchart_names_each_alias(
    tmp_path: Path, repository: str
) -> None:
    app = write_chart(tmp_path / "app", APP)
    if repository.startswith("https"):
        helm_sdk.package(app.path, tmp_path / "shop/charts", None, None)
    entry = f"name: app, version: 1.x, repository: '{repository}'"
    metadata = f"{CHART_YAML}dependencies: [{{{entry}}}, {{{entry}, alias: jobs}}]"

    findings = found(tmp_path / "shop", {"Chart.yaml": metadata}, "image.tag=b")

    assert findings == [("image.tag", "app.image.tag or jobs.image.tag")]


@pytest.mark.parametrize("file", ["values.yaml", "values-prod.yaml"])
@pytest.mark.parametrize(
    "values",
    [
        "{web: {}, global: {}}",
        "web: {image: {tag: b}, store: {size: 2}}",
        "global: {zone: a}",
        "web: {global: {zone: a}}",
        "{web: {useStore: true}, tags: {data: true}}",
        "web: {exports: {ports: {http: 80}}, urls: {home: a}}",
        "exports: {data: {for: a parent}}",
    ],
)
def test_key_that_helm_or_a_subchart_reads_passes(tmp_path: Path, file: str, values: str) -> None:
    assert found(tmp_path, WRAPPER | {file: values}) == []


@pytest.mark.parametrize(
    ("action", "is_read"),
    [
        ('include "app.name" .', True),
        ('include (printf "app.%s" "name") $', True),
        ('include "app.name" .Subcharts.web', False),
        (".Subcharts.web.Values.nameOverride", False),
    ],
)
def test_subcharts_helper_reads_the_values_that_its_caller_passes(
    tmp_path: Path, action: str, is_read: bool
) -> None:
    template = "{{ if .Values.off }}{{ " + action + " }}{{ end }}"
    findings = found(tmp_path, WRAPPER | {"templates/a.yaml": template}, "nameOverride=b")
    assert findings == ([] if is_read else [("nameOverride", "web.nameOverride")])


def test_library_reads_the_values_of_each_chart_that_includes_it(tmp_path: Path) -> None:
    template = '{{ if .Values.off }}{{ include "lib.team" . }}{{ end }}'
    files = {
        "charts/lib/Chart.yaml": CHART_YAML.replace("shop", "lib") + "type: library",
        "charts/lib/templates/_a.tpl": '{{ define "lib.team" }}{{ .Values.team }}{{ end }}',
        "charts/app/templates/b.yaml": template,
        "templates/b.yaml": template,
    }
    assert found(tmp_path, WRAPPER | files, "team=a", "web.team=b") == []


def test_template_in_a_subcharts_values_does_not_read_the_wrappers(tmp_path: Path) -> None:
    files = {"values.yaml": "web:\n\n  nameOverride: '{{ .Values.image.tag }}'"}
    assert found(tmp_path, WRAPPER | files, "image.tag=b") == [("image.tag", "web.image.tag")]
