"""Turns the dependencies of a pyproject.toml into the requirements.txt that pods install."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from packaging.markers import Marker
from packaging.requirements import InvalidRequirement, Requirement
from packaging.specifiers import SpecifierSet
from packaging.utils import canonicalize_name

from rabbitmq_workers.cli.values import poetry
from rabbitmq_workers.cli.values.requirements import LOCK_FILES, PYPROJECT, REQUIREMENTS, check_line
from rabbitmq_workers.errors import ConfigError

OUR_NAME = "rabbitmq-workers"
PYTHONS = ("3.11", "3.12", "3.13", "3.14")
DEFAULT_PYTHON = "3.13"
"""That of the chart's Python image, and of the worker image."""
WRITE_A_LIST = f"list the packages in {REQUIREMENTS}, which pods then install instead"


class Project:
    """A pyproject.toml. The constructor and each method raise ConfigError."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._warnings: list[str] = []
        try:
            self._document = tomllib.loads((folder / PYPROJECT).read_text("utf-8-sig"))
        except (OSError, ValueError) as error:
            raise ConfigError(f"{PYPROJECT}: {error}; expected a TOML file") from None

        name = self._get("project.name", "") or self._get("tool.poetry.name", "")
        self._name = canonicalize_name(name)

    @property
    def exists(self) -> bool:
        """Whether it describes a project. Many only configure tools."""
        return bool(self._get("project", {}) or self._get("tool.poetry", {}))

    def export(self, extras: Sequence[str]) -> tuple[str, list[str]]:
        """Return the text of a requirements.txt, and warnings about where pods may differ."""
        lines = [f"# From {PYPROJECT}"]
        if excluded := self._excluded_pythons():
            # The chart's installer reads this line.
            lines.append(f"# requires-python excludes {' '.join(excluded)}")

        for requirement in self._requirements(extras):
            line = str(self._with_source(requirement))
            self._warnings += check_line(f"{PYPROJECT}: {requirement.name}", line)
            lines.append(line)

        self._warn_about_indexes()
        for lock in LOCK_FILES:
            if (self._folder / lock).exists():
                self._warnings.append(
                    f"pods ignore {lock}, and may get newer versions; to pin them, export it"
                    f" to {REQUIREMENTS}"
                )
        return "".join(f"{line}\n" for line in dict.fromkeys(lines)), self._warnings

    def find_unlisted(self, text: str) -> list[str]:
        """Return the dependencies that the text of a requirements file never mentions."""
        words = {canonicalize_name(word) for word in re.findall(r"[\w.-]+", text)}
        names = {canonicalize_name(it.name) for it in self._requirements([]) if not it.marker}
        return sorted(names - words - {OUR_NAME})

    def check_python(self) -> Iterator[str]:
        """Yield a warning if the project doesn't run on the pods' default Python."""
        excluded = self._excluded_pythons()
        allowed = [python for python in PYTHONS if python not in excluded]
        found = f"{PYPROJECT} requires Python {' or '.join(map(str, self._python_ranges()))}"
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

    def _python_ranges(self) -> list[SpecifierSet]:
        try:
            if standard := self._get("project.requires-python", ""):
                return [SpecifierSet(standard)]
            alternatives = re.split(r"\|\|?", self._get("tool.poetry.dependencies.python", "*"))
            return list(map(poetry.to_specifiers, alternatives))
        except ValueError:
            raise ConfigError(
                f"{PYPROJECT}: can't read the versions of Python; expected project.requires-python"
                " with a range such as >=3.11"
            ) from None

    def _excluded_pythons(self) -> list[str]:
        ranges = self._python_ranges()
        return [
            python
            for python in PYTHONS
            if not any(f"{python}.{patch}" in each for each in ranges for patch in range(50))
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
        if standard := self._get("project.dependencies", []):
            return _parse("project.dependencies", standard)

        is_dynamic = "dependencies" in self._get("project.dynamic", [])
        if is_dynamic and not self._get("tool.poetry.dependencies", {}):
            raise ConfigError(
                f"{PYPROJECT}: the dependencies are dynamic, so only a build knows them;"
                f" {WRITE_A_LIST}"
            )

        names = self._get_named("tool.poetry.dependencies").keys() - {"python"}
        return self._from_poetry(sorted(names), with_optional=False)

    def _extra(self, extra: str) -> list[Requirement]:
        name = canonicalize_name(extra)
        standard = self._get_named("project.optional-dependencies")
        if name in standard:
            return _parse(f"project.optional-dependencies.{name}", standard[name])

        of_poetry = self._get_named("tool.poetry.extras")
        if name in of_poetry:
            members = _parse(f"tool.poetry.extras.{name}", of_poetry[name])
            return self._from_poetry([it.name for it in members], with_optional=True)

        known = ", ".join([*standard, *of_poetry]) or "none"
        raise ConfigError(f"{PYPROJECT} has no extra {extra!r}; it lists {known}")

    def _from_poetry(self, names: Sequence[str], *, with_optional: bool) -> list[Requirement]:
        requirements = []
        for name in names:
            try:
                requirements += [
                    Requirement(poetry.to_requirement(name, entry))
                    for entry in self._entries("tool.poetry.dependencies", name)
                    if with_optional or not entry.get("optional")
                ]
            except (TypeError, ValueError):
                raise ConfigError(
                    f"{PYPROJECT}: pip has no way to say tool.poetry.dependencies.{name};"
                    f" give it one range of versions, or {WRITE_A_LIST}"
                ) from None
        return requirements

    def _entries(self, key: str, name: str) -> list[dict[str, Any]]:
        """Return a package's tables. uv and Poetry allow several, and Poetry a bare version."""
        found = self._get_named(key).get(canonicalize_name(name), [])
        entries = found if isinstance(found, list) else [found]
        return [entry if isinstance(entry, dict) else {"version": entry} for entry in entries]

    def _with_source(self, requirement: Requirement) -> Requirement:
        """Add the URL from uv's or Poetry's table. Without it, pip would ask the index."""
        name = requirement.name
        if canonicalize_name(name) == OUR_NAME:  # The pod has it.
            requirement.url = None
            return requirement

        sources = self._entries("tool.uv.sources", name)
        sources += self._entries("tool.poetry.dependencies", name)
        if any(source.keys() & {"path", "workspace", "file"} for source in sources):
            raise ConfigError(
                f"{PYPROJECT}: {name} comes from a local path, which pods can't install;"
                " publish its wheel, or build an image and pass --no-code"
            )

        remote = [source for source in sources if source.keys() & {"git", "url"}]
        if not remote:
            return requirement
        if len(sources) > 1 or remote[0].keys() & {"marker", "extra", "group"}:
            raise ConfigError(f"{PYPROJECT}: the source of {name} has conditions; {WRITE_A_LIST}")

        requirement.url = _source_url(remote[0])
        requirement.specifier = SpecifierSet()
        return requirement

    def _warn_about_indexes(self) -> None:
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
            self._warnings.append(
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


def _source_url(source: dict[str, Any]) -> str:
    url = str(source.get("url"))
    if "git" in source:
        # pip doesn't know the short form, git@host:path.
        url = re.sub(r"^([\w.-]+@[\w.-]+):", r"ssh://\1/", str(source["git"]))
        url = f"git+{url.removeprefix('git+')}"
        if revision := source.get("rev") or source.get("tag") or source.get("branch"):
            url += f"@{revision}"

    if "subdirectory" in source:
        url += f"#subdirectory={source['subdirectory']}"
    return url
