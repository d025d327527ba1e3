"""What a repository keeps encrypted doesn't reach a snapshot in plain text."""

from pathlib import Path

import pytest

from tests.support.clones import commit
from tests.support.command_line import Run
from tests.support.files import write
from tests.support.inline import CHART_YAML

FILES = {
    "Chart.yaml": CHART_YAML,
    "values.yaml": "a: none",
    "templates/a.yaml": "kind: Secret\nmetadata: {name: a}\nstringData: {a: {{ .Values.a }} }",
}
ENCRYPT = "{} filter=git-crypt diff=git-crypt\n"
CHART = Path("chart")


@pytest.fixture(autouse=True)
def clone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    write(CHART, FILES)
    commit(tmp_path)


def stored() -> str:
    return "".join(file.read_text() for file in Path().glob("tests/**/*.yaml"))


@pytest.mark.parametrize(
    ("file", "settings"),
    [
        ("live.yaml", "cases: {a: {values: live.yaml}}"),
        ("live.yaml", "cases: {a: {matrix: {values: [live.yaml]}}}"),
        ("live.yaml", "cases: {a: {values: {}, objects: live.yaml}}"),
        ("live.yaml", "environments: {values: live.yaml}"),
        ("ci/live-values.yaml", ""),
    ],
)
def test_file_of_a_case_is_refused_only_if_git_encrypts_it(
    chartproof: Run, file: str, settings: str
) -> None:
    text = "{a: fish, apiVersion: v1, kind: Secret, metadata: {name: b}}"
    write(CHART, {file: text, "chartproof.yaml": settings, "values-prod.yaml": ""})
    write(CHART, {".gitattributes": ENCRYPT.format(file)})

    code, _, err = chartproof("test", "chart", "--update")

    assert (code, stored()) == (2, "")
    assert err.startswith(f"chart/{file}: is stored encrypted")

    write(CHART, {".gitattributes": f"{file} filter=lfs"})
    assert chartproof("test", "chart", "--update").code == 0


def test_decrypted_copy_is_refused_in_a_case(chartproof: Run) -> None:
    write(CHART, {"a.dec.yaml": "a: fish", "chartproof.yaml": "cases: {a: {values: a.dec.yaml}}"})

    assert chartproof("test", "chart", "--update").code == 2


@pytest.mark.parametrize(
    ("file", "is_masked"),
    [("values.yaml", True), ("templates/a.yaml", True), ("values-prod.yaml", False)],
)
def test_secrets_are_masked_if_git_encrypts_a_file_of_the_chart(
    chartproof: Run, file: str, is_masked: bool
) -> None:
    write(CHART, {"values.yaml": "a: fish", "values-prod.yaml": ""})
    write(CHART, {".gitattributes": ENCRYPT.format(file)})

    assert chartproof("test", "chart", "--update").code == 0
    assert ("<masked>" in stored(), "fish" in stored()) == (is_masked, not is_masked)


def test_decrypted_file_is_never_packaged(chartproof: Run) -> None:
    write(CHART, {"live.yaml": "a: fish", ".gitattributes": ENCRYPT.format("live.yaml")})

    code, _, err = chartproof("package", "chart", "--allow-dirty", "-d", "dist")

    assert code == 2
    assert "live.yaml" in err
    assert not Path("dist").exists()

    write(CHART, {".helmignore": "/live.yaml"})
    assert chartproof("package", "chart", "--allow-dirty", "-d", "dist").code == 0


@pytest.mark.parametrize(
    ("notes", "ignored", "is_masked"),
    [
        ("", "", False),
        ("{{ .Files.Get `live.yaml` | len }}", "", True),
        ("{{ .Files.Get `live.yaml` | len }}", "live.yaml", False),
    ],
)
def test_other_encrypted_file_masks_secrets_only_if_a_template_may_read_it(
    chartproof: Run, notes: str, ignored: str, is_masked: bool
) -> None:
    write(CHART, {"live.yaml": "a: fish", "templates/NOTES.txt": notes, ".helmignore": ignored})
    write(CHART, {".gitattributes": ENCRYPT.format("live.yaml")})

    assert chartproof("test", "chart", "--update").code == 0
    assert ("<masked>" in stored()) is is_masked


def test_secrets_are_masked_if_git_encrypts_the_values_of_a_dependency(chartproof: Run) -> None:
    dependency = "{name: db, version: 1.0.0, repository: 'file://../db'}"
    write(CHART, {"Chart.yaml": f"{CHART_YAML}\ndependencies: [{dependency}]"})
    files = {
        "Chart.yaml": "{apiVersion: v2, name: db, version: 1.0.0}",
        "values.yaml": "a: fish",
        "templates/a.yaml": FILES["templates/a.yaml"].replace("name: a", "name: db"),
        ".gitattributes": ENCRYPT.format("values.yaml"),
    }
    write(Path("db"), files)

    assert chartproof("test", "chart", "--update").code == 0
    assert "fish" not in stored()
