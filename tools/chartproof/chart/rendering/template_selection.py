"""Rendering a part of a chart, such as the templates that a helm-unittest suite selects."""

from collections.abc import Collection, Iterable
from dataclasses import replace
from fnmatch import fnmatchcase
from pathlib import PurePosixPath

from chartproof.chart.chart import Chart, with_files
from chartproof.chart.config.cases import Case
from chartproof.chart.helm.archive import pack_files
from chartproof.chart.templates.includes import is_partial
from chartproof.chart.templates.influence import Influence
from chartproof.paths import leaves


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
        return name not in chart.templates or is_partial(name) or is_selected(chart, case, name)

    kept = [(name, content) for name, content in chart.contents.items() if is_kept(name)]
    originals = {name: text for name, text in chart.files.items() if is_kept(name)}
    return replace(chart, archive=pack_files(kept), originals=originals)


def influence_in(chart: Chart, cases: Iterable[Case]) -> Influence:
    """Estimate how a chart's templates depend on each other, with the values of these cases."""
    files = [
        text
        for name, text in chart.files.items()
        if name not in chart.templates and not name.endswith(("/values.yaml", "/README.md"))
    ]
    strings = leaves([files, chart.values, [case.values for case in cases]])
    texts = (text for _, text in strings if isinstance(text, str))
    return Influence(chart.templates, chart.includes, texts)


def skipping(chart: Chart, templates: Collection[str]) -> Chart:
    """Return a chart in which these templates render nothing. Its `files` still have their text."""
    return with_files(chart, dict.fromkeys(templates, b""), originals=chart.files)
