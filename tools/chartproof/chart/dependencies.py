"""Downloading the subcharts that a chart lacks."""

import json
import re
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

from chartproof.chart.chart import Chart
from chartproof.chart.helm import helm_cli, helm_sdk
from chartproof.chart.helm.download import INDEX_MIB, download, needs_plugin
from chartproof.chart.helm.kube_version import fits
from chartproof.chart.source import loader
from chartproof.chart.source.downloads import locked_dependencies, outdated_archives
from chartproof.errors import InputError
from chartproof.files import write

_Entry = dict[str, Any]
"""An item of `dependencies` in Chart.yaml."""

_URL = re.compile(r'://(?:[^/\s]*@)?(?P<host>[^/?#\s"]*)[^\s"]*(?<!:)')
"""Matches a URL after its scheme. A colon at the end belongs to the message around the URL."""
_VERSION_IS_GONE = re.compile(
    r"can't get a valid version|chart not found in repo"  # The index doesn't list the version.
    r"|could not download http.*: 404 Not Found$"  # The index lists an archive that was deleted.
    r"|could not download oci://.*: not found$"
)
"""Matches Helm's errors for a repository that answers, and doesn't have the version."""


class DownloadError(InputError):
    """A download failed for a reason that may pass, such as an outage or a missing login."""


def download_missing(folder: Path) -> Iterator[Path]:
    """Download the missing subcharts of a chart and its `file://` dependencies, and yield them.

    Outdated archives are replaced. Versions come from Chart.lock, if Chart.yaml allows them.
    Raises InputError, which is a DownloadError if another try may succeed.
    """
    chart = Chart.load(folder, as_is=True)
    if not chart.source:
        return
    for dependency in chart.source.dependencies.values():
        yield from download_missing(dependency.folder)

    entries = [*_entries_to_download(chart, chart.source)]
    if not entries:
        return
    if (folder / "charts").is_symlink():
        raise InputError(f"{folder / 'charts'}: expected a folder, found a link")

    # Download every archive before deleting any, so that a failure leaves charts/ as it was.
    archives: dict[str, bytes] = {}
    for repository in dict.fromkeys(entry["repository"] for entry in entries):
        wanted = [entry for entry in entries if entry["repository"] == repository]
        archives |= _download_archives(folder, repository, wanted)

    (folder / "charts").mkdir(exist_ok=True)
    for archive in (folder / "charts").glob("*.tgz"):
        file = f"charts/{archive.name}"
        if any(loader.is_copy_of(entry["name"], file) for entry in entries):
            archive.unlink()

    for name, content in sorted(archives.items()):
        write(folder / "charts" / name, content)
        yield folder / "charts" / name


def _entries_to_download(chart: Chart, source: loader.Source) -> Iterator[_Entry]:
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


def _download_archives(folder: Path, repository: str, entries: list[_Entry]) -> dict[str, bytes]:
    """Return the archives of one repository's subcharts, by file name. Raises InputError."""
    # Let Helm download into a temporary chart that lists only these dependencies. In the real
    # folder it would also pack the `file://` dependencies, even from outside the project.
    chart_yaml = {"apiVersion": "v2", "name": "chart", "version": "0.0.0", "dependencies": entries}
    with loader.staged({"Chart.yaml": json.dumps(chart_yaml).encode()}) as copy:
        try:
            download(partial(_fetch, copy, repository, entries), INDEX_MIB)
        except helm_sdk.SdkError as error:
            names = ", ".join(entry["name"] for entry in entries)
            # Any part of an address but its host may hold a token.
            reason = _URL.sub(r"://\g<host>/...", str(error))
            error_class = InputError if _VERSION_IS_GONE.search(reason) else DownloadError
            raise error_class(
                f"{folder}: cannot fetch the subcharts {names}: {reason}",
                details=[f"  {line}" for line in _advice(repository, reason)],
            ) from None

        return {archive.name: archive.read_bytes() for archive in copy.glob("charts/*.tgz")}


def _fetch(chart: Path, repository: str, entries: list[_Entry]) -> None:
    """Fill a temporary chart's charts/ with the SDK, or else with the user's Helm."""
    try:
        helm_sdk.update_dependencies(chart)
        _check_arrival(chart, entries)
    except helm_sdk.SdkError as error:
        if not helm_cli.is_installed():
            if "no cached repository" in str(error):  # This message hides the server's answer.
                helm_sdk.check_repository(repository)
            raise

        helm_cli.update_dependencies(chart, repository)
        _check_arrival(chart, entries)


def _check_arrival(chart: Path, entries: list[_Entry]) -> None:
    """Raise SdkError if an archive is missing. Helm succeeds even if a download is not a chart."""
    arrived = [helm_sdk.metadata(archive.read_bytes()) for archive in chart.glob("charts/*.tgz")]
    for entry in entries:
        versions = (found["version"] for found in arrived if found["name"] == entry["name"])
        if not any(fits(entry.get("version"), version) for version in versions):
            raise helm_sdk.SdkError(
                f"expected an archive of {entry['name']} {entry.get('version')},"
                " but the server sent something else, such as a login page"
            )


def _advice(repository: str, reason: str) -> list[str]:
    """Return the next steps after a failed download, as lines."""
    if needs_plugin(reason):
        return [
            "That address needs a Helm plugin, and chartproof starts no plugins.",
            "If you trust the chart, run `helm dependency build` in its folder.",
            "For `chartproof diff`, do that in a checkout of each version, and pass both folders.",
        ]
    if "unknown authority" in reason:
        return ["If the server uses your company's CA, add that CA to the system's trust store."]
    if _VERSION_IS_GONE.search(reason) or re.search("version .* not found", reason):
        return ["Check the subchart's name and version in Chart.yaml."]

    run = "run" if helm_cli.is_installed() else "install Helm and run"
    if "no repository definition" in reason:
        return [
            f"To define the alias @NAME, {run}: helm repo add NAME URL",
            "If the repository needs a password, add `--username USER` to that command.",
        ]

    is_registry = repository.startswith("oci://")
    login = "helm registry login HOST" if is_registry else "helm repo add NAME URL --force-update"
    if "401 Unauthorized" in reason:
        return [f"To log in, or to replace an old password, {run}: {login} --username USER"]

    return [
        "Check the subchart's repository and version in Chart.yaml.",
        f"If the repository needs a login, {run}: {login} --username USER",
    ]
