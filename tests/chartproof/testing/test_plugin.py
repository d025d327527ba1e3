"""The pytest plugin, run in a project that uses it."""

import os
import shutil
from pathlib import Path

import pytest

from tests.support.project import SNAPSHOTS, approve, make_project, node_ids, write

pytestmark = pytest.mark.usefixtures("project")


@pytest.fixture
def project(pytester: pytest.Pytester) -> Path:
    return make_project(pytester)


# What is collected


def test_snapshots_are_not_searched_for_tests(pytester: pytest.Pytester) -> None:
    write(f"{SNAPSHOTS}/default/test_no_more.py", "def test_never(): assert False")
    pytester.runpytest("-k", "not snapshot").assert_outcomes(passed=1, deselected=2)


def test_cases_are_collected_with_other_tests(pytester: pytest.Pytester) -> None:
    assert node_ids(pytester) == [
        "tests/test_plain.py::test_plain",
        "chart/ci/default-values.yaml::snapshot",
        "chart/ci/ha-values.yaml::snapshot",
    ]


@pytest.mark.parametrize(
    ("args", "cases"),
    [
        (["chart"], ["default", "ha"]),
        (["chart/ci"], ["default", "ha"]),
        (["chart/ci/ha-values.yaml"], ["ha"]),
        (["chart/ci/ha-values.yaml::snapshot"], ["ha"]),
        (["--ignore", "chart/ci/ha-values.yaml"], ["default"]),
    ],
    ids=" ".join,
)
def test_cases_are_selected_by_pytest_options(
    pytester: pytest.Pytester, args: list[str], cases: list[str]
) -> None:
    collected = [node for node in node_ids(pytester, *args) if node.startswith("chart")]
    assert collected == [f"chart/ci/{case}-values.yaml::snapshot" for case in cases]


def test_cases_are_not_collected_for_unrelated_paths(pytester: pytest.Pytester) -> None:
    assert node_ids(pytester, "tests") == ["tests/test_plain.py::test_plain"]


def test_chart_below_the_test_folder_is_collected_once(pytester: pytest.Pytester) -> None:
    Path("chart").rename("tests/chart")
    ini = Path("tox.ini").read_text().replace("charts = chart", "charts = tests/chart")
    Path("tox.ini").write_text(ini)
    assert node_ids(pytester) == [
        "tests/chart/ci/default-values.yaml::snapshot",
        "tests/chart/ci/ha-values.yaml::snapshot",
        "tests/test_plain.py::test_plain",
    ]


def test_values_files_of_unconfigured_charts_are_not_collected(pytester: pytest.Pytester) -> None:
    write("other/ci/default-values.yaml", "")
    assert node_ids(pytester, "other") == []


def test_collecting_renders_nothing_and_does_not_load_helm(pytester: pytest.Pytester) -> None:
    write("chart/templates/service.yaml", "{{ fail `rendered` }}")
    write(
        "conftest.py",
        """
import sys

def pytest_terminal_summary(terminalreporter):
    terminalreporter.line(f"helm loaded: {'helm_python' in sys.modules}")
""",
    )
    result = pytester.runpytest_subprocess("--collect-only", "-q")
    result.stdout.fnmatch_lines(["chart/ci/ha-values.yaml::snapshot", "helm loaded: False"])


# Failures and updates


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


# Settings and fixtures


def test_snapshot_folder_is_configurable(pytester: pytest.Pytester) -> None:
    write("chartproof.yaml", "snapshots: {folder: 'approved/{chart}'}")
    approve(pytester)
    assert Path("approved/chart/ha/web-deployment.yaml").is_file()


def test_chart_without_a_chart_yaml_is_a_usage_error(pytester: pytest.Pytester) -> None:
    Path("chart/Chart.yaml").unlink()
    result = pytester.runpytest()
    assert result.ret == pytest.ExitCode.USAGE_ERROR
    result.stderr.fnmatch_lines(["ERROR: chartproof_charts: no chart in */chart, *Chart.yaml"])


def test_chart_without_cases_is_tested_with_its_defaults(pytester: pytest.Pytester) -> None:
    shutil.rmtree("chart/ci")
    assert node_ids(pytester, "chart") == ["chart/Chart.yaml::default"]


def test_charts_with_the_same_folder_name_get_a_folder_each(pytester: pytest.Pytester) -> None:
    shutil.copytree("chart", "more/chart")
    ini = Path("tox.ini").read_text().replace("charts = chart", "charts = chart more/chart")
    Path("tox.ini").write_text(ini)
    pytester.runpytest("--chartproof-update").assert_outcomes(passed=5)
    assert Path("tests/more/chart/snapshots/ha/web-deployment.yaml").is_file()


def test_fixtures_give_the_chart_and_what_it_renders(pytester: pytest.Pytester) -> None:
    write(
        "tests/test_own.py",
        """
def test_default(chart, release):
    assert chart.name == "shop"
    assert release.get("Deployment", "web").body["spec"]["replicas"] == 1

def test_values(render):
    assert render({"replicas": 7}).get("Deployment", "web").body["spec"]["replicas"] == 7

def test_miss(release):
    release.get("Deployment", "wbe")
""",
    )
    result = pytester.runpytest("tests/test_own.py")
    result.assert_outcomes(passed=2, failed=1)
    result.stdout.fnmatch_lines(["*did you mean Deployment/web?*"])


def test_module_can_override_the_chart_fixture(pytester: pytest.Pytester) -> None:
    write("more/Chart.yaml", "{apiVersion: v2, name: more, version: 1.0.0}")
    write(
        "tests/test_own.py",
        """
from pathlib import Path
import pytest
from chartproof.chart.chart import Chart

@pytest.fixture(scope="module")
def chart():
    return Chart.load(Path("more"))

def test_it(release):
    assert release.manifests == ()
""",
    )
    pytester.runpytest("tests").assert_outcomes(passed=2)


def test_chart_fixture_of_the_wrong_type_is_reported_in_one_line(
    pytester: pytest.Pytester,
) -> None:
    write(
        "tests/test_own.py",
        """
import pytest

@pytest.fixture
def chart():
    return "chart"

def test_it(release):
    pass
""",
    )
    result = pytester.runpytest("tests/test_own.py")
    result.assert_outcomes(errors=1)
    line = "the fixture `chart` must return a chartproof.Chart, found str"
    result.stdout.fnmatch_lines(["*ERROR at setup of test_it*", line], consecutive=True)


def test_plugin_without_a_configured_chart_fails_only_tests_that_need_one(
    pytester: pytest.Pytester,
) -> None:
    Path("tox.ini").write_text(
        "[pytest]\naddopts = -p no:hypothesispytest -p no:faulthandler\nfilterwarnings = error"
    )
    write("tests/test_plain.py", "def test_plain(): pass\ndef test_chart(chart): pass")
    result = pytester.runpytest()
    result.assert_outcomes(passed=1, errors=1)
    result.stdout.fnmatch_lines(["the fixture `chart` needs one chart in chartproof_charts*"])
