"""`workers values` bundles the app's folder."""

import ast
import json
import os
import random
import subprocess
import sys
from contextlib import nullcontext
from pathlib import Path

import pytest
import yaml

from _workers_launcher import NOT_VALUES
from installer import install
from rabbitmq_workers.cli.values import generate
from rabbitmq_workers.cli.values.bundle import KIB, collect
from rabbitmq_workers.errors import ConfigError
from tests.support import program
from tests.support.files import write
from tests.support.tools import HELM3, HELM4

APP = "import rabbitmq_workers\napp = rabbitmq_workers.App()\napp.consumer('orders')(print)\n"
PACKAGE = {"requirements.txt": "sqlalchemy\n", "shop/__init__.py": APP, "shop/db/__init__.py": ""}
CLUTTER = [
    ".env",
    "shop/.env.local",
    ".idea/workspace.xml",
    "venv/pyvenv.cfg",
    "venv/lib/six.py",
    "shop/__pycache__/db.pyc",
    "shop.egg-info/PKG-INFO",
    "chart/Chart.yaml",
    "values.yaml",
    "values-prod.yaml",
]


def git(folder: Path, *arguments: str) -> None:
    subprocess.run(["git", *arguments], cwd=folder, check=True, capture_output=True)


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Create a folder with a package, and change into it."""
    write(tmp_path / "app", PACKAGE)
    monkeypatch.chdir(tmp_path / "app")
    return tmp_path / "app"


@pytest.mark.parametrize("setup", ["repository", "no repository", "no git"])
def test_hidden_files_virtualenvs_caches_and_values_are_left_out(
    folder: Path, setup: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    write(folder, dict.fromkeys(CLUTTER, "x"))
    if setup == "repository":
        git(folder, "init")
        git(folder, "add", "--force", ".")
    if setup == "no git":
        monkeypatch.setenv("PATH", "")
    bundle = collect(folder)
    assert (bundle.files, bundle.warnings) == (PACKAGE, [])


@pytest.mark.parametrize("repository", [None, ".", "..", "shop"])
def test_files_that_git_ignores_are_left_out(folder: Path, repository: str | None) -> None:
    write(folder, {"shop/.gitignore": "local.py\n", "shop/db/local.py": "PASSWORD = 1"})
    if repository:
        git(folder / repository, "init")
    assert collect(folder).files == PACKAGE


def test_gitignore_without_git_gets_a_warning(
    folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    write(folder, {".gitignore": "local.py\n"})
    monkeypatch.setenv("PATH", "")
    assert "git is not installed" in collect(folder).warnings[0]


def test_broken_repository_is_an_error_instead_of_ignoring_nothing(folder: Path) -> None:
    write(folder, {".git": "gitdir: gone"})
    with pytest.raises(ConfigError, match="git can't list the files"):
        collect(folder)


@pytest.mark.parametrize(
    ("name", "content", "reason"),
    [
        ("logo.png", b"PNG\0", "binary"),
        ("latin.txt", b"\xe9", "not UTF-8"),
        ("account.json", rb'"-----BEGIN PRIVATE KEY-----\nMIIE"', "private key"),
        ("kubeconfig", b"    client-key-data: LS0t", "private key"),
        ("bell\a.txt", b"", "unprintable"),
        pytest.param("dump.sql", b"x" * 1025 * KIB, "larger", id="large"),
    ],
)
def test_unfit_file_is_left_out_of_a_pattern_and_refused_by_name(
    folder: Path, name: str, content: bytes, reason: str
) -> None:
    (folder / name).write_bytes(content)
    bundle = collect(folder, ["*"])
    assert reason in bundle.left_out[name]
    assert bundle.files == PACKAGE
    with pytest.raises(ConfigError, match=reason):
        collect(folder, [name])


@pytest.mark.parametrize(
    "target", ["../outside.txt", "..", ".env", "prod.yaml", "shop", "link.py", "gone"]
)
def test_link_to_anything_but_a_bundled_file_is_left_out(folder: Path, target: str) -> None:
    write(folder, {"../outside.txt": "secret", ".env": "secret", "prod.yaml": "secret"})
    (folder / "link.py").symlink_to(target)
    (folder / "alias.py").symlink_to("requirements.txt")
    bundle = collect(folder)
    assert bundle.files == PACKAGE | {"alias.py": "sqlalchemy\n"}
    assert [warning.partition(",")[0] for warning in bundle.warnings] == [
        "The pods can't import link.py"
    ]


def test_named_pipe_is_not_read(folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    os.mkfifo(folder / "pipe.py")
    monkeypatch.setenv("PATH", "")
    assert collect(folder).left_out == {"pipe.py": "it is not a regular file"}


def test_too_much_code_is_refused_with_its_largest_files(folder: Path) -> None:
    write(folder, {"a.py": "x\n" * 30 * KIB, "b.py": "x\n" * 52 * KIB})
    assert collect(folder).warnings == []

    write(folder, {"c.py": "<" * KIB})
    with pytest.raises(ConfigError, match="253 KiB as JSON, but the chart holds 248") as error:
        collect(folder)
    assert "b.py (157 KiB), a.py (91 KiB), c.py (7 KiB)" in str(error.value)


def test_output_saved_in_the_folder_is_not_bundled(folder: Path) -> None:
    with (folder / "release").open("w") as output:
        command = [sys.executable, "-m", "rabbitmq_workers", "values", "shop:app", "--include=."]
        subprocess.run(command, stdout=output, check=True)
    printed = program.run("values", "shop:app", "--include=.").stdout
    assert printed == (folder / "release").read_text()
    assert yaml.safe_load(printed)["workerDefaults"] == {"code": {"files": PACKAGE}}


def test_app_that_is_ignored_or_elsewhere_is_an_error(
    folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    write(folder, {".gitignore": "shop/\n"})
    ignored = program.run("values", "shop:app")
    (folder.parent / "other").mkdir()
    monkeypatch.chdir(folder.parent / "other")
    elsewhere = program.run("values", "shop:app", PYTHONPATH=folder)
    assert (ignored.returncode, ignored.stdout, elsewhere.returncode) == (2, NOT_VALUES, 2)
    assert "whether git ignores the file" in ignored.stderr
    assert "Run the command in the folder that contains your code" in elsewhere.stderr


@pytest.mark.needs("helm3", "helm4")
def test_helm_reads_back_any_text(tmp_path: Path) -> None:
    pieces = [*" \n\n\n\t\r\x1b\x7f\x85\xa0\u2028\ufeff\uffff\U0001f600é#:'\"\\|-ay", "---", "..."]
    chance = random.Random(0)  # noqa: S311 - no secret
    texts = ["".join(chance.choices(pieces, k=chance.randrange(7))) for _ in range(3000)]
    words = ["y", "N", "1e3", "0o7", "1_0", ".5", "null", "on", "<<", "=", "2001-01-01"]
    files = {word: word for word in words if word != "<<"}
    files |= {f"f{number}": text for number, text in enumerate([*words, *texts])}
    files["last"] = "{{ x }}" * 20_000 + "\n---\n\n"
    chart = {
        "Chart.yaml": "apiVersion: v2\nname: echo\nversion: 1.0.0\n",
        "templates/echo.yaml": "hex: x{{ toJson .Values.files | printf `%x` }}",
        "input": generate.dump({"files": files}),
    }
    write(tmp_path, chart)
    for helm in (HELM3, HELM4):
        command = [str(helm.path()), "template", str(tmp_path), f"--values={tmp_path}/input"]
        rendered = yaml.safe_load(subprocess.check_output(command))
        assert json.loads(bytes.fromhex(rendered["hex"][1:])) == files


def test_untracked_secrets_do_not_ship_and_both_lists_are_printed(folder: Path) -> None:
    secrets = ["prod.yaml", "secrets/db.txt", "secrets/api/key", "shop/db.ini", "local.py"]
    write(folder, dict.fromkeys(secrets, "hunter2") | {".gitignore": "local.py"})

    done = program.run("values", "shop:app")

    assert yaml.safe_load(done.stdout)["workerDefaults"]["code"]["files"] == PACKAGE
    assert [line for line in done.stderr.splitlines() if "__pycache__" not in line] == [
        "Shipping:",
        *(f"  {path}" for path in PACKAGE),
        "Leaving out (--include adds what the app needs):",
        "  .gitignore",
        "  local.py: git ignores it",
        "  prod.yaml",
        "  secrets/",
        "  shop/db.ini",
    ]


@pytest.mark.parametrize(
    ("pattern", "added"),
    [
        ("*.html", {"a.html"}),
        ("**/*.html", {"a.html", "mail/b.html"}),
        ("./mail/", {"mail/b.html", "mail/c.txt"}),
        ("mail/**", {"mail/b.html", "mail/c.txt"}),
        ("mail/built.html", {"mail/built.html"}),
        ("mail/.env", {"mail/.env"}),
    ],
)
def test_include_adds_hidden_and_ignored_files_only_by_their_own_path(
    folder: Path, pattern: str, added: set[str]
) -> None:
    files = ["a.html", "mail/b.html", "mail/c.txt", "mail/built.html", "mail/.env"]
    write(folder, dict.fromkeys(files, "x") | {".gitignore": "built.html"})
    assert collect(folder, [pattern]).files.keys() == PACKAGE.keys() | added


@pytest.mark.parametrize("pattern", ["typo/*", "", "../app", "/etc/passwd"])
def test_include_that_names_nothing_in_the_folder_is_refused(folder: Path, pattern: str) -> None:
    with pytest.raises(ConfigError, match=r"^--include "):
        collect(folder, [pattern])


def test_files_that_the_requirements_refer_to_ship_or_are_reported_missing(folder: Path) -> None:
    lists = {
        "requirements.txt": "# a \\\n--pre -r deps/base",
        "deps/base": "--constraint=../pins # a",
        "pins": "",
    }
    write(folder, lists | {"requirements-dev.txt": "pytest"})
    assert collect(folder).files == PACKAGE | lists

    (folder / "pins").unlink()
    with pytest.raises(ConfigError, match="refer to pins, which is missing"):
        collect(folder)


@pytest.mark.parametrize("path", ["base", "pyproject.toml"])
@pytest.mark.parametrize(
    "line",
    [
        "a @ git+https://hunter2@example.com/a",
        "a @ https://example.com/a.whl?ref=1&private_token=hunter2",
        "# -i https://bob:hun/ter2@example.com",
        "-f https://${USER}:hunter2@example.com",
        "-f https://bob:hun\\\nter2@example.com",
    ],
)
def test_credentials_in_any_dependency_list_are_refused(folder: Path, path: str, line: str) -> None:
    write(folder, {"requirements.txt": "-r base", "base": "", "pyproject.toml": ""})
    write(folder, {path: f"six\n{line}"})
    with pytest.raises(ConfigError, match=f"^{path}:2 has a URL with credentials"):
        collect(folder, ["pyproject.toml"])


@pytest.mark.parametrize(
    "line",
    [
        "a @ git+https://${TOKEN}:x-oauth-basic@example.com/a",
        "a @ git+ssh://git@example.com/a@v1",
        "a @ git+https://example.com:8443/a@v1",
        "-f https://${USER}:${TOKEN}@example.com?token=${TOKEN}",
        "a @ https://example.com/a.whl#sha256=00  # ask bob@example.com",
    ],
)
def test_requirement_without_a_secret_ships(folder: Path, line: str) -> None:
    write(folder, {"requirements.txt": line})
    assert collect(folder).files["requirements.txt"] == line


def test_password_in_the_requirements_is_refused_and_the_output_is_not_values(folder: Path) -> None:
    write(folder, {"requirements.txt": "--extra-index-url https://bob:hunter2@example.com/simple"})
    failed = program.run("values", "shop:app")
    assert "requirements.txt:1 has a URL with credentials" in failed.stderr
    assert "hunter2" not in failed.stdout + failed.stderr
    with pytest.raises(yaml.YAMLError):
        yaml.safe_load(failed.stdout)


def test_tests_are_left_out_unless_imported_or_included(folder: Path) -> None:
    tests = ["conftest.py", "test_shop.py", "tests/db/data.py", "shop/tests.py", "shop/test_db.py"]
    code = ["shop/contests.py", "shop/ab_test.py", "shop/test_drives.py", "shop/test_late.py"]
    write(folder, dict.fromkeys(tests + code, ""))
    write(folder, {"shop/__init__.py": f"{APP}import shop.test_drives"})

    printed = program.run("values", "shop:app", "--include=shop/test_late.py").stdout

    assert yaml.safe_load(printed)["workerDefaults"]["code"]["files"].keys() == {*PACKAGE, *code}


@pytest.mark.parametrize(
    ("text", "is_followed"),
    [
        ("-r more.txt", True),
        ("-cmore.txt", True),
        ("--requirement=more.txt", True),
        ("--cons 'more.txt'", True),
        ("  --pre -r ./more.txt  # why", True),
        ("\ufeff-r \\\r\n  more.txt", True),
        ("# why \\\n-r more.txt", True),
        ("# -r more.txt", False),
        ("--pre  # -r more.txt", False),
        ("--require-hashes", False),
    ],
)
def test_values_ship_exactly_the_requirements_files_that_the_installer_follows(
    folder: Path, text: str, is_followed: bool
) -> None:
    write(folder, {"requirements.txt": text, "more.txt": "six"})
    assert ("more.txt" in collect(folder).files) == is_followed
    install.check_requirements(folder / "requirements.txt")

    (folder / "more.txt").unlink()
    with (
        pytest.raises(install.InstallError, match="add the file") if is_followed else nullcontext()
    ):
        install.check_requirements(folder / "requirements.txt")


@pytest.mark.parametrize(
    ("line", "is_refused"),
    [
        ("-i https://packages.example.com/simple", True),
        ("--index-url=https://packages.example.com/simple", True),
        ("--pre -ihttps://packages.example.com/simple", True),
        ("--pre \\\n  --index https://packages.example.com/simple", True),
        ("--no-binary :all:", True),
        ("--pre '--no-bin'=six", True),
        ("--only-binary :none:", True),
        ("-r https://packages.example.com/requirements.txt", True),
        ("-c https://packages.example.com/constraints.txt", True),
        ("rabbitmq-workers @ https://packages.example.com/a.whl", True),
        ("Rabbitmq.Workers[a]@ git+https://example.com/a", True),
        ("workers", True),
        ("Workers[a]>=1", True),
        ("# -i https://packages.example.com/simple", False),
        ("--pre  # --no-binary six", False),
        ("--extra-index-url https://packages.example.com/simple", False),
        ("--only-binary :all:", False),
        ("rabbitmq-workers>=0.5", False),
        ("rabbitmq-workers  # ask bob@example.com", False),
        ("workers-extra==1", False),
    ],
)
def test_values_refuse_exactly_the_requirements_that_the_installer_refuses(
    folder: Path, line: str, is_refused: bool
) -> None:
    write(folder, {"requirements.txt": f"six\n{line}\n"})

    with pytest.raises(install.InstallError) if is_refused else nullcontext():
        install.check_requirements(folder / "requirements.txt")
    with pytest.raises(ConfigError, match=r"^requirements.txt:2 ") if is_refused else nullcontext():
        collect(folder)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-32"])
def test_requirements_ship_in_any_encoding_that_pip_reads(folder: Path, encoding: str) -> None:
    lists = {"requirements.txt": "-r more.txt # für alle\r\n", "more.txt": "six\r\n"}
    for name, text in lists.items():
        (folder / name).write_bytes(text.encode(encoding))

    assert collect(folder).files == PACKAGE | lists


@pytest.mark.parametrize(
    ("header", "encoding"),
    [
        ("# coding: latin-1\n", "latin-1"),
        ("#!/usr/bin/env python\n# -*- coding: cp1252 -*-\r\n", "cp1252"),
        ("# vim: set fileencoding=iso-8859-15 :\n", "iso-8859-15"),
        ("# coding: latin-1\n", "utf-8"),
        ("", "utf-8-sig"),
    ],
)
def test_module_in_any_encoding_means_the_same_in_a_pod(
    folder: Path, header: str, encoding: str
) -> None:
    source = f"{header}CITY = 'Köln, coding: latin-1'\n".encode(encoding)
    (folder / "cities.py").write_bytes(source)

    shipped = collect(folder).files["cities.py"].encode()

    assert ast.dump(ast.parse(shipped)) == ast.dump(ast.parse(source))


@pytest.mark.parametrize("kind", ["private key", "link", "linked package"])
def test_module_that_cannot_ship_fails_the_command_only_if_the_app_imports_it(
    folder: Path, kind: str
) -> None:
    write(folder, {"../outside/__init__.py": ""})
    if kind == "private key":
        write(folder, {"keys.py": r"KEY = '-----BEGIN PRIVATE KEY-----\nMIIE'"})
    elif kind == "link":
        (folder / "keys.py").symlink_to("../outside/__init__.py")
    else:
        (folder / "keys").symlink_to("../outside")
    assert program.run("values", "shop:app").returncode == 0

    write(folder, {"shop/__init__.py": f"{APP}import keys"})
    failed = program.run("values", "shop:app")

    assert failed.returncode == 2
    assert "The app imports keys" in failed.stderr


def test_imported_module_that_git_ignores_gets_a_warning_since_it_may_be_optional(
    folder: Path,
) -> None:
    write(
        folder, {".gitignore": "local.py", "local.py": "", "shop/__init__.py": f"{APP}import local"}
    )

    result = program.run("values", "shop:app")

    assert result.returncode == 0
    assert "The app imports local.py, which git ignores" in result.stderr


def test_many_imported_modules_that_git_ignores_get_one_warning(folder: Path) -> None:
    vendored = [f"vendor/module_{number:02}.py" for number in range(31)]
    write(folder, {".gitignore": "vendor", **dict.fromkeys(vendored, "")})

    (warning,) = collect(folder, imported={folder / path for path in vendored}).warnings

    assert "vendor/module_00.py and 30 more" in warning


@pytest.mark.parametrize(("place", "other"), [(".lib", "notes.txt"), ("deploy", "Chart.yaml")])
def test_own_module_in_a_skipped_folder_fails_the_command_until_it_is_included(
    folder: Path, place: str, other: str
) -> None:
    write(folder / place, dict.fromkeys(["prices.py", "taxes.py", "unused.py", other], ""))
    assert program.run("values", "shop:app").returncode == 0

    imports = f"import sys\nsys.path.append({place!r})\nimport prices, taxes"
    write(folder, {"shop/__init__.py": APP + imports})
    failed = program.run("values", "shop:app")
    assert failed.returncode == 2

    advice = failed.stderr.partition(" pass ")[2].strip().removesuffix(".").split()
    printed = yaml.safe_load(program.run("values", "shop:app", *advice).stdout)
    shipped = printed["workerDefaults"]["code"]["files"]
    assert shipped.keys() - PACKAGE.keys() == {f"{place}/prices.py", f"{place}/taxes.py"}


def test_imported_module_in_a_hidden_folder_that_git_ignores_gets_only_a_warning(
    folder: Path,
) -> None:
    write(folder, {".gitignore": ".local", ".local/settings.py": ""})

    (warning,) = collect(folder, imported={folder / ".local/settings.py"}).warnings

    assert "--include .local/settings.py" in warning


@pytest.mark.parametrize(
    ("module", "sign"),
    [
        (".local/lib/python3.12/site-packages/six.py", ".local/bin/tool"),
        (".venv/src/billing/billing.py", ".venv/pyvenv.cfg"),
        (".tox/py312/src/billing/billing.py", ".tox/py312/pyvenv.cfg"),
        ("env/lib/python3.12/csv.py", "env/conda-meta/history"),
        (".python/lib/python3.12/json/decoder.py", ".python/lib/python3.12/os.py"),
        (".cache/uv/archive-v0/a1/six.py", ".cache/uv/CACHEDIR.TAG"),
        (".packages/six.py", ".packages/six-1.17.0.dist-info/METADATA"),
        (".eggs/six-1.17.0.egg/six.py", ".eggs/six-1.17.0.egg/EGG-INFO/PKG-INFO"),
    ],
)
def test_installed_package_inside_the_project_is_left_out_silently(
    folder: Path, module: str, sign: str
) -> None:
    write(folder, {module: "", sign: ""})

    bundle = collect(folder, imported={folder / module})

    assert (bundle.files, bundle.warnings) == (PACKAGE, [])
