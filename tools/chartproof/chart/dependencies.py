"""Downloading the subcharts that a chart lacks."""

import json
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.download import INDEX_MIB, download
from chartproof.chart.helm.kube_version import fits
from chartproof.chart.source import loader
from chartproof.errors import InputError
from chartproof.files import write
from chartproof.paths import each


def download_missing(folder: Path) -> Iterator[Path]:
    """Download the missing subcharts of a chart and its `file://` dependencies, and yield them.

    Outdated archives are replaced. Versions come from Chart.lock, if Chart.yaml allows them.
    Raises InputError.
    """
    chart = Chart.load(folder)
    if chart.source:
        for dependency in chart.source.dependencies.values():
            yield from download_missing(dependency.folder)

    entries = [*_entries_to_download(chart)]
    if not entries:
        return
    if (folder / "charts").is_symlink():
        raise InputError(f"{folder / 'charts'}: expected a folder, found a link")

    # Let Helm download into a temporary chart that lists only these dependencies. In the real
    # folder it would also pack the `file://` dependencies, even from outside the project.
    chart_yaml = {"apiVersion": "v2", "name": "chart", "version": "0.0.0", "dependencies": entries}
    with loader.staged({"Chart.yaml": json.dumps(chart_yaml).encode()}) as copy:
        try:
            download(partial(helm_sdk.update_dependencies, copy), INDEX_MIB)
        except helm_sdk.SdkError as error:
            names = ", ".join(entry["name"] for entry in entries)
            raise InputError(f"{folder}: cannot fetch the subcharts {names}: {error}") from error

        (folder / "charts").mkdir(exist_ok=True)
        for archive in (folder / "charts").glob("*.tgz"):
            file = f"charts/{archive.name}"
            if any(loader.is_copy_of(entry["name"], file) for entry in entries):
                archive.unlink()

        for archive in sorted((copy / "charts").glob("*.tgz")):
            write(folder / "charts" / archive.name, archive.read_bytes())
            yield folder / "charts" / archive.name


def _entries_to_download(chart: Chart) -> Iterator[dict[str, Any]]:
    """Yield the missing and outdated dependencies as entries for Chart.yaml. Raises InputError."""
    lock = yamlio.load(chart.files.get(f"{chart.name}/Chart.lock", ""))
    locked = [entry for _, entry in each(lock, "dependencies")]

    for _, dependency in each(chart.metadata, "dependencies"):
        name, repository = dependency["name"], dependency.get("repository", "")
        if name not in (*chart.missing_dependencies, *chart.outdated_dependencies):
            continue
        if not repository or repository.startswith(loader.LOCAL):
            raise InputError(
                f"{chart.path / 'Chart.yaml'}: {name}: expected a chart of this repository"
                f" at {repository or f'charts/{name}'}, version {dependency.get('version')};"
                " correct the path or the version"
            )

        versions = {str(entry.get("version")) for entry in locked if entry.get("name") == name}
        versions = {version for version in versions if fits(dependency.get("version"), version)}
        if len(versions) == 1:
            yield {**dependency, "version": versions.pop()}
        else:
            yield dependency
