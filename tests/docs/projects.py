"""Runs the pytest suite of a project in samples/, which the guides' recipes complete."""

import shutil
import subprocess
import sys
from pathlib import Path

from tests.support import program
from tests.support.guide import read_files

SAMPLES = Path(__file__).with_name("samples")


def copy_project(name: str, folder: Path) -> None:
    """Copy a project, and add the fixture of testing.md as the page says for such a one."""
    shutil.copytree(SAMPLES / name, folder, dirs_exist_ok=True)
    fixture = read_files("guides/workers/testing.md")["conftest.py"]
    (folder / "conftest.py").write_text(fixture.replace("jobs", "worker"))


def run_suite(folder: Path) -> str:
    """Run pytest without this environment's plugins, expect success, and return its output."""
    done = subprocess.run(
        [sys.executable, "-m", "pytest", "-q"],
        cwd=folder,
        env=program.environment(PYTEST_DISABLE_PLUGIN_AUTOLOAD=1),
        capture_output=True,
        text=True,
        timeout=120,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout
