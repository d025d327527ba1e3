"""The files that a team deploys a chart with. They are not part of the chart's archive."""

from collections.abc import Iterator
from pathlib import Path

from chartproof.chart.config.cases import Case
from chartproof.chart.config.file import DEFAULTS, environments_of
from chartproof.chart.config.near_misses import check_settings_names
from chartproof.chart.source.loader import Source
from chartproof.workspace import SETTINGS_FILE


def find_environment_files(source: Source) -> dict[Path, str]:
    """Return the environments' files that Helm loads from a chart and its local subcharts.

    Each path comes with the name by which a template of its own chart would read it.
    Raises InputError if the settings are misnamed or can't be read.
    """
    found = {}
    for file in source.files:
        if file == "Chart.yaml" or (file.startswith("charts/") and file.endswith("/Chart.yaml")):
            prefix = file.removesuffix("Chart.yaml")
            deployed = {it.resolve() for it in _deployed_files(source.folder / prefix)}
            for name in source.files if deployed else ():
                own, path = name.removeprefix(prefix), source.folder / name
                is_needed = own in ("Chart.yaml", "values.yaml") or own.startswith("templates/")
                if name.startswith(prefix) and not is_needed and path.resolve() in deployed:
                    found[path] = own

    for dependency in source.dependencies.values():
        found |= find_environment_files(dependency)
    return found


def _deployed_files(folder: Path) -> Iterator[Path]:
    """Yield each values-*.yaml and what `environments` names, whether or not it is tested."""
    check_settings_names(folder)
    environments = environments_of(folder)
    shared = environments.shared_case(Case(DEFAULTS))

    yield from folder.glob("values-*.y*ml", case_sensitive=False)
    yield from environments.matching_files()
    yield from (*shared.files, *shared.object_files)
    if shared.inline or shared.sets:
        yield folder / SETTINGS_FILE
