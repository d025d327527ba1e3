"""Commands that check every case of a chart, with chartproof and with other tools."""

import json
import sys
from pathlib import Path

from tests.benchmarks.measure import Command
from tests.support.go_modules import HELM_UNITTEST
from tests.support.words import Words

CHARTPROOF = Path(sys.executable).with_name("chartproof")
AS_INSTALLED = {"PYTHONDONTWRITEBYTECODE": ""}
"""Allow cached bytecode, as after a pip install."""


def cases_in(project: Path) -> list[Path]:
    """List the values files of a project's cases."""
    return sorted((project / "chart" / "ci").iterdir())


def check(project: Path, *options: str) -> Command:
    """Return the command that compares the defaults and every case with their snapshots."""
    summary = f"chartproof: {len(cases_in(project)) + 1} cases"
    words: Words = [CHARTPROOF, "test", "chart", *options]
    return Command(words, project, summary, AS_INSTALLED)


def write_suites(project: Path) -> None:
    """Write a helm-unittest suite that, like chartproof, snapshots all manifests of every case.

    The suite is outside the chart, so that Helm doesn't load it as a chart file.
    """
    suite = {
        "suite": "cases",
        "release": {"name": "release-name", "namespace": "default"},
        "tests": [
            {"it": case.stem, "values": [str(case)], "asserts": [{"matchSnapshot": {}}]}
            for case in cases_in(project)
        ],
    }
    (project / "cases_test.yaml").write_text(json.dumps(suite))


def run_suites(project: Path, *options: str) -> Command:
    """Return the command that runs the suite from `write_suites`."""
    program = HELM_UNITTEST.optimized("./cmd/helm-unittest")
    words: Words = [program, *options, "-f", "../cases_test.yaml", "chart"]
    return Command(words, project, "Test Suites: 1 passed, 1 total")
