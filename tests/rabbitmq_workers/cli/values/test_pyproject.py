"""Pods install requirements.txt, or else the dependencies of pyproject.toml."""

import json
from pathlib import Path

import pytest
from packaging.requirements import Requirement

from rabbitmq_workers.cli.values.bundle import Bundle, collect
from rabbitmq_workers.errors import ConfigError

POETRY = "[tool.poetry.dependencies]\n"
DYNAMIC = '[project]\ndynamic = ["dependencies"]\n'
UV = "[tool.uv.sources]\n"


def project(*dependencies: str) -> str:
    return f'[project]\nname = "My_Shop"\ndependencies = {json.dumps(dependencies)}\n'


def bundle(folder: Path, pyproject: str) -> Bundle:
    (folder / "pyproject.toml").write_text(pyproject)
    return collect(folder)


def installed(code: Bundle) -> list[Requirement]:
    lines = code.files["requirements.txt"].splitlines()
    return [Requirement(line) for line in lines if not line.startswith("#")]


def test_dependencies_keep_their_extras_and_markers_and_groups_stay_out(tmp_path: Path) -> None:
    lines = ["psycopg[binary]>=3", "httpx (>=0.28,<0.29)", "colorama; os_name == 'nt'"]
    others = 'optional-dependencies.pdf = ["pypdf"]\n[dependency-groups]\ndev = ["pytest"]'

    code = bundle(tmp_path, project(*lines) + others)

    assert (installed(code), code.warnings) == (list(map(Requirement, lines)), [])
    assert list(code.report()) == ["Shipping:", "  requirements.txt, from pyproject.toml"]


@pytest.mark.parametrize(
    "settings",
    [
        'requires-python = ">=3.12"\ndynamic = ["version"]',
        "[tool.uv]\npackage = false",
        "[tool.pdm]\ndistribution = false",
        '[tool.poetry]\npackage-mode = false\n[tool.poetry.group.dev.dependencies]\nb = "^1"',
        POETRY + 'python = "^3.11"',
    ],
)
def test_settings_that_name_no_package_source_are_accepted(tmp_path: Path, settings: str) -> None:
    (tmp_path / "uv.toml").write_text("native-tls = true")
    code = bundle(tmp_path, project("a") + settings)
    assert (installed(code), code.warnings) == ([Requirement("a")], [])


def test_source_of_a_package_that_pods_do_not_need_is_accepted(tmp_path: Path) -> None:
    code = bundle(tmp_path, project("a") + UV + 'linter = {path = "../linter"}')
    assert installed(code) == [Requirement("a")]


def test_origin_in_a_parent_folder_is_refused_only_if_that_is_a_workspace(tmp_path: Path) -> None:
    settings = UV + "a = {workspace = true}"
    member = tmp_path / "services/shop"
    member.mkdir(parents=True)
    for unrelated in (settings, "[broken"):
        (tmp_path / "pyproject.toml").write_text(unrelated)
        assert installed(bundle(member, project("a"))) == [Requirement("a")]

    (tmp_path / "pyproject.toml").write_text(f"[tool.uv.workspace]\n{settings}")
    with pytest.raises(ConfigError, match="uv export"):
        collect(member)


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
        (DYNAMIC, "has dynamic dependencies.*`uv export"),
        (project("my-shop[pdf]"), "its own extras.*`uv export"),
        ('[project]\ndependencies = "a"', "type str at project.dependencies. Change it to a list"),
        (project("a", "https://hunter2@example.com"), r"invalid .*dependencies\[1\]"),
        (project("a @ file:///a"), r"package a\) names a local path"),
        (project("a @ {root:uri}/a"), r"package a\) names a local path"),
        (project("a @ git+https://hunter2@a/a"), r"package a\) has a URL with credentials"),
        (project("a-b") + UV + 'A_b = {git = "https://hunter2@a/a"}', "lists a-b .*`uv export"),
        (POETRY + 'a = "^1"', "lists a .*`poetry export"),
        (DYNAMIC + POETRY + 'a = "^1"', "lists a .*`poetry export"),
        (project("a") + POETRY + 'a = {path = "../a"}', "lists a .*`poetry export"),
    ],
)
def test_what_pods_cannot_install_is_refused_until_there_is_a_requirements_file(
    tmp_path: Path, text: str, error: str
) -> None:
    with pytest.raises(ConfigError, match=f"^pyproject.toml .*{error}") as refusal:
        bundle(tmp_path, text)
    assert "hunter2" not in str(refusal.value)

    (tmp_path / "requirements.txt").write_text("a")
    assert collect(tmp_path).files == {"requirements.txt": "a"}


@pytest.mark.parametrize(
    ("text", "warning"),
    [
        (project("a @ http://host/a.tar.gz"), "(package a) makes each pod run a URL's build code"),
        (project("a @ git+https://host/a"), "the default images have no git"),
    ],
)
def test_what_may_differ_in_a_pod_gets_a_warning(tmp_path: Path, text: str, warning: str) -> None:
    (printed,) = bundle(tmp_path, text).warnings
    assert warning in printed


def test_lock_file_gets_a_warning_until_it_is_exported(tmp_path: Path) -> None:
    (tmp_path / "uv.lock").touch()
    assert "pods ignore uv.lock" in bundle(tmp_path, project("a")).warnings[0]

    (tmp_path / "requirements.txt").write_text("a==1")
    assert collect(tmp_path).warnings == []


def test_requirements_file_wins(tmp_path: Path) -> None:
    (tmp_path / "requirements.txt").write_text("six")
    assert bundle(tmp_path, project("httpx")).files == {"requirements.txt": "six"}


def test_pyproject_that_only_configures_tools_adds_nothing(tmp_path: Path) -> None:
    assert bundle(tmp_path, "[tool.ruff]\nline-length = 100").files == {}


@pytest.mark.parametrize(
    "line", ["-e .", ".[a]", "../apps", "libs/a", "-e a", "a-1.whl", "a[b] @ file:///a", "C:\\a"]
)
def test_local_path_in_the_requirements_is_refused(tmp_path: Path, line: str) -> None:
    (tmp_path / "requirements.txt").write_text(f"six\n{line}")
    with pytest.raises(ConfigError, match=r"^requirements.txt:2 names a local path"):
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
    assert ("run a URL's build code" in str(collect(tmp_path).warnings)) == builds
