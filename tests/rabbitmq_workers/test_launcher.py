"""The entry point of `workers`."""

import os
import re
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.worker_process import WORKERS

REPORTS_COLLECTOR = """
import gc, _workers_launcher, rabbitmq_workers.cli.main
rabbitmq_workers.cli.main.main = lambda: print(gc.isenabled())
_workers_launcher.main()
"""


def test_garbage_collector_is_on_again_when_a_command_runs() -> None:
    assert subprocess.check_output([sys.executable, "-c", REPORTS_COLLECTOR], text=True) == "True\n"


@pytest.mark.needs("namespaces")
def test_worker_as_pid_1_exits_on_sigterm_while_loading_handler(
    tmp_path: Path,
) -> None:
    stopped = "import os, signal; os.kill(os.getpid(), signal.SIGTERM); os.write(1, b'went on')"
    (tmp_path / "stopped.py").write_text(stopped)
    done = subprocess.run(
        ["unshare", "--pid", "--fork", WORKERS, "definitions", "stopped:app"],
        env={**os.environ, "PYTHONPATH": str(tmp_path)},
        capture_output=True,
        check=False,
    )
    assert (done.returncode, done.stdout) == (128 + signal.SIGTERM, b"")


def launch(*arguments: str, python_path: Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [WORKERS, *arguments],
        env={**os.environ, "PYTHONPATH": str(python_path)},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )


@pytest.mark.parametrize("module", ["queue", "json", "pika", "rabbitmq_workers"])
def test_user_file_that_shadows_an_import_is_named(tmp_path: Path, module: str) -> None:
    file = tmp_path / f"{module}.py"
    file.touch()

    done = launch("run", "--help", python_path=tmp_path)

    [line] = done.stderr.splitlines()
    assert line.startswith(f"{file} hides the module {module!r}, which the worker needs")
    assert line.endswith(". Rename your module.")
    assert done.returncode == 2


def test_standard_library_on_python_path_is_not_reported_as_shadowing() -> None:
    assert launch("--version", python_path=Path(os.__file__).parent).returncode == 0


@pytest.mark.parametrize(("package", "version"), [("pika", "1.4.4"), ("pydantic", "1.10.2")])
def test_old_dependency_that_breaks_the_import_is_named_with_both_versions(
    tmp_path: Path, package: str, version: str
) -> None:
    (tmp_path / f"{package}.py").touch()
    record = tmp_path / f"{package}-{version}.dist-info"
    record.mkdir()
    (record / "METADATA").write_text(f"Name: {package}\nVersion: {version}\n")

    done = launch("--version", python_path=tmp_path)

    [line] = done.stderr.splitlines()
    assert re.match(rf"{package} {version} is installed, but the workers need {package}.=\d", line)
    assert done.returncode == 2
