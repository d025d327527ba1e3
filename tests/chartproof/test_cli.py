"""The command line starts fast, and reports errors with a message and an exit code."""

import re
import shutil
import subprocess
import sys
from importlib import metadata
from pathlib import Path

import pytest

from chartproof import shell
from chartproof.cli.main import COMMANDS
from tests.support.archives import packed
from tests.support.charts import CHARTS
from tests.support.command_line import CHARTPROOF, Run, runner
from tests.support.inline import write_chart
from tests.support.web_server import index, serving
from tests.support.words import Words

NOTES = CHARTS / "notes"


@pytest.fixture
def run(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Provide a function that runs `chartproof`."""
    return runner(monkeypatch, capsys)


def test_render_prints_the_manifests_and_nothing_else(run: Run) -> None:
    ended = run("render", NOTES)
    assert (ended.code, ended.err) == (0, "")
    assert ended.out.startswith("---\n# Source: notes/templates/one.yaml\napiVersion: v1\n")


def test_system_without_helms_library_gets_one_line_with_the_supported_ones(tmp_path: Path) -> None:
    # On Alpine, pip finds no wheel, and installs the SDK from its source without the library.
    sdk = Path(str(metadata.distribution("helm-python-sdk").locate_file("helm_python")))
    shutil.copytree(sdk, tmp_path / sdk.name, ignore=shutil.ignore_patterns("lib"))

    for words in (["--version"], ["render", NOTES], ["lint", NOTES]):
        ended = shell.run([CHARTPROOF, *words], env={"PYTHONPATH": str(tmp_path)}, check=False)

        (line,) = ended.stderr.splitlines()
        assert re.fullmatch("cannot load Helm's library: .* Linux with glibc.* macOS.*", line)
        assert ended.returncode == 1


def test_windows_gets_one_line_with_the_supported_systems() -> None:
    on_windows = "import sys, chartproof.__main__ as it; sys.platform = 'win32'; it.main()"

    ended = shell.run([sys.executable, "-c", on_windows, "render", NOTES], check=False)

    (line,) = ended.stderr.splitlines()
    assert re.fullmatch("this is Windows: .* Linux with glibc.* macOS.* WSL", line)
    assert ended.returncode == 1


def test_render_takes_the_options_of_helm_template(run: Run, tmp_path: Path) -> None:
    values = tmp_path / "values.yaml"
    values.write_text("kept: file\nlist: [file]\n")
    out = run(
        *("render", CHARTS / "values-seen", "-f", values, "--set", "kept=flag", "--set", "new=1"),
        *("--release", "demo"),
    ).out
    assert "name: demo\n" in out
    assert r"\"kept\":\"flag\",\"list\":[\"file\"]" in out
    assert r"\"new\":1" in out


def test_values_files_may_be_listed_and_come_from_standard_input(tmp_path: Path) -> None:
    (tmp_path / "a.yaml").write_text("a: 1")
    (tmp_path / "b.yaml").write_text("b: 2")
    command: Words = [CHARTPROOF, "render", CHARTS / "values-seen"]
    command += ["-f", "a.yaml,b.yaml", "-f", "-"]
    shown = subprocess.run(command, cwd=tmp_path, input=b"c: 3", check=True, capture_output=True)
    assert rb'"{\"a\":1,\"b\":2,\"c\":3,' in shown.stdout


def test_render_passes_on_capabilities_and_namespace(run: Run) -> None:
    out = run(
        *("render", CHARTS / "capabilities", "--kube-version", "1.28", "-n", "elsewhere"),
        *("--api-versions", "other/v1", "--api-versions", "another/v1,example.com/v1"),
    ).out
    for line in ("kubeVersion: v1.28\n", 'hasQueues: "true"', "namespace: elsewhere"):
        assert line in out


def test_render_applies_values_over_a_case(run: Run) -> None:
    assert r"\"kept\":\"two\"" in run("render", CHARTS / "cases", "--case", "two").out
    over = run("render", CHARTS / "cases", "--case", "two", "--set", "kept=over").out
    assert r"\"kept\":\"over\"" in over


def test_command_line_options_override_those_of_a_case(run: Run) -> None:
    chart = CHARTS / "cases-with-options"
    as_it_says = run("render", chart, "--case", "plain").out
    for line in ("name: shop", "namespace: prod", "kubeVersion: v1.30", 'hasQueues: "true"'):
        assert line in as_it_says
    over = run("render", chart, "--case", "plain", "--release", "demo").out
    assert "name: demo" in over
    assert "namespace: prod" in over


def test_values_file_overrides_the_values_of_a_case(run: Run, tmp_path: Path) -> None:
    values = tmp_path / "values.yaml"
    values.write_text("kept: file\n")
    for case in ("plain", "upgrade"):
        out = run("render", CHARTS / "cases-with-options", "--case", case, "-f", values).out
        assert "kept: file" in out


def test_case_in_chartproof_yaml_needs_no_values_file(run: Run) -> None:
    out = run("render", CHARTS / "cases-with-options", "--case", "upgrade").out
    assert "kept: inline" in out
    assert 'isUpgrade: "true"' in out


def test_dependencies_downloads_a_missing_subchart_once(run: Run, tmp_path: Path) -> None:
    with serving() as site:
        site.pages["/index.yaml"] = index({"1.0.0": "shop-1.0.0.tgz"})
        site.pages["/shop-1.0.0.tgz"] = packed(tmp_path).read_bytes()
        dependency = f"{{name: shop, version: 1.0.0, repository: '{site.url}'}}"
        chart_yaml = f"apiVersion: v2\nname: mall\nversion: 1.0.0\ndependencies: [{dependency}]"
        mall = write_chart(tmp_path / "mall", {"Chart.yaml": chart_yaml}).path

        first = run("dependencies", mall)
        second = run("dependencies", mall)

    assert (first.code, first.out) == (0, f"{mall}/charts/shop-1.0.0.tgz\n")
    assert (second.code, second.out) == (0, "")
    assert "kind: ConfigMap" in run("render", mall).out


def test_downloading_a_subchart_keeps_the_archive_of_one_with_a_longer_name(
    run: Run, tmp_path: Path
) -> None:
    mall = tmp_path / "mall"
    other = packed(mall / "charts", "shop-cluster")
    with serving() as site:
        site.pages["/index.yaml"] = index({"1.0.0": "shop-1.0.0.tgz"})
        site.pages["/shop-1.0.0.tgz"] = packed(tmp_path).read_bytes()
        dependency = f"{{name: shop, version: 1.0.0, repository: '{site.url}'}}"
        chart_yaml = f"apiVersion: v2\nname: mall\nversion: 1.0.0\ndependencies: [{dependency}]"
        (mall / "Chart.yaml").write_text(chart_yaml)

        ended = run("dependencies", mall)

    assert (ended.code, ended.out) == (0, f"{mall}/charts/shop-1.0.0.tgz\n")
    assert other.exists()


def test_lint_tries_the_defaults_and_every_case(run: Run) -> None:
    ended = run("lint", CHARTS / "cases")
    assert ended.code == 0
    assert ended.out.endswith("0 errors, 0 warnings, 2 notes in 3 cases: defaults, one, two\n")


def test_render_can_skip_the_schema(run: Run) -> None:
    typo = ("render", CHARTS / "strict-schema", "--set-string", "broker.replicas=3")
    assert (run(*typo).code, run(*typo, "--skip-schema-validation").code) == (2, 0)


def test_deeply_nested_output_is_refused_with_its_template(run: Run, tmp_path: Path) -> None:
    deep = shutil.copytree(CHARTS / "notes", tmp_path / "chart")
    (deep / "templates/one.yaml").write_text("{kind: Secret, a: " * 990 + "1" + "}" * 990)
    code, out, _ = run("lint", deep)
    assert code == 1
    assert "templates/one.yaml" in out
    assert "is nested more than 100 levels deep" in out


def test_lint_tries_only_the_values_it_is_given(run: Run) -> None:
    assert run("lint", CHARTS / "cases", "--case", "one").out.endswith("in 1 case: one\n")
    assert run("lint", CHARTS / "cases", "--set", "a=1").out.endswith("in 1 case: given values\n")


def test_lint_generates_cases_unless_it_is_given_values(run: Run, tmp_path: Path) -> None:
    template = "{{ if .Values.a }}{{ .Values.b.c }}{{ else }}{{ end }}"
    write_chart(tmp_path, {"values.yaml": "a: false", "templates/a.yaml": template})

    ended = run("lint", tmp_path)
    assert ended.code == 1
    assert "[templates-render], in --set a=true\n" in ended.out
    assert "Reached at least 1 of 2 template branches, with 1 generated case." in ended.out
    assert "`chartproof coverage` lists those that your own cases miss." in ended.out
    assert run("lint", tmp_path, "--set", "a=false").code == 0


def test_lint_fails_on_errors(run: Run) -> None:
    assert run("lint", CHARTS / "rules/reference-names-a-key/bad").code == 1
    assert run("lint", CHARTS / "failing-templates", "--set", "fault=nil").code == 1


def test_lint_fails_if_one_of_several_charts_cannot_be_checked(run: Run, tmp_path: Path) -> None:
    for name in ("good", "broken"):
        write_chart(tmp_path / name, {})
    (tmp_path / "broken/Chart.yaml").write_text("a: b: c")

    ended = run("lint", tmp_path / "good", tmp_path / "broken", "--jobs=1")

    assert "0 errors" in ended.out
    assert "1 chart could not be checked" in ended.err
    assert ended.code == 2


def test_lint_with_machine_readable_output_still_fails_on_errors(run: Run) -> None:
    ended = run("lint", CHARTS / "rules/reference-names-a-key/bad", "--output", "github")
    assert ended.code == 1
    assert ended.out.startswith("::error file=")


def test_strict_lint_fails_on_warnings_but_not_on_notes(run: Run) -> None:
    warned = CHARTS / "rules/value-is-read/bad"
    assert (run("lint", warned).code, run("lint", warned, "--strict").code) == (0, 1)
    assert run("lint", NOTES, "--strict").code == 0


def test_lint_lists_every_warning(run: Run) -> None:
    out = run("lint", CHARTS / "rules/value-is-read/bad").out
    listed = out.count(": warning: ")
    assert listed > 3
    assert f" {listed} warnings" in out


@pytest.mark.parametrize("output", ["text", "github", "sarif"])
def test_lint_only_counts_notes_unless_asked_for_all(run: Run, output: str) -> None:
    ended = run("lint", NOTES, "--output", output)
    assert "icon is recommended" not in ended.out
    assert "2 notes" in ended.out + ended.err
    assert "icon is recommended" in run("lint", NOTES, "--output", output, "--all").out


def test_lint_keeps_notes_in_json(run: Run) -> None:
    assert "icon is recommended" in run("lint", NOTES, "--output", "json").out


def test_lint_explains_a_rule_without_a_chart(run: Run) -> None:
    ended = run("lint", "--explain", "service-selects-pods")
    assert ended.code == 0
    assert ended.out.startswith("service-selects-pods\n\n")
    assert len(ended.out.splitlines()) > 4


@pytest.mark.parametrize(
    ("words", "code", "expected"),
    [
        (["render", NOTES, "--bogus"], 2, "--bogus"),
        (["render"], 2, "required: CHART"),
        (["rendr", NOTES], 2, "invalid choice: 'rendr'"),
        (["render", NOTES, "--skip"], 2, "--skip: unknown argument"),
        (["lint", NOTES, "--jobs=0"], 2, "--jobs: expected 1 or more, found 0\n"),
        (["lint", NOTES, "-o", "xml"], 2, "--output: invalid choice: 'xml'"),
        (["render", "nowhere"], 2, "nowhere: no such chart folder\n"),
        (["render", NOTES, "-f", "nowhere.yaml"], 2, "nowhere.yaml: No such file or directory\n"),
        (["render", NOTES, "--set", "x"], 2, '--set x: key "x" has no value\n'),
        (["render", NOTES, "--set", "a=\udce9"], 2, "expected UTF-8"),
        (["render", NOTES, "--release", "\udce9"], 2, "expected UTF-8"),
        (["render", NOTES, "--case", "x"], 2, "no case 'x', it has defaults\n"),
        (["render", NOTES, "--release", "X"], 2, "--release X: invalid release name"),
        (["lint", "--explain", "service-select-pod"], 2, "did you mean service-selects-pods?\n"),
        (["lint", NOTES, "--kube-version", "new"], 2, "--kube-version new: not a version\n"),
        (["render", CHARTS / "strict-schema", "--set", "x=1"], 2, "values at x: unknown key"),
        (["render", CHARTS / "failing-templates", "--set", "fault=nil"], 1, ":7:19: nil pointer"),
        (["render", CHARTS / "failing-templates", "--set", "fault=yaml"], 1, "is invalid YAML"),
        (["render", CHARTS / "failing-templates", "--set", "fault=fail"], 2, "this cannot be"),
    ],
)
def test_input_error_is_one_message_on_stderr(
    run: Run, words: list[object], code: int, expected: str
) -> None:
    ended = run(*words)
    assert (ended.code, ended.out) == (code, "")
    assert expected in ended.err


@pytest.mark.parametrize("words", [["--pasword", "Zq8madeUp"], ["--pasword=Zq8madeUp"]])
def test_misspelled_option_is_named_without_its_value(run: Run, words: list[str]) -> None:
    expected = "--pasword: unknown argument. See `chartproof render --help`\n"
    assert run("render", NOTES, *words) == (2, "", expected)


def test_option_before_the_command_is_named_without_its_value(run: Run) -> None:
    code, _, err = run("--password=Zq8madeUp", "diff")

    assert (code, "--password" in err, "Zq8madeUp" in err) == (2, True, False)


def test_options_may_stand_between_the_arguments(run: Run) -> None:
    assert run("diff", NOTES, "--output", "json", NOTES).code == 0


def test_value_of_an_option_may_start_with_a_dash(run: Run) -> None:
    assert run("diff", NOTES, NOTES, "--username", "me", "--password", "-Zq8madeUp").code == 0


def test_without_a_command_the_help_is_an_error(run: Run) -> None:
    assert run() == (2, "", run("--help").out)


def test_installed_completion_completes_an_option_in_bash(
    run: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("SHELL", "/bin/bash")
    (tmp_path / ".bashrc").write_text(f"PATH={CHARTPROOF.parent}:$PATH")
    assert run("--install-completion").code == run("--install-completion").code == 0

    press_tab = (
        "source ~/.bashrc; COMP_LINE='chartproof test --upd'; COMP_POINT=${#COMP_LINE};"
        " read -r -a words < <(complete -p chartproof); ${words[-2]} chartproof; echo $COMPREPLY"
    )
    assert shell.run(["bash", "-c", press_tab]).stdout == "--update\n"
    assert (tmp_path / ".bashrc").read_text().count("source") == 1
    saved = (tmp_path / ".chartproof-completion.bash").read_text()
    assert run("--show-completion").out == f"{saved}\n"


def test_os_error_is_one_message_on_stderr(run: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    def denied(*_: object) -> None:
        raise PermissionError(13, "Permission denied", "chart/values.yaml")

    monkeypatch.setattr("chartproof.Chart.load", denied)
    assert run("render", NOTES) == (1, "", "chart/values.yaml: Permission denied\n")


def test_ctrl_c_exits_with_130(run: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    def interrupted(*_: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr("chartproof.Chart.load", interrupted)
    ended = run("render", NOTES)
    assert ended.code == 130
    assert "Traceback" not in ended.err


def test_help_loads_neither_the_engine_nor_a_kubernetes_client() -> None:
    script = (
        "import sys; import chartproof.cli.main;"
        "print(sorted({'helm_python', 'kr8s', 'yaml', 'rich.progress', 'cryptography'}"
        " & set(sys.modules)))"
    )
    done = subprocess.run(
        [sys.executable, "-c", script], check=True, capture_output=True, text=True
    )
    assert done.stdout == "[]\n"


def test_small_passing_test_loads_no_thread_pool_and_no_code_for_failures(tmp_path: Path) -> None:
    chart = shutil.copytree(NOTES, tmp_path / "chart")
    shell.run([CHARTPROOF, "test", chart, "--update"], cwd=tmp_path)

    timed = shell.run([CHARTPROOF, "test"], cwd=tmp_path, env={"PYTHONPROFILEIMPORTTIME": "1"})

    loaded = set(re.findall(r"\| +(\S+)$", timed.stderr, re.M))
    needless = {"argcomplete", "concurrent", "difflib", "jsonschema_rs", "multiprocessing", "rich"}
    assert "helm_python" in loaded
    assert loaded & needless == set()


@pytest.mark.parametrize("columns", [80, 120])
@pytest.mark.parametrize("command", ["", *(command.__name__ for command in COMMANDS)])
def test_help_is_plain_text_that_fits_the_terminal(
    run: Run, monkeypatch: pytest.MonkeyPatch, command: str, columns: int
) -> None:
    monkeypatch.setenv("COLUMNS", str(columns))

    text = run(*command.split(), "-h").out

    assert text.isascii()
    assert max(map(len, text.splitlines())) <= columns
    types_or_cut_text = re.findall(r"<\w.*>|\[\[|\{[A-Z]|[a-z]\.\.\.$", text, re.M)
    assert types_or_cut_text == []


@pytest.mark.parametrize(
    ("command", "arguments"),
    [("lint", "[CHART ...]"), ("render", "CHART"), ("publish", "ARCHIVE [ARCHIVE ...]")],
)
def test_help_names_and_describes_the_arguments(run: Run, command: str, arguments: str) -> None:
    text = run(command, "--help").out

    assert f" {arguments}\n\n" in text
    assert re.search(r"positional arguments:\n  (CHART|ARCHIVE)  +\w", text)


def test_version_names_chartproof_and_its_helm(run: Run) -> None:
    assert re.fullmatch(r"chartproof \d\S+, with Helm 4\.\S+\n", run("--version").out)
