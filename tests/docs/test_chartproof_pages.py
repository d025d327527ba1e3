"""The pages on chartproof work as written, on the projects in samples/."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from chartproof import yamlio
from scripts import snapshot_picture
from scripts.values_docs import HELM_DOCS
from tests.docs.conftest import REPOSITORY
from tests.support.charts import helm_create
from tests.support.clones import commit, git
from tests.support.command_line import Run, runner
from tests.support.guide import check_page, read_page, section
from tests.support.inline import write_chart
from tests.support.tools import HELM4

pytestmark = pytest.mark.slow

SAMPLES = Path(__file__).parent / "samples"
FIRST_STEPS = read_page("getting-started/test-a-chart.md")


def read_guide(name: str) -> str:
    return read_page(f"guides/chartproof/{name}")


def yaml_example(name: str, heading: str) -> str:
    text = section(read_guide(name), heading)
    (example,) = re.findall(r"^```yaml\n(.*?)^```$", text, re.M | re.S)
    return str(example)


def copy_sample(name: str, tmp_path: Path) -> Path:
    return Path(shutil.copytree(SAMPLES / name, tmp_path / name))


def test_existing_chart_gets_snapshots_that_catch_a_change(tmp_path: Path) -> None:
    page = section(FIRST_STEPS, "Test a chart that you have")
    project = copy_sample("wiki", tmp_path)
    assert check_page(page, project) == [0, 0, 0, 1]


def test_picture_of_a_failed_snapshot_test_matches_a_real_run() -> None:
    drawn = snapshot_picture.picture()

    assert "containerPort:&#160;8080" in drawn
    assert snapshot_picture.PICTURE.read_text("utf-8") == drawn, "run: make docs"


@pytest.mark.needs("helm4")
def test_chart_from_helm_create_is_documented_and_passes_the_checks(tmp_path: Path) -> None:
    page = section(FIRST_STEPS, "Start a new chart")
    programs = f"{HELM4.path().parent}:{HELM_DOCS.path().parent}"

    assert check_page(page, tmp_path, programs) == [0, 0, 0, 0]
    assert "| replicaCount |" in (tmp_path / "shop/README.md").read_text()


def test_renamed_value_needs_a_major_version(tmp_path: Path) -> None:
    project = copy_sample("upgrade", tmp_path)
    commit(project)
    git(project, "tag", "v1.0.0")

    assert check_page(read_guide("diff.md"), project) == [0, 0, 0, 0, 1]


def test_python_tests_pass_with_the_fixtures_and_the_new_helper(tmp_path: Path) -> None:
    assert check_page(read_guide("pytest.md"), copy_sample("subprocess", tmp_path)) == [0] * 5


def test_helm_unittest_suites_are_replaced_and_lint_finds_their_gap(tmp_path: Path) -> None:
    project = copy_sample("unittest", tmp_path)
    assert check_page(read_guide("helm-unittest.md"), project) == [0, 0, 0, 1]


@pytest.mark.parametrize(
    ("heading", "names"),
    [
        ("Cases", {"ha-1.29", "ha-1.37", "even-cluster", "kept-password"}),
        ("Matrix", {"size-small-install-plain", "size-large-upgrade-tls"}),
    ],
)
def test_example_settings_make_their_cases(heading: str, names: set[str], tmp_path: Path) -> None:
    files = {f"ci/{case}-values.yaml": "" for case in ("ha", "small", "large")}
    files["chartproof.yaml"] = yaml_example("snapshots.md", heading)

    chart = write_chart(tmp_path / "chart", files)

    assert {chart.case(name).name for name in names} == names


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Return a function that runs `chartproof` beside a chart with the environment prod."""
    monkeypatch.chdir(tmp_path)
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: {{ .Values.name }} }\n"
    files = {
        "templates/values-secret.yaml": secret + "stringData: {key: {{ .Values.key }} }",
        "values.yaml": "{name: login, key: none}",
        "common.yaml": "name: shared",
        "values-prod.yaml": "key: hunter2",
    }
    write_chart(Path("shop"), files)
    return runner(monkeypatch, capsys)


def test_environments_that_share_a_file_keep_their_secrets_masked(run: Run) -> None:
    page = section(read_guide("snapshots.md"), "Environments")
    Path("shop/chartproof.yaml").write_text(re.findall(r"```yaml\n(.*?)```", page, re.S)[0])

    assert run("test", "--update").code == 0
    assert "key: '<masked>'" in Path("tests/shop/snapshots/prod/shared-secret.yaml").read_text()


def test_ignored_environment_is_tested_and_needs_no_new_version(run: Run) -> None:
    page = section(read_guide("ci.md"), "Accept a change")
    Path("shop/.helmignore").write_text(re.findall(r"```text\n(.*?)```", page, re.S)[0])
    run("test", "--update")
    commit(Path.cwd())
    Path("shop/values-prod.yaml").write_text("name: other")

    assert run("diff", "--strict", "--changed-since", "HEAD").code == 0
    assert "other-secret.yaml" in run("test", "--changed-since", "HEAD").out


def test_ci_commands_pass_on_a_new_repository(tmp_path: Path) -> None:
    helm_create(tmp_path / "origin/shop")
    commit(tmp_path / "origin")
    git(tmp_path, "clone", "origin", "checkout")
    # CI's checkout has no local branch.
    git(tmp_path / "checkout", "switch", "--detach")
    git(tmp_path / "checkout", "branch", "--delete", "main")

    assert check_page(read_guide("ci.md"), tmp_path / "checkout") == [0] * 12


def test_bots_job_commits_the_snapshots_of_a_new_app_version(tmp_path: Path) -> None:
    job = section(read_guide("ci.md"), "Let a bot update the snapshots")
    helm_create(tmp_path / "shop")
    commit(tmp_path)
    check_page(job, tmp_path)
    metadata = tmp_path / "shop/Chart.yaml"
    metadata.write_text(re.sub(r"(?m)^appVersion: .*", "appVersion: 9.9.9", metadata.read_text()))

    assert check_page(job, tmp_path) == [0] * 4
    assert ":9.9.9" in git(tmp_path, "show", "HEAD", "--", "tests")


@pytest.mark.parametrize(
    ("heading", "validator"),
    [
        ("GitHub", "check_jsonschema --builtin-schema vendor.github-workflows"),
        ("GitLab", "check_jsonschema --builtin-schema vendor.gitlab-ci"),
        ("pre-commit", "pre_commit validate-config"),
    ],
)
def test_ci_example_is_valid(heading: str, validator: str, tmp_path: Path) -> None:
    example = tmp_path / "example.yaml"
    example.write_text(yaml_example("ci.md", heading))

    command = [sys.executable, "-m", *validator.split(), str(example)]
    result = subprocess.run(command, capture_output=True, text=True)

    assert result.returncode == 0, result.stdout


def test_ci_examples_name_our_action_template_and_hooks() -> None:
    github = yamlio.load(yaml_example("ci.md", "GitHub"))
    action = github["jobs"]["charts"]["steps"][-1]["uses"]
    folder = action.removeprefix("OWNER/REPO/").removesuffix("@TAG")
    assert (REPOSITORY / folder / "action.yml").exists()

    gitlab = yamlio.load(yaml_example("ci.md", "GitLab"))
    path = gitlab["include"][0]["remote"].partition("/TAG/")[2]
    template = yamlio.load((REPOSITORY / path).read_text())
    assert gitlab["variables"].keys() <= template["variables"].keys()

    (repository,) = yamlio.load(yaml_example("ci.md", "pre-commit"))["repos"]
    hooks = yamlio.load((REPOSITORY / ".pre-commit-hooks.yaml").read_text())
    assert [hook["id"] for hook in repository["hooks"]] == [hook["id"] for hook in hooks]
