"""The baseline: known findings that don't fail a run."""

import os
import re
from collections import Counter
from collections.abc import Iterable, Sequence
from pathlib import Path
from typing import NamedTuple

from chartproof import yamlio
from chartproof.chart.case_generation.changes import is_generated
from chartproof.chart.config.file import DEFAULTS, NO_VALUES
from chartproof.chart.config.near_misses import find_near_misses, refusal
from chartproof.chart.config.node import Node
from chartproof.errors import ProblemKind
from chartproof.files import MAX_MIB, write
from chartproof.lint.findings import Finding, Severity, without_notes
from chartproof.workspace import Workspace

BASELINE_FILE = "chartproof-baseline.yaml"
_HEADER = "# Known findings, by chart. Written by: chartproof lint --update-baseline\n"
_GENERATED = "generated"
_LOCATION = re.compile(r"\S+/(?P<name>[^/\s:]+):\d+(?::\d+)?")
"""A path and line in a message from Helm. A baseline entry keeps only the file's name."""
_VOLATILE = re.compile(r"\b[0-9a-f]*\d[0-9a-f]*\b")
"""Line numbers, versions and checksums, which a baseline entry replaces with `N`."""


class Entry(NamedTuple):
    """Identifies a finding, without the line numbers and versions that change between commits."""

    rule: str
    file: str
    object: str
    field: str
    message: str
    scope: str
    """Which cases have the finding.

    `defaults` if the default values have it, and empty if only other written cases do. For a
    generated case it is `generated`, or the case's `--set` options if the YAML is invalid.
    """


class Baseline:
    """The baseline in a repository's `root`. Raises InputError if the file is invalid."""

    def __init__(self, root: Path) -> None:
        self._root = root
        self.file = Path(os.path.relpath(root / BASELINE_FILE))
        for near_miss in find_near_misses(self.file):
            raise refusal(near_miss, BASELINE_FILE)

        exists = Workspace(root).find(self.file)
        charts = Node.read(self.file, MAX_MIB).entries() if exists else {}
        self._entries = {
            chart: [_read_entry(item) for item in node.items()] for chart, node in charts.items()
        }

    def split(
        self, chart: Path, findings: Iterable[Finding]
    ) -> tuple[list[Finding], list[Finding]]:
        """Return a chart's new findings and its known ones. An entry covers one finding."""
        unmatched = Counter(self._entries.get(self._relative_path(chart), ()))
        new: list[Finding] = []
        known: list[Finding] = []
        for finding in findings:
            entry = self._to_entry(finding)
            # An entry for the defaults also covers the same finding in any other case. An entry for
            # another case doesn't cover the defaults.
            match = entry if unmatched[entry] else entry._replace(scope=DEFAULTS)
            if finding.severity is not Severity.NOTE and unmatched[match]:
                unmatched[match] -= 1
                known.append(finding)
            else:
                new.append(finding)
        return new, known

    def count(self, chart: Path) -> int:
        """Return the number of a chart's entries."""
        return len(self._entries.get(self._relative_path(chart), ()))

    def record(self, chart: Path, findings: Sequence[Finding]) -> None:
        """Replace a chart's entries with the errors and warnings among `findings`."""
        entries = map(self._to_entry, without_notes(findings))
        self._entries[self._relative_path(chart)] = sorted(entries)

    def save(self) -> None:
        """Write the baseline, leaving out deleted charts. Delete the file if it has no entries."""
        body = {
            chart: [_non_empty_fields(entry) for entry in entries]
            for chart, entries in sorted(self._entries.items())
            if entries and (self._root / chart).exists()
        }
        if body:
            write(self.file, (_HEADER + yamlio.dump(body, wraps=False)).encode())
        else:
            self.file.unlink(missing_ok=True)

    def _relative_path(self, path: Path) -> str:
        return Path(os.path.relpath(path.resolve(), self._root)).as_posix()

    def _to_entry(self, finding: Finding) -> Entry:
        file = self._relative_path(Path(finding.template)) if finding.template else ""
        message = _LOCATION.sub(r"\g<name>", finding.message.partition("\n")[0])
        subject, field, message = (
            _VOLATILE.sub("N", text) for text in (finding.object, finding.field, message)
        )
        return Entry(finding.rule, file, subject, field, message, _scope(finding))


def _scope(finding: Finding) -> str:
    if DEFAULTS in finding.cases or NO_VALUES in finding.cases:
        return DEFAULTS
    if not any(map(is_generated, finding.cases)):
        return ""

    # Findings about invalid YAML in one file have much the same message, so only the case's name,
    # which lists its `--set` options, tells them apart.
    return finding.cases[0] if finding.kind is ProblemKind.INVALID_YAML else _GENERATED


def _non_empty_fields(entry: Entry) -> dict[str, str]:
    return {name: value for name, value in entry._asdict().items() if value}


def _read_entry(node: Node) -> Entry:
    fields = node.fields(Entry._fields)
    return Entry(*(fields[name].string() if name in fields else "" for name in Entry._fields))
