"""`chartproof package` leaves out the files of environments, and nothing that the chart needs."""

import shutil
import tarfile
from pathlib import Path

import pytest

from tests.support.command_line import Run
from tests.support.files import write
from tests.support.inline import CHART_YAML

CHART = Path("shop")
ARCHIVE = Path("shop-1.0.0.tgz")
PASSWORD = "Zq8madeUp"
PROD = f"password: {PASSWORD}\n"
CONFIG_MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {a: {{ %s | quote }} }"
FILES = {
    "Chart.yaml": CHART_YAML,
    "values.yaml": "{password: change-me, stage: prod, file: values-prod.yaml}",
    "templates/a.yaml": CONFIG_MAP % ".Values.password",
}


@pytest.fixture(autouse=True)
def chart(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    write(CHART, FILES)


def shipped() -> dict[str, str]:
    with tarfile.open(ARCHIVE) as archive:
        files = {entry.name: archive.extractfile(entry).read().decode() for entry in archive}
    return {name.removeprefix("shop/"): text for name, text in files.items()}


@pytest.mark.parametrize(
    ("file", "settings"),
    [
        ("values-prod.yaml", ""),
        ("values-prod.yml", ""),
        ("Values-prod.YAML", ""),
        ("values-prod.yaml", "cases: {lost: {}}"),
        ("values-prod.yaml", "cases: {prod: {values: [values.yaml, values-prod.yaml]}}"),
        ("values-prod.yaml", "environments: {files: []}"),
        ("values-secret.yaml", "environments: {exclude: [values-secret.yaml]}"),
        ("envs/prod.yaml", "environments: {files: envs/*.yaml}"),
        ("envs/prod.yml", "environments: {files: envs/*.yaml}"),
        ("envs/prod.yaml", "environments: {files: envs/*.yaml, exclude: [envs]}"),
        ("prod.yaml", "environments: {files: '*.yaml', exclude: ['[Cc]hart*', values.yaml]}"),
        ("common.yaml", "environments: {values: [values.yaml, common.yaml]}"),
        ("chartproof.yaml", f"environments: {{values: {{password: {PASSWORD}}}}}"),
        ("chartproof.yaml", f"environments: {{set: password={PASSWORD}}}"),
    ],
)
def test_environment_is_left_out_and_named(chartproof: Run, file: str, settings: str) -> None:
    write(CHART, {file: PROD} | {"chartproof.yaml": settings})

    code, out, err = chartproof("package", CHART)

    assert code == 0
    assert out.startswith(f"{ARCHIVE}\nsha256:")
    assert f"shop/{file}" in err
    assert PASSWORD not in str(shipped())
    assert shipped().keys() >= FILES.keys()


def test_other_files_ship(chartproof: Run) -> None:
    files = {
        "profiles/values-ha.yaml": PROD,
        "templates/values-map.yaml": "",
        "chartproof.yaml": "cases: {ha: {values: profiles/values-ha.yaml}}",
    }
    write(CHART, files)

    assert chartproof("package", CHART).err == ""
    assert shipped().keys() == FILES.keys() | files.keys()


@pytest.mark.parametrize(
    ("folder", "repository"),
    [("db", "file://../db"), ("shop/charts/db", "file://charts/db"), ("shop/charts/other", "")],
)
def test_archive_is_the_same_as_without_the_environments_of_the_chart_and_its_subchart(
    chartproof: Run, folder: str, repository: str
) -> None:
    dependency = f"dependencies: [{{name: db, version: 1.0.0, repository: '{repository}'}}]"
    write(CHART, {"Chart.yaml": CHART_YAML + dependency})
    write(Path(folder), FILES | {"Chart.yaml": CHART_YAML.replace("shop", "db")})
    without = chartproof("package", CHART).out
    write(CHART, {"values-prod.yaml": PROD})
    write(Path(folder), {"values-prod.yaml": PROD})

    code, out, err = chartproof("package", CHART)

    assert (code, out) == (0, without)
    assert f"{folder}/values-prod.yaml" in err


@pytest.mark.parametrize(
    ("file", "settings"),
    [
        ("chartproof.yaml", "environments: ["),
        ("chartproof.yaml", "environment: {files: envs/*.yaml}"),
        ("chartproof.yml", "environments: {files: envs/*.yaml}"),
    ],
)
def test_settings_that_may_hide_an_environment_are_refused(
    chartproof: Run, file: str, settings: str
) -> None:
    write(CHART, {"envs/prod.yaml": PROD, file: settings})

    assert chartproof("package", CHART).err.startswith(f"shop/{file}:")
    assert not ARCHIVE.exists()


@pytest.mark.parametrize(
    "template",
    [
        CONFIG_MAP % '.Files.Get "values-prod.yaml"',
        CONFIG_MAP % ".Files.Get .Values.file",
        CONFIG_MAP % '.Files.Get (print "values-" .Values.stage ".yaml")',
        CONFIG_MAP % '(.Files.Glob "*").AsConfig',
        '{{ if .Values.off }}{{ $.Files.Get "values-prod.yaml" }}{{ end }}',
        '{{ with .Values.off }}{{ $.Files.Get (printf "values-%s.yaml" .) }}{{ end }}',
        '{{ with .Values.off }}{{ $.Files.Get (print "values-" . ".yaml") }}{{ end }}',
        '{{ $file := printf "values-%s.yaml" (.Values.off | default "x") }}{{ .Files.Get $file }}',
    ],
)
def test_chart_that_reads_an_environment_is_refused(chartproof: Run, template: str) -> None:
    write(CHART, {"values-prod.yaml": PROD, "templates/b.yaml": template})

    code, _, err = chartproof("package", CHART)

    assert code == 2
    assert "a template reads shop/values-prod.yaml" in err
    assert not ARCHIVE.exists()


def test_chart_that_reads_other_files_is_packaged(chartproof: Run) -> None:
    reads = '.Files.Get (printf "files/values-%s.yaml" .Values.stage) | print (randAlpha 9)'
    files = {
        "values-prod.yaml": PROD,
        "files/values-prod.yaml": "a: 1",
        "templates/b.yaml": CONFIG_MAP % reads,
        "templates/c.yaml": CONFIG_MAP % '.Files.Get (print "files/" (printf "%s.yaml" "a"))',
        "templates/NOTES.txt": "Pass -f values-prod.yaml",
    }
    write(CHART, files)

    assert chartproof("package", CHART).code == 0
    assert shipped().keys() == {*FILES, *files} - {"values-prod.yaml"}


@pytest.mark.parametrize(("added", "code"), [("values-dev.yaml", 0), ("notes.txt", 1)])
def test_diff_with_the_archive_needs_no_new_version_for_what_was_left_out(
    chartproof: Run, added: str, code: int
) -> None:
    write(CHART, {"values-prod.yaml": PROD})
    chartproof("package", CHART)
    write(CHART, {added: PROD})

    assert chartproof("diff", ARCHIVE, CHART, "--strict").code == code


@pytest.mark.parametrize(("edited", "code"), [("values-prod.yaml", 0), ("notes.txt", 1)])
def test_edit_of_an_environment_needs_no_new_version(chartproof: Run, edited: str, code: int):
    write(CHART, {edited: "a: 1"})
    shutil.copytree(CHART, "old")
    write(CHART, {edited: "a: 2"})

    assert chartproof("diff", "old", CHART, "--strict").code == code
