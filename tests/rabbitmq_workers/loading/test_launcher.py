"""The entry point of `workers`."""

import os
import re
import signal
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from _workers_launcher import NOT_VALUES
from tests.support import program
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


APP = """\
from rabbitmq_workers import App

app = App()

@app.consumer("orders")
def book(order: dict): ...
"""


HANG_UP = """
import signal
signal.signal(signal.SIGHUP, signal.SIG_DFL)  # The tests may run under nohup.
signal.raise_signal(signal.SIGHUP)
"""


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Provide the current folder, with a valid app in shop.py."""
    (tmp_path / "shop.py").write_text(APP)
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.mark.parametrize(
    ("command", "source"),
    [
        ("values shop:app --no-cod3", ""),
        ("values", ""),
        ("value shop:app", ""),
        ("--no-code values shop:app", ""),
        ("values shop:app", "raise SystemExit(0)"),
        ("values shop:app", "import os; os._exit(0)"),
        *[
            ("values shop:app", f"import os, signal; os.kill(os.getpid(), signal.{name})")
            for name in ("SIGINT", "SIGTERM", "SIGKILL")
        ],
        ("values shop:app", HANG_UP),
    ],
)
def test_values_that_fails_in_any_way_prints_only_the_line_that_stops_helm(
    project: Path, command: str, source: str
) -> None:
    (project / "shop.py").write_text(APP + source)
    assert program.run(*command.split()).stdout == NOT_VALUES


def test_values_that_cannot_import_the_library_prints_the_line_that_stops_helm(
    project: Path,
) -> None:
    (project / "pika.py").touch()
    assert launch("values", "shop:app", python_path=project).stdout == NOT_VALUES


@pytest.mark.usefixtures("project")
@pytest.mark.parametrize("command", ["values shop:app", "values --help", "definitions values:app"])
def test_success_or_another_command_prints_no_line_that_stops_helm(command: str) -> None:
    done = program.run(*command.split())
    assert NOT_VALUES.strip() not in done.stdout
    assert done.returncode == (0 if command.startswith("values") else 2)


@pytest.mark.usefixtures("project")
def test_values_that_were_cut_off_anywhere_are_invalid_with_the_line_that_stops_helm() -> None:
    whole = program.run("values", "shop:app").stdout
    assert yaml.safe_load(whole)["workerDefaults"]["code"]["files"] == {"shop.py": APP}

    for length in range(len(whole)):
        with pytest.raises(yaml.YAMLError):
            yaml.safe_load(whole[:length] + NOT_VALUES)
