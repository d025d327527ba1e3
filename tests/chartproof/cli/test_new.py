"""`chartproof new` creates charts that pass every check, and overwrites nothing."""

import json
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest
from typer.testing import CliRunner

from chartproof import Chart
from chartproof.chart.cases import Case
from chartproof.chart.render import ValuesError, render
from chartproof.cli.main import app
from chartproof.cli.scaffold import create
from chartproof.docs import document
from chartproof.errors import InputError
from chartproof.kubernetes.pod_security import security_violations
from chartproof.kubernetes.pods import pods
from chartproof.lint.run import lint_with_waivers
from chartproof.publish.package import package
from devcluster.programs import Program
from tests.support.charts import rendering_cases
from tests.support.tools import HELM3, HELM4, KUBECONFORM, kubernetes_schemas


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Give a new project, which tests leave as it is."""
    folder = tmp_path_factory.mktemp("new") / "my-shop"
    create(folder)
    return folder


def run(*words: str | Path, cwd: Path | None = None) -> subprocess.CompletedProcess[str]:
    """Run a program and return its output."""
    typed = list(map(str, words))
    return subprocess.run(typed, cwd=cwd, capture_output=True, text=True, check=False)


def test_new_chart_passes_every_check_in_every_case(project: Path) -> None:
    chart = Chart.load(project / "chart")
    found, waived, *_ = lint_with_waivers(chart, [Case("defaults"), *chart.cases()])
    assert found == []
    assert len(waived) >= 3
    assert len(chart.cases()) == 4
    made = document(project / "chart")
    assert (made.edits, made.warnings) == ([], [])
    for case in rendering_cases(chart.path):
        of_case = pods(render(chart, case.values))
        assert of_case
        assert [obstacle for pod in of_case for obstacle in security_violations(pod)] == []
    texts = "".join(file.read_text() for file in project.rglob("*") if file.is_file())
    for placeholder in ("chart-name", "app-version", "chartproof-requirement"):
        assert placeholder not in texts


def test_new_project_passes_its_tests_with_exact_snapshots(project: Path) -> None:
    done = run(sys.executable, "-B", "-m", "pytest", "-p", "no:cacheprovider", cwd=project)
    assert done.returncode == 0, done.stdout


@pytest.mark.needs("helm3", "helm4")
@pytest.mark.parametrize("helm", [HELM3, HELM4], ids=["helm3", "helm4"])
def test_both_helms_lint_and_template_every_case(project: Path, helm: Program) -> None:
    program = helm.path()
    for case in rendering_cases(project / "chart"):
        files = [word for file in case.files for word in ("--values", file)]
        linted = run(program, "lint", "--strict", project / "chart", *files)
        assert linted.returncode == 0, linted.stdout
        version = ("--kube-version", "1.37.0")
        shown = run(program, "template", "my-shop", project / "chart", *files, *version)
        assert "kind: Deployment" in shown.stdout, shown.stderr


@pytest.mark.needs("kubeconform")
@pytest.mark.parametrize("version", ["1.29.0", "1.37.0"])
def test_kubeconform_accepts_every_object_of_every_case(project: Path, version: str) -> None:
    chart = Chart.load(project / "chart")
    folder = "{{ .NormalizedKubernetesVersion }}-local{{ .StrictSuffix }}"
    schema = kubernetes_schemas() / folder / "{{ .ResourceKind }}{{ .KindSuffix }}.json"
    rendered = [render(chart, case.values) for case in rendering_cases(chart.path)]
    done = subprocess.run(
        [
            KUBECONFORM.path(),
            "-strict",
            "-summary",
            "-output=json",
            "-kubernetes-version",
            version,
            "-schema-location",
            str(schema),
        ],
        input="\n---\n".join(map(str, rendered)),
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    summary = json.loads(done.stdout)["summary"]
    assert summary["valid"] == sum(len(release.manifests) for release in rendered) > 5
    assert summary["skipped"] == 0


def test_new_chart_schema_guards_every_key(project: Path) -> None:
    chart = Chart.load(project / "chart")

    def maps(schema: dict[str, object], path: tuple[str, ...]) -> list[tuple[str, ...]]:
        assert chart.schema is not None
        if "$ref" in schema:
            schema = chart.schema["definitions"][str(schema["$ref"]).rpartition("/")[2]]
        properties = schema.get("properties", {})
        assert isinstance(properties, dict)
        inner = [one for key, it in properties.items() for one in maps(it, (*path, key))]
        return ([path] if properties else []) + inner

    assert chart.schema is not None
    guarded = maps(chart.schema, ())
    assert len(guarded) > 3
    for path in guarded:
        values: dict[str, object] = {"tpyo": 1}
        for key in reversed(path):
            values = {key: values}
        with pytest.raises(ValuesError, match="tpyo"):
            render(chart, values)


def test_new_chart_packages_only_what_an_install_needs(project: Path, tmp_path: Path) -> None:
    packed = package(project / "chart", tmp_path / "packed")
    with tarfile.open(packed.path) as archive:
        files = {Path(name).relative_to("my-shop") for name in archive.getnames()}
    top = {path.parts[0] for path in files}
    assert top == {
        ".helmignore",
        "Chart.yaml",
        "README.md",
        "templates",
        "values.schema.json",
        "values.yaml",
    }


def test_longest_chart_name_passes_lint(tmp_path: Path) -> None:
    folder = tmp_path / ("a" * 53)
    create(folder)
    chart = Chart.load(folder / "chart")
    assert lint_with_waivers(chart, chart.cases())[0] == []


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("My_Shop", "did you mean my-shop?"),
        ("myShop", "did you mean my-shop?"),
        ("1shop", "did you mean shop?"),
        ("shop-", "did you mean shop?"),
        ("ü", "starting with a letter and not ending in '-'"),
        ("a" * 54, "has 54 characters, but the limit is 53; did you mean aaa"),
    ],
)
def test_invalid_chart_name_is_refused_with_a_suggestion(
    tmp_path: Path, name: str, expected: str
) -> None:
    with pytest.raises(InputError) as refused:
        create(tmp_path / name)
    assert expected in str(refused.value)
    assert not list(tmp_path.iterdir())


def test_existing_path_is_never_overwritten(tmp_path: Path) -> None:
    (tmp_path / "shop").mkdir()
    (tmp_path / "file").write_text("mine")
    (tmp_path / "link").symlink_to("nowhere")
    for name in ("shop", "file", "link"):
        with pytest.raises(InputError, match="already exists"):
            create(tmp_path / name)
    assert sorted(path.name for path in tmp_path.rglob("*")) == ["file", "link", "shop"]


def test_failed_creation_leaves_no_files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(*_: object) -> None:
        raise InputError("no")

    monkeypatch.setattr(sys.modules[create.__module__], "document", fail)
    with pytest.raises(InputError, match="no"):
        create(tmp_path / "shop")
    assert not list(tmp_path.iterdir())


def test_new_lists_the_files_it_wrote(tmp_path: Path) -> None:
    folder = tmp_path / "charts" / "jobs"
    done = CliRunner().invoke(app, ["new", str(folder)])
    assert done.exit_code == 0
    written = [line for line in done.stdout.splitlines() if line.startswith(str(folder))]
    files = sorted(str(file) for file in folder.rglob("*") if file.is_file())
    assert written == files
    assert f"cd {folder}" in done.stdout
