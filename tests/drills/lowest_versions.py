"""chartproof and the workers pass their tests with the lowest dependencies that they allow.

`make drills` runs this.
"""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from packaging.requirements import Requirement

from chartproof.shell import run
from devcluster import REPOSITORY
from scripts.vendor import APPS, CONSTRAINTS, UV, compile_requirements, read_toml

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker", "packages")]

QUICK = ("-m", "not slow")
SELECTIONS = {
    "chartproof": (REPOSITORY, ["tests/chartproof", *QUICK]),
    "workers": (APPS, ["tests/rabbitmq_workers", *QUICK]),
    # No quick test uses watchfiles.
    "reload": (APPS, ["tests/rabbitmq_workers/cli/dev", "-k", "saves_reload"]),
}


def lowest_versions(project: Path) -> Iterator[str]:
    """Yield each dependency of a project, pinned to its lower bound."""
    for requirement in map(Requirement, read_toml(project)["project"]["dependencies"]):
        (bound,) = [it for it in requirement.specifier if it.operator in (">=", "~=", "==")]
        yield f"{requirement.name}=={bound.version}"


def needed_by_tests() -> list[str]:
    """Return the packages that the tests need, without their version bounds.

    The bounds are dropped because a recent version, such as FastAPI's, can conflict with the
    lowest versions of our own dependencies.
    """
    tools, workers = read_toml(REPOSITORY), read_toml(APPS)
    lines = [*tools["project"]["dependencies"], *workers["project"]["dependencies"], "pip"]
    for group in ("devcluster", "lint", "test"):
        lines += tools["dependency-groups"][group]
    return [Requirement(line).name for line in lines]


def install_lowest(project: Path, folder: Path) -> Path:
    """Return a Python with the lowest dependency versions that a project allows.

    Other packages keep their versions from constraints.lock where possible.
    """
    pins = Path(shutil.copy(CONSTRAINTS, folder / "pins.txt"))
    wanted = "\n".join([*lowest_versions(project), *needed_by_tests()])
    compile_requirements(wanted, "-o", pins, "--only-binary=:all:")

    venv = folder / "venv"
    run([UV.path(), "venv", "--python", sys.executable, venv])
    ours = (f"--editable={REPOSITORY}", f"--editable={APPS}")
    run([UV.path(), "pip", "install", "--python", venv, "--no-deps", "-r", pins, *ours])
    return venv / "bin/python"


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("name", SELECTIONS)
def test_package_at_its_lowest_versions_passes_its_tests(name: str, tmp_path: Path) -> None:
    project, selection = SELECTIONS[name]
    python = install_lowest(project, tmp_path)

    options = ["--quiet", "-p", "no:cacheprovider", "--numprocesses=2", "--dist=loadgroup"]
    # hatchling needs a newer `packaging` than the workers do. So, like pip, build their wheel in
    # another environment.
    env = {**os.environ, "TEST_BUILD_PYTHON": sys.executable}
    # pytest captures the output, and shows it after a failure.
    done = subprocess.run([python, "-m", "pytest", *options, *selection], cwd=REPOSITORY, env=env)

    assert done.returncode == 0
