"""The pytest plugin fails for output that nobody approved, until an update stores that output."""

import os
from pathlib import Path

import pytest

from tests.support.project import SNAPSHOTS, approve, make_project, write

pytestmark = pytest.mark.usefixtures("project")


@pytest.fixture
def project(pytester: pytest.Pytester) -> Path:
    return make_project(pytester)


def test_case_without_snapshots_fails_until_an_update_writes_them(
    pytester: pytest.Pytester,
) -> None:
    result = pytester.runpytest("chart/ci/ha-values.yaml")
    result.assert_outcomes(failed=1)
    result.stdout.fnmatch_lines(
        [
            "*_ chart/ci/ha-values.yaml _*",
            "3 files to update in tests/chart/snapshots/ha",
            "no snapshot yet: web-service.yaml, from templates/service.yaml",
            "no snapshot yet: web-deployment.yaml, from templates/deployment.yaml",
            "no snapshot yet: notes.txt, from NOTES.txt",
            "If the chart is right, run: pytest chart/ci/ha-values.yaml --chartproof-update",
            "chartproof: 1 case, 1 failed, 0 snapshots unchanged",
            "FAILED chart/ci/ha-values.yaml::snapshot - Failed: 3 files to update*",
        ],
        consecutive=False,
    )
    assert not SNAPSHOTS.exists()
    result.stdout.no_fnmatch_line("*Traceback*")

    written = pytester.runpytest("--chartproof-update")
    written.assert_outcomes(passed=3)
    written.stdout.fnmatch_lines(["chartproof: 2 cases, * 4 written"])
    assert sorted(path.name for path in (SNAPSHOTS / "ha").iterdir()) == [
        "same-as-default.txt",
        "web-deployment.yaml",
    ]
    assert (SNAPSHOTS / "ha" / "web-deployment.yaml").read_text() == (
        "apiVersion: apps/v1\n"
        "kind: Deployment\n"
        "metadata:\n"
        "  name: release-name-web\n"
        "spec:\n"
        "  replicas: 3\n"
    )
    approved = pytester.runpytest()
    approved.assert_outcomes(passed=3)
    approved.stdout.fnmatch_lines(["chartproof: 2 cases, 6 snapshots unchanged"])


def test_changed_value_fails_with_its_path_and_old_and_new(pytester: pytest.Pytester) -> None:
    approve(pytester)
    write("chart/ci/ha-values.yaml", "replicas: 5")
    result = pytester.runpytest()
    result.assert_outcomes(passed=2, failed=1)
    result.stdout.fnmatch_lines(
        [
            "1 file to update in tests/chart/snapshots/ha",
            "changed: web-deployment.yaml, from templates/deployment.yaml",
            "  @ spec.replicas",
            "    metadata:",
            "      name: release-name-web",
            "    spec:",
            "  -   replicas: 3",
            "  +   replicas: 5",
            "  spec.replicas is from chart/templates/deployment.yaml:6, reads values at replicas",
            "If the chart is right, run: pytest chart/ci/ha-values.yaml --chartproof-update",
        ],
        consecutive=True,
    )


def test_change_of_several_cases_is_shown_by_the_first(pytester: pytest.Pytester) -> None:
    approve(pytester)
    template = Path("chart/templates/deployment.yaml")
    template.write_text(template.read_text().replace("apps/v1", "apps/v2"))
    result = pytester.runpytest("-rN")
    assert result.outlines.count("  + apiVersion: apps/v2") == 1
    assert "changed as in case default: web-deployment.yaml" in result.outlines


def test_update_writes_only_changed_snapshots(pytester: pytest.Pytester) -> None:
    approve(pytester)
    service = SNAPSHOTS / "default" / "web-service.yaml"
    long_ago = 1_000_000_000
    os.utime(service, (long_ago, long_ago))
    write("chart/ci/ha-values.yaml", "replicas: 5")
    coloured = pytester.runpytest("chart", "--color=yes")
    coloured.stdout.fnmatch_lines(["*\x1b[[]32m  +   replicas: 5\x1b[[]0m*"])
    result = pytester.runpytest("--chartproof-update")
    result.stdout.fnmatch_lines(["chartproof: 2 cases, 5 snapshots unchanged, 1 written"])
    assert service.stat().st_mtime == long_ago


def test_object_that_vanishes_fails_until_an_update_deletes_its_snapshot(
    pytester: pytest.Pytester,
) -> None:
    write("chart/values.yaml", "{replicas: 1, service: false}")
    write("chart/ci/ha-values.yaml", "{replicas: 3, service: true}")
    approve(pytester)
    write("chart/ci/ha-values.yaml", "{replicas: 3, service: false}")
    write(f"{SNAPSHOTS}/ha/README.md", "Why these values.")
    result = pytester.runpytest()
    result.assert_outcomes(passed=2, failed=1)
    result.stdout.fnmatch_lines(
        [
            "1 file to update in tests/chart/snapshots/ha",
            "no longer rendered: web-service.yaml",
            "If the chart is right, run: pytest chart/ci/ha-values.yaml --chartproof-update",
        ],
        consecutive=True,
    )
    unused = "unused snapshot: tests/chart/snapshots/ha/web-service.yaml"
    updated = pytester.runpytest("-n2", "--chartproof-update")
    updated.assert_outcomes(passed=3)
    updated.stdout.fnmatch_lines(
        [f"deleted {unused}", "chartproof: 2 cases, 4 snapshots unchanged"]
    )
    assert sorted(path.name for path in (SNAPSHOTS / "ha").iterdir()) == [
        "README.md",
        "same-as-default.txt",
        "web-deployment.yaml",
    ]


@pytest.mark.parametrize("link", ["tests/chart", SNAPSHOTS, f"{SNAPSHOTS}/default"])
def test_nothing_is_written_or_deleted_through_a_link(
    pytester: pytest.Pytester, link: Path | str
) -> None:
    write("elsewhere/kept.yaml", "")
    Path(link).parent.mkdir(parents=True, exist_ok=True)
    Path(link).symlink_to(Path("elsewhere").absolute())
    result = pytester.runpytest("--chartproof-update")
    result.stdout.fnmatch_lines([f"*{link}: expected a folder, found a link"])
    assert [file.name for file in Path("elsewhere").iterdir()] == ["kept.yaml"]


def test_snapshot_that_links_elsewhere_is_not_printed(pytester: pytest.Pytester) -> None:
    write("private", "swordfish")
    (SNAPSHOTS / "ha").mkdir(parents=True)
    (SNAPSHOTS / "ha/notes.txt").symlink_to(Path("private").absolute())
    result = pytester.runpytest()
    result.stdout.no_fnmatch_line("*swordfish*")
    result.stdout.fnmatch_lines(["*/ha/notes.txt: expected a snapshot, found a link*"])


def test_snapshots_of_a_deleted_case_fail_until_an_update(
    pytester: pytest.Pytester,
) -> None:
    approve(pytester)
    Path("chart/ci/ha-values.yaml").unlink()
    result = pytester.runpytest()
    result.assert_outcomes(passed=2, failed=1)
    result.stdout.fnmatch_lines(
        [
            "3 files to update in tests/chart/snapshots/ha",
            "If the chart is right, run: pytest chart/Chart.yaml::ha --chartproof-update",
            "FAILED chart/Chart.yaml::ha*",
        ]
    )
    pytester.runpytest("chart/Chart.yaml::ha", "--chartproof-update").assert_outcomes(passed=1)
    assert [folder.name for folder in SNAPSHOTS.iterdir()] == ["default"]


def test_updating_selected_cases_keeps_the_other_snapshots(pytester: pytest.Pytester) -> None:
    approve(pytester)
    before = sorted(SNAPSHOTS.rglob("*"))
    for args in (["-k", "not ha-values"], ["chart/ci/ha-values.yaml"]):
        result = pytester.runpytest(*args, "--chartproof-update")
        assert result.ret == pytest.ExitCode.OK
        result.stdout.fnmatch_lines(["chartproof: 1 case, 3 snapshots unchanged"])
        assert sorted(SNAPSHOTS.rglob("*")) == before


def test_folder_without_snapshots_is_not_a_deleted_case(pytester: pytest.Pytester) -> None:
    for template in ("deployment.yaml", "NOTES.txt"):
        Path("chart/templates", template).unlink()
    write("chart/ci/ha-values.yaml", "service: false")
    approve(pytester)
    assert [folder.name for folder in SNAPSHOTS.iterdir()] == ["default"]
    write(f"{SNAPSHOTS}/pictures/before.png", "")
    pytester.runpytest("chart").assert_outcomes(passed=2)


def test_broken_case_is_one_message_and_leaves_the_snapshots(pytester: pytest.Pytester) -> None:
    approve(pytester)
    before = sorted(SNAPSHOTS.rglob("*"))
    for file, text, message in (
        ("chart/templates/service.yaml", "{{ fail `no way` }}", "*no way*"),
        ("chart/templates/service.yaml", "a: b: c", "chart/templates/service.yaml:1: *"),
        ("chart/ci/ha-values.yaml", "replicas: [", "chart/ci/ha-values.yaml:1*"),
    ):
        write(file, text)
        result = pytester.runpytest("chart/ci/ha-values.yaml", "--chartproof-update")
        result.assert_outcomes(failed=1)
        result.stdout.fnmatch_lines(["*_ chart/ci/ha-values.yaml _*", message], consecutive=True)
        result.stdout.no_fnmatch_line("*exception*")
        result.stdout.no_fnmatch_line("*collect.py*")
    assert sorted(SNAPSHOTS.rglob("*")) == before


def test_unused_file_in_ci_is_named_in_the_summary(pytester: pytest.Pytester) -> None:
    Path("chart/ci/extra.yaml").write_text("replicas: 5")

    result = pytester.runpytest("--chartproof-update")

    assert result.ret == 0
    assert result.outlines.count("not tested, because no case uses them: chart/ci/extra.yaml") == 1
