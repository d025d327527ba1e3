"""Readable messages for Helm's template errors."""

import re

from chartproof.chart import helm_sdk
from chartproof.chart.chart import Chart
from chartproof.chart.template import DEFINE
from chartproof.errors import nearest
from chartproof.yamlio import quote

_PLACE = re.compile(r"(?P<file>[^\s:()]+/templates/[^\s:()]+):(?P<line>\d+)(?::(?P<column>\d+))?")
_READ = re.compile(r"at <(?P<expression>[^\n]*?)>:")
_NO_FIELD = re.compile(
    r"(?P<nil>nil pointer evaluating interface \{\}\.|can't evaluate field )(?P<field>\w+)"
)
_VALUE = re.compile(r"\.Values\.([\w.]+)")
_NO_TEMPLATE = re.compile(r'(?:no template|template) "(?P<name>[^"]+)" (?:associated|not defined)')
_PARSE_ERROR, _REFUSAL = "parse error at", "execution error at"


def missing_template(report: str) -> str | None:
    """Return the name of the undefined template, if that is the error."""
    asked = _NO_TEMPLATE.search(report)
    return asked["name"] if asked else None


def is_refusal(report: str) -> bool:
    """Return whether the chart itself stopped the render, by `fail` or `required`."""
    return report.startswith(_REFUSAL)


def place(report: str, chart: Chart) -> tuple[str, int | None]:
    """Return the file and line of an error, or ("", None) if it has no location."""
    *_, last = [None, *_PLACE.finditer(report)]
    return (str(chart.locate(last["file"])), int(last["line"])) if last else ("", None)


def explain(report: str, chart: Chart) -> str:
    """Format an error with its location, message, source line and hints."""
    places = list(_PLACE.finditer(report))
    if not places:
        return f"{chart.path}: {report.strip()}"
    fault, callers = places[-1], places[-2::-1]
    if report.startswith(_PARSE_ERROR):
        callers = []
    details = [
        quote(chart.files.get(fault["file"], ""), int(fault["line"])),
        _missing_value(report),
        _missing_template(report, chart),
        _missing_function(report),
        *(f"  called from {_show(caller, chart)}" for caller in callers),
    ]
    return "\n".join([f"{_show(fault, chart)}: {message(report)}", *filter(None, details)])


def _show(place: re.Match[str], chart: Chart) -> str:
    column = f":{place['column']}" if int(place["column"] or 0) else ""
    return f"{chart.locate(place['file'])}:{place['line']}{column}"


def message(report: str) -> str:
    """Return the error message without locations."""
    if report.startswith((_PARSE_ERROR, _REFUSAL)):
        return report.partition("): ")[2].strip()
    if asked := missing_template(report):
        return f"no template {asked!r} is defined"
    *_, last = re.split(r"at <[^\n]*?>:|" + _PLACE.pattern + ":", report)
    return re.sub(r"\s+", " ", last).strip()


def _missing_value(report: str) -> str | None:
    """Name the value that isn't a map, if a template read a field from it."""
    fault, reads = _NO_FIELD.search(report), _READ.findall(report)
    value = _VALUE.search(reads[-1]) if reads else None
    if not fault or not value:
        return None
    keys = value[1].split(".")
    if fault["field"] not in keys[1:]:
        return None
    parent = ".".join(keys[: keys.index(fault["field"], 1)])
    state = "not set" if fault["nil"].startswith("nil") else "not a map"
    return f"  values at {parent}: {state}, and the template reads {value[1]}"


def _missing_function(report: str) -> str | None:
    """For an unknown function, name the built-in Helm version, which may be too old."""
    if not re.search(r'function "\w+" not defined', report):
        return None
    return (
        f"  chartproof renders with Helm {helm_sdk.helm_version()}. For newer functions,"
        " upgrade helm-python-sdk"
    )


def _missing_template(report: str, chart: Chart) -> str | None:
    """Suggest a similar name for an undefined template."""
    asked = missing_template(report)
    if not asked:
        return None
    defined = {name for text in chart.files.values() for name in DEFINE.findall(text)}
    near = nearest(asked, defined)
    return f"  did you mean {near!r}?" if near else None


def explain_not_utf8(chart: Chart, template: str, output_line: int) -> str:
    """Describe output that isn't UTF-8, and name the file that the template probably reads."""
    problem = f"line {output_line} of its output is not UTF-8, so Helm refuses it"
    source = chart.files.get(chart.stored(template), "")
    folder = chart.stored(template).rpartition("/templates/")[0]
    for name, content in chart.contents.items():
        own_name = name.removeprefix(f"{folder}/")
        if own_name in source and content.decode(errors="replace").encode() != content:
            line = source.partition(own_name)[0].count("\n") + 1
            advice = f"convert {own_name} to UTF-8, or encode it with b64enc"
            return f"{chart.locate(template)}:{line}: {problem}; {advice}"
    return f"{chart.locate(template)}: {problem}; convert the text, or encode it with b64enc"
