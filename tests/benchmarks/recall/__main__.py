"""`make bench NAME=recall CLONES=FOLDER`: which real bugs does lint find, and what does it cost?

FOLDER has a full clone of each repository in fixes.csv, as OWNER/NAME. Nothing is fetched.

For each fix, this prints the errors and warnings that the fix removes, and what `diff` says if it
is reverted. For each chart in charts.csv, it prints the errors. Read them: the counts in the last
line, which is JSON, can't tell whether an alarm is about the bug, or whether an error is true.
"""

import argparse
import json
import resource
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from tests.benchmarks.recall.corpus import SEEN, UNSEEN, read_charts, read_fixes
from tests.benchmarks.recall.linters import (
    TIMEOUT_SECONDS,
    chartproof_alarms,
    diff_answer,
    helm_alarms,
    kube_linter_alarms,
    kubeconform_alarms,
    removed_alarms,
)
from tests.benchmarks.survey import CHARTPROOF, Outcome, figures, survey

CHARTS = "charts"
PARTS = (SEEN, UNSEEN, CHARTS)

Commands = Mapping[str, Sequence[str]]


def main() -> None:
    """Measure each part, and print all figures as JSON in the last line."""
    arguments = _parse_arguments()
    commands: dict[str, Sequence[str]] = {"chartproof": CHARTPROOF}
    if arguments.other:
        commands["other"] = [arguments.other]

    results = {}
    for part in arguments.only or PARTS:
        with TemporaryDirectory() as folder:
            if part == CHARTS:
                results[part] = measure_charts(commands, arguments.clones, Path(folder))
            else:
                results[part] = measure_fixes(part, commands, arguments.clones, Path(folder))

    print(json.dumps(results))


def measure_fixes(group: str, commands: Commands, clones: Path, folder: Path) -> dict[str, Any]:
    """Count the fixes in `group` by the worst alarm that each removes, and by diff's answer."""
    linters = {name: partial(chartproof_alarms, command) for name, command in commands.items()}
    linters["helm"] = partial(helm_alarms)
    linters["kubeconform"] = partial(kubeconform_alarms)
    linters["kube-linter"] = partial(kube_linter_alarms)

    counts: dict[str, Counter[str]] = defaultdict(Counter)
    for fix in read_fixes():
        if fix.group != group:
            continue

        print(f"{fix.repository} {fix.commit} {fix.chart}: {fix.bug}", flush=True)
        broken, fixed = fix.unpack_both(clones, folder / fix.commit)

        for name, lint in linters.items():
            removed = removed_alarms(lint, broken, fixed)
            counts[f"{name} lint"][removed[0].severity if removed else "nothing"] += 1
            for alarm in removed:
                print(f"  {name} lint: {alarm.severity}: {alarm.text}")

        for name, command in commands.items():
            answer = diff_answer(command, fixed, broken)
            counts[f"{name} diff"][answer] += 1
            print(f"  {name} diff: {answer}")

    return counts


def measure_charts(commands: Commands, clones: Path, folder: Path) -> dict[str, Any]:
    """Lint each chart with each command in turn, and sum up findings and CPU time."""
    outcomes: dict[str, list[Outcome]] = {name: [] for name in commands}
    cpu_seconds = dict.fromkeys(commands, 0.0)

    for number, source in enumerate(read_charts()):
        print(f"{source.repository} {source.chart}", flush=True)
        chart = source.unpack(clones, folder / str(number))

        for name, command in commands.items():
            start = _children_cpu_seconds()
            outcome = survey(chart, TIMEOUT_SECONDS, command)
            seconds = _children_cpu_seconds() - start

            outcomes[name].append(outcome)
            cpu_seconds[name] += seconds

            print(f"  {name}: {outcome.state} in {seconds:.1f} CPU seconds")
            for finding in outcome.findings:
                if finding["severity"] == "error":
                    print("    {rule}: {object} {field}: {message} {cases}".format(**finding))

    return {
        name: {**figures(outcomes[name]), "cpu_s": round(cpu_seconds[name], 1)} for name in commands
    }


def _children_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("clones", type=Path, metavar="FOLDER")
    parser.add_argument("--other", metavar="PROGRAM", help="another chartproof to compare with")
    parser.add_argument("--only", action="append", choices=PARTS, help="may be repeated")
    arguments = parser.parse_args()

    for repository in sorted({fix.repository for fix in read_fixes()}):
        clone = arguments.clones / repository
        if not clone.is_dir():
            parser.error(f"{clone} is missing: git clone https://github.com/{repository} {clone}")

    return arguments


if __name__ == "__main__":
    main()
