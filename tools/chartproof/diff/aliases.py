"""A chart's values under the keys that users set. Helm applies aliases only when it renders."""

from collections.abc import Mapping
from functools import lru_cache
from typing import Any

from chartproof.chart.chart import Chart
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.archive import pack_files
from chartproof.chart.values import merge
from chartproof.paths import fields

_METADATA = ("/Chart.yaml", "/requirements.yaml")


@lru_cache(maxsize=4)
def aliased_defaults(chart: Chart) -> Mapping[str, Any]:
    """Return the defaults of a chart, with each subchart's under its alias."""
    return aliased_values(chart, {})


def aliased_values(chart: Chart, overrides: Mapping[str, Any]) -> dict[str, Any]:
    """Merge `overrides` into the defaults of a chart, with each subchart's under its alias."""
    values = helm_sdk.merge_values(chart.archive, overrides)
    if not any("alias" in it for name, it in chart.files.items() if name.endswith(_METADATA)):
        return values

    given = merge(chart.own_values, overrides)
    values = {key: value for key, value in values.items() if key not in chart.subcharts.values()}
    for key, name in chart.subcharts.items():
        if name not in chart.missing_dependencies:
            values[key] = aliased_values(_subchart(chart, name), fields(given, key))
    return values


def _subchart(chart: Chart, name: str) -> Chart:
    folder = f"{chart.name}/charts/"
    archive = pack_files(
        (file.removeprefix(folder), content)
        for file, content in chart.contents.items()
        if file.startswith(f"{folder}{name}/")
    )
    return Chart(chart.path, archive, helm_sdk.metadata(archive))
