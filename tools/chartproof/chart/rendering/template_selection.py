"""The templates that a partial case selects, as helm-unittest matches them."""

from dataclasses import replace
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.helm.archive import pack_files


def is_selected(chart: Chart, case: Case, template: str) -> bool:
    """Return whether a case selects a template, given as `<chart name>/templates/...`."""
    name = chart.stored(template)

    def matches(pattern: str) -> bool:
        path = PurePosixPath(pattern.replace("**/", "*"))
        if not str(path).startswith(("templates/", "charts/", "*")):
            path = "templates" / path
        return fnmatchcase(name, f"{chart.stored(f'{chart.name}/{path}')}*")

    if any(map(matches, case.excluded_templates)):
        return False
    return not case.templates or any(map(matches, case.templates))


def with_selected_templates(chart: Chart, case: Case) -> Chart:
    """Return the chart with only its partials and the templates that a case selects."""

    def is_kept(name: str) -> bool:
        is_partial = PurePosixPath(name).name.startswith("_")
        return name not in chart.templates or is_partial or is_selected(chart, case, name)

    kept = [(name, content) for name, content in chart.contents.items() if is_kept(name)]
    originals = {name: text for name, text in chart.files.items() if is_kept(name)}
    return replace(chart, archive=pack_files(kept), originals=originals)
