"""Reads a project's dependencies and its package index, from which the pods install.

pip ignores the settings of tools such as uv. If such a setting says where a package comes from,
pods would install whatever has that name on PyPI. So the values must name the project's index, and
a project with other sources must export a requirements.txt.
"""

import re
import tomllib
from collections.abc import Iterator
from contextlib import suppress
from itertools import product
from pathlib import Path
from typing import Any

from packaging.requirements import InvalidRequirement, Requirement
from packaging.utils import NormalizedName, canonicalize_name

from rabbitmq_workers.cli.values.requirements import LOCK_FILES, PYPROJECT, REQUIREMENTS, check_line
from rabbitmq_workers.errors import ConfigError

OUR_NAME = "rabbitmq-workers"
RUN_POETRY = (
    f"Install poetry-plugin-export, and run `poetry export --without-hashes -o {REQUIREMENTS}`."
)
RUN_UV = (
    f"Run `uv export --no-dev --no-hashes --no-emit-project --no-emit-package {OUR_NAME}"
    f" -o {REQUIREMENTS}`."
)

PYPI = "https://pypi.org/simple"
PLAIN_URL = re.compile(r"https?://[\w.-]+(:\d+)?(/[^\s@?#$]*)?")
"""Has no room for a query, a variable, or the rest of a password that contains a slash."""
UV_INDEX_KEYS = ("index", "index-url", "extra-index-url", "find-links")
INDEX_SETTINGS = (
    (PYPROJECT, "tool.poetry.source"),
    (PYPROJECT, "tool.pdm.source"),
    (PYPROJECT, "tool.rye.sources"),
    ("pdm.toml", "pypi"),
    ("Pipfile", "source"),
    *((PYPROJECT, f"tool.uv.{table}{key}") for table in ("", "pip.") for key in UV_INDEX_KEYS),
    *(("uv.toml", f"{table}{key}") for table in ("", "pip.") for key in UV_INDEX_KEYS),
)


def copy_dependencies(folder: Path) -> tuple[str, list[str]]:
    """Return the text of a requirements.txt, and warnings. Raises ConfigError.

    The text is empty if pyproject.toml only configures tools.
    """
    if not (_read(folder, "project", {}) or _read(folder, "tool.poetry", {})):
        return "", []

    requirements = _read_dependencies(folder)
    _refuse_other_origins(folder, requirements)

    lines = [f"# From {PYPROJECT}"]
    warnings = []
    for requirement in requirements:
        if canonicalize_name(requirement.name) == OUR_NAME:  # Pods already have it installed.
            requirement.url = None
        warnings += check_line(f"{PYPROJECT} (package {requirement.name})", str(requirement))
        lines.append(str(requirement))

    warnings += [
        f"The pods ignore {lock}, so they may install newer versions. To pin the versions, export"
        f" the lock file to {REQUIREMENTS}."
        for lock in LOCK_FILES
        if (folder / lock).exists()
    ]
    return "".join(f"{line}\n" for line in lines), warnings


def find_index_url(folder: Path) -> str:
    """Return the URL of the project's index without its login, or "" if that is PyPI.

    Raises ConfigError unless one URL stands for all the project's settings. Errors quote no URL.
    """
    urls = set()
    for root, (file, key) in product(_find_roots(folder), INDEX_SETTINGS):
        for index in _list_indexes(_read(root, key, file=file)):
            default = PYPI if str(index.get("name")).lower() == "pypi" else ""
            url = re.sub(r"://[^/]*@", "://", str(index.get("url", default))).rstrip("/")
            urls.add(url.replace("://pypi.python.org/", "://pypi.org/"))

            is_flat = index.get("format") == "flat" or index.get("type") == "find_links"
            is_partial = index.get("priority") in ("explicit", "supplemental")
            if is_flat or key.endswith("find-links") or not PLAIN_URL.fullmatch(url):
                problem = "a location that the pods can't use as a package index"
            elif is_partial or index.get("explicit") or index.get("include_packages"):
                problem = "an explicit index for only some packages, but the pods use one for all"
            elif len(urls) > 1:
                problem = "one of several package indexes, but the pods use only one"
            else:
                continue
            raise ConfigError(
                f"{key} in {file} names {problem}. Set workerDefaults.packageIndex.url in your own"
                " values to an index that has all your packages, and pass --no-package-index."
            )

    return min(urls - {PYPI}, default="")


def _list_indexes(setting: Any) -> list[dict[str, Any]]:
    """Return a table for each index in a setting: a URL, a list, a table or a table of tables."""
    if isinstance(setting, list):
        return [index for entry in setting for index in _list_indexes(entry)]
    if isinstance(setting, dict):
        tables = [table for table in (setting, *setting.values()) if isinstance(table, dict)]
        return [table for table in tables if table.keys() & {"name", "url"}]
    return [{"url": setting}] if setting else []


def _refuse_other_origins(folder: Path, requirements: list[Requirement]) -> None:
    if names := _read_names(folder, "tool.poetry.dependencies") - {"python"}:
        found = f"{PYPROJECT} lists {min(names)} in tool.poetry.dependencies"
        raise ConfigError(f"{found}, which the pods can't read. {RUN_POETRY}")

    needed = {canonicalize_name(requirement.name) for requirement in requirements}
    for root in _find_roots(folder):
        if names := _read_names(root, "tool.uv.sources") & needed:
            found = f"{PYPROJECT} lists {min(names)} in tool.uv.sources"
            raise ConfigError(f"{found}, which the pods can't read. {RUN_UV}")

    if "dependencies" in _read(folder, "project.dynamic", []):
        found = f"{PYPROJECT} has dynamic dependencies"
        raise ConfigError(f"{found}, which the pods can't read. {RUN_UV}")

    if canonicalize_name(_read(folder, "project.name", "")) in needed:
        found = f"{PYPROJECT} depends on its own extras"
        raise ConfigError(f"{found}, which the pods would look for on PyPI. {RUN_UV}")


def _find_roots(folder: Path) -> Iterator[Path]:
    """Yield the project's folder, and that of a uv workspace whose settings it inherits."""
    yield folder
    for parent in folder.parents:
        with suppress(ConfigError):  # Ignore a broken file that is outside the project.
            if _read(parent, "tool.uv.workspace") is not None:
                yield parent


def _read_dependencies(folder: Path) -> list[Requirement]:
    requirements = []
    for index, line in enumerate(_read(folder, "project.dependencies", [])):
        try:
            requirements.append(Requirement(line))
        except InvalidRequirement, TypeError:  # Don't quote the line: it may hold a password.
            raise ConfigError(
                f"{PYPROJECT} has an invalid requirement at project.dependencies[{index}]. Write"
                " it like 'httpx>=0.28'."
            ) from None
    return requirements


def _read_names(folder: Path, key: str) -> set[NormalizedName]:
    """Return the packages in a table, except rabbitmq-workers, which every pod has."""
    return {canonicalize_name(name) for name in _read(folder, key, {})} - {OUR_NAME}


def _read(folder: Path, key: str, default: Any = None, file: str = PYPROJECT) -> Any:
    """Return the value at a dotted key of a TOML file. Its type must match a given `default`."""
    try:
        value: Any = tomllib.loads((folder / file).read_text("utf-8-sig"))
    except FileNotFoundError:
        return default
    except (OSError, ValueError) as error:
        raise ConfigError(f"{file} can't be read as TOML ({error}). Correct the file.") from None

    for name in key.split("."):
        if not isinstance(value, dict) or name not in value:
            return default
        value = value[name]

    if default is not None and not isinstance(value, type(default)):
        found, expected = type(value).__name__, type(default).__name__
        raise ConfigError(
            f"{file} has a value of type {found} at {key}. Change it to a {expected}."
        )
    return value
