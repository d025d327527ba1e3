"""What `helm lint` and chartproof say about a chart, and about its fix."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from chartproof.errors import ChartproofError
from chartproof.shell import run
from tests.benchmarks.survey import DONE, survey
from tests.support.tools import HELM4

TIMEOUT_SECONDS = 600
_LINE_NUMBER = re.compile(r"(:|line )\d+")


@dataclass(frozen=True, order=True)
class Alarm:
    """An error or a warning. Its text has no folder or line number, which a fix would change."""

    severity: str
    text: str

    @classmethod
    def about(cls, chart: Path, severity: str, text: str) -> Alarm:
        """Create an alarm from a linter's message, without the chart's path and line numbers."""
        return cls(severity, _LINE_NUMBER.sub(r"\1N", text.replace(str(chart), "")))


def helm_alarms(chart: Path) -> set[Alarm]:
    """Run `helm lint` with the defaults and with each file in ci/, as `ct lint` would."""
    cases = [[], *([f"--values={file}"] for file in sorted(chart.glob("ci/*.yaml")))]

    alarms = set()
    for values in cases:
        output = run([HELM4.path(), "lint", chart, *values], check=False).stdout
        for severity, text in re.findall(r"^\[(ERROR|WARNING)\] (.*)", output, re.M):
            alarms.add(Alarm.about(chart, severity.lower(), text))
    return alarms


def chartproof_alarms(command: Sequence[str], chart: Path) -> set[Alarm]:
    """Run `chartproof lint`. Raises ChartproofError if it gives no report."""
    outcome = survey(chart, TIMEOUT_SECONDS, command)
    if outcome.state != DONE:
        raise ChartproofError(f"{chart}: lint {outcome.state}: {outcome.said}")

    return {
        Alarm.about(chart, it["severity"], "{rule}: {object} {field}: {message}".format(**it))
        for it in outcome.findings
        if it["severity"] != "note"
    }


def removed_alarms(lint: Callable[[Path], set[Alarm]], broken: Path, fixed: Path) -> list[Alarm]:
    """Return the alarms that a fix removes, errors first."""
    alarms = lint(broken)
    if not alarms:
        return []

    return sorted(alarms - lint(fixed))


def diff_answer(command: Sequence[str], old: Path, new: Path) -> str:
    """Classify the report of `chartproof diff`.

    "changed": it shows a change in the manifests. "unreached": it lists edits that no case reaches.
    "named": it lists edits without effect. "unchanged": it reports nothing but routine changes.
    """
    report = json.loads(run([*command, "diff", old, new, "--output", "json"]).stdout)

    if any(not change["isRoutine"] for change in report["changes"]):
        return "changed"
    if report.get("unreached"):
        return "unreached"
    if report.get("withoutEffect"):
        return "named"
    return "unchanged"
