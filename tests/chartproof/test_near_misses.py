"""A file whose name is almost one of chartproof's is read or refused, and never ignored."""

from pathlib import Path

import pytest

from tests.support.clones import commit
from tests.support.command_line import Run
from tests.support.files import write
from tests.support.inline import CHART_YAML

SECRET = "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData: {a: {{ .Values.a }} }"
MASKS = "masks: [{object: Secret/a, paths: [/stringData/a]}]"
CHART = Path("charts/shop")


@pytest.fixture(autouse=True)
def clone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    write(CHART, {"Chart.yaml": CHART_YAML, "values.yaml": "a: fish", "templates/a.yaml": SECRET})
    commit(tmp_path)


@pytest.mark.parametrize("folder", [CHART, Path("charts"), Path()], ids=str)
@pytest.mark.parametrize(
    "name",
    [
        "chartproof.yml",
        ".chartproof.yaml",
        "Chartproof.YAML",
        "chart-proof.yml",
        "chartprof.yaml",
        "chartporof.yaml",
        "chartproofs.yaml",
        "chartproof.ymal",
        "chartproof.yaml.txt",
    ],
)
def test_misnamed_settings_are_refused_by_name(chartproof: Run, folder: Path, name: str) -> None:
    write(folder, {name: MASKS})

    code, _, err = chartproof("test", CHART, "--update")

    assert code == 2
    assert err.startswith(f"{folder / name}: chartproof reads only chartproof.yaml.")
    assert not Path("tests").exists()


@pytest.mark.parametrize("command", ["lint", "coverage", "render", "diff git:HEAD"])
def test_misnamed_settings_stop_every_command(chartproof: Run, command: str) -> None:
    write(CHART, {"chartproof.yml": MASKS, "chartproof.yaml": ""})

    code, _, err = chartproof(*command.split(), CHART)

    assert code == 2
    assert "charts/shop/chartproof.yml: " in err


@pytest.mark.parametrize(
    "name",
    ["chartproof.json", "chartproof-ci.yml", "chartproof.yaml.bak", "../../.github/chartproof.yml"],
)
def test_file_of_another_tool_is_left_alone(chartproof: Run, name: str) -> None:
    write(CHART, {name: "jobs: {}"})

    assert chartproof("test", CHART, "--update").code == 0


@pytest.mark.parametrize(
    "name", ["chart-prod.yaml", "charts-prod.yml", "chart-proxy.yaml", "chartproof-pipeline.yaml"]
)
def test_name_with_other_words_is_left_alone(chartproof: Run, name: str) -> None:
    write(Path(), {name: "jobs: {}"})

    assert "reads only" not in chartproof("lint", CHART, "--quick").err


def test_diff_accepts_the_commit_that_corrects_the_name(chartproof: Run) -> None:
    write(CHART, {"chartproof.yml": MASKS})
    commit(Path())

    (CHART / "chartproof.yml").rename(CHART / "chartproof.yaml")

    assert chartproof("diff", "git:HEAD", CHART).code == 0


def test_misnamed_baseline_is_refused_by_name(chartproof: Run) -> None:
    write(Path(), {"chartproof_baseline.yml": ""})

    code, _, err = chartproof("lint", "--quick")

    assert code == 2
    assert "chartproof_baseline.yml: chartproof reads only chartproof-baseline.yaml" in err


@pytest.mark.parametrize("name", ["ha-values.yml", "ha-Values.YAML"])
def test_case_with_another_spelling_of_the_suffix_is_tested(chartproof: Run, name: str) -> None:
    write(CHART, {f"ci/{name}": "a: large"})

    chartproof("test", "--update")

    assert "large" in Path("tests/charts/shop/snapshots/ha/a-secret.yaml").read_text()


@pytest.mark.parametrize(
    ("settings", "cases"),
    [
        ("environments: {exclude: [ci/ha-values.yml]}", ["default"]),
        ("cases: {big: {values: ci/ha-values.yml}}", ["big", "default"]),
        ("environments: {values: ci/ha-values.yml}", ["default"]),
        ("environments: {files: ci/*.yml}", ["default", "ha-values"]),
    ],
)
def test_yml_file_that_settings_name_is_no_case_of_its_own(
    chartproof: Run, settings: str, cases: list[str]
) -> None:
    write(CHART, {"ci/ha-values.yml": "a: large", "chartproof.yaml": settings})

    chartproof("test", "--update")

    assert sorted(it.name for it in Path("tests/charts/shop/snapshots").iterdir()) == cases


def test_two_files_for_one_case_are_refused(chartproof: Run) -> None:
    write(CHART, {"ci/ha-values.yml": "", "ci/ha-values.yaml": ""})

    assert "ha-values.yml: another case has the name ha" in chartproof("test").err


@pytest.mark.parametrize(
    ("name", "settings"),
    [
        ("values-prod.YAML", ""),
        ("Values-prod.yaml", ""),
        ("values-prod.yaml.txt", ""),
        ("values-prod.ymal", ""),
        ("ci/prod-values.yaml.txt", ""),
        ("ci/prod-values.yaml.yaml", ""),
        ("CI/prod-values.yaml", ""),
        ("envs/prod.yml", "environments: {files: envs/*.yaml}"),
        ("../../envs/prod/Shop.yaml", "environments: {files: '../../envs/*/{chart}.yaml'}"),
    ],
)
def test_misnamed_values_file_is_refused_by_name(chartproof: Run, name: str, settings: str) -> None:
    write(CHART, {name: "a: large", "chartproof.yaml": settings})

    for command in ("test", "lint", "diff git:HEAD"):
        code, _, err = chartproof(*command.split(), CHART)

        assert code == 2
        assert f"{CHART / name}: isn't tested, because its name doesn't match " in err


@pytest.mark.parametrize(
    ("name", "others"),
    [
        ("values-prod.yaml.example", {}),
        ("values-prod.yaml.bak", {}),
        ("values-prod.yaml.gotmpl", {}),
        ("ci/prod-values.yaml.bak", {}),
        ("ci/.prod-values.yaml.txt", {}),
        ("values-prod.YAML", {".gitignore": "*.YAML"}),
        ("values-prod.YAML", {"values-prod.YAML": "sops: {mac: 'x', mac: ENC[AES256_GCM,a]}"}),
        ("values-prod.YAML", {"chartproof.yaml": "environments: {exclude: [values-prod.YAML]}"}),
        ("values-prod.YAML", {"chartproof.yaml": "environments: {files: []}"}),
        ("values-all.YAML", {"chartproof.yaml": "environments: {values: values-all.YAML}"}),
        ("values-prod.YAML", {"chartproof.yaml": "cases: {a: {values: values-prod.YAML}}"}),
    ],
)
def test_values_file_that_is_used_or_not_meant_for_a_test_is_left_alone(
    chartproof: Run, name: str, others: dict[str, str]
) -> None:
    write(CHART, {name: "a: large", **others})

    assert chartproof("test", CHART, "--update").code == 0


def test_diff_accepts_the_commit_that_renames_a_values_file(chartproof: Run) -> None:
    write(CHART, {"values-prod.YAML": "a: large"})
    commit(Path())

    (CHART / "values-prod.YAML").rename(CHART / "values-prod.yaml")

    assert chartproof("diff", "git:HEAD", CHART).code == 0
