"""Downloading the subcharts that a chart lacks."""

import json
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

from chartproof.chart.chart import Chart
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.download import INDEX_MIB, download
from chartproof.chart.source import loader
from chartproof.chart.source.downloads import locked_dependencies, outdated_archives
from chartproof.errors import InputError
from chartproof.files import write


def download_missing(folder: Path) -> Iterator[Path]:
    """Download the missing subcharts of a chart and its `file://` dependencies, and yield them.

    Outdated archives are replaced. Versions come from Chart.lock, if Chart.yaml allows them.
    Raises InputError.
    """
    chart = Chart.load(folder, allow_outdated=True)
    if not chart.source:
        return
    for dependency in chart.source.dependencies.values():
        yield from download_missing(dependency.folder)

    entries = [*_entries_to_download(chart, chart.source)]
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


def _entries_to_download(chart: Chart, source: loader.Source) -> Iterator[dict[str, Any]]:
    """Yield the missing and outdated dependencies as entries for Chart.yaml. Raises InputError."""
    names = {*chart.missing_dependencies, *chart.outdated_dependencies, *outdated_archives(source)}

    for dependency in locked_dependencies(source):
        name, repository = dependency["name"], dependency.get("repository", "")
        if name not in names:
            continue
        if not repository or repository.startswith(loader.LOCAL):
            raise InputError(
                f"{chart.path / 'Chart.yaml'}: {name}: expected a chart of this repository"
                f" at {repository or f'charts/{name}'}, version {dependency.get('version')};"
                " correct the path or the version"
            )
        yield dependency
