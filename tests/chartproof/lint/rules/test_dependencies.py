"""Subchart versions in Chart.yaml, Chart.lock and charts/."""

from pathlib import Path

import pytest

from chartproof.lint.findings import Finding, Severity
from tests.support.findings import found
from tests.support.inline import CHART_YAML, found_with, write_chart

RULE = "dependency-fits-its-version"


def test_subchart_with_wrong_version_is_reported() -> None:
    dropped, other = found("dependency-fits-its-version", "dependency-fits-its-version/bad")
    assert (dropped.line, dropped.severity) == (7, Severity.ERROR)
    assert dropped.message == (
        "charts/store is 2.0.0, but Chart.yaml requires 1.x.x: Helm drops its alias database"
    )
    assert (other.line, other.severity) == (10, Severity.WARNING)
    assert other.message == "charts/queue is 2.0.0, but Chart.yaml requires ~1.4.0"


def check_dependency(
    folder: Path, requirement: str, installed: str | None = "1.2.0"
) -> list[Finding]:
    """Check a chart that requires db, and has the `installed` version in charts/."""
    files = {"Chart.yaml": f"{CHART_YAML}dependencies: [{{name: db, {requirement}}}]\n"}
    if installed:
        files["charts/db/Chart.yaml"] = f"apiVersion: v2\nname: db\nversion: {installed}\n"
    return found_with(RULE, write_chart(folder, files))


def test_missing_dependency_has_no_version_mismatch(tmp_path: Path) -> None:
    assert check_dependency(tmp_path, "alias: store, version: 2.x", installed=None) == []


@pytest.mark.parametrize(
    ("version", "required"),
    [("", "no version"), ("version: newest", "newest"), ("version: 2.x", "2.x")],
    ids=["none", "unreadable", "another"],
)
def test_version_mismatch_with_alias_is_an_error(
    tmp_path: Path, version: str, required: str
) -> None:
    (finding,) = check_dependency(tmp_path, f"alias: store, {version}")
    assert finding.severity is Severity.ERROR
    assert finding.message == (
        f"charts/db is 1.2.0, but Chart.yaml requires {required}: Helm drops its alias store"
    )


@pytest.mark.parametrize("version", ["", "version: newest", "version: 1.x"])
def test_missing_invalid_or_matching_version_without_alias_is_accepted(
    tmp_path: Path, version: str
) -> None:
    assert check_dependency(tmp_path, version) == []


@pytest.mark.parametrize(
    ("name", "version", "count"), [("db", "1.2.0", 0), ("db", "2.0.0", 1), ("web", "1.2.0", 1)]
)
def test_outdated_lock_file_is_a_warning(
    tmp_path: Path, name: str, version: str, count: int
) -> None:
    files = {
        "Chart.yaml": CHART_YAML + "dependencies: [{name: db, version: 1.x}]",
        "Chart.lock": f"dependencies: [{{name: {name}, version: {version}}}]",
    }
    findings = found_with("dependency-fits-its-version", write_chart(tmp_path, files))
    assert [finding.severity for finding in findings] == [Severity.WARNING] * count
