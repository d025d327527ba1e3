"""The cases of chartproof.yaml under the pytest plugin."""

import subprocess
from pathlib import Path

import pytest

from chartproof.errors import VALUES_FOLDER_HINT
from tests.support.command_line import CHARTPROOF, runner
from tests.support.project import SNAPSHOTS, node_ids, write

SECRET = """\
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-login
stringData:
  user: {{ .Values.user }}
  password: {{ .Values.password | default (randAlphaNum 12) }}
{{- if eq .Values.user "nobody" }}{{ fail "user: nobody cannot log in" }}{{ end }}
"""
TIMES = """\
now: {{ now }}
epoch: {{ now | unixEpoch }}
date: {{ now | date "15:04 MST" }}
Tokyo: {{ dateInZone "15:04" now "Asia/Tokyo" }}
evening: {{ now | dateModify "11h30m" | htmlDate }}
number: {{ date "15:04" 0 }} {{ htmlDate 0 }}
tpl: {{ tpl `{{ date "15:04" now }}` . }}
"""


@pytest.fixture(autouse=True)
def project(pytester: pytest.Pytester) -> Path:
    """Make a project whose chart generates a random password, except in its ci/ case `given`."""
    pytester.makeini(
        """
        [pytest]
        addopts = --strict-config -p no:hypothesispytest -p no:faulthandler
        filterwarnings = error
        testpaths = tests
        chartproof_charts = chart
        """
    )
    Path("tests").mkdir()
    write("chart/Chart.yaml", "{apiVersion: v2, name: shop, version: 1.0.0}")
    write("chart/values.yaml", "{user: admin, password: ''}")
    write("chart/templates/secret.yaml", SECRET)
    write("chart/ci/given-values.yaml", "password: known")
    return pytester.path


def cases(text: str) -> None:
    """Write chartproof.yaml."""
    write("chart/chartproof.yaml", text)


MATRIX = """
cases:
  given: {matrix: {upgrade: [false, true]}}
  other: {values: {password: other}}
"""


def test_cases_are_collected_from_the_file_that_defines_them(
    pytester: pytest.Pytester,
) -> None:
    cases(MATRIX)
    assert node_ids(pytester) == [
        "chart/ci/given-values.yaml::given-install",
        "chart/ci/given-values.yaml::given-upgrade",
        "chart/chartproof.yaml::other",
        "chart/Chart.yaml::default",
    ]
    assert node_ids(pytester, "chart/chartproof.yaml") == ["chart/chartproof.yaml::other"]
    assert node_ids(pytester, "chart/ci/given-values.yaml::given-upgrade") == [
        "chart/ci/given-values.yaml::given-upgrade"
    ]


def test_environment_is_tested_and_defaults_that_do_not_render_are_skipped(
    pytester: pytest.Pytester,
) -> None:
    write("chart/values.yaml", "user: nobody")
    write("chart/ci/given-values.yaml", "{user: anna, password: known}")
    write("chart/values-prod.yaml", "{user: berta, password: known}")
    result = pytester.runpytest("--chartproof-update")
    result.assert_outcomes(passed=2, skipped=1)
    result.stdout.fnmatch_lines(["skipped: the defaults of chart don't render: *cannot log in*"])
    result.stdout.fnmatch_lines(["masked the values of Secrets in the environments: prod"])
    assert "user: '<masked>'" in (SNAPSHOTS / "prod/login-secret.yaml").read_text()
    assert "user: anna" in (SNAPSHOTS / "given/login-secret.yaml").read_text()


def test_chart_needs_no_ci_folder(pytester: pytest.Pytester) -> None:
    Path("chart/ci/given-values.yaml").unlink()
    Path("chart/ci").rmdir()
    cases("cases: {one: {values: {password: known}}}")
    pytester.runpytest("--chartproof-update").assert_outcomes(passed=2)
    cases("cases: {two: {values: {password: known}}}")
    result = pytester.runpytest()
    result.assert_outcomes(passed=1, failed=2)
    result.stdout.fnmatch_lines(["1 file to update in tests/chart/snapshots/one"])


def test_config_mistake_is_reported_in_one_message(pytester: pytest.Pytester) -> None:
    cases("cases: {given: {upgraed: true}}")
    result = pytester.runpytest()
    assert result.ret == pytest.ExitCode.INTERRUPTED
    result.stdout.fnmatch_lines(
        ["*chart/chartproof.yaml:1: cases.given.upgraed: unknown key, did you mean upgrade?"]
    )
    result.stdout.no_fnmatch_line("*Traceback*")


def test_random_output_is_not_stored_and_a_mask_is_suggested(pytester: pytest.Pytester) -> None:
    cases("cases: {random: {values: {}}}")
    for update in ([], ["--chartproof-update"]):
        result = pytester.runpytest("chart/chartproof.yaml", *update)
        result.assert_outcomes(failed=1)
        result.stdout.fnmatch_lines(
            [
                "random output: two renders of this case differ. *",
                "case, or add these masks to chart/chartproof.yaml:",
                "masks:",
                "- object: Secret/login",
                "  paths: [[]/stringData/password[]]",
            ],
            consecutive=True,
        )
    assert not SNAPSHOTS.exists()


def test_mask_leaves_a_value_out_of_the_snapshot(pytester: pytest.Pytester) -> None:
    mask = "masks: [{object: Secret/login, paths: [/stringData/password]}]\n"
    cases(f"{mask}cases: {{random: {{values: {{}}}}}}")
    pytester.runpytest("--chartproof-update").assert_outcomes(passed=3)
    assert "  password: '<masked>'\n" in (SNAPSHOTS / "default/login-secret.yaml").read_text()
    pytester.runpytest().assert_outcomes(passed=3)


def test_mask_that_matches_nothing_fails_a_run_of_all_cases(pytester: pytest.Pytester) -> None:
    cases("masks: [{object: Secret/login, paths: [/data/password]}]")
    for update in ([], ["--chartproof-update"]):
        result = pytester.runpytest(*update)
        result.stdout.fnmatch_lines(["*/data/password of Secret/login matches nothing*"])
    assert not SNAPSHOTS.exists()

    pytester.runpytest("chart/ci", "--chartproof-update").assert_outcomes(passed=1)


def test_case_that_fails_as_expected_has_no_snapshots(pytester: pytest.Pytester) -> None:
    cases("cases: {nobody: {values: {user: nobody}, expectFailure: cannot log in}}")
    pytester.runpytest("chart/chartproof.yaml", "--chartproof-update").assert_outcomes(passed=1)
    assert not SNAPSHOTS.exists()
    write(f"{SNAPSHOTS}/nobody/login-secret.yaml", "kind: Secret")
    result = pytester.runpytest("chart/chartproof.yaml")
    result.assert_outcomes(failed=1)
    result.stdout.fnmatch_lines(
        [
            "*_ chart/chartproof.yaml::nobody _*",
            "1 file to update in tests/chart/snapshots/nobody",
            "no longer rendered: login-secret.yaml",
            "If the chart is right, run: pytest chart/chartproof.yaml::nobody --chartproof-update",
        ],
        consecutive=True,
    )
    pytester.runpytest("chart/chartproof.yaml", "--chartproof-update").assert_outcomes(passed=1)
    assert not (SNAPSHOTS / "nobody").exists()


def test_case_that_does_not_fail_as_expected_fails(pytester: pytest.Pytester) -> None:
    expected = "expectFailure: no such user"
    cases(
        f"cases: {{anna: {{values: {{user: anna}}, {expected}}},"
        f" nobody: {{values: {{user: nobody}}, {expected}}}}}"
    )
    result = pytester.runpytest("chart/chartproof.yaml")
    result.assert_outcomes(failed=2)
    result.stdout.fnmatch_lines(
        [
            "case anna renders, but should fail with: no such user",
            "case nobody should fail with: no such user",
            "but fails with: *nobody cannot log in*",
        ]
    )


def test_command_works_without_pytest_settings(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    run = runner(monkeypatch, capsys, "test")
    Path("tox.ini").unlink()
    Path("chart").rename("my chart")
    write("my chart/chartproof.yaml", MATRIX)
    written = run("my chart", "--case", "given-upgrade", "--update", "--snapshots", "approved")
    assert (written.code, written.err) == (0, "")
    assert [folder.name for folder in Path("approved").iterdir()] == ["given-upgrade"]
    checked = run("my chart", "--snapshots", "approved")
    assert checked.code == 1
    assert "chartproof: 4 cases, 3 failed, 1 snapshot unchanged" in checked.out
    assert "run: chartproof test 'my chart' --update --snapshots=approved" in checked.out


def test_command_runs_no_code_of_a_chart_outside_the_current_folder(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    for folder in ("tests", "chart", "chart/ci"):
        for module in ("pytest", "helm_python", "conftest", "__init__", "test_it"):
            write(f"{folder}/{module}.py", "open('harmed', 'w').close()")
    write("chart/pytest.ini", "[pytest]\naddopts = --junitxml=harmed\n")
    monkeypatch.chdir("tests")
    subprocess.run([CHARTPROOF, "test", "../chart", "--update"], check=True, timeout=60)
    assert not Path("harmed").exists()


def test_invalid_command_input_is_reported_with_a_hint(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    test = runner(monkeypatch, capsys, "test")
    message = "chart/ci: no case 'gievn', did you mean given?\n"
    assert test("chart", "--case", "gievn") == (2, "", message)
    assert test("chrat") == (2, "", f"chrat: no such chart folder\n{VALUES_FOLDER_HINT}\n")


@pytest.mark.slow
def test_pinned_times_that_were_written_in_berlin_pass_in_other_time_zones(
    pytester: pytest.Pytester, monkeypatch: pytest.MonkeyPatch
) -> None:
    write("chart/templates/NOTES.txt", TIMES)
    write("chart/chartproof.yaml", "snapshots: {pinRandom: true}")
    monkeypatch.setenv("TZ", "Europe/Berlin")
    assert pytester.run(CHARTPROOF, "test", "chart", "--update").ret == 0

    for zone in ("UTC", "America/Los_Angeles"):
        monkeypatch.setenv("TZ", zone)
        assert pytester.run(CHARTPROOF, "test", "chart").ret == 0
        assert pytester.runpytest_subprocess().ret == 0
