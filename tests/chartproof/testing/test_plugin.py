"""The pytest plugin, run in a project that uses it."""

import inspect
import shutil
from pathlib import Path

import pytest

from chartproof import plugin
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


@pytest.mark.parametrize("args", [[], ["tests"], ["-o", "testpaths="]], ids=str)
def test_chart_that_no_longer_exists_is_refused(pytester: pytest.Pytester, args: list[str]) -> None:
    Path("chart").rename("moved")

    result = pytester.runpytest(*args)

    assert result.ret == pytest.ExitCode.USAGE_ERROR
    result.stderr.fnmatch_lines(["*chartproof_charts: no chart in *chart, it has no Chart.yaml"])


@pytest.mark.parametrize("testpaths", ["", ".", "tests"])
@pytest.mark.parametrize("folder", [".helm", "build/chart", "tests/../moved"])
def test_chart_in_a_folder_that_pytest_skips_is_collected(
    pytester: pytest.Pytester, folder: str, testpaths: str
) -> None:
    Path("build").mkdir()
    Path("chart").rename(folder)
    options = ["-o", f"chartproof_charts={folder}", "-o", f"testpaths={testpaths}"]

    assert sum(node.endswith("::snapshot") for node in node_ids(pytester, *options)) == 2
    assert len(node_ids(pytester, *options, "--ignore", f"{folder}/ci/ha-values.yaml")) == 2


def test_chart_above_the_root_folder_is_collected(
    pytester: pytest.Pytester, monkeypatch: pytest.MonkeyPatch
) -> None:
    write("tests/pytest.ini", "[pytest]\nchartproof_charts = ../chart")
    monkeypatch.chdir("tests")

    assert sum(node.endswith("::snapshot") for node in node_ids(pytester)) == 2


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


def test_hooks_have_annotations_that_can_be_evaluated() -> None:
    """pluggy 1.6 evaluates them, so an undefined name would stop every run of pytest."""
    hooks = [hook for name, hook in vars(plugin).items() if name.startswith("pytest_")]
    assert [inspect.signature(hook) for hook in hooks]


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
