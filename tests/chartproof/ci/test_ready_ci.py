"""The CI templates work in other repositories. Installing is slow, so each test checks a lot."""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from chartproof import yamlio
from chartproof.chart.helm.archive import pack_files
from tests.chartproof.ci.steps import CiRunner, Step, action_steps, gitlab_jobs
from tests.support.archives import packed
from tests.support.charts import CHARTS, helm_create
from tests.support.clones import clone_project, commit, git
from tests.support.files import write
from tests.support.guide import read_page, section
from tests.support.inline import CHART_YAML, write_chart
from tests.support.web_server import index, serving

REPOSITORY = Path(__file__).parents[3]
ACTION = REPOSITORY / "tools/ci/github/action.yml"
TEMPLATE = REPOSITORY / "tools/ci/gitlab/chart.gitlab-ci.yml"
HOOKS = REPOSITORY / ".pre-commit-hooks.yaml"
COMMANDS = """
import subprocess, sys, chartproof
for words in (
    "render cases", "diff cases cases", "lint --explain value-is-read",
    "package cases", "publish cases-0.1.0.tgz --to site --apply",
):
    subprocess.run([sys.executable, "-m", "chartproof", *words.split()], check=True)
print(chartproof.__file__)
"""


@pytest.fixture
def runner(tmp_path: Path) -> CiRunner:
    """Provide a CI runner on which chartproof isn't installed yet."""
    return CiRunner(tmp_path, clone_project(tmp_path / "clone"))


@pytest.fixture
def shop(tmp_path: Path) -> Path:
    """Provide a repository with a chart and its snapshots."""
    folder = tmp_path / "shop"
    helm_create(folder / "my charts/chart")
    subprocess.run(
        [sys.executable, "-m", "chartproof", "test", "--update"], cwd=folder, check=True, timeout=60
    )
    commit(folder)
    return folder


def break_chart(chart: Path) -> None:
    """Change a chart so that each check finds something."""
    service = chart / "templates/service.yaml"
    service.write_text(service.read_text().replace("targetPort: http", "targetPort: web"))


@pytest.mark.slow
def test_ci_templates_pass_a_new_chart_and_fail_a_broken_one(runner: CiRunner, shop: Path) -> None:
    install, check = action_steps(ACTION, {"changed-since": "HEAD"})
    (shop / "pip.py").write_text("open('harmed', 'w').close()")
    installed = runner.run(install, shop)
    assert installed.returncode == 0, installed.stderr

    assert runner.run(check, shop).returncode == 0
    break_chart(shop / "my charts/chart")
    found = runner.run(check, shop)
    assert found.returncode == 1
    assert found.stdout.endswith("chartproof failed in: lint test\n")
    assert "::error file=my charts/chart/templates/service.yaml,line=" in found.stdout
    assert '+ "web"' in (runner.folder / "summary.md").read_text()
    inputs = {"charts": "my charts/chart\n", "changed-since": "", "lint": "false"}
    _, fewer = action_steps(ACTION, inputs)
    assert runner.run(fewer, shop).stdout.endswith("chartproof failed in: test\n")

    install, jobs = gitlab_jobs(TEMPLATE, {"CHART": "my charts/chart", "CHARTPROOF": "chartproof"})
    assert runner.run(install, shop).returncode == 0
    assert {name: runner.run(job, shop).returncode for name, job in jobs.items()} == {
        "chartproof lint": 1,
        "chartproof test": 1,
    }
    assert not (shop / "harmed").exists()
    assert "<testsuite" in (shop / "chartproof-lint.xml").read_text()

    shutil.copytree(CHARTS / "cases", runner.folder / "cases")
    ran = runner.run(Step("all", f"python -c {shlex.quote(COMMANDS)}"), runner.folder)
    assert ran.returncode == 0, ran.stderr
    assert ran.stdout.splitlines()[-1].startswith(str(runner.folder / "python"))

    with serving() as site:
        for version in ("1.0.0", "1.0.1"):
            archive = packed(runner.folder, version=version, key=version)
            site.pages[f"/{archive.name}"] = archive.read_bytes()
        site.pages["/index.yaml"] = index({it: f"shop-{it}.tgz" for it in ("1.0.0", "1.0.1")})
        check_values_folder(runner, site.url)


def check_values_folder(runner: CiRunner, url: str) -> None:
    """Check that both templates download a values folder's chart, and test that chart."""
    team = runner.folder / "team"
    chart_yaml = (
        "apiVersion: v2\nname: ours\nversion: 0.1.0\ntype: library\n"
        f"dependencies: [{{name: shop, version: 1.0.0, repository: '{url}'}}]\n"
    )
    write(team / "ours", {"Chart.yaml": chart_yaml, "chartproof.yaml": "chart: shop"})
    runner.run(Step("prepare", "chartproof dependencies && chartproof test --update"), team)
    shutil.rmtree(team / "ours/charts")
    commit(team)

    install, jobs = gitlab_jobs(TEMPLATE, {"CHARTPROOF": "chartproof"})
    assert [runner.run(step, team).returncode for step in (install, *jobs.values())] == [0, 0, 0]

    shutil.rmtree(team / "ours/charts")
    write(team / "ours", {"Chart.yaml": chart_yaml.replace("1.0.0", "1.0.1")})
    _, check = action_steps(ACTION, {"changed-since": "HEAD"})
    assert runner.run(check, team).stdout.endswith("chartproof failed in: test\n")
    assert "ours: shop 1.0.0 → 1.0.1" in (runner.folder / "summary.md").read_text()


@pytest.mark.slow
def test_action_with_the_guides_input_passes_a_chart_that_needs_a_plugin(tmp_path: Path) -> None:
    dependency = "dependencies: [{name: part, version: 1.0.0, repository: 's3://charts'}]"
    chart = write_chart(tmp_path / "mall", {"Chart.yaml": CHART_YAML + dependency}).path
    commit(tmp_path)
    archive = pack_files([("part/Chart.yaml", CHART_YAML.replace("shop", "part").encode())])
    (chart / "charts").mkdir()
    (chart / "charts/part-1.0.0.tgz").write_bytes(archive)

    page = section(read_page("guides/chartproof/ci.md"), "Subcharts that need a plugin")
    (step,) = yamlio.load(re.findall(r"```yaml\n(.*?)```", page, re.S)[0])
    _, check = action_steps(ACTION, {"changed-since": "HEAD", **step["with"]})
    variables = {**check.variables, "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"}

    script = ACTION.with_name("check.sh")
    subprocess.run(["bash", script], cwd=tmp_path, env={**os.environ, **variables}, check=True)


@pytest.mark.parametrize(
    ("earlier", "request_"),
    [("", "POST repos/a/b/issues/7/comments"), ("9", "PATCH repos/a/b/issues/comments/9")],
)
def test_comment_is_posted_once_and_then_updated(
    tmp_path: Path, earlier: str, request_: str
) -> None:
    # A test can't reach GitHub, so a fake `gh` prints the requests instead.
    gh = tmp_path / "gh"
    gh.write_text(f'#!/bin/sh\nif [ "$2" = --paginate ]; then echo {earlier}; else echo "$@"; fi\n')
    gh.chmod(0o755)
    (tmp_path / "chartproof-diff.md").write_text("### shop\n")
    variables = {"RUNNER_TEMP": str(tmp_path), "PULL_REQUEST": "7", "GITHUB_REPOSITORY": "a/b"}
    variables["PATH"] = f"{tmp_path}:{os.environ['PATH']}"
    script = ACTION.with_name("comment.sh")
    assert request_ in subprocess.check_output(["bash", script], env=variables, text=True)
    body = (tmp_path / "chartproof-comment.md").read_text()
    assert body == "<!-- chartproof action -->\n### shop\n"


@pytest.mark.slow
@pytest.mark.extended
def test_pre_commit_runs_the_hooks_from_a_clone(runner: CiRunner, shop: Path) -> None:
    hooks = [{"id": f"chartproof-{check}"} for check in ("lint", "test")]
    revision = git(runner.clone, "rev-parse", "HEAD").strip()
    repository = {"repo": str(runner.clone), "rev": revision, "hooks": hooks}
    (shop / ".pre-commit-config.yaml").write_text(json.dumps({"repos": [repository]}))
    break_chart(shop / "my charts/chart")
    commit(shop)

    words = [sys.executable, "-m", "pre_commit", "run", "--all-files"]
    home = {"PRE_COMMIT_HOME": str(runner.folder / "pre-commit")}
    output = runner.run(Step("pre-commit", shlex.join(words), home), shop).stdout

    assert output.count("Failed\n") == 2, output
    assert output.count("- exit code: 1\n") == 2


@pytest.mark.parametrize(
    ("schema", "file"),
    [
        ("vendor.github-actions", ACTION),
        ("vendor.gitlab-ci", TEMPLATE),
    ],
)
def test_ci_templates_match_the_github_and_gitlab_schemas(schema: str, file: Path) -> None:
    words = ["check_jsonschema", "--builtin-schema", schema, str(file)]
    done = subprocess.run([sys.executable, "-m", *words], capture_output=True, text=True)
    assert done.returncode == 0, done.stdout


def test_pre_commit_accepts_the_hooks() -> None:
    words = ["pre_commit", "validate-manifest", str(HOOKS)]
    done = subprocess.run([sys.executable, "-m", *words], capture_output=True, text=True)
    assert done.returncode == 0, done.stdout
