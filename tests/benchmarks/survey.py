"""Lints public charts, each in its own process and with a time limit, and counts the findings."""

import json
import subprocess
import sys
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from statistics import median
from typing import Any

from chartproof import yamlio
from chartproof.chart.config.file import load_cases

DONE, TIMED_OUT, FAILED = "done", "out of time", "failed"
CHARTPROOF = (sys.executable, "-c", "from chartproof.cli.main import main; main()")


@dataclass(frozen=True)
class Outcome:
    """The result of linting one chart. `state` is FAILED if lint printed no JSON report."""

    chart: str
    version: str
    cases: int
    seconds: float
    state: str
    findings: Sequence[Mapping[str, Any]] = field(default=(), repr=False)
    said: str = ""

    def count(self, severity: str) -> int:
        """Count the findings of one severity."""
        return sum(finding["severity"] == severity for finding in self.findings)


def metadata(chart: Path) -> dict[str, Any]:
    """Read Chart.yaml."""
    fields = yamlio.load((chart / "Chart.yaml").read_text())
    return fields if isinstance(fields, dict) else {}


def survey(chart: Path, seconds: float, command: Sequence[str] = CHARTPROOF) -> Outcome:
    """Lint a chart in a process of its own."""
    about = metadata(chart)
    words = [*command, "lint", str(chart), "--output", "json"]
    begin = time.perf_counter()
    state, said, findings = DONE, "", []
    try:
        ended = subprocess.run(words, capture_output=True, text=True, timeout=seconds, check=False)
        said = ended.stderr
        findings = json.loads(ended.stdout)
    except subprocess.TimeoutExpired:
        state = TIMED_OUT
    except json.JSONDecodeError:
        state = FAILED
    return Outcome(
        str(about.get("name", chart.name)),
        str(about.get("version", "")),
        1 + len(load_cases(chart)),
        round(time.perf_counter() - begin, 2),
        state,
        findings,
        said,
    )


def figures(outcomes: Sequence[Outcome]) -> dict[str, Any]:
    """Return the total charts, cases and findings, and the median and longest time per chart."""
    times = [outcome.seconds for outcome in outcomes] or [0.0]
    return {
        "charts": len(outcomes),
        "cases": sum(outcome.cases for outcome in outcomes),
        "failed": [outcome.chart for outcome in outcomes if outcome.state == FAILED],
        "out_of_time": [outcome.chart for outcome in outcomes if outcome.state == TIMED_OUT],
        "median_s": round(median(times), 2),
        "longest_s": max(times),
        **{
            f"{severity}s": sum(outcome.count(severity) for outcome in outcomes)
            for severity in ("error", "warning", "note")
        },
    }
