"""Adds what the subcharts' values.yaml files say about a chart's values."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

import yaml

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.chart.values import merge
from chartproof.docs.read import ValuesFile, missing_description, read
from chartproof.docs.value import Value
from chartproof.paths import FieldPath, dig, each, fields

_GLOBAL = "global"


def with_subcharts(chart: Chart, parsed: ValuesFile) -> ValuesFile:
    """Fill in missing descriptions from the subcharts, and list the subcharts' other values."""
    combined = _combine(chart.files, chart.name, parsed)
    described = {missing_description(value) for value in combined.values if value.description}
    problems = [problem for problem in parsed.problems if problem not in described]
    return replace(combined, problems=problems, missing_subcharts=chart.missing_dependencies)


def _combine(files: Mapping[str, str], folder: str, parsed: ValuesFile) -> ValuesFile:
    rows: dict[FieldPath, Value] = {}
    for key, subfolder in _subchart_folders(files, folder).items():
        subchart = _combine(files, subfolder, _read(files.get(f"{subfolder}/values.yaml", "")))
        for value in (*subchart.values, *subchart.subchart_values):
            path = value.path if value.path[0] == _GLOBAL else (key, *value.path)
            rows.setdefault(path, replace(value, path=path, section=""))

    own_paths = {value.path for value in parsed.values}
    others = [
        _apply_overrides(row, parsed.defaults) for row in rows.values() if row.path not in own_paths
    ]
    values = [_inherit_description(value, rows) for value in parsed.values]
    return replace(parsed, values=values, subchart_values=others)


def _subchart_folders(files: Mapping[str, str], folder: str) -> dict[str, str]:
    """Map the keys of a chart's subcharts in its values to their folders."""
    prefix, suffix = f"{folder}/charts/", "/Chart.yaml"
    paths = [name.removeprefix(prefix) for name in sorted(files) if name.startswith(prefix)]
    chart_files = [path for path in paths if path.endswith(suffix) and path.count("/") == 1]
    names = [path.removesuffix(suffix) for path in chart_files]

    dependencies = list(_dependencies(files, folder))
    return {key: f"{prefix}{name}" for name in names for key in _keys(name, dependencies)}


def _dependencies(files: Mapping[str, str], folder: str) -> Iterator[Mapping[str, Any]]:
    for name in ("Chart.yaml", "requirements.yaml"):
        text = files.get(f"{folder}/{name}", "")
        if yamlio.find_problem(text):
            continue

        for body in yamlio.load_all(text):
            yield from (dependency for _, dependency in each(body, "dependencies"))


def _keys(name: str, dependencies: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return a subchart's aliases. Helm also renders one that Chart.yaml doesn't list."""
    keys = [str(entry.get("alias") or name) for entry in dependencies if entry.get("name") == name]
    return keys or [name]


def _read(text: str) -> ValuesFile:
    """Read a subchart's values. Their problems aren't the parent's to fix."""
    try:
        return ValuesFile() if yamlio.find_problem(text) else read(text)
    except yaml.YAMLError:
        return ValuesFile()


def _inherit_description(value: Value, rows: Mapping[FieldPath, Value]) -> Value:
    """Give an undocumented value the description of its row, or of the closest row above it."""
    if value.description:
        return value
    for length in range(len(value.path), 1, -1):
        row = rows.get(value.path[:length])
        if row and row.description:
            inherited_type = row.type if row.path == value.path else ""
            return replace(value, description=row.description, type=value.type or inherited_type)
    return value


def _apply_overrides(row: Value, overrides: Mapping[str, Any]) -> Value:
    """Show the default that results from the parent's values."""
    *parents, key = row.path
    if key not in fields(overrides, *parents):
        return row

    default = dig(overrides, *row.path)
    if isinstance(default, dict) and isinstance(row.default, dict):
        default = merge(row.default, default)
    return replace(row, default=default, shown_default=None)
