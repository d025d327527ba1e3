"""The result of a conversion, and the chart's verdict on it."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Any

from chartproof import Chart, render
from chartproof.errors import ChartproofError


@dataclass
class Report:
    """A converted document, with findings of one line each. Findings hold no secrets."""

    document: dict[str, Any]
    notes: list[str] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)
    """What the user must fix or decide before the document can be used."""
    summary: str = ""


def find_chart_errors(chart: Chart, values: dict[str, Any]) -> list[str]:
    """Render the chart with `values`, and return its errors, one per line."""
    try:
        render(chart, values)
    except ChartproofError as error:
        # Schema errors quote the value, which may be a credential.
        text = re.sub(r"""['"].*['"] (?=does not match)""", "", str(error))
        return re.findall(r"(?m)^\s*- (.*)", text) or text.splitlines()
    return []
