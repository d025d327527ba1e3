"""Commands work on a whole repository: here, three charts, two of which share a library."""

import json
import os
import signal
from collections.abc import Sequence
from pathlib import Path

import pytest

from chartproof.cli.selection import select
from chartproof.errors import ChartproofError
from chartproof.isolation import map_charts
from tests.support.clones import commit, git
from tests.support.command_line import Run, runner
from tests.support.inline import CHART_YAML, write_chart

pytestmark = pytest.mark.slow

USES_LIBRARY = "dependencies: [{name: base, version: 1.0.0, repository: file://../base}]\n"
LIBRARY = """\
{{- define "base.service" -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Chart.Name }}
spec:
  selector: {app: none}
  ports:
    - port: {{ if .Values.tls }}443{{ else }}80{{ end }}
{{- end -}}
"""
WAIVER = "waivers: [{rule: service-selects-pods, chart: charts/c*, reason: an operator's pods}]"


def metadata(name: str, more: str = "") -> str:
    return CHART_YAML.replace("shop", name) + more


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    monkeypatch.chdir(tmp_path)
    library = {"Chart.yaml": metadata("base", "type: library\n"), "templates/_all.tpl": LIBRARY}
    write_chart(Path("charts/base"), library)
    for name, tls in (("cart", "true"), ("mail", "false")):
        files = {
            "Chart.yaml": metadata(name, USES_LIBRARY),
            "values.yaml": f"tls: {tls}",
            "templates/service.yaml": '{{ include "base.service" . }}',
        }
        write_chart(Path("charts", name), files)
    write_chart(Path("other/alone"), {"Chart.yaml": metadata("alone")})
    commit(tmp_path)
    return runner(monkeypatch, capsys)


def selected(*paths: str, since: str | None = None) -> Sequence[str]:
    return [chart.name for chart in select([*map(Path, paths)], since, None).charts]


def append(file: str, text: str) -> None:
    Path(file).parent.mkdir(parents=True, exist_ok=True)
    with Path(file).open("a") as opened:
        opened.write(text)


@pytest.mark.usefixtures("run")
@pytest.mark.parametrize("excluded", ["examples", "./examples/"])
def test_search_skips_subcharts_and_hidden_ignored_or_excluded_folders(excluded: str) -> None:
    for folder in ("other/alone/charts/inner", ".cache/x", "build/x", "examples/x"):
        write_chart(Path(folder), {})
    append(".gitignore", "build")
    append("chartproof.yaml", f"exclude: [{excluded}]")
    assert selected() == ["cart", "mail", "alone"]
    assert selected("examples/x", "other", "other/alone") == ["x", "alone"]


@pytest.mark.usefixtures("run")
@pytest.mark.parametrize(
    ("file", "charts"),
    [
        ("README.md", []),
        ("charts/cart/values.yaml", ["cart"]),
        ("charts/cart/templates/new.yaml", ["cart"]),
        ("charts/base/templates/_all.tpl", ["cart", "mail"]),
        ("tests/charts/mail/snapshots/default/a.yaml", ["mail"]),
        ("shared/values.yaml", ["alone"]),
        ("shared/linked", ["alone"]),
        ("chartproof.yaml", ["cart", "mail", "alone"]),
        ("chartproof-baseline.yaml", ["cart", "mail", "alone"]),
    ],
)
def test_changed_since_selects_the_charts_that_read_a_file(file: str, charts: list[str]) -> None:
    append("shared/values.yaml", "")
    append("shared/linked", "")
    append("other/alone/chartproof.yaml", "cases: {a: {values: ../../shared/values.yaml}}")
    Path("other/alone/file").symlink_to("../../shared/linked")
    commit(Path())
    append(file, "\n")
    assert selected(since="HEAD") == charts


@pytest.mark.usefixtures("run")
def test_changed_since_selects_the_charts_whose_inputs_are_gone_or_lead_elsewhere() -> None:
    for name in "ab":
        append(f"shared/{name}", name)
    Path("shared/hop").symlink_to("a")
    Path("other/alone/file").symlink_to("../../shared/hop")
    commit(Path())
    git(Path(), "rm", "-r", "charts/base", "shared/hop")
    assert selected(since="HEAD") == ["cart", "mail", "alone"]
    Path("shared/hop").symlink_to("b")
    assert selected("other", since="HEAD") == ["alone"]


def test_baseline_hides_no_finding_that_spreads_from_a_case_to_the_defaults(run: Run) -> None:
    append("other/alone/templates/a.yaml", "{{ if .Values.a }}{{ .Values.b.c }}{{ end }}")
    append("other/alone/ci/a-values.yaml", "a: true")
    assert run("lint", "other/alone", "--update-baseline").code == 0
    append("other/alone/values.yaml", "a: true")
    assert run("lint", "other/alone").code == 1


@pytest.mark.parametrize("suffix", ["randAlpha 8 | lower", "randAlpha 30"])
def test_baseline_covers_an_object_with_a_random_name_but_no_other(run: Run, suffix: str) -> None:
    template = "\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: %s-{{ %s }} }, typo: 1}"
    append("other/alone/templates/a.yaml", template % ("old", suffix))
    run("lint", "other/alone", "--update-baseline")
    assert run("lint", "other/alone").code == 0

    append("other/alone/templates/a.yaml", template % ("new", suffix))
    code, out, _ = run("lint", "other/alone")
    assert (code, "ConfigMap/new-" in out, "ConfigMap/old-" in out) == (1, True, False)


def test_baseline_of_invalid_yaml_does_not_cover_another_value(run: Run) -> None:
    block = "\n{{ with .Values.%s }}{{ print `x: ` (toYaml .) }}{{ end }}"
    append("other/alone/values.yaml", "labels: {}\nannotations: {}")
    append("other/alone/templates/new.yaml", block % "labels")
    run("lint", "other/alone", "--update-baseline")
    assert run("lint", "other/alone").code == 0

    append("other/alone/templates/new.yaml", block % "annotations")
    code, out, _ = run("lint", "other/alone")
    assert (code, "'annotations=" in out, "'labels=" in out) == (1, True, False)


def test_baseline_of_the_case_called_default_does_not_cover_no_values(run: Run) -> None:
    append("other/alone/templates/a.yaml", "{{ if .Values.a }}{{ .Values.b.c }}{{ end }}")
    append("other/alone/ci/default-values.yaml", "a: true")
    append("other/alone/ci/off-values.yaml", "a: false")
    run("lint", "other/alone", "--update-baseline")
    assert run("lint", "other/alone").code == 0
    append("other/alone/values.yaml", "\na: true")
    assert run("lint", "other/alone").code == 1


def test_baseline_of_a_generated_case_does_not_cover_the_defaults(run: Run) -> None:
    append("other/alone/templates/a.yaml", "{{ if .Values.a }}{{ .Values.b.c }}{{ end }}")
    append("other/alone/values.yaml", "a: false")
    run("lint", "other/alone", "--update-baseline")
    assert run("lint", "other/alone").code == 0
    append("other/alone/values.yaml", "\na: true")
    assert run("lint", "other/alone").code == 1


NEEDS_AN_UNGUESSABLE_NAME = '{{ if ne (len (print .Values.name)) 1 }}{{ fail "no" }}{{ end }}'


@pytest.mark.parametrize(
    "waivers", ["[]", "[{rule: values-are-accepted, reason: the pipeline sets it}]"]
)
def test_chart_that_never_renders_cannot_be_baselined_or_waived(run: Run, waivers: str) -> None:
    append("other/alone/templates/a.yaml", NEEDS_AN_UNGUESSABLE_NAME)
    append("other/alone/chartproof.yaml", f"waivers: {waivers}")

    code, out, _ = run("lint", "other/alone", "--update-baseline")

    assert (code, "ci/default-values.yaml" in out) == (1, True)
    assert not Path("chartproof-baseline.yaml").exists()
    append("other/alone/ci/default-values.yaml", "name: a")
    assert run("lint", "other/alone").code == 0


def test_chart_that_lint_checks_with_made_up_values_fails_only_with_strict(run: Run) -> None:
    append("other/alone/templates/a.yaml", '# {{ required "give a name" .Values.name }}')

    code, out, _ = run("lint", "other/alone")

    assert (code, "set name in ci/default-values.yaml" in out) == (0, True)
    assert run("lint", "other/alone", "--strict").code == 1
    append("other/alone/ci/default-values.yaml", "name: a")
    assert run("lint", "other/alone", "--strict").code == 0


def test_chart_that_never_renders_claims_no_reached_branches(run: Run) -> None:
    append("other/alone/templates/a.yaml", NEEDS_AN_UNGUESSABLE_NAME)
    append("other/alone/values.yaml", "name: ''")

    for command in ("lint", "coverage"):
        _, out, err = run(command, "other/alone")
        assert "ci/default-values.yaml" in out + err
        assert "branch" not in out


def test_changed_since_ignores_what_the_base_branch_changed_later(run: Run) -> None:
    git(Path(), "branch", "topic")
    append("charts/cart/values.yaml", "\n")
    commit(Path())
    git(Path(), "switch", "--quiet", "topic")
    assert selected(since="main") == []
    assert run("lint", "--changed-since", "main", "-o", "json")[:2] == (0, "[]\n")


def test_changed_since_an_unknown_revision_suggests_origin_and_unshallow(run: Run) -> None:
    error = run("lint", "--changed-since", "nope").err

    assert "origin/BRANCH" in error
    assert "git fetch --unshallow" in error


def test_changed_since_follows_the_charts_of_a_submodule_that_lacks_the_branch(run: Run) -> None:
    write_chart(Path("vendor/web"), {"Chart.yaml": metadata("web"), "values.yaml": "a: 1"})
    commit(Path("vendor"))
    git(Path("vendor"), "branch", "--move", "trunk")
    commit(Path())
    assert selected(since="main") == []

    append("vendor/web/values.yaml", "\nb: 2")
    assert selected(since="main") == ["web"]
    commit(Path("vendor"))
    assert selected("vendor/web", since="main") == ["web"]
    assert "1 chart: 1 minor" in run("diff", "--changed-since", "main").out


def test_broken_chart_stops_no_other_and_is_named_at_the_end(run: Run) -> None:
    append("other/alone/Chart.yaml", "a: b: c")
    append("chartproof.yaml", WAIVER)
    code, out, err = run("lint")
    assert code == 2
    assert "==> charts/mail\ncharts/base/templates/_all.tpl:7: warning: the Service selects" in out
    assert "==> charts/cart" not in out
    assert out.splitlines()[-1].startswith("0 errors, 1 warning, ")
    assert out.endswith(", 1 waived in 2 cases of 2 charts\n")
    assert err.startswith("other/alone/Chart.yaml:4:5: ")
    assert err.endswith("1 chart could not be checked: other/alone\n")


def process_of(chart: Path) -> int:
    if chart.name == "killed":
        os.kill(os.getpid(), signal.SIGKILL)
    if chart.name == "bug":
        raise ValueError
    return os.getpid()


@pytest.mark.parametrize("crash", ["killed", "bug"])
def test_charts_share_a_process_until_one_crashes_it(
    monkeypatch: pytest.MonkeyPatch, crash: str
) -> None:
    monkeypatch.setenv("PYTHONPATH", str(Path(__file__).parents[3]))
    charts = [*map(Path, ("a", "b", crash, "c", "d"))]
    a, b, error, c, d = dict(map_charts(process_of, charts, jobs=1)).values()
    assert isinstance(error, ChartproofError)
    assert a == b != c == d


def test_equal_charts_in_one_process_are_reported_at_their_own_files(run: Run) -> None:
    crd = "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nspce: {}"
    for folder in ("twins/a", "twins/b"):
        write_chart(Path(folder), {"crds/a.yaml": crd})
    out = run("lint", "twins", "--jobs", "1").out
    assert out.count("twins/a/crds") == out.count("twins/b/crds") > 0


def test_shared_waiver_is_unused_only_if_no_chart_needs_it(run: Run) -> None:
    append("chartproof.yaml", WAIVER)
    assert "unused waiver" not in run("lint", "charts/mail").out
    append("chartproof.yaml", "\nexclude: [charts/cart, other]")
    assert "chartproof.yaml:1: warning: unused waiver" in run("lint", "charts/mail").out


def test_shared_defaults_apply_unless_the_chart_or_the_case_says_otherwise(run: Run) -> None:
    append("chartproof.yaml", "defaults: {namespace: all, release: all}")
    append("other/alone/templates/a.yaml", "kind: {{ .Release.Name }}-{{ .Release.Namespace }}")
    assert "kind: all-all" in run("render", "other/alone").out
    own = "defaults: {release: chart}\ncases: {a: {values: {}, namespace: case}}"
    append("other/alone/chartproof.yaml", own)
    assert "kind: chart-case" in run("render", "other/alone", "--case", "a").out


def test_baseline_hides_old_findings_wherever_they_move_but_no_new_one(
    run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    for chart in ("cart", "mail"):
        assert run("lint", f"charts/{chart}", "--update-baseline").code == 0
    Path("charts/base/templates/_all.tpl").write_text(f"\n\n{LIBRARY}")
    monkeypatch.chdir("charts/cart")
    code, out, _ = run("lint", "--strict")
    assert code == 0
    assert ", 1 known in 1 case" in out

    append("templates/more.yaml", '{{ include "base.service" . | replace "cart" "more" }}')
    code, out, _ = run("lint", "--strict")
    assert code == 1
    assert ("Service/more" in out, "Service/cart" in out) == (True, False)

    for template in Path("templates").iterdir():
        template.write_text("{{/* {{ .Values.tls }} */}}")
    Path("values.yaml").unlink()
    assert "1 finding no longer found" in run("lint").err
    run("lint", "--update-baseline")
    baseline = Path("../../chartproof-baseline.yaml").read_text()
    assert ("charts/mail:" in baseline, "charts/cart:" in baseline) == (True, False)


def test_library_is_covered_by_all_its_users_together(run: Run) -> None:
    reports = json.loads(run("coverage", "charts/base", "-o", "json").out)
    counts = {report["chart"]: (report["taken"], report["branches"]) for report in reports}
    assert counts == {"cart": (0, 0), "mail": (0, 0), "base": (3, 3)}
    append("chartproof.yaml", "exclude: [charts/mail]")
    code, out, err = run("coverage", "charts/base", "--fail-under", "100")
    assert "charts/base/templates/_all.tpl:9: never taken: else of if .Values.tls" in out
    assert (code, err) == (1, "coverage is below --fail-under 100 in charts/base\n")


def test_library_without_users_is_refused_instead_of_passing(run: Run) -> None:
    append("chartproof.yaml", "exclude: [charts/cart, charts/mail]")
    for command in ("lint", "test", "coverage"):
        code, _, err = run(command, "charts/base")
        assert code == 2
        assert "no chart of this repository depends on it" in err
    assert "charts/base: not checked" in run("lint").err


def test_diff_of_a_changed_library_shows_each_user_and_moved_new_or_removed_charts(
    run: Run,
) -> None:
    Path("charts/base/templates/_all.tpl").write_text(LIBRARY.replace("443", "8443"))
    write_chart(Path("charts/new"), {})
    git(Path(), "mv", "charts/cart", "charts/basket")
    git(Path(), "rm", "-r", "other")
    code, out, _ = run("diff", "--changed-since", "HEAD", "--strict")
    assert code == 1
    assert "Service/cart spec.ports: no longer exposes 443/TCP" in out
    assert out.endswith(
        "new: charts/new\nremoved: other/alone\nversion too low: charts/basket, charts/mail\n"
        "4 charts: 2 major, 1 new, 1 removed\n"
    )


def test_python_files_of_the_repository_are_never_run(run: Run) -> None:
    for folder in (".", "charts", "charts/cart", "charts/cart/ci"):
        for module in ("pickle", "yaml", "conftest", "__init__", "test_it"):
            append(f"{folder}/{module}.py", "open('harmed', 'w').close()")
    code, out, _ = run("test", "charts", "--update")
    assert (code, out) == (0, "chartproof: 2 charts, 2 cases, 0 snapshots unchanged, 2 written\n")
    assert not [*Path().rglob("harmed")]
