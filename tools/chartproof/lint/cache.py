"""The last lint result of each chart, valid while a digest of its inputs is unchanged."""

import json
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import asdict
from hashlib import sha256
from importlib.metadata import version
from pathlib import Path
from typing import Any

from chartproof.cache import cache_dir
from chartproof.chart.cases import Case
from chartproof.chart.chart import Chart
from chartproof.chart.findings import Finding, Severity
from chartproof.lint.extra_crds import read_crds
from chartproof.lint.generated import Reached
from chartproof.lint.options import DEFAULT_OPTIONS, LintOptions
from chartproof.lint.run import Report, lint_with_waivers
from chartproof.lint.unread_files import unchecked_environments
from chartproof.lint.waivers import Waived
from chartproof.workspace import SETTINGS_FILE

_LIBRARIES = ("helm-python-sdk", "pyyaml", "kubernetes-validate", "jsonschema-rs")


def results() -> Path | None:
    """Return the folder of cached results, or None if it can't be created."""
    with suppress(OSError, RuntimeError):
        return cache_dir() / "lint"
    return None


def cached_lint(
    chart: Chart,
    cases: Sequence[Case],
    options: LintOptions = DEFAULT_OPTIONS,
    *,
    is_whole: bool = True,
) -> Report:
    """Return the cached result, or lint the chart and cache that. Raises InputError."""
    folder = results()
    if folder is None or options.server is not None:  # a server's answers can change
        return lint_with_waivers(chart, cases, options, is_whole=is_whole)

    file = folder / _digest(chart.path.absolute())
    inputs = _digest_inputs(chart, cases)
    outside = read_crds(options.crds), [*unchecked_environments(chart)]
    key = _digest(inputs, options, is_whole, outside, _program_identity())
    with suppress(OSError, ValueError):  # a missing or partly written file is a miss
        cached_key, kept, waived, unchecked, reached = json.loads(file.read_bytes())
        if cached_key == key:
            return Report(
                [_load_finding(finding) for finding in kept],
                [Waived(_load_finding(finding), reason) for finding, reason in waived],
                tuple(unchecked),
                reached and Reached(*reached),
            )

    report = lint_with_waivers(chart, cases, options, is_whole=is_whole)
    if inputs == _digest_inputs(chart, cases):  # no file was edited in the meantime
        with suppress(OSError):
            folder.mkdir(exist_ok=True)
            file.write_text(json.dumps([key, *report], default=asdict))
    return report


def _digest_inputs(chart: Chart, cases: Sequence[Case]) -> str:
    files = [chart.path / SETTINGS_FILE, *(file for case in cases for file in case.files)]
    on_disk = [file.read_bytes() for file in files if file.is_file()]
    loaded = sorted(chart.contents.items()), [case.values for case in cases]
    # Some rules read the original files, which Helm normalizes when it loads the chart.
    originals = chart.source and (chart.source, chart.source.files.get("Chart.yaml"))
    return _digest(chart.path, cases, loaded, on_disk, originals)


def _program_identity() -> list[object]:
    """Return the versions of Python and the libraries, and chartproof's own source."""
    sources = sorted(Path(__file__).parents[1].rglob("*.py"))
    return [sys.version, *map(version, _LIBRARIES), *map(Path.read_bytes, sources)]


def _digest(*parts: object) -> str:
    return sha256(repr(parts).encode()).hexdigest()


def _load_finding(fields: dict[str, Any]) -> Finding:
    severity = Severity(fields.pop("severity"))
    cases = tuple(fields.pop("cases"))
    return Finding(**fields, severity=severity, cases=cases)
