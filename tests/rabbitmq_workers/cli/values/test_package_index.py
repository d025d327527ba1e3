"""`workers values` keeps the pods from looking for a private package on PyPI."""

from pathlib import Path

import pytest
import yaml

from rabbitmq_workers.cli.values import pyproject
from rabbitmq_workers.errors import ConfigError
from tests.support import program
from tests.support.files import write

APP = "import rabbitmq_workers\napp = rabbitmq_workers.App()\napp.consumer('orders')(print)\n"
PROJECT = '[project]\nname = "shop"\ndependencies = ["own-library"]\n'
URL = "https://packages.example.com:8443/simple"
WITH_LOGIN = URL.replace("://", "://bob:hun@ter2@")
UV = '[[tool.uv.index]]\nurl = "{}"\n'
POETRY_PYPI = '[[tool.poetry.source]]\nname = "PyPI"\n'
PIPENV = '[[source]]\nname = "pypi"\nurl = "{}"\n'


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Create a folder with an app, and change into it."""
    write(tmp_path, {"shop.py": APP})
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.mark.parametrize(
    "files",
    [
        {"pyproject.toml": UV.format(WITH_LOGIN), "requirements.txt": "own-library==1"},
        {"pyproject.toml": PROJECT + UV.format(WITH_LOGIN)},
        {"Pipfile": PIPENV.format(WITH_LOGIN), "requirements.txt": "own-library==1"},
    ],
)
def test_values_have_the_index_without_its_login(folder: Path, files: dict[str, str]) -> None:
    write(folder, files)

    done = program.run("values", "shop:app")

    assert yaml.safe_load(done.stdout)["workerDefaults"]["packageIndex"] == {"url": URL}
    assert "ter2" not in done.stdout + done.stderr
    assert "install every package from packages.example.com" in done.stderr


def test_refused_project_passes_with_the_option_that_the_error_names(folder: Path) -> None:
    write(folder, {"pyproject.toml": PROJECT + UV.format(URL) + "explicit = true"})

    refused = program.run("values", "shop:app")
    assert (refused.returncode, "workerDefaults" in refused.stdout) == (2, False)
    assert "pass --no-package-index" in refused.stderr

    done = program.run("values", "shop:app", "--no-package-index")
    assert done.stdout.startswith("# From: workers values shop:app --no-package-index\n")
    assert yaml.safe_load(done.stdout)["workerDefaults"].keys() == {"code"}
    assert "warning" not in done.stderr


def test_index_is_ignored_if_the_pods_get_no_requirements(folder: Path) -> None:
    write(folder, {"pyproject.toml": PROJECT + UV.format(URL) + "explicit = true"})

    done = program.run("values", "shop:app", "--no-code")

    assert yaml.safe_load(done.stdout)["workerDefaults"].keys() == {"code"}


@pytest.mark.parametrize(
    ("file", "text", "expected"),
    [
        ("pyproject.toml", UV.format(URL) + "default = true\nexplicit = false", URL),
        ("pyproject.toml", UV.format(URL) + f'[tool.uv.pip]\nindex-url = "{URL}/"', URL),
        ("pyproject.toml", f'[tool.uv]\nindex-url = "{URL}"', URL),
        ("pyproject.toml", f'[tool.uv]\nextra-index-url = ["{URL}"]', URL),
        ("pyproject.toml", f'[tool.uv.pip]\nindex-url = "{URL}"', URL),
        ("uv.toml", f'[[index]]\nurl = "{URL}"', URL),
        ("pyproject.toml", f'[[tool.poetry.source]]\nname = "own"\nurl = "{WITH_LOGIN}"', URL),
        ("pyproject.toml", f'[[tool.pdm.source]]\nurl = "{URL}"', URL),
        ("pdm.toml", f'[pypi]\nurl = "{URL}"', URL),
        ("pdm.toml", f'[pypi.own]\nurl = "{URL}"\npassword = "hunter2"', URL),
        ("Pipfile", PIPENV.format(URL.replace("://", "://${USER}:${PASSWORD}@")), URL),
        ("Pipfile", PIPENV.format("https://pypi.org/simple"), ""),
        ("Pipfile", PIPENV.format("https://pypi.python.org/simple"), ""),
        ("pyproject.toml", f'[[tool.rye.sources]]\nname = "own"\nurl = "{URL}"', URL),
        ("pyproject.toml", POETRY_PYPI, ""),
        ("pdm.toml", "[pypi]\nverify_ssl = true", ""),
        ("pyproject.toml", PROJECT, ""),
    ],
)
def test_one_index_is_found_in_each_tools_settings(
    tmp_path: Path, file: str, text: str, expected: str
) -> None:
    write(tmp_path, {file: text})
    assert pyproject.find_index_url(tmp_path) == expected


@pytest.mark.parametrize(
    ("text", "error"),
    [
        (UV.format(WITH_LOGIN) + UV.format("https://b"), "several package indexes"),
        (UV.format(URL) + POETRY_PYPI, "several package indexes"),
        (UV.format(WITH_LOGIN) + "explicit = true", "tool.uv.index in pyproject.toml"),
        (f'[[tool.poetry.source]]\nurl = "{URL}"\npriority = "explicit"', "explicit"),
        (f'[[tool.poetry.source]]\nurl = "{URL}"\npriority = "supplemental"', "only some"),
        (f'[[tool.pdm.source]]\nurl = "{URL}"\ninclude_packages = ["own-*"]', "only some"),
        (UV.format(URL) + 'format = "flat"', "can't use"),
        (f'[tool.uv]\nfind-links = ["{URL}"]', "tool.uv.find-links"),
        (f'[[tool.pdm.source]]\nurl = "{URL}"\ntype = "find_links"', "can't use"),
        ('[[tool.pdm.source]]\nname = "own"', "can't use"),
        (UV.format("../wheels"), "can't use"),
        (UV.format("https://${HOST}/simple"), "can't use"),
        (UV.format(f"{URL}?token=hunter2"), "can't use"),
        (UV.format("https://bob:12/hunter2@a/simple"), "can't use"),
        ("[[tool.uv.index]]\nurl = 1", "can't use"),
        ("[project", "can't be read as TOML"),
    ],
)
def test_index_that_one_url_cannot_replace_is_refused(
    tmp_path: Path, text: str, error: str
) -> None:
    write(tmp_path, {"pyproject.toml": text})

    with pytest.raises(ConfigError, match=error) as refusal:
        pyproject.find_index_url(tmp_path)
    assert "ter2" not in str(refusal.value)


def test_index_of_a_parent_folder_counts_only_if_that_is_a_workspace(tmp_path: Path) -> None:
    write(tmp_path, {"pyproject.toml": UV.format(URL), "services/shop/pyproject.toml": PROJECT})
    assert pyproject.find_index_url(tmp_path / "services/shop") == ""

    write(tmp_path, {"pyproject.toml": f"[tool.uv.workspace]\n{UV.format(URL)}"})
    assert pyproject.find_index_url(tmp_path / "services/shop") == URL
