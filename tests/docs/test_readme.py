"""The README's commands work as written. tests/cluster/test_up.py runs those for a cluster."""

import ast
import re
import sys
import tomllib
from importlib import metadata
from pathlib import Path

import pytest
from packaging.requirements import Requirement

from tests.docs.conftest import REPOSITORY
from tests.support.clones import clone_project
from tests.support.commands import inline_code
from tests.support.guide import check_page

PAGE = (REPOSITORY / "README.md").read_text("utf-8")


@pytest.mark.slow
@pytest.mark.extended
def test_pip_installs_both_commands_from_a_clone(venv: Path, tmp_path: Path) -> None:
    clone = clone_project(tmp_path / "clone")
    installs = [code for code in inline_code(PAGE) if code.startswith("pip install")]
    uses = [
        f"{venv}/bin/workers --help",
        f"{venv}/bin/chartproof lint tests/chartproof/fixtures/cases",
        f"{venv}/bin/chartproof test tests/chartproof/fixtures/cases --update",
    ]
    page = "".join(f"```console\n$ {command}\n```\n" for command in installs + uses)

    assert check_page(page, clone, venv=venv) == [0] * 4


@pytest.mark.parametrize(
    ("project", "folder"),
    [("pyproject.toml", "tools/chartproof"), ("apps/pyproject.toml", "apps/rabbitmq_workers")],
)
def test_package_declares_everything_that_it_imports(project: str, folder: str) -> None:
    modules = {
        name.partition(".")[0]
        for file in (REPOSITORY / folder).rglob("*.py")
        if file.name != "django_tasks.py"  # Only Django loads its backend.
        for node in ast.walk(ast.parse(file.read_text("utf-8")))
        for name in imported(node)
    }
    owners = metadata.packages_distributions()
    declared = tomllib.loads((REPOSITORY / project).read_text())["project"]["dependencies"]
    required = {normal(Requirement(it).name) for it in declared}
    # pydantic_core needn't be declared, because pydantic pins its exact version.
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
