"""Subcharts in charts/ match the versions in Chart.yaml.

On a mismatch, Helm silently drops the subchart's `alias` and ignores all values under it. The same
happens if the version in Chart.yaml is missing or invalid. This is an error with an alias and a
warning without one. It also warns if Chart.lock lacks a matching version of a dependency, which
makes `helm dependency build` fail. Run `helm dependency update` to fix either.
"""

from collections.abc import Iterator
from pathlib import PurePosixPath
from typing import Any

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.chart.helm.kube_version import allows
from chartproof.errors import InputError
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.values.context import LintContext
from chartproof.paths import each

SEVERITIES = (Severity.ERROR, Severity.WARNING)


def check_chart(context: LintContext) -> Iterator[Finding]:
    """Find subcharts with the wrong version, including nested ones."""
    yield from _check_lock(context.chart)

    files = context.chart.files
    for file, text in files.items():
        if PurePosixPath(file).name != "Chart.yaml":
            continue
        for at, dependency in each(yamlio.load(text), "dependencies"):
            folder = f"{PurePosixPath(file).parent}/charts/{dependency.get('name')}"
            subchart = yamlio.load(files.get(f"{folder}/Chart.yaml", ""))
            if subchart and not _is_allowed(dependency, subchart):
                path = (*at, "version")
                yield Finding(
                    _message(dependency, subchart),
                    Severity.ERROR if dependency.get("alias") else Severity.WARNING,
                    field=f"dependencies.{dependency.get('name')}.version",
                    template=str(context.chart.locate(file)),
                    line=yamlio.line_of(text, path),
                )


def _check_lock(chart: Chart) -> Iterator[Finding]:
    lock = yamlio.load(chart.files.get(f"{chart.name}/Chart.lock", ""))
    if not lock:
        return

    for _, dependency in each(chart.metadata, "dependencies"):
        name = dependency["name"]
        constraint = {"version": dependency.get("version")}
        locked = [entry for _, entry in each(lock, "dependencies") if entry.get("name") == name]
        if not any(_is_allowed(constraint, entry) for entry in locked):
            message = f"Chart.lock is out of date for {name}: run `helm dependency update`"
            yield Finding(message, Severity.WARNING, template=str(chart.path / "Chart.lock"))


def _is_allowed(dependency: dict[str, Any], subchart: dict[str, Any]) -> bool:
    constraint, version = dependency.get("version"), subchart.get("version")
    try:
        return allows(str(constraint), str(version))
    except InputError:
        # Helm can't compare the versions. That matters only with an alias, which Helm then drops.
        return not dependency.get("alias")


def _message(dependency: dict[str, Any], subchart: dict[str, Any]) -> str:
    name, version = dependency.get("name"), subchart.get("version")
    required = dependency.get("version") or "no version"
    consequence = f": Helm drops its alias {dependency['alias']}" if dependency.get("alias") else ""
    return f"charts/{name} is {version}, but Chart.yaml requires {required}{consequence}"
