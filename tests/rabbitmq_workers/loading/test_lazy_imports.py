"""An app's lazy imports hide no handler, and escape no check of `workers values`."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from tests.support import program
from tests.support.files import write
from tests.support.waiting import wait_until

APP = """
from rabbitmq_workers import App

app = App()

@app.consumer("orders")
def book(order: str) -> None: ...
"""
TASK = """
from shop import app

@app.task("mail")
def welcome(user: int) -> None: ...
"""
HEAVY = "raise SystemExit('a library was imported')"
SITE = ".venv/lib/site-packages"


def shop(*imports):
    return "\n".join(imports) + APP


def installed(folder, name, files):
    """Return a distribution's files, as pip writes them."""
    record = {f"{name}-1.dist-info/RECORD": "".join(f"{path},,\n" for path in files)}
    return {f"{folder}/{path}": text for path, text in (files | record).items()}


def queues(name="shop:app", **variables):
    done = program.run("definitions", name, **variables)
    assert done.returncode == 0, done.stderr
    return {queue["name"] for queue in json.loads(done.stdout)["queues"]}


def run_python(script):
    environment = os.environ | {"PYTHONPATH": str(Path.cwd())}
    command = [sys.executable, "-c", script]
    return subprocess.run(command, env=environment, capture_output=True, text=True, check=False)


@pytest.fixture(autouse=True)
def root(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    return tmp_path


LAYOUTS = {
    "name": {"shop.py": shop("lazy from mail import welcome"), "mail.py": TASK},
    "__lazy_modules__": {
        "shop.py": shop("__lazy_modules__ = ['mail']", "import mail"),
        "mail.py": TASK,
    },
    "submodules that bind one name": {
        "shop.py": shop("lazy import jobs.mail", "lazy import jobs.other"),
        "jobs/__init__.py": "",
        "jobs/mail.py": TASK,
        "jobs/other.py": "",
    },
    "submodule of a namespace package": {
        "shop.py": shop("lazy from jobs import mail"),
        "jobs/mail.py": TASK,
    },
    "relative, in src": {
        "pyproject.toml": "",
        "src/shop/__init__.py": shop("lazy from . import mail"),
        "src/shop/mail.py": TASK,
    },
    "chain": {
        "shop.py": shop("lazy import zebra"),
        "zebra.py": "import middle",
        "middle.py": "lazy import mail",
        "mail.py": TASK,
    },
}


@pytest.mark.parametrize("layout", LAYOUTS)
def test_values_have_the_queue_of_a_lazily_imported_task(root, layout):
    write(root, LAYOUTS[layout])
    done = program.run("values", "shop:app")
    assert (done.returncode, "warning" in done.stderr) == (0, False), done.stderr
    assert "mail" in yaml.safe_load(done.stdout)["consumer"]["queues"]


@pytest.mark.parametrize("folder", [SITE, "target"])
@pytest.mark.parametrize("app_is", ["in the project", "installed", "copied to the libraries"])
def test_own_modules_are_imported_and_libraries_stay_lazy(root, folder, app_is):
    imports = "lazy import heavy.part", "lazy from company import lib, mail"
    own = {"shop.py": shop(*imports), "company/mail.py": TASK}
    library = {"heavy/__init__.py": HEAVY, "heavy/part.py": "", "company/lib.py": HEAVY}
    write(root, installed(folder, "heavy", library))
    if app_is == "installed":
        write(root, installed(folder, "shop", own))
    else:
        write(root if app_is == "in the project" else root / folder, own)

    assert "mail" in queues(PYTHONPATH=root / folder)


def test_app_may_have_only_lazy_handlers_and_be_lazy_itself(root):
    app = "lazy import mail\nfrom rabbitmq_workers import App\napp = App()"
    write(root, {"worker.py": "lazy from shop import app", "shop.py": app, "mail.py": TASK})
    assert "mail" in queues("worker:app")


def test_function_that_is_named_like_its_module_stays_a_function(root):
    files = {"shop/__init__.py": shop("lazy from .welcome import welcome"), "shop/welcome.py": TASK}
    write(root, files)
    done = run_python(
        "from rabbitmq_workers.loading.app_loading import load_app\n"
        "print(*load_app('', 'shop:app').consumers)\n"
        "import shop; print(callable(shop.welcome))"
    )
    assert done.stdout == "orders mail\nTrue\n", done.stderr


def test_memory_broker_runs_a_lazily_imported_task(root):
    write(root, LAYOUTS["name"] | {"mail.py": TASK.replace("...", "print('welcome', user)")})
    done = run_python(
        "import shop\n"
        "from rabbitmq_workers.testing import MemoryBroker\n"
        "with MemoryBroker(shop.app): shop.welcome.send(7)"
    )
    assert done.stdout == "welcome 7\n", done.stderr


@pytest.mark.parametrize(
    ("name", "code", "problem"),
    [
        ("shop:app", "1 / 0", "ZeroDivisionError"),
        ("shop:app", "import nowhere", "'nowhere'"),
        ("worker:app", "1 / 0", "ZeroDivisionError"),
    ],
)
def test_own_module_that_fails_stops_the_command(root, name, code, problem):
    write(root, LAYOUTS["name"] | {"mail.py": code, "worker.py": "lazy from mail import app"})
    done = program.run("definitions", name)

    output = done.stdout + done.stderr
    assert (done.returncode, "Traceback" in output) == (2, False), output
    assert problem in output
    assert "mail.py:1" in output


@pytest.mark.parametrize("command", ["values", "definitions"])
def test_missing_modules_get_a_warning_unless_a_library_imports_them(root, command):
    imports = "import lib", "lazy import nowhere.part", "lazy from jobs import gone, VALUE"
    files = {"shop.py": shop(*imports), "jobs/__init__.py": "VALUE = 1", "requirements.txt": "lib"}
    write(root, files | installed(SITE, "lib", {"lib.py": "lazy import optional"}))
    done = program.run(command, "shop:app", PYTHONPATH=root / SITE)

    warnings = [line for line in done.stderr.splitlines() if line.startswith("warning")]
    assert done.returncode == 0, done.stderr
    assert [line.split("'")[1] for line in warnings] == ["jobs.gone", "nowhere"]


@pytest.mark.parametrize(
    ("files", "message"),
    [
        ({"extra.py": "", ".gitignore": "extra.py"}, "imports extra.py, which git ignores"),
        ({"lib/extra.py": "", "lib/Chart.yaml": ""}, "pass --include lib/extra.py"),
        (
            installed(SITE, "extra", {"extra.py": HEAVY}),
            "imports extra, but the pods would install",
        ),
        (
            installed("lib", "extra", {"extra.py": HEAVY}) | {".gitignore": "lib"},
            "imports lib/extra.py, which git ignores",
        ),
    ],
)
def test_values_check_a_lazy_import_like_any_other(root, files, message):
    write(root, files | {"shop.py": shop("lazy import extra")})
    done = program.run("values", "shop:app", PYTHONPATH=f"{root / SITE}:{root / 'lib'}")
    assert message in done.stderr


def test_worker_and_its_processes_run_a_lazily_imported_handler(root, harness):
    handler = f"""
from pathlib import Path
from shop import app

@app.consumer({harness.queue!r}, pool="processes")
def save(text: str) -> None:
    Path("saved").write_text(text)
"""
    write(root, {"shop.py": shop("lazy import mail"), "mail.py": handler})
    harness.publish(b"hello")
    harness.start(f"run shop:app {harness.queue}")

    saved = root / "saved"
    assert wait_until(lambda: saved.exists() and saved.read_text()) == "hello"
