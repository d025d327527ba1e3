"""The commands work in a project's root, wherever it keeps its modules."""

from pathlib import Path
from typing import Any

import pytest
import yaml

from chartproof import Chart, render
from devcluster import CHART
from tests.support import program
from tests.support.files import write

APP = """\
import rabbitmq_workers
from shop.prices import CENTS

app = rabbitmq_workers.App()

@app.consumer("orders", pool="processes")
def book(order: str) -> None:
    print(order, "costs", CENTS)
"""
PYPROJECT = '[project]\nname = "shop"\ndependencies = ["httpx"]'


def package(folder: str) -> dict[str, str]:
    return {f"{folder}/__init__.py": APP, f"{folder}/prices.py": "CENTS = 450"}


LAYOUTS = {
    "flat": package("shop"),
    "src": package("src/shop"),
    "django": package("shop/shop") | {"shop/manage.py": ""},
    "module beside src": {"shop.py": APP.replace("shop.", ""), "src/prices.py": "CENTS = 450"},
}


@pytest.fixture
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Create a folder with a pyproject.toml, and change into it."""
    write(tmp_path / "root", {"pyproject.toml": PYPROJECT})
    monkeypatch.chdir(tmp_path / "root")
    return tmp_path / "root"


def values(*words: str, **variables: object) -> dict[str, Any]:
    done = program.run("values", *words, **variables)
    assert (done.returncode, "warning" in done.stderr) == (0, False), done.stderr
    return dict(yaml.safe_load(done.stdout))


@pytest.mark.parametrize("layout", LAYOUTS)
def test_app_is_found_from_the_root_and_by_the_python_path_of_its_pod(
    root: Path, layout: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    write(root, LAYOUTS[layout])

    printed = values("shop:app")
    files = printed["workerDefaults"]["code"]["files"]
    assert files == LAYOUTS[layout] | {"requirements.txt": "# From pyproject.toml\nhttpx\n"}

    # With a worker image, the code isn't in the current folder.
    write(tmp_path / "pod/src", files)
    monkeypatch.chdir(tmp_path)
    deployments = render(Chart.load(CHART), printed).of_kind("Deployment")
    (consumer,) = [it for it in deployments if it.name.endswith("-consumer")]
    (container,) = consumer.body["spec"]["template"]["spec"]["containers"]
    (path,) = [it["value"] for it in container["env"] if it["name"] == "PYTHONPATH"]
    in_pod = ":".join(f"{tmp_path}/pod{folder}" for folder in path.split(":"))
    assert "orders.dead" in program.run("definitions", "shop:app", PYTHONPATH=in_pod).stdout


def test_other_folder_on_the_python_path_is_on_the_pods_too(root: Path) -> None:
    write(root, package("lib/shop"))
    printed = values("shop:app", PYTHONPATH=root / "lib")
    assert printed["workerDefaults"]["env"] == {"PYTHONPATH": "/src/lib"}


def test_src_that_is_imported_as_a_package_hides_no_library_in_a_pod(root: Path) -> None:
    write(root, {"src/jobs.py": APP.replace("shop.prices", "src.email"), "src/email.py": "CENTS=1"})
    assert "env" not in values("src.jobs:app")["workerDefaults"]


@pytest.mark.parametrize(
    ("files", "folder", "sign"),
    [
        ({}, "src", "The project has ../pyproject.toml"),
        ({"src/shop/prices.py": "import semver\nCENTS = 450"}, ".", "The app imports semver"),
        ({"setup.py": ""}, ".", "The project has setup.py"),
        ({"requirements/base.txt": "httpx"}, ".", "The project has requirements/base.txt"),
    ],
)
def test_app_whose_pods_would_silently_get_no_packages_gets_a_warning(
    root: Path, monkeypatch: pytest.MonkeyPatch, files: dict[str, str], folder: str, sign: str
) -> None:
    write(root, LAYOUTS["src"] | {"pyproject.toml": PYPROJECT.replace("httpx", "rabbitmq-workers")})
    values("shop:app")

    write(root, files)
    monkeypatch.chdir(root / folder)
    warned = program.run("values", "shop:app").stderr
    assert f"{sign}, but the pods would install no packages" in warned


def test_installed_copy_that_hides_the_folders_code_gets_a_warning(root: Path) -> None:
    write(root, LAYOUTS["src"] | package(".venv/site-packages/shop"))
    warned = program.run("values", "shop:app", PYTHONPATH=root / ".venv/site-packages").stderr
    assert "the installed copy of shop, but the pods would run src/shop/__init__.py" in warned
