"""Readable messages for Helm's template errors."""

import re

from chartproof.chart.chart import Chart
from chartproof.chart.helm import helm_sdk
from chartproof.chart.templates.lexer import DEFINE
from chartproof.errors import ChartproofError, Place, nearest
from chartproof.yamlio import quote

_LOCATION = re.compile(
    r"(?P<file>[^\s:()]+/templates/[^\s:()]+):(?P<line>\d+)(?::(?P<column>\d+))?"
)
_READ = re.compile(r"at <(?P<expression>[^\n]*?)>:")
_NO_FIELD = re.compile(
    r"(?P<nil>nil pointer evaluating interface \{\}\.|can't evaluate field )(?P<field>\w+)"
)
_VALUE = re.compile(r"\.Values\.([\w.]+)")
_NO_TEMPLATE = re.compile(r'(?:no template|template) "(?P<name>[^"]+)" (?:associated|not defined)')
_PARSE_ERROR, _REFUSAL = "parse error at", "execution error at"


def missing_template(report: str) -> str | None:
    """Return the name of the undefined template, if that is the error."""
    match = _NO_TEMPLATE.search(report)
    return match["name"] if match else None


def is_refusal(report: str) -> bool:
    """Return whether the chart itself stopped the render, by `fail` or `required`."""
    return report.startswith(_REFUSAL)


def explain(report: str, chart: Chart, error_class: type[ChartproofError]) -> ChartproofError:
    """Create an error with its places, message, source line and hints."""
    locations = list(_LOCATION.finditer(report))
    if not locations:
        return error_class(f"{chart.path}: {report.strip()}")

    innermost = locations[-1]
    # A recursive `include` repeats the same calls a thousand times.
    places = [*dict.fromkeys(_place(location, chart) for location in reversed(locations))]
    if report.startswith(_PARSE_ERROR):
        places = places[:1]

    details = [
        quote(chart.files.get(innermost["file"], ""), int(innermost["line"])),
        _hint_missing_value(report),
        _hint_missing_template(report, chart),
        _hint_missing_function(report),
        *(f"  called from {caller}" for caller in places[1:]),
    ]
    return error_class(message(report), places=places, details=details)


def _place(location: re.Match[str], chart: Chart) -> Place:
    file = chart.locate(location["file"])
    return Place(file, (int(location["line"]),), int(location["column"] or 0))


def message(report: str) -> str:
    """Return the error message without locations."""
    if report.startswith((_PARSE_ERROR, _REFUSAL)):
        return report.partition("): ")[2].strip()
    if name := missing_template(report):
        return f"no template {name!r} is defined"

    *_, last = re.split(r"at <[^\n]*?>:|" + _LOCATION.pattern + ":", report)
    return re.sub(r"\s+", " ", last).strip()


def _hint_missing_value(report: str) -> str | None:
    """Name the missing or non-map value, if the error comes from reading one of its fields."""
    no_field, reads = _NO_FIELD.search(report), _READ.findall(report)
    value = _VALUE.search(reads[-1]) if reads else None
    if not no_field or not value:
        return None

    keys = value[1].split(".")
    if no_field["field"] not in keys[1:]:
        return None

    parent = ".".join(keys[: keys.index(no_field["field"], 1)])
    state = "not set" if no_field["nil"].startswith("nil") else "not a map"
    return f"  values at {parent}: {state}, and the template reads {value[1]}"


def _hint_missing_function(report: str) -> str | None:
    """For an unknown function, name the Helm version that chartproof embeds: it may be too old."""
    if not re.search(r'function "\w+" not defined', report):
        return None
    return (
        f"  chartproof renders with Helm {helm_sdk.helm_version()}. For newer functions,"
        " upgrade chartproof"
    )


def _hint_missing_template(report: str, chart: Chart) -> str | None:
    """Suggest a similar name for an undefined template."""
    missing = missing_template(report)
    if not missing:
        return None

    defined = {name for text in chart.files.values() for name in DEFINE.findall(text)}
    near = nearest(missing, defined)
    return f"  did you mean {near!r}?" if near else None


def explain_not_utf8(chart: Chart, template: str, output_line: int) -> tuple[str, Place]:
    """Describe output that isn't UTF-8, and name the file that the template probably reads."""
    problem = f"line {output_line} of its output is not UTF-8, so Helm refuses it"
    source = chart.files.get(chart.stored(template), "")
    folder = chart.stored(template).rpartition("/templates/")[0]

    for name, content in chart.contents.items():
        relative_name = name.removeprefix(f"{folder}/")
        if relative_name in source and content.decode(errors="replace").encode() != content:
            line = source.partition(relative_name)[0].count("\n") + 1
            advice = f"convert {relative_name} to UTF-8, or encode it with b64enc"
            return f"{problem}; {advice}", Place(chart.locate(template), (line,))
    return f"{problem}; convert the text, or encode it with b64enc", Place(chart.locate(template))
