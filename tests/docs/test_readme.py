"""README.md is followed to the letter; what needs a cluster, in tests/cluster/test_pages.py."""

from __future__ import annotations

import ast
import html
import re
import shutil
import sys
from importlib import metadata
from pathlib import Path

import pytest
from packaging.requirements import Requirement

from scripts import screenshot
from tests.docs.conftest import REPOSITORY
from tests.docs.guide import Command, File, follow, section, steps
from tests.rabbitmq_workers.cli.dev.test_dev import url  # noqa: F401 - a fixture
from tests.support.clones import clone_project

PAGE = (REPOSITORY / "README.md").read_text("utf-8")


def test_it_is_short() -> None:
    assert len(PAGE.splitlines()) <= 150


@pytest.mark.needs("broker")
def test_service_prints_what_its_picture_shows(url: str, tmp_path: Path) -> None:  # noqa: F811
    assert f"$ {screenshot.DEV}\n" in PAGE
    printed = screenshot.record(tmp_path, url)
    pieces = re.findall(r"<text [^>]*>([^<]*)</text>", screenshot.PICTURE.read_text("utf-8"))
    picture = " ".join(html.unescape("".join(pieces)).split())
    for text in ("booked a teapot: 1999 cents", "retry=1 of 2", "dead_lettered", "1 dead letter"):
        assert text in printed
        assert text in picture, "run `make screenshot`"


@pytest.mark.slow
def test_install_gives_workers_and_a_folder_beside_the_chart(own: Path, tmp_path: Path) -> None:
    clone = clone_project(tmp_path / "clone")
    (clone / "venv").symlink_to(own)
    typed = [step.words for step in steps(section(PAGE, "Install")) if isinstance(step, Command)]
    # One shell, which keeps the activated environment and the folder.
    script = " && ".join([*typed, "ls ../chart/Chart.yaml", "which workers"])
    script = script.replace("python3 -m venv venv", "true")  # `own` stands in for it.
    (outcome,) = follow(f"```console\n$ {script}\n```\n", clone, "", Path(sys.prefix))
    assert outcome.code == 0, outcome.printed
    assert outcome.printed.splitlines()[-1] == str(own / "bin/workers")


@pytest.mark.slow
def test_a_chart_is_created_and_checked_by_what_pip_installs(own: Path, tmp_path: Path) -> None:
    clone_project(tmp_path / "clone")
    # Each command gets a new shell: `own` stays active instead, and `cd` is repeated.
    page = section(PAGE, "Test Helm charts").replace("-m venv", "-m venv --without-pip")
    before, cd, after = page.partition("cd ../shop")
    page = before + cd + after.replace("\n$ ", f"\n$ {cd} && ")
    for outcome in follow(page, tmp_path / "clone", "", own):
        assert (outcome.code, outcome.missing) == (0, []), outcome.printed
    assert list(tmp_path.glob("shop/dist/*.tgz"))


def test_pytest_finds_the_cases_of_a_chart_that_it_is_pointed_to(tmp_path: Path) -> None:
    snapshots = (REPOSITORY / "docs/chartproof/snapshots.md").read_text("utf-8")
    (settings,) = re.findall(r"^```toml\n(.*?)^```$", snapshots, re.M | re.S)
    (assertions,) = re.findall(r"^```python\n(.*?)^```$", snapshots, re.M | re.S)
    leave_out = shutil.ignore_patterns("ci", "chartproof.yaml")
    shutil.copytree(REPOSITORY / "chart", tmp_path / "chart", ignore=leave_out)
    (tmp_path / "chart/ci").mkdir()
    shutil.copy(REPOSITORY / "chart/ci/default-values.yaml", tmp_path / "chart/ci")
    (tmp_path / "tests").mkdir()
    files = File("pyproject.toml", settings), File("tests/test_brokers.py", assertions)
    saving = "".join(f"`{it.name}`:\n\n```text\n{it.text}```\n" for it in files)
    console = "```console\n$ pytest --snapshot-update\n$ pytest\n```\n"
    updated, again = follow(saving + console, tmp_path, "")
    assert (updated.code, again.code) == (0, 0), updated.printed + again.printed
    written = tmp_path / "tests/chart/snapshots/default/broker-statefulset.yaml"
    ours = REPOSITORY / written.relative_to(tmp_path)
    assert written.read_text("utf-8") == ours.read_text("utf-8")


@pytest.mark.parametrize(
    ("name", "folder"),
    [("chartproof", "tools/chartproof"), ("rabbitmq-workers", "apps/rabbitmq_workers")],
)
def test_what_pip_installs_with_it_is_all_that_it_imports(name: str, folder: str) -> None:
    modules = {
        name.partition(".")[0]
        for file in (REPOSITORY / folder).rglob("*.py")
        if "templates" not in file.parts
        for node in ast.walk(ast.parse(file.read_text("utf-8")))
        for name in imported(node)
    }
    owners = metadata.packages_distributions()
    required = {normal(Requirement(it).name) for it in metadata.requires(name) or ()}
    # pydantic asks for the one version of its core that it is written for.
    others = (
        modules
        - sys.stdlib_module_names
        - {"chartproof", "_workers_launcher", "pydantic_core", "rabbitmq_workers"}
    )
    assert others
    assert [it for it in others if not required & set(map(normal, owners.get(it, ())))] == []


def imported(node: ast.AST) -> list[str]:
    """Return the modules that a statement imports."""
    if isinstance(node, ast.Import):
        return [it.name for it in node.names]
    return [node.module or ""] if isinstance(node, ast.ImportFrom) else []


def normal(name: str) -> str:
    """Return the name of a distribution as package indexes compare it."""
    return re.sub(r"[-_.]+", "-", name).lower()
