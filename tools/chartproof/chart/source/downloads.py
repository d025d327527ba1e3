"""Compares the downloaded archives in charts/ with the versions that a chart asks for."""

import shlex
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from chartproof import yamlio
from chartproof.chart.config.node import Node
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.kube_version import fits
from chartproof.chart.source.loader import LOCAL, Source, is_copy_of
from chartproof.errors import InputError
from chartproof.paths import each


def locked_dependencies(source: Source) -> Iterator[dict[str, Any]]:
    """Yield the dependencies in Chart.yaml, with their locked versions where it allows them."""
    text = source.files.get("Chart.lock") or source.files.get("requirements.lock", b"")
    lock = yamlio.load(text.decode("utf-8-sig", "replace"))

    for position, dependency in each(helm_sdk.metadata(source.archive), "dependencies"):
        allowed = {
            at: str(entry.get("version"))
            for at, entry in each(lock, "dependencies")
            if entry.get("name") == dependency["name"]
            and fits(dependency.get("version"), str(entry.get("version")))
        }
        if not allowed:
            yield dependency
            continue

        # A lock has no aliases, so only the position tells two uses of one subchart apart.
        first = next(iter(allowed.values()))
        yield {**dependency, "version": allowed.get(position, first)}


def outdated_archives(source: Source) -> dict[str, str]:
    """Describe each subchart whose archives a fresh download wouldn't give, by subchart name.

    Unpacked subcharts and `file://` dependencies are not downloads, so they are never listed.
    """
    archives = [file for file in source.files if file.endswith(".tgz") and file.count("/") == 1]
    if not archives:
        return {}

    wanted: dict[str, set[str]] = {}
    local = set()
    for dependency in locked_dependencies(source):
        wanted.setdefault(dependency["name"], set()).add(dependency.get("version", ""))
        if (dependency.get("repository") or LOCAL).startswith(LOCAL):
            local.add(dependency["name"])

    problems = {}
    for name in sorted(wanted.keys() - local):
        copies = (source.files[file] for file in archives if is_copy_of(name, file))
        found = {helm_sdk.metadata(copy)["version"] for copy in copies}
        if found and not _match(wanted[name], found):
            problems[name] = f"has {name} {_join(found)}, expected {_join(wanted[name])}"
    return problems


def check_downloads(source: Source) -> None:
    """Raise InputError for the outdated subcharts of a chart and of its `file://` dependencies."""
    advice = f"run `chartproof dependencies {shlex.quote(str(source.folder))}`"
    problems = [
        f"{local.folder / 'charts'}: {problem}: {advice}"
        for local in source.walk()
        for problem in outdated_archives(local).values()
    ]
    if problems:
        raise InputError("\n".join(problems))


def find_archive(source: Source, setting: Node) -> Path:
    """Return the archive that a values folder's setting `chart` names. Raises InputError."""
    name, charts = setting.string(), source.folder / "charts"
    dependencies = [*locked_dependencies(source)]
    names = [dependency["name"] for dependency in dependencies]
    if names != [name]:
        raise setting.error(
            f"expected {name} to be the only dependency in {source.folder / 'Chart.yaml'},"
            f" found {', '.join(names) or 'none'}"
        )
    if not dependencies[0].get("repository") or dependencies[0]["repository"].startswith(LOCAL):
        raise setting.error(
            f"expected a published chart. In {source.folder / 'Chart.yaml'}, set the repository"
            f" of {name} to an address that starts with https:// or oci://"
        )

    command = f"`chartproof dependencies {shlex.quote(str(source.folder))}`"
    copies = sorted({file.split("/")[1] for file in source.files if is_copy_of(name, file)})
    if not copies:
        raise InputError(f"{charts}: lacks {name}, which Chart.yaml depends on: run {command}")
    if len(copies) > 1 or not copies[0].endswith(".tgz"):
        raise InputError(
            f"{charts}: expected one archive of {name}, found {' and '.join(copies)}."
            f" Delete {charts}, and run {command}"
        )
    return charts / copies[0]


def _match(constraints: set[str], versions: set[str]) -> bool:
    """Return whether each constraint is met, and no version is left over for Helm to pick."""
    are_met = all(any(fits(wanted, it) for it in versions) for wanted in constraints)
    are_used = all(any(fits(wanted, it) for wanted in constraints) for it in versions)
    return are_met and are_used


def _join(versions: set[str]) -> str:
    return " and ".join(sorted(versions))
