"""Pods install requirements.txt, or else the dependencies of pyproject.toml."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from packaging.requirements import Requirement

from devcluster import CHART, REPOSITORY
from rabbitmq_workers.cli.values.bundle import Bundle, collect
from rabbitmq_workers.cli.values.pyproject import DEFAULT_PYTHON
from rabbitmq_workers.errors import ConfigError

POETRY = "[tool.poetry.dependencies]\n"
DYNAMIC = '[project]\ndynamic = ["dependencies"]\n'
UV = "[tool.uv.sources]\n"


def project(*dependencies: str) -> str:
    return f'[project]\nname = "My_Shop"\ndependencies = {json.dumps(dependencies)}\n'


def bundle(folder: Path, pyproject: str, *extras: str) -> Bundle:
    (folder / "pyproject.toml").write_text(pyproject)
    return collect(folder, extras=extras)


def installed(code: Bundle) -> list[Requirement]:
    lines = code.files["requirements.txt"].splitlines()
    return [Requirement(line) for line in lines if not line.startswith("#")]


def test_dependencies_keep_their_extras_and_markers_and_groups_stay_out(tmp_path: Path) -> None:
    lines = ["psycopg[binary]>=3", "httpx (>=0.28,<0.29)", "colorama; os_name == 'nt'"]
    others = 'optional-dependencies.pdf = ["pypdf"]\n[dependency-groups]\ndev = ["pytest"]'

    code = bundle(tmp_path, project(*lines) + others)

    assert (installed(code), code.warnings) == (list(map(Requirement, lines)), [])
    assert list(code.report()) == ["Shipping:", "  requirements.txt, from pyproject.toml"]


def test_extras_that_name_the_project_are_expanded_and_never_asked_of_the_index(
    tmp_path: Path,
) -> None:
    extras = """[project.optional-dependencies]
        all = ["my-shop[Pdf_Files]; os_name == 'posix'", "my-shop[all]"]
        pdf-files = ["pypdf", "six; python_version < '3.12'"]
    """
    assert installed(bundle(tmp_path, project() + extras, "all")) == [
        Requirement("pypdf; os_name == 'posix'"),
        Requirement("six; os_name == 'posix' and python_version < '3.12'"),
    ]
    with pytest.raises(ConfigError, match="has no extra 'al'; it lists all, pdf-files"):
        collect(tmp_path, extras=["al"])


@pytest.mark.parametrize(
    ("table", "command"),
    [(POETRY, "poetry export .* --extras pdf$"), (UV, "uv export .* --extra pdf$")],
)
def test_export_command_keeps_the_extras(tmp_path: Path, table: str, command: str) -> None:
    text = project() + 'optional-dependencies.pdf = ["a"]\n' + table + 'a = {git = "https://a/a"}'
    with pytest.raises(ConfigError, match=command):
        bundle(tmp_path, text, "pdf")


def test_source_of_a_package_that_pods_do_not_need_is_no_obstacle(tmp_path: Path) -> None:
    code = bundle(tmp_path, project("a") + UV + 'linter = {path = "../linter"}')
    assert installed(code) == [Requirement("a")]


@pytest.mark.parametrize(
    ("text", "warning"),
    [
        (DYNAMIC + POETRY + 'a = "^1"\nb = {optional = true}', "lacks a of pyproject.toml"),
        (POETRY + 'python = "~3.12"', "skip what Poetry exports unless ~3.12 includes it"),
        (POETRY + 'python = "^3.14"', "unless ^3.14 includes it"),
        (POETRY + 'python = ">=3.11,<3.13"', "unless >=3.11,<3.13 includes it"),
        (project() + '[[tool.uv.index]]\nurl = "https://a"', "pods ignore tool.uv.index"),
    ],
)
def test_what_an_export_may_have_lost_gets_a_warning(
    tmp_path: Path, text: str, warning: str
) -> None:
    (tmp_path / "requirements.txt").write_text("# exported")
    (printed,) = bundle(tmp_path, text).warnings
    assert warning in printed


@pytest.mark.parametrize(
    "text",
    [
        project("rabbitmq-workers") + UV + 'rabbitmq-workers = {path = "../apps"}',
        project("rabbitmq-workers @ file:///clone/apps"),
        project("rabbitmq-workers") + POETRY + 'rabbitmq-workers = {git = "https://example.com/a"}',
    ],
)
def test_workers_come_from_the_pod_whatever_their_source(tmp_path: Path, text: str) -> None:
    code = bundle(tmp_path, text)
    assert (installed(code), code.warnings) == ([Requirement("rabbitmq-workers")], [])


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("[project", "expected a TOML file"),
        (DYNAMIC, "the dependencies are dynamic"),
        ('[project]\ndependencies = "a"', "project.dependencies is of type str; expected list"),
        ('[project]\nrequires-python = "3.12"', "can't read the versions of Python"),
        (project("a", "https://hunter2@example.com"), r"dependencies\[1\] is invalid"),
        (project("a @ file:///a"), "a: pods can't install a local path"),
        (project("a @ {root:uri}/a"), "a: pods can't install a local path"),
        (project("a @ git+https://hunter2@a/a"), "a: a URL has credentials"),
        (project("a-b") + UV + 'A_b = {git = "https://hunter2@a/a"}', "has a-b, .* uv export"),
        (POETRY + 'a = "^1"', "has a, .* poetry export"),
        (DYNAMIC + POETRY + 'a = "^1"', "has a, .* poetry export"),
        (project("a") + POETRY + 'a = {path = "../a"}', "has a, .* poetry export"),
    ],
)
def test_what_pods_cannot_install_is_refused_until_there_is_a_requirements_file(
    tmp_path: Path, text: str, error: str
) -> None:
    with pytest.raises(ConfigError, match=f"^pyproject.toml: .*{error}") as refusal:
        bundle(tmp_path, text)
    assert "hunter2" not in str(refusal.value)

    (tmp_path / "requirements.txt").write_text("a")
    assert collect(tmp_path).files == {"requirements.txt": "a"}


@pytest.mark.parametrize(
    ("text", "warning"),
    [
        (project() + 'requires-python = ">=3.14"', "set reconciler.image.tag to 3.14-slim"),
        (project() + 'requires-python = "==3.12.4"', "set reconciler.image.tag to 3.12-slim"),
        (project() + 'requires-python = "<3.10"', "workers support 3.11 to 3.14"),
        (project("a") + '[tool.uv]\nfind-links = ["wheels"]', "pods ignore tool.uv.find-links"),
        (project("a @ http://host/a.tar.gz"), "a: each pod runs this URL's build code"),
        (project("a @ git+https://host/a"), "the default images have no git"),
    ],
)
def test_what_may_differ_in_a_pod_gets_a_warning(tmp_path: Path, text: str, warning: str) -> None:
    (printed,) = bundle(tmp_path, text).warnings
    assert warning in printed


@pytest.mark.parametrize("versions", ["^3.9", "^3.13", ">=3.11", ">=3.11,<4.0"])
def test_python_range_that_poetry_writes_gets_no_warning(tmp_path: Path, versions: str) -> None:
    (tmp_path / "requirements.txt").write_text("# exported")
    assert not bundle(tmp_path, f'{POETRY}python = "{versions}"').warnings


def test_settings_file_of_uv_gets_a_warning_since_it_may_name_an_index(tmp_path: Path) -> None:
    (tmp_path / "uv.toml").write_text('[[index]]\nurl = "https://a"')
    assert "pods ignore uv.toml" in bundle(tmp_path, project("a")).warnings[0]


def test_lock_file_gets_a_warning_until_it_is_exported(tmp_path: Path) -> None:
    (tmp_path / "uv.lock").touch()
    assert "pods ignore uv.lock" in bundle(tmp_path, project("a")).warnings[0]

    (tmp_path / "requirements.txt").write_text("a==1")
    assert collect(tmp_path).warnings == []


def test_requirements_file_wins_and_what_it_lacks_is_named(tmp_path: Path) -> None:
    (tmp_path / "requirements.txt").write_text("Typing_Extensions==4")

    code = bundle(tmp_path, project("typing-extensions", "httpx", "rabbitmq-workers"))

    assert code.files == {"requirements.txt": "Typing_Extensions==4"}
    assert "requirements.txt, which lacks httpx of pyproject.toml" in code.warnings[0]
    with pytest.raises(ConfigError, match=r"^--extra needs"):
        collect(tmp_path, extras=["pdf"])


def test_pyproject_that_only_configures_tools_adds_nothing(tmp_path: Path) -> None:
    assert bundle(tmp_path, "[tool.ruff]\nline-length = 100").files == {}


@pytest.mark.parametrize(
    "line", ["-e .", ".[a]", "../apps", "libs/a", "-e a", "a-1.whl", "a[b] @ file:///a", "C:\\a"]
)
def test_local_path_in_the_requirements_is_refused(tmp_path: Path, line: str) -> None:
    (tmp_path / "requirements.txt").write_text(f"six\n{line}")
    with pytest.raises(ConfigError, match=r"^requirements.txt:2: pods can't install a local path"):
        collect(tmp_path)


@pytest.mark.parametrize(
    ("line", "builds"),
    [
        ("a @ http://host/a.tar.gz", True),
        ("http://host/a.zip#a.whl", True),
        ("-e git+https://host/a#egg=a", True),
        ("a @ http://host/a.whl#sha256=00", False),
        ("--find-links http://host/", False),
        ("a  # see bob @ http://host/a", False),
    ],
)
def test_url_that_runs_build_code_gets_a_warning(tmp_path: Path, line: str, builds: bool) -> None:
    (tmp_path / "requirements.txt").write_text(line)
    assert ("runs this URL's build code" in str(collect(tmp_path).warnings)) == builds


def test_default_python_is_that_of_both_images() -> None:
    for file in (CHART / "Chart.yaml", REPOSITORY / "apps/Dockerfile"):
        assert f"library/python:{DEFAULT_PYTHON}-slim" in file.read_text()
