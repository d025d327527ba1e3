"""What chartproof and other linters say about a chart, and about its fix."""

import json
import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from chartproof.errors import ChartproofError
from chartproof.shell import run
from tests.benchmarks.survey import DONE, survey
from tests.support.go_modules import KUBE_LINTER
from tests.support.tools import HELM4, KUBECONFORM, kubernetes_schemas

TIMEOUT_SECONDS = 600
KUBERNETES = "1.34.0"
_LINE_NUMBER = re.compile(r"(:|line )\d+")
_QUOTED_LINE_NUMBER = re.compile(r"^ *\d+ \|", re.MULTILINE)
_RANDOM_ENDING = re.compile(r"(?<=-test-)[a-z0-9]{5}\b")
"""Jenkins's test pod has another name in each render."""


@dataclass(frozen=True, order=True)
class Alarm:
    """An error or a warning. Its text has no folder or line number, which a fix would change."""

    severity: str
    text: str

    @classmethod
    def about(cls, chart: Path, severity: str, text: str) -> Alarm:
        """Create an alarm from a linter's message, without the chart's path and line numbers."""
        text = _RANDOM_ENDING.sub("", text.replace(str(chart), ""))
        text = _QUOTED_LINE_NUMBER.sub("N |", text)
        return cls(severity, _LINE_NUMBER.sub(r"\1N", text))


def helm_alarms(chart: Path) -> set[Alarm]:
    """Run `helm lint` on each case, as `ct lint` would."""
    alarms = set()
    for values in _cases(chart):
        output = run([HELM4.path(), "lint", chart, *values], check=False).stdout
        for severity, text in re.findall(r"^\[(ERROR|WARNING)\] (.*)", output, re.M):
            alarms.add(Alarm.about(chart, severity.lower(), text))
    return alarms


def kubeconform_alarms(chart: Path) -> set[Alarm]:
    """Run `kubeconform -strict` on each case. It has no schemas for custom resources."""
    folder = "{{ .NormalizedKubernetesVersion }}-local{{ .StrictSuffix }}"
    schemas = kubernetes_schemas() / folder / "{{ .ResourceKind }}{{ .KindSuffix }}.json"
    command = [
        str(KUBECONFORM.path()),
        *("-strict", "-ignore-missing-schemas", "-summary", "-output=json"),
        *(f"-kubernetes-version={KUBERNETES}", f"-schema-location={schemas}"),
    ]

    # It checks each object alone, so one run for all cases saves loading the schemas again.
    report = json.loads(run(command, input="".join(_render_cases(chart)), check=False).stdout)
    assert report["summary"]["valid"], f"kubeconform has checked nothing in {chart}"
    texts = ("{kind}/{name}: {msg}".format(**it) for it in report["resources"])
    return {Alarm.about(chart, "error", text) for text in texts}


def kube_linter_alarms(chart: Path) -> set[Alarm]:
    """Run kube-linter on each case, with all of its checks and not only the default ones."""
    program = KUBE_LINTER.optimized("./cmd/kube-linter")
    command = [str(program), "lint", "--add-all-built-in", "--format=json", "-"]

    alarms = set()
    for manifests in _render_cases(chart):
        report = json.loads(run(command, input=manifests, check=False).stdout)
        for it in report["Reports"] or ():
            name = "{GroupVersionKind[Kind]}/{Name}".format(**it["Object"]["K8sObject"])
            text = f"{it['Check']}: {name}: {it['Diagnostic']['Message']}"
            alarms.add(Alarm.about(chart, "error", text))
    return alarms


def _cases(chart: Path) -> list[list[str]]:
    """Return Helm's options for the cases that chartproof reads: the defaults and values files."""
    files = sorted([*chart.glob("ci/*.yaml"), *chart.glob("values-*.yaml")])
    return [[], *([f"--values={file}"] for file in files)]


@cache
def _render_cases(chart: Path) -> list[str]:
    """Return the manifests of each case that renders. `helm lint` reports the other cases."""
    command = [str(HELM4.path()), "template", str(chart), f"--kube-version={KUBERNETES}"]
    outputs = (run([*command, *values], check=False).stdout for values in _cases(chart))
    return list(filter(None, outputs))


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
