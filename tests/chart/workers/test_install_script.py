"""The init container's script, with real pip and an index on loopback."""

import base64
import hashlib
import os
import re
import shutil
import subprocess
import sys
import sysconfig
import threading
import venv
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest

from chartproof.shell import run
from devcluster import CHART
from rabbitmq_workers.cli.values.bundle import collect
from scripts.vendor import pinned_versions, read_project
from tests.support.wheels import index_folder, write_wheel

pytestmark = pytest.mark.slow

SCRIPT = CHART / "charts/runtime/installer/install.py"
APP_THAT_PUBLISHES = """
from rabbitmq_workers import App, publish

app = App()
app.consumer("orders")(lambda message: None)
publish("captured", "orders")
print("imported")
"""
PASSWORD = "p@ss/w0rd"
Result = subprocess.CompletedProcess[str]


class Handler(SimpleHTTPRequestHandler):
    """Serves a folder to the user `me`, and records each path."""

    server: Index

    def do_GET(self) -> None:
        """Check the login, then serve."""
        self.server.paths.append(self.path)
        login = base64.b64encode(f"me:{PASSWORD}".encode()).decode()
        if self.headers["Authorization"] == f"Basic {login}":
            super().do_GET()
        else:
            self.send_error(401)

    def log_message(self, *_: Any) -> None:
        """Stay quiet."""


class Index(ThreadingHTTPServer):
    """A package index with a login."""

    def __init__(self, folder: Path) -> None:
        super().__init__(("127.0.0.1", 0), partial(Handler, directory=str(folder)))
        self.folder = folder
        self.paths: list[str] = []
        self.url = f"http://127.0.0.1:{self.server_port}/simple"

    def add(self, name: str, version: str, *requires: str, tag: str = "py3-none-any") -> None:
        """Publish a wheel with one empty module."""
        write_wheel(self.folder / "simple" / name, name, version, *requires, tag=tag)


@pytest.fixture(scope="module")
def index(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Index]:
    """Serve the pinned packages, some sample requirements, and impostors of our own packages."""
    folder = tmp_path_factory.mktemp("index") / "root"
    shutil.copytree(index_folder(sysconfig.get_python_version()), folder)
    with Index(folder) as server:
        server.add("orm", "1.0", "rabbitmq-workers", "prometheus-client==0.22.99")
        server.add("prometheus-client", "0.22.99")
        server.add("plain", "1.0", "pika")
        server.add("windows-only", "1.0", tag="py3-none-win_amd64")
        server.add("needs-workers", "1.0", "workers")
        server.add("needs-newer", "1.0", "rabbitmq-workers>=99")
        server.add("pika", "0.1")
        server.add("workers", "1.0")
        server.add("rabbitmq-workers", "99")
        server.add("rabbitmq-workers", f"{read_project()['version']}+impostor")
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def install(
    index: Index, folder: Path, requirements: str = "", image: Path | None = None, **env: str
) -> Result:
    """Run the script as a pod does. `image` is an environment that already has `workers`."""
    python = Path(image or sys.base_prefix, "bin", "python3")
    command: list[str | Path] = [python, "-I", SCRIPT, folder / "packages"]
    if not image:
        command.append("--workers")
    if requirements:
        (folder / "requirements.txt").write_text(requirements)
        command.append(f"--requirements={folder / 'requirements.txt'}")
    variables = {
        "PIP_CONFIG_FILE": os.devnull,
        "PIP_INDEX_URL": index.url,
        "PIP_RETRIES": "0",
        "INDEX_USERNAME": "me",
        "INDEX_PASSWORD": f"{PASSWORD}\n",
    }
    return subprocess.run(command, env=variables | env, capture_output=True, text=True, check=False)


def failure(result: Result) -> str:
    """Return the only line of a failed run."""
    assert (result.returncode, result.stdout) == (1, "")
    (line,) = result.stderr.splitlines()
    assert "w0rd" not in line
    return line


@pytest.fixture(scope="module")
def image(index: Index, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return an environment with `workers` and without pip, as the worker image has."""
    folder = tmp_path_factory.mktemp("image")
    result = install(index, folder)
    assert result.returncode == 0, result.stderr
    return folder / "packages"


@pytest.mark.parametrize(
    ("words", "expected"),
    [
        (["dead", "list"], "Can't reach the broker"),
        (["trigger", "shop:app", "absent"], "shop:app has no periodic handler"),
    ],
    ids=["dead", "trigger"],
)
def test_commands_that_inspect_an_app_work_without_the_test_helpers(
    image: Path, tmp_path: Path, words: list[str], expected: str
) -> None:
    (tmp_path / "shop.py").write_text(APP_THAT_PUBLISHES)
    env = {"MQ_HANDLER": "shop:app", "MQ_URL": "amqp://me:secret@127.0.0.1:1"}
    command = [image / "bin/workers", *words]

    result = subprocess.run(
        command, env=env, cwd=tmp_path, capture_output=True, text=True, check=False
    )

    assert "imported" in result.stderr
    assert expected in result.stderr
    assert "Traceback" not in result.stderr
    assert not (image / "site-packages/rabbitmq_workers/testing").exists()


def test_install_gives_a_working_command_and_the_pinned_versions(image: Path) -> None:
    usage = subprocess.check_output([image / "bin/workers", "--help"], text=True, env={})
    complete = subprocess.check_output(
        [sys.executable, "-m", "rabbitmq_workers", "--help"], text=True, env={}
    )
    assert usage == re.sub(r"    values .*\n", "", complete)  # Pods don't get `workers values`.
    printed = subprocess.check_output([image / "bin/workers", "--version"], text=True, env={})
    assert printed == f"workers {read_project()['version']}\n"
    for name, version in pinned_versions().items():
        assert (image / f"site-packages/{name.replace('-', '_')}-{version}.dist-info").is_dir()


def test_workers_is_installed_by_a_single_pip_process_to_save_memory(
    index: Index, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    pips = set()

    def find_pips(*_: object) -> None:
        for process in Path("/proc").glob("[0-9]*"):
            with suppress(OSError):  # The process has ended.
                command = (process / "cmdline").read_bytes()
                if bytes(tmp_path) in command and b"--require-hashes" in command:
                    pips.add(process.name)

    monkeypatch.setattr(Handler, "log_message", find_pips)

    assert install(index, tmp_path).returncode == 0
    assert len(pips) == 1


def test_second_run_in_a_pod_does_not_ask_the_index(index: Index, image: Path) -> None:
    index.paths.clear()
    assert install(index, image.parent).returncode == 0
    assert index.paths == []


@pytest.mark.parametrize("has_image", [False, True], ids=["workers", "requirements"])
def test_second_run_after_a_failed_install_tries_again(
    index: Index, image: Path, tmp_path: Path, has_image: bool
) -> None:
    base = image if has_image else None

    for _ in range(2):
        result = install(index, tmp_path, "plain", base, PIP_INDEX_URL="http://127.0.0.1:1/simple")
        assert "cannot reach the package index" in failure(result)


def test_requirements_replace_a_pin_but_never_workers(index: Index, tmp_path: Path) -> None:
    (tmp_path / "packages/bin/workers").mkdir(parents=True)  # left by a failed attempt
    result = install(index, tmp_path, "orm\nrabbitmq-workers\n")
    assert result.returncode == 0, result.stderr
    expected = {
        "orm-1.0",
        "prometheus_client-0.22.99",
        f"rabbitmq_workers-{read_project()['version']}",
    }
    assert expected <= set(result.stdout.split())
    assert result.stdout.count("prometheus_client-") == 1
    assert not [path for path in index.paths if "rabbitmq_workers-" in path]


@pytest.mark.needs("packages")
@pytest.mark.parametrize(
    "pins",
    [
        "opentelemetry-api==1.45.0",
        "opentelemetry-api==1.40.0 prometheus-client==0.20.0 pydantic==2.14.0 pyyaml==6.0.4",
    ],
    ids=["a month ago", "the oldest for Python 3.15"],
)
def test_application_that_locked_older_versions_gets_them(
    index: Index, tmp_path: Path, pins: str
) -> None:
    wheels = tmp_path / "wheels"
    run([sys.executable, "-m", "pip", "download", "--dest", wheels, *pins.split()])

    result = install(index, tmp_path, "\n".join(pins.split()), PIP_FIND_LINKS=str(wheels))

    assert result.returncode == 0, result.stderr
    expected = {pin.replace("-", "_").replace("==", "-") for pin in pins.split()}
    assert expected <= set(result.stdout.split())
    run([tmp_path / "packages/bin/workers", "--help"])


def test_requirements_on_an_image_add_only_what_it_lacks(
    index: Index, image: Path, tmp_path: Path
) -> None:
    result = install(index, tmp_path, "plain", image)
    assert result.stdout.endswith(" s: plain-1.0\n"), result.stderr
    assert (tmp_path / "packages/site-packages/plain.py").exists()


@pytest.mark.parametrize(
    ("requirements", "expected"),
    [
        ("sqlalchemi>=2", "has no package sqlalchemi: correct requirements.txt"),
        ("windows-only", "has no wheel of windows-only for Python 3."),
        ("workers", "requirements.txt:1: remove `workers`, which is somebody else's package"),
        ("needs-workers", "needs `workers`, which on an index is somebody else's package"),
        ("rabbitmq-workers>=99", "needs another version of rabbitmq-workers"),
        ("needs-newer", "needs another version of rabbitmq-workers"),
        ("pika==0.1", "depends on pika~="),
        ("two words", "Invalid requirement: 'two words'"),
    ],
)
def test_bad_requirement_fails_with_one_line(
    index: Index, image: Path, tmp_path: Path, requirements: str, expected: str
) -> None:
    assert expected in failure(install(index, tmp_path, requirements, image))
    assert not [path for path in index.paths if "workers-" in path and "needs_" not in path]


@pytest.mark.parametrize(
    ("variable", "value", "expected"),
    [
        ("PIP_INDEX_URL", "http://127.0.0.1:1/simple", "cannot reach the package index http://127"),
        ("INDEX_USERNAME", "you", "refused the credentials (HTTP 401)"),
        ("PIP_INDEX_URL", "{}/wrong", "correct workerDefaults.packageIndex.url"),
    ],
)
def test_unusable_index_fails_with_one_line(
    index: Index, tmp_path: Path, variable: str, value: str, expected: str
) -> None:
    result = install(index, tmp_path, "", None, **{variable: value.format(index.url)})
    assert expected in failure(result)


def test_altered_wheel_fails_the_hash_check(index: Index, tmp_path: Path) -> None:
    (wheel,) = (index.folder / "simple/annotated-types").iterdir()
    original = wheel.read_bytes()
    wheel.write_bytes(original + b"\0")
    try:
        assert "doesn't match the chart's hashes" in failure(install(index, tmp_path))
    finally:
        wheel.write_bytes(original)


def test_image_without_workers_fails_with_one_line(index: Index, tmp_path: Path) -> None:
    venv.create(tmp_path / "image", symlinks=True)
    result = install(index, tmp_path, "plain", tmp_path / "image")
    assert "the image has no rabbitmq-workers" in failure(result)


def test_without_an_address_the_index_of_pip_is_used_and_named(
    index: Index, tmp_path: Path
) -> None:
    (tmp_path / "pip.conf").write_text(f"[global]\nindex-url = {index.url}\n")
    variables = {"PIP_CONFIG_FILE": str(tmp_path / "pip.conf"), "PIP_INDEX_URL": ""}
    result = install(index, tmp_path, "", None, INDEX_USERNAME="", INDEX_PASSWORD="", **variables)
    assert f"the package index {index.url} refused the credentials" in failure(result)


@pytest.mark.parametrize("file", ["requirements.txt", "more.txt"])
@pytest.mark.parametrize(
    "line",
    [
        "--index-url http://other/simple",
        "--pre -ihttp://other/simple",
        "--no-binary plain",
        "--pre '--no-bin'=plain",
        "--only-binary :none:",
        "${OPTION} plain",
        "-r http://other/requirements.txt",
        "rabbitmq-workers @ file:///x",
        "Rabbitmq.Workers[a]@ file:///x",
    ],
)
def test_line_that_undoes_our_options_or_comes_from_pip_freeze_is_named(
    index: Index, image: Path, tmp_path: Path, line: str, file: str
) -> None:
    text = f"plain # --no-binary\n{line}\n"
    (tmp_path / "more.txt").write_text(text)
    requirements = text if file == "requirements.txt" else "--pre \\\n -r more.txt # the rest"

    result = install(index, tmp_path, requirements, image, OPTION="--no-binary")

    assert failure(result).startswith(f"{file}:2: ")


def test_source_package_is_built_only_if_a_url_names_it(
    index: Index, image: Path, tmp_path: Path
) -> None:
    project = tmp_path / "source-1.0"
    project.mkdir()
    (project / "backend.py").write_text(f"open({str(tmp_path / 'built')!r}, 'w')")
    (project / "pyproject.toml").write_text(
        '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]'
    )
    archive = index.folder / "simple/source" / project.name
    shutil.make_archive(str(archive), "gztar", tmp_path, project.name)

    assert "has no wheel of source" in failure(install(index, tmp_path, "source", image))
    assert not (tmp_path / "built").exists()

    # pip does build a requirement given by URL. SECURITY.md and `workers values` warn about that.
    install(index, tmp_path, f"source @ {index.url}/source/source-1.0.tar.gz", image)
    assert (tmp_path / "built").exists()


def test_git_url_on_an_image_without_git_says_so(index: Index, image: Path, tmp_path: Path) -> None:
    result = install(index, tmp_path, "a @ git+http://127.0.0.1:1/a", image, PATH=str(tmp_path))
    assert "the image has no git" in failure(result)


def test_token_in_a_failing_url_is_not_logged(index: Index, image: Path, tmp_path: Path) -> None:
    line = f"a @ {index.url}/a-1-py3-none-any.whl?token=${{TOKEN}}"
    assert "404" in failure(install(index, tmp_path, line, image, TOKEN="w0rd"))


def test_exported_lock_file_with_hashes_installs(index: Index, image: Path, tmp_path: Path) -> None:
    (wheel,) = (index.folder / "simple/plain").iterdir()
    line = f"plain==1.0 \\\n    --hash=sha256:{hashlib.sha256(wheel.read_bytes()).hexdigest()}"
    result = install(index, tmp_path, line, image)
    assert result.stdout.endswith(" s: plain-1.0\n"), result.stderr


def test_dependencies_of_a_pyproject_install(index: Index, image: Path, tmp_path: Path) -> None:
    (tmp_path / "app").mkdir()
    (tmp_path / "app/pyproject.toml").write_text(
        '[project]\ndependencies = ["plain", "windows-only; os_name == \'nt\'", "rabbitmq-workers"]'
    )
    requirements = collect(tmp_path / "app").files["requirements.txt"]

    assert install(index, tmp_path, requirements, image).stdout.endswith(" s: plain-1.0\n")
