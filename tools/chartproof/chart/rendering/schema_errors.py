"""Readable messages for Helm's schema validation errors."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from chartproof.chart.chart import Chart
from chartproof.chart.values_schema import node_at
from chartproof.errors import nearest
from chartproof.paths import Item, fields, format_path
from chartproof.secret_names import SECRET_NAME

_CHART = re.compile(r"^(?P<chart>[\w.-]+):$")
_VIOLATION = re.compile(r"^(?P<indent> *)- at '(?P<pointer>[^']*)': (?P<problem>.*)$")
_UNKNOWN = re.compile(r"additional properties (.*) not allowed")
_MISSING = re.compile(r"missing propert(?:y|ies) (.*)")
_QUOTED = re.compile(r"'([^']*)'")
_SECRET_KEY = re.compile(f"{SECRET_NAME}$", re.IGNORECASE)
_LEADING_VALUE = re.compile(r"^'.*'(?= does not match pattern | is not valid )")
_MAX_LISTED_KEYS = 8


@dataclass
class _Violation:
    """A line of Helm's report, with the lines nested under it as `causes`."""

    chart: str
    pointer: tuple[str, ...]
    problem: str
    causes: list[_Violation] = field(default_factory=list)


def explain(report: str, chart: Chart) -> str:
    """Return one line per error, such as `values at broker.replicas: got string, ...`."""
    if "is not valid against metaschema" in report:
        return f"{chart.path / 'values.schema.json'}: is not a valid JSON schema\n{report.strip()}"

    lines = sorted(line for violation in _parse(report) for line in _format(violation, chart))
    return "\n".join(lines) or f"{chart.path}: {report.strip()}"


def _parse(report: str) -> list[_Violation]:
    """Read the indented report as trees."""
    chart = ""
    roots: list[_Violation] = []
    parents: list[tuple[int, _Violation]] = []
    for line in report.splitlines():
        if header := _CHART.match(line):
            chart = header["chart"]
        elif match := _VIOLATION.match(line):
            depth = len(match["indent"])
            problem = match["problem"]
            if _SECRET_KEY.search(match["pointer"]):
                problem = _LEADING_VALUE.sub("it", problem)
            violation = _Violation(chart, tuple(match["pointer"].split("/")[1:]), problem)

            while parents and parents[-1][0] >= depth:
                parents.pop()
            siblings = parents[-1][1].causes if parents else roots
            siblings.append(violation)
            parents.append((depth, violation))
    return roots


def _format(violation: _Violation, chart: Chart) -> Iterator[str]:
    """Format an error, or its causes if it has any."""
    has_alternatives = violation.problem.startswith(("'anyOf'", "'oneOf'"))
    if has_alternatives and violation.causes:
        problems = dict.fromkeys(cause.problem for cause in violation.causes)
        yield f"{_location(violation, chart)}: {' or '.join(problems)}"
    elif violation.causes:
        for cause in violation.causes:
            yield from _format(cause, chart)
    elif unknown := _UNKNOWN.fullmatch(violation.problem):
        node = node_at(chart.schema_of(violation.chart) or {}, violation.pointer)
        known = [*fields(node, "properties")]
        for key in _QUOTED.findall(unknown[1]):
            yield f"{_location(violation, chart, key)}: unknown key{_hint(key, known)}"
    elif missing := _MISSING.fullmatch(violation.problem):
        for key in _QUOTED.findall(missing[1]):
            yield f"{_location(violation, chart, key)}: required, but not given"
    else:
        yield f"{_location(violation, chart)}: {violation.problem}"


def _location(violation: _Violation, chart: Chart, *keys: str) -> str:
    """Format an error's location in the values."""
    prefix = () if violation.chart in ("", chart.name) else (violation.chart,)
    steps = (
        step.replace("~1", "/").replace("~0", "~") for step in (*prefix, *violation.pointer, *keys)
    )
    path = tuple(Item(step) if step.isdigit() else step for step in steps)
    return f"values at {format_path(path)}" if path else "values"


def _hint(key: str, known: list[str]) -> str:
    if near := nearest(key, known):
        return f", did you mean {near}?"
    if 0 < len(known) <= _MAX_LISTED_KEYS:
        return f", expected one of: {', '.join(known)}"
    return ""
