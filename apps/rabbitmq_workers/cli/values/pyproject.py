"""Turns the dependencies of a pyproject.toml into the requirements.txt that pods install."""

from __future__ import annotations

import re
import shlex
import tomllib
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from packaging.markers import Marker
from packaging.requirements import InvalidRequirement, Requirement
from packaging.specifiers import SpecifierSet
from packaging.utils import canonicalize_name

from rabbitmq_workers.cli.values.requirements import LOCK_FILES, PYPROJECT, REQUIREMENTS, check_line
from rabbitmq_workers.errors import ConfigError

OUR_NAME = "rabbitmq-workers"
PYTHONS = ("3.11", "3.12", "3.13", "3.14")
DEFAULT_PYTHON = "3.13"
"""That of the chart's Python image, and of the worker image."""
POETRY_EXPORT = f"poetry export --without-hashes -o {REQUIREMENTS}"
UV_EXPORT = (
    f"uv export --no-dev --no-hashes --no-emit-project --no-emit-package {OUR_NAME}"
    f" -o {REQUIREMENTS}"
)


class Project:
    """A pyproject.toml. The constructor and each method raise ConfigError."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        try:
            self._document = tomllib.loads((folder / PYPROJECT).read_text("utf-8-sig"))
        except (OSError, ValueError) as error:
            raise ConfigError(f"{PYPROJECT}: {error}; expected a TOML file") from None

        self._name = canonicalize_name(self._get("project.name", ""))

    @property
    def exists(self) -> bool:
        """Whether it describes a project. Many only configure tools."""
        return bool(self._get("project", {}) or self._get("tool.poetry", {}))

    def export(self, extras: Sequence[str]) -> tuple[str, list[str]]:
        """Return the text of a requirements.txt, and warnings about where pods may differ."""
        self._refuse_poetry_dependencies(extras)
        requirements = self._requirements(extras)
        self._refuse_uv_sources(requirements, extras)

        lines = [f"# From {PYPROJECT}"]
        if excluded := self._excluded_pythons():
            # The chart's installer reads this line.
            lines.append(f"# requires-python excludes {' '.join(excluded)}")

        warnings = []
        for requirement in requirements:
            if canonicalize_name(requirement.name) == OUR_NAME:  # The pod has it.
                requirement.url = None
            warnings += check_line(f"{PYPROJECT}: {requirement.name}", str(requirement))
            lines.append(str(requirement))

        for lock in LOCK_FILES:
            if (self._folder / lock).exists():
                warnings.append(
                    f"pods ignore {lock}, and may get newer versions; to pin them, export it"
                    f" to {REQUIREMENTS}"
                )
        return "".join(f"{line}\n" for line in dict.fromkeys(lines)), warnings

    def find_unlisted(self, text: str) -> list[str]:
        """Return the dependencies that the text of a requirements file never mentions."""
        words = {canonicalize_name(word) for word in re.findall(r"[\w.-]+", text)}
        # `uv export` on a Poetry project succeeds, and lists nothing.
        names = {name for name, entry in self._poetry_packages().items() if not _is_optional(entry)}
        with suppress(ConfigError):  # They may be dynamic.
            names |= {canonicalize_name(it.name) for it in self._requirements([]) if not it.marker}
        return sorted(names - words - {OUR_NAME})

    def check_settings(self) -> Iterator[str]:
        """Yield a warning for each setting that pods may not follow."""
        yield from self._check_indexes()
        yield from self._check_python()

    def _check_python(self) -> Iterator[str]:
        """Yield a warning if the project may not run on the pods' default Python."""
        of_poetry = self._get("tool.poetry.dependencies.python", "")
        if of_poetry and not (self._python_range() or _is_open_to_default_python(of_poetry)):
            yield (
                f"pods have Python {DEFAULT_PYTHON} by default, and skip what Poetry exports unless"
                f" {of_poetry} includes it; to have that checked, set project.requires-python"
            )

        excluded = self._excluded_pythons()
        allowed = [python for python in PYTHONS if python not in excluded]
        found = f"{PYPROJECT} requires Python {self._python_range()}"
        if not allowed:
            yield f"{found}, but workers support {PYTHONS[0]} to {PYTHONS[-1]}; widen that range"
        elif DEFAULT_PYTHON in excluded:
            tag = f"{allowed[-1]}-slim"
            yield (
                f"{found}, but pods have {DEFAULT_PYTHON} by default; widen that range, or set"
                f" reconciler.image.tag to {tag}, or build your worker image on python:{tag}"
            )

    def _get(self, key: str, default: Any) -> Any:
        """Return the value at a dotted key. It must have the default's type."""
        value: Any = self._document
        for name in key.split("."):
            if not isinstance(value, dict) or name not in value:
                return default
            value = value[name]

        if not isinstance(value, type(default)):
            found, expected = type(value).__name__, type(default).__name__
            raise ConfigError(f"{PYPROJECT}: {key} is of type {found}; expected {expected}")
        return value

    def _get_named(self, key: str) -> dict[str, Any]:
        """Return a table by the normal form of its names."""
        return {canonicalize_name(name): value for name, value in self._get(key, {}).items()}

    def _python_range(self) -> SpecifierSet:
        try:
            return SpecifierSet(self._get("project.requires-python", ""))
        except ValueError:
            raise ConfigError(
                f"{PYPROJECT}: can't read the versions of Python; expected project.requires-python"
                " with a range such as >=3.11"
            ) from None

    def _excluded_pythons(self) -> list[str]:
        allowed = self._python_range()
        return [
            python
            for python in PYTHONS
            if not any(f"{python}.{patch}" in allowed for patch in range(50))
        ]

    def _requirements(self, extras: Sequence[str]) -> list[Requirement]:
        """Return what the project needs with these extras."""
        direct = self._dependencies()
        for extra in extras:
            direct += self._extra(extra)
        return list(self._expand(direct, frozenset()))

    def _expand(
        self, requirements: list[Requirement], seen: frozenset[str]
    ) -> Iterator[Requirement]:
        """Replace `project[extra]`: on an index, the project's name is somebody else's."""
        for requirement in requirements:
            if canonicalize_name(requirement.name) != self._name:
                yield requirement
                continue

            for extra in sorted(requirement.extras - seen):
                for inner in self._expand(self._extra(extra), seen | {extra}):
                    if requirement.marker and inner.marker:
                        inner.marker = Marker(f"({requirement.marker}) and ({inner.marker})")
                    inner.marker = inner.marker or requirement.marker
                    yield inner

    def _dependencies(self) -> list[Requirement]:
        if "dependencies" in self._get("project.dynamic", []):
            raise ConfigError(
                f"{PYPROJECT}: the dependencies are dynamic, so only a build knows them;"
                f" list the packages in {REQUIREMENTS}, which pods then install instead"
            )
        return _parse("project.dependencies", self._get("project.dependencies", []))

    def _extra(self, extra: str) -> list[Requirement]:
        name = canonicalize_name(extra)
        extras = self._get_named("project.optional-dependencies")
        if name not in extras:
            known = ", ".join(extras) or "none"
            raise ConfigError(f"{PYPROJECT} has no extra {extra!r}; it lists {known}")
        return _parse(f"project.optional-dependencies.{name}", extras[name])

    def _poetry_packages(self) -> dict[str, Any]:
        """Return the entries of Poetry's own table, without those that every pod has."""
        table = self._get_named("tool.poetry.dependencies")
        return {name: entry for name, entry in table.items() if name not in ("python", OUR_NAME)}

    def _refuse_poetry_dependencies(self, extras: Sequence[str]) -> None:
        if names := self._poetry_packages():
            options = "".join(f" --extras {shlex.quote(extra)}" for extra in extras)
            raise ConfigError(
                f"{PYPROJECT}: tool.poetry.dependencies has {min(names)}, but pods can't read that"
                f" table. Install poetry-plugin-export, and run: {POETRY_EXPORT}{options}"
            )

    def _refuse_uv_sources(self, requirements: list[Requirement], extras: Sequence[str]) -> None:
        """Without its source, pip would take whatever has a package's name on the index."""
        needed = {canonicalize_name(it.name) for it in requirements} - {OUR_NAME}
        if names := self._get_named("tool.uv.sources").keys() & needed:
            options = "".join(f" --extra {shlex.quote(extra)}" for extra in extras)
            raise ConfigError(
                f"{PYPROJECT}: tool.uv.sources has {min(names)}, but pods can't read that table."
                f" Run: {UV_EXPORT}{options}"
            )

    def _check_indexes(self) -> Iterator[str]:
        settings: tuple[tuple[str, object], ...] = (
            ("tool.uv.index", []),
            ("tool.uv.index-url", ""),
            ("tool.uv.extra-index-url", []),
            ("tool.uv.find-links", []),
            ("tool.poetry.source", []),
            ("tool.pdm.source", []),
        )
        places = [f"{key} in {PYPROJECT}" for key, default in settings if self._get(key, default)]
        if (self._folder / "uv.toml").exists():
            places.append("uv.toml, and any index in it")

        for place in places:
            yield (
                f"pods ignore {place}; set workerDefaults.packageIndex.url, or they get whatever"
                " has those packages' names on PyPI"
            )


def _parse(key: str, lines: object) -> list[Requirement]:
    if not isinstance(lines, list):
        raise ConfigError(f"{PYPROJECT}: {key} is of type {type(lines).__name__}; expected list")

    requirements = []
    for index, line in enumerate(lines):
        try:
            requirements.append(Requirement(line))
        except (InvalidRequirement, TypeError):  # Its text may hold a password.
            raise ConfigError(
                f"{PYPROJECT}: {key}[{index}] is invalid; expected one such as 'httpx>=0.28'"
            ) from None
    return requirements


def _is_optional(poetry_entry: object) -> bool:
    return isinstance(poetry_entry, dict) and bool(poetry_entry.get("optional"))


def _is_open_to_default_python(poetry_range: str) -> bool:
    """Recognize the ranges that Poetry writes itself, such as ^3.11, and standard ones."""
    try:
        return DEFAULT_PYTHON in SpecifierSet(poetry_range.replace("^3", ">=3"))
    except ValueError:
        return False
