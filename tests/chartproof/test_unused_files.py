"""`test` and `lint` name the YAML files in ci/ that no case uses, and still pass."""

from pathlib import Path

import pytest

from tests.support.clones import commit
from tests.support.command_line import Run
from tests.support.files import write
from tests.support.inline import CHART_YAML

CHART = Path("chart")
FILES = {
    "Chart.yaml": f"{CHART_YAML}icon: https://example.com/icon.png\n",
    "values.yaml": "color: red",
    "templates/map.yaml": (
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata: {color: {{ .Values.color }}}"
    ),
    "ci/ha-values.yaml": "color: blue",
}
NOTICE = "not tested, because no case uses them: "


@pytest.fixture(autouse=True)
def clone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    write(CHART, FILES)
    commit(tmp_path)


@pytest.mark.parametrize("file", ["extra.yaml", "big.yml", "big.YAML", "tls/on-values.yaml"])
def test_unused_file_is_named_once_and_the_test_passes(chartproof: Run, file: str) -> None:
    write(CHART, {f"ci/{file}": "color: green"})
    chartproof("test", "chart", "--update")

    code, out, _ = chartproof("test", "chart")

    notice, advice, counts = out.splitlines()
    assert code == 0
    assert notice == f"{NOTICE}chart/ci/{file}"
    assert "rename it to ci/NAME-values.yaml" in advice
    assert counts == "chartproof: 2 cases, 2 snapshots unchanged"


def test_unused_file_gets_a_note_and_strict_lint_passes(chartproof: Run) -> None:
    write(CHART, {"ci/extra.yaml": "color: green"})

    code, out, _ = chartproof("lint", "chart", "--quick", "--strict", "--all")

    assert code == 0
    assert "chart/ci/extra.yaml: note: no case uses this file" in out


def test_several_charts_get_a_line_each_and_share_the_advice(chartproof: Run) -> None:
    write(CHART, {"ci/a.yaml": "", "ci/b.yaml": ""})
    write(Path("other"), {**FILES, "ci/c.yaml": ""})

    code, out, _ = chartproof("test", "--update")

    first, second, _advice, _counts = out.splitlines()
    assert code == 0
    assert first == f"{NOTICE}chart/ci/a.yaml, chart/ci/b.yaml"
    assert second == f"{NOTICE}other/ci/c.yaml"


@pytest.mark.parametrize(
    "settings",
    [
        "environments: {exclude: [ci/extra.yaml]}",
        "environments: {files: ci/ex*.yaml}",
        "cases: {extra: {values: ci/extra.yaml}}",
        "cases: {extra: {matrix: {values: [./ci/extra.yaml]}}}",
        "cases: {ha: {objects: ci/extra.yaml}}",
    ],
)
def test_file_that_is_used_or_excluded_is_not_named(chartproof: Run, settings: str) -> None:
    extra = "{apiVersion: v1, kind: Secret, metadata: {name: mine}}"
    write(CHART, {"ci/extra.yaml": extra, "chartproof.yaml": settings})

    tested = chartproof("test", "chart", "--update", "--case=ha")
    linted = chartproof("lint", "chart", "--quick", "--all", "--case=ha")

    assert tested.code == linted.code == 0
    assert "no case uses" not in tested.out + linted.out


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("", "environments:\n  exclude: [ci/extra.yaml]"),
        (
            "environments:\n  namespace: shop",
            "environments:\n  namespace: shop\n  exclude: [ci/extra.yaml]",
        ),
        (
            "environments:\n  exclude: [values-old.yaml]",
            "environments:\n  exclude: [values-old.yaml, ci/extra.yaml]",
        ),
    ],
    ids=["no environments", "environments", "exclude"],
)
def test_advice_to_ignore_a_file_keeps_out_what_the_repository_excludes(
    chartproof: Run, before: str, after: str
) -> None:
    write(Path(), {"chartproof.yaml": "environments: {exclude: [values-secret.yaml]}"})
    files = {"ci/extra.yaml": "", "values-secret.yaml": "color: s3cret", "chartproof.yaml": before}
    write(CHART, files)
    advice = chartproof("test", "chart", "--update").out

    write(CHART, {"chartproof.yaml": after})
    code, out, _ = chartproof("test", "chart", "--update")

    snapshots = "".join(file.read_text() for file in Path("tests").rglob("*.yaml"))
    assert "blue" in snapshots
    assert "s3cret" not in snapshots
    assert (code, out) == (0, "chartproof: 2 cases, 2 snapshots unchanged\n")
    assert "add ci/FILE to the list `exclude` under `environments` in the chart's" in advice


def test_file_that_could_not_be_a_case_is_not_named(chartproof: Run) -> None:
    files = {
        "ci/lint.sh": "",
        "ci/.yamllint.yaml": "",
        "ci/secrets.yaml": "sops:\n  mac: ENC[AES256_GCM,data:AAAA,type:str]\n",
        "ci/local.yaml": "",
        ".gitignore": "local.yaml",
    }
    write(CHART, files)

    assert chartproof("test", "chart", "--update").out.startswith("chartproof: 2 cases")


def test_folder_behind_a_link_is_not_listed(chartproof: Run) -> None:
    write(Path("private"), {"extra.yaml": ""})
    write(Path("other"), {name: text for name, text in FILES.items() if "ci/" not in name})
    Path("other/ci").symlink_to("../private")

    assert chartproof("test", "other", "--update").out.startswith("chartproof: 1 case")


def test_lint_of_given_values_passes_although_a_case_is_broken(chartproof: Run) -> None:
    write(CHART, {"chartproof.yaml": "cases: {later: {values: not-written-yet.yaml}}"})

    assert chartproof("lint", "chart", "--quick", "--set=color=green").code == 0
