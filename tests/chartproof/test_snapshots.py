"""Snapshots survive version bumps, are shared between cases, and fail for unapproved output."""

import shutil
from collections.abc import Callable
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from chartproof.chart.helm.archive import pack_files
from chartproof.testing.snapshots import run as snapshots
from tests.support.clones import commit, git
from tests.support.command_line import Run, runner
from tests.support.inline import CHART_YAML, write_chart

LABELS = """
  labels:
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
    app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
"""
FILES = {
    "Chart.yaml": f"{CHART_YAML}appVersion: '7.0'\n",
    "values.yaml": "{color: red, replicas: 1}",
    "templates/map.yaml": f"kind: ConfigMap\nmetadata:\n  name: web{LABELS}"
    "data: {color: {{ .Values.color }} }",
    "templates/pod.yaml": f"kind: Deployment\nmetadata:\n  name: web{LABELS}"
    "spec:\n  replicas: {{ .Values.replicas }}\n  image: web:{{ .Chart.AppVersion }}\n"
    "  checksum: {{ .Chart.Version | sha256sum }}",
    "ci/default-values.yaml": "",
    "ci/ha-values.yaml": "replicas: 3",
}
SNAPSHOTS = Path("tests/chart/snapshots")


@pytest.fixture
def test(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> Run:
    """Run `chartproof test` in a clone whose chart has its snapshots committed."""
    monkeypatch.chdir(tmp_path)
    write_chart(Path("chart"), FILES)
    run = runner(monkeypatch, capsys, "test")
    assert run("chart", "--update").code == 0
    commit(tmp_path)
    return run


def edit(file: str, old: str, new: str) -> None:
    assert old in Path(file).read_text()
    Path(file).write_text(Path(file).read_text().replace(old, new))


def changed_snapshots() -> list[str]:
    return git(Path(), "status", "--porcelain", "tests").split()[1::2]


def test_new_chart_version_changes_no_snapshot(test: Run) -> None:
    edit("chart/Chart.yaml", "1.0.0", "2.0.0")
    assert test("chart") == (0, "chartproof: 2 cases, 4 snapshots unchanged\n", "")


def test_new_version_of_a_local_dependency_changes_no_snapshot(test: Run) -> None:
    write_chart(Path("part"), {**FILES, "Chart.yaml": FILES["Chart.yaml"].replace("shop", "part")})
    dependency = (
        "dependencies: [{name: part, alias: x, version: 1.0.0, repository: file://../part}]"
    )
    Path("chart/Chart.yaml").write_text(FILES["Chart.yaml"] + dependency)
    test("chart", "--update")
    assert "helm.sh/chart: x-0.0.0" in (SNAPSHOTS / "default/web-configmap.yaml").read_text()
    for chart in ("chart", "part"):
        edit(f"{chart}/Chart.yaml", "1.0.0", "2.0.0")
    assert test("chart").code == 0


def test_new_version_of_an_unpacked_subchart_changes_no_snapshot(test: Run) -> None:
    part = {**FILES, "Chart.yaml": FILES["Chart.yaml"].replace("shop", "part")}
    write_chart(Path("chart/charts/part"), part)
    assert test("chart", "--update").code == 0
    edit("chart/charts/part/Chart.yaml", "1.0.0", "2.0.0")
    assert test("chart").code == 0


def test_chart_at_the_root_must_ignore_its_snapshots_and_keeps_those_of_others(test: Run) -> None:
    commit(Path("chart"))
    write_chart(Path("chart"), {**FILES, "tests/snapshots/api/theirs.yaml": ""})
    assert "add the line /tests/chart/snapshots/" in test("chart", "--update").out
    Path("chart/.helmignore").write_text("/tests/chart/snapshots/")
    assert (test("chart", "--update").code, test("chart").code) == (0, 0)
    assert Path("chart/tests/snapshots/api/theirs.yaml").exists()


def test_pinning_can_be_switched_off_for_a_repository_or_a_chart(test: Run) -> None:
    Path("chartproof.yaml").write_text("snapshots: {pinVersion: false}")
    assert "+     helm.sh/chart: shop-1.0.0" in test("chart").out
    Path("chart/chartproof.yaml").write_text("snapshots: {pinVersion: true}")
    assert test("chart").code == 0


def test_new_app_version_changes_only_the_objects_that_use_it(test: Run) -> None:
    edit("chart/Chart.yaml", "7.0", "7.1")
    assert "+   image: web:7.1" in test("chart").out
    test("chart", "--update")
    assert {Path(file).name for file in changed_snapshots()} == {"web-deployment.yaml"}


def test_version_label_that_differs_from_the_app_version_fails(test: Run) -> None:
    edit("chart/templates/map.yaml", ".Chart.AppVersion", "`latest`")
    code, out, _ = test("chart")
    assert code == 1
    assert "+     app.kubernetes.io/version: latest" in out


def test_pinned_random_functions_need_no_mask_and_hide_no_change_beside_them(test: Run) -> None:
    random = 'config: "port=80 key={{ randAlphaNum 8 }} id={{ uuidv4 }} {{ now | date `2006` }}"'
    edit("chart/templates/pod.yaml", "spec:", f"{random}\nspec:")
    assert "pinRandom: true" in test("chart", "--update").out
    Path("chartproof.yaml").write_text("snapshots: {pinRandom: true}")
    assert (test("chart", "--update").code, test("chart").code) == (0, 0)
    assert " 2020" in (SNAPSHOTS / "default/web-deployment.yaml").read_text()
    edit("chart/templates/pod.yaml", "port=80", "port=81")
    assert "+ config: port=81 key=" in test("chart").out


def test_failure_is_explained_without_generating_real_keys(test: Run) -> None:
    # The real function refuses this IP address, so the explanation would fail if it called it.
    certificate = '{{ (genSelfSignedCert "a" (list "not.an.ip") nil 1).Cert | quote }}'
    edit("chart/templates/pod.yaml", "spec:", f"cert: {certificate}\nspec:")
    Path("chartproof.yaml").write_text("snapshots: {pinRandom: true}")
    test("chart", "--update")

    edit("chart/values.yaml", "replicas: 1", "replicas: 2")

    assert "spec.replicas is from chart/templates/pod.yaml:" in test("chart").out


def test_object_equal_to_the_default_case_is_stored_and_shown_once(test: Run) -> None:
    assert (SNAPSHOTS / "ha/same-as-default.txt").read_text() == "web-configmap.yaml\n"
    assert not (SNAPSHOTS / "ha/web-configmap.yaml").exists()
    edit("chart/values.yaml", "red", "blue")
    out = test("chart").out
    assert out.count("+   color: blue") == 1
    assert "2 cases: default, ha\nchanged: web-configmap.yaml" in out
    assert "+   color: blue" in test("chart", "--case", "ha").out
    test("chart", "--update")
    assert changed_snapshots() == [f"{SNAPSHOTS}/default/web-configmap.yaml"]


def test_same_edit_of_several_objects_is_shown_once_and_hides_no_other(test: Run) -> None:
    for template in ("map", "pod"):
        edit(f"chart/templates/{template}.yaml", "labels:", "labels:\n    team: a")
    edit("chart/ci/ha-values.yaml", "3", "5")

    shared, own, _ = test("chart").out.split("\n\n")

    assert "2 cases: default, ha\nchanged: web-configmap.yaml, web-deployment.yaml, " in shared
    assert (shared + own).count("+     team: a") == 1
    assert own.startswith("FAILED chart, 1 case: ha\n")
    assert "+   replicas: 5" in own


def test_change_that_repeats_in_one_object_is_counted(test: Run) -> None:
    site = "\n    ".join(["[site{{ . }}]", "a=1", "b=2", "c=3", "port=80", "d=4", "e=5"])
    template = "kind: ConfigMap\nmetadata: {name: sites}\ndata:\n  conf: |\n"
    template += "{{- range until 5 }}\n    " + site + "\n{{- end }}\n"
    Path("chart/templates/sites.yaml").write_text(template)
    test("chart", "--update")
    edit("chart/templates/sites.yaml", "port=80", "port=81")

    code, out, _ = test("chart")

    assert (code, out.count("port=81")) == (1, 1)
    assert "sites-configmap.yaml has this change in 5 places" in out


@pytest.mark.parametrize(("field", "times"), [("annotations", 1), ("data", 2)])
def test_different_checksums_are_one_change_only_in_annotations(
    test: Run, field: str, times: int
) -> None:
    checksum = "{hash: {{ toJson .Values | sha256sum }} }"
    edit("chart/templates/pod.yaml", "spec:", f"{field}: {checksum}\nspec:")
    test("chart", "--update")
    edit("chart/values.yaml", "red", "blue")
    assert test("chart").out.count("+   hash: ") == times


@pytest.mark.parametrize(("action", "code"), [("fail `no way`", 0), ("fail `other`", 1), ("``", 1)])
def test_case_that_expects_a_failure_passes_only_with_that_failure(
    test: Run, action: str, code: int
) -> None:
    Path("chart/chartproof.yaml").write_text("cases: {bad: {set: a=1, expectFailure: no way}}")
    Path("chart/templates/check.yaml").write_text("{{ if .Values.a }}{{" + action + "}}{{ end }}")
    assert test("chart").code == code


def test_error_of_several_cases_is_shown_once(test: Run) -> None:
    Path("chart/ci/default-values.yaml").unlink()
    Path("chart/templates/map.yaml").write_text("{{ nonsense }}")
    assert test("chart").out.count("not defined") == 1


SERVICE = "kind: Service\nmetadata: {name: api}\nspec: {ports: [80, 443], note: a b}\n"
HOOK = "kind: Job\nmetadata: {name: api, annotations: {helm.sh/hook: test}}\n"
LOGIN = "kind: Secret\nmetadata: {name: api}\nstringData: {password: old}\n"


@pytest.mark.parametrize(
    ("old", "new", "verdict"),
    [
        pytest.param("", SERVICE, "no snapshot yet", id="added"),
        pytest.param("", HOOK, "no snapshot yet", id="added hook"),
        pytest.param(SERVICE, "", "no longer rendered", id="removed"),
        pytest.param(SERVICE, f"{SERVICE}---\n{SERVICE}", "changed", id="duplicated"),
        pytest.param(SERVICE, SERVICE.replace("80", "81"), "changed", id="value"),
        pytest.param(SERVICE, SERVICE.replace("80", "'80'"), "changed", id="type"),
        pytest.param(SERVICE, SERVICE.replace("80, 443", "443, 80"), "changed", id="order"),
        pytest.param(SERVICE, SERVICE.replace("a b", "a  b"), "changed", id="spaces"),
        pytest.param(SERVICE, SERVICE.replace("a b", "A b"), "changed", id="capitals"),
        pytest.param(SERVICE, f"{SERVICE}zone: {{}}", "changed", id="added last field"),
        pytest.param(f"{SERVICE}zone: 0", SERVICE, "changed", id="removed last field"),
        pytest.param(LOGIN, LOGIN.replace("old", "new"), "changed", id="secret"),
    ],
)
def test_object_that_is_added_removed_or_changed_fails_until_an_update(
    test: Run, old: str, new: str, verdict: str
) -> None:
    template = Path("chart/templates/api.yaml")
    template.write_text(old)
    assert test("chart", "--update").code == 0

    template.write_text(new)
    code, out, _ = test("chart")

    assert code == 1
    assert f"2 cases: default, ha\n{verdict}: api-" in out
    assert test("chart").code == 1, "a failed run must approve nothing"
    assert (test("chart", "--update").code, test("chart").code) == (0, 0)


def test_object_of_the_default_case_that_appears_in_another_case_fails_that_case(test: Run) -> None:
    template = Path("chart/templates/api.yaml")
    template.write_text("{{ if eq .Values.replicas 1.0 }}" + SERVICE + "{{ end }}")
    test("chart", "--update")

    template.write_text(SERVICE)
    code, out, _ = test("chart")

    assert code == 1
    assert "1 case: ha\nno snapshot yet: api-service.yaml" in out


def test_shared_object_that_vanishes_from_one_case_fails_that_case(test: Run) -> None:
    edit("chart/templates/map.yaml", "kind", "{{ if eq .Values.replicas 1.0 }}kind")
    edit("chart/templates/map.yaml", "}} }", "}} }{{ end }}")
    code, out, _ = test("chart")
    assert code == 1
    assert "1 case: ha\nno longer rendered: web-configmap.yaml\n" in out


def test_charts_with_the_same_folder_name_get_a_folder_each(test: Run) -> None:
    for service in ("cart", "mail"):
        shutil.copytree("chart", f"services/{service}/chart")
    Path("services/mail/chart/ci/ha-values.yaml").unlink()
    for service in ("cart", "mail"):
        test(f"services/{service}/chart", "--update")
    assert Path("tests/services/cart/chart/snapshots/ha").is_dir()
    assert "need {chart} in the folder" in test("services", "--snapshots", "approved").err


def test_snapshots_are_found_from_any_current_folder(
    test: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir("chart/templates")
    assert test("..").code == 0


def test_chart_without_cases_is_tested_with_its_defaults(test: Run) -> None:
    shutil.rmtree("chart/ci")
    assert "1 case: ha\nno longer rendered: " in test("chart").out
    test("chart", "--update")
    assert [folder.name for folder in SNAPSHOTS.iterdir()] == ["default"]


@pytest.mark.parametrize(
    "files",
    [
        {"ci/ha-values.yaml": "color: green"},
        {"ci/default-values.yaml": "# Not quite.\ncolor: green"},
        {"ci/default-values.yaml": "color: green", "ci/defaults-values.yaml": "color: green"},
        {"ci/default-values.yaml": "color: green", "ci/no-values-values.yaml": "color: green"},
        {"chartproof.yaml": "cases: {default: {set: color=green}}"},
    ],
)
def test_changed_default_that_every_case_overrides_fails(test: Run, files: dict[str, str]) -> None:
    shutil.rmtree("chart/ci")
    write_chart(Path("chart"), {"Chart.yaml": FILES["Chart.yaml"], **files})
    assert (test("chart", "--update").code, test("chart").code) == (0, 0)

    edit("chart/values.yaml", "red", "blue")

    code, out, _ = test("chart")
    assert (code, "+   color: blue" in out) == (1, True)


def test_every_command_says_no_values_if_the_chart_has_a_case_called_default(
    test: Run, chartproof: Run
) -> None:
    Path("chart/ci/default-values.yaml").write_text("color: green")

    test("chart", "--update", "--case", "no-values")

    assert sorted(folder.name for folder in SNAPSHOTS.iterdir()) == ["default", "ha", "no-values"]
    assert "3 cases: no-values, default, ha" in chartproof("lint", "chart", "--quick").out
    assert "3 cases: no-values, default, ha" in chartproof("diff", "chart", "chart").out


@pytest.mark.parametrize("text", ["# The defaults.\n", "---\n{}\n"])
def test_default_case_without_values_stands_for_the_defaults(test: Run, text: str) -> None:
    Path("chart/ci/default-values.yaml").write_text(text)
    assert test("chart").out == "chartproof: 2 cases, 4 snapshots unchanged\n"
    assert test("chart", "--case", "no-values").out == "chartproof: 1 case, 2 snapshots unchanged\n"


@pytest.mark.parametrize("action", ["required `a host` .Values.db", ".Values.db.host"])
def test_defaults_that_do_not_render_fail_only_with_snapshots_or_no_other_case(
    test: Run, action: str
) -> None:
    Path("chart/ci/default-values.yaml").unlink()
    Path("chart/ci/ha-values.yaml").write_text("db: {host: a}")
    Path("chart/templates/db.yaml").write_text(f"# {{{{ {action} }}}}")
    code, out, _ = test("chart", "--update")
    assert (code, f"delete {SNAPSHOTS}/default and update" in out) == (1, True)

    shutil.rmtree(SNAPSHOTS / "default")
    code, out, _ = test("chart")
    assert code == 0
    assert out.startswith("skipped: the defaults of chart don't render: ")

    shutil.rmtree("chart/ci")
    assert test("chart", "--update").code == 1


def test_random_defaults_need_no_mask_and_still_show_a_change(test: Run) -> None:
    shutil.rmtree("chart/ci")
    edit("chart/templates/map.yaml", ".Values.color", "randAlpha 16")
    assert (test("chart", "--update").code, test("chart").code) == (0, 0)
    edit("chart/templates/map.yaml", "16", "8")
    assert test("chart").code == 1


@pytest.mark.parametrize("folder", ["../{chart}", "/{chart}", ".git/{chart}", "all", "{chart}"])
def test_unsafe_snapshot_folder_is_refused(test: Run, folder: str) -> None:
    Path("chartproof.yaml").write_text(f"snapshots: {{folder: '{folder}'}}")
    code, _, err = test("chart", "--update")
    assert code == 2
    assert "expected a folder" in err


CASES = st.sampled_from(["default", "a", "b"])
VALUES = st.fixed_dictionaries(
    {"color": st.sampled_from(["red", "blue"]), "replicas": st.sampled_from([1, 2])}
)
STEPS = st.one_of(
    st.tuples(st.just("set"), CASES, VALUES),
    st.tuples(st.just("delete"), CASES, st.none()),
    st.tuples(st.just("update one"), CASES, st.none()),
    st.tuples(st.just("update"), st.none(), st.none()),
)


@settings(max_examples=15, deadline=None)
@given(st.lists(STEPS, min_size=4, max_size=8))
def test_any_sequence_of_edits_and_updates_fails_exactly_while_output_is_unapproved(
    steps: list[tuple[str, str, dict[str, object]]],
) -> None:
    with TemporaryDirectory() as folder:
        chart = Path(folder, "chart")
        write_chart(chart, FILES)
        (chart / "ci/default-values.yaml").unlink()
        cases: dict[str, object] = {"ha": "fixed"}
        approved: dict[str, object] | None = {}
        for action, case, values in steps:
            file = chart / f"ci/{case}-values.yaml"
            if action == "set":
                file.write_text(str(values))
                cases[case] = values
            elif action == "delete" and cases.pop(case, None):
                file.unlink()
            elif action == "update one" and case in cases:
                snapshots.run(chart, [case], update=True)
                assert not snapshots.run(chart, [case])[0].failure
                # What is approved is now unknown: other cases may share the updated snapshots.
                approved = None
            elif action == "update":
                snapshots.run(chart, update=True)
                assert not any(result.written for result in snapshots.run(chart, update=True))
                approved = dict(cases)
            if approved is not None:
                passes = not any(result.failure for result in snapshots.run(chart))
                assert passes == (cases == approved)


SECRET = """\
kind: Secret
metadata: {name: web}
data: {token: {{ .Values.password | default "" | b64enc | quote }} }
stringData: {password: {{ .Values.password | quote }} }
"""
PROD_SECRET = SNAPSHOTS / "prod/web-secret.yaml"
DECLARED = "cases: {prod: {values: values-prod.yaml}}"


def add_environment_with_a_password() -> None:
    Path("chart/templates/secret.yaml").write_text(SECRET)
    Path("chart/values-prod.yaml").write_text("password: hunter2")


def test_secret_of_an_environment_keeps_only_its_keys_and_update_says_so(test: Run) -> None:
    add_environment_with_a_password()

    assert "masked the values of Secrets in the environments: prod\n" in test("chart", "-u").out
    assert "  token: '<masked>'\nstringData:\n  password: '<masked>'\n" in PROD_SECRET.read_text()
    assert test("chart") == (0, "chartproof: 3 cases, 9 snapshots unchanged\n", "")

    edit("chart/templates/secret.yaml", "token", "key")
    assert test("chart", "--case", "prod").code == 1


def test_environment_without_a_secret_gets_no_word_about_masks(test: Run) -> None:
    Path("chart/values-prod.yaml").write_text("color: blue")
    assert "masked" not in test("chart", "--update").out


def test_environment_that_is_declared_as_a_case_keeps_its_secret_values(test: Run) -> None:
    add_environment_with_a_password()
    Path("chart/chartproof.yaml").write_text(DECLARED)

    assert "masked" not in test("chart", "--update").out
    assert "password: hunter2" in PROD_SECRET.read_text()


def test_password_in_an_unmasked_snapshot_of_an_environment_is_not_printed(test: Run) -> None:
    add_environment_with_a_password()
    Path("chart/chartproof.yaml").write_text(DECLARED)
    test("chart", "--update")

    Path("chart/chartproof.yaml").unlink()
    code, out, _ = test("chart")

    assert (code, "stringData.password" in out) == (1, True)
    assert "hunter" not in out
    assert "aHVudGVy" not in out


def crd(name: str, field_type: str = "string") -> str:
    fields = "".join(f"  field{number}:\n    type: {field_type}\n" for number in range(50))
    return f"kind: CustomResourceDefinition\nmetadata: {{name: {name}}}\nspec:\n{fields}"


def write_own_crds(crds: dict[str, str]) -> None:
    shutil.rmtree("chart/crds", ignore_errors=True)
    Path("chart/crds").mkdir()
    for name, text in crds.items():
        Path(f"chart/crds/{name}.yaml").write_text(text)


def write_packaged_crds(crds: dict[str, str]) -> None:
    files = {f"part/crds/{name}.yaml": text.encode() for name, text in crds.items()}
    files["part/Chart.yaml"] = CHART_YAML.replace("shop", "part").encode()
    Path("chart/charts").mkdir(exist_ok=True)
    Path("chart/charts/part-1.0.0.tgz").write_bytes(pack_files(files.items()))


@pytest.mark.parametrize(
    ("write", "folder"), [(write_own_crds, "crds"), (write_packaged_crds, "charts/part/crds")]
)
def test_static_crd_that_changes_comes_or_goes_fails_with_its_name(
    test: Run, write: Callable[[dict[str, str]], None], folder: str
) -> None:
    write({name: crd(name) for name in ("carts", "kept", "old")})
    test("chart", "--update")
    assert len((SNAPSHOTS / "default/crds.txt").read_text().splitlines()) == 3

    write({"carts": crd("carts", "integer"), "moved": f"# Same.\n{crd('kept')}", "new": crd("new")})
    code, out, _ = test("chart")

    assert code == 1
    _, changed, advice, new, removed = out.split("\n\n")[0].splitlines()
    assert changed == f"changed CRD: carts, from {folder}/carts.yaml"
    assert "git diff" in advice
    assert (new, removed) == (f"new CRD: new, from {folder}/new.yaml", "removed CRD: old")

    write({})
    assert "no longer rendered: crds.txt" in test("chart").out


def test_long_failure_is_cut_but_names_every_changed_file(test: Run) -> None:
    for name in "abcde":
        Path(f"chart/templates/{name}.yaml").write_text(crd(name))
    test("chart", "--update")

    for name in "abcde":
        Path(f"chart/templates/{name}.yaml").write_text(crd(name, f"type-{name}"))
    out = test("chart").out

    assert len(out.splitlines()) < 120
    assert all(f"changed: {name}-customresourcedefinition.yaml" in out for name in "abcde")
    assert "+     type: type-b" in out
    assert "To see every line, update the snapshots and run git diff." in out


def write_dashboards(**titles: str) -> None:
    """Write a ConfigMap with one minified dashboard, a line of 20 KB, for each title."""
    padding = "panel," * 1700
    lines = [f"  {key}: '{padding}{title}{padding}'" for key, title in titles.items()]
    head = "kind: ConfigMap\nmetadata: {name: dashboards}\ndata:"
    Path("chart/templates/dashboards.yaml").write_text("\n".join([head, *lines]))


def test_very_long_line_is_cut_around_its_change_and_stored_whole(test: Run) -> None:
    write_dashboards(changed="Orders", kept="Queues")
    test("chart", "--update")
    write_dashboards(changed="Orderz", kept="Queues")

    code, out, _ = test("chart")

    assert code == 1
    assert len(out) < 1500
    assert "panel,Orderspanel" in out
    assert "panel,Orderzpanel" in out
    assert "(cut from 20,4" in out

    test("chart", "--update")
    assert (SNAPSHOTS / "default/dashboards-configmap.yaml").read_text().count("panel,") == 6800


def test_changes_that_differ_only_in_the_part_that_is_cut_are_not_merged(test: Run) -> None:
    write_dashboards(changed="Orders")
    test("chart", "--update")
    write_dashboards(changed="Orderz" + "panel," * 100 + "{{ .Values.replicas }}")

    assert test("chart").out.count("FAILED chart, 1 case") == 2


def test_error_in_a_very_long_line_names_the_line_without_quoting_it(test: Run) -> None:
    write_dashboards(broken="{{instance}}")

    code, out, _ = test("chart")

    assert code == 1
    assert 'dashboards.yaml:4: function "instance" not defined' in out
    assert "panel" not in out


def test_changed_key_that_a_template_has_twice_is_traced_to_no_line(test: Run) -> None:
    block = "kind: Service\nmetadata:\n  name: web\nspec:\n  port: {{ .Values.NAME }}\n"
    first, second = (block.replace("NAME", name) for name in ("replicas", "other"))
    template = f"{{{{ if .Values.color }}}}\n{first}{{{{ else }}}}\n{second}{{{{ end }}}}\n"
    Path("chart/templates/service.yaml").write_text(template)
    test("chart", "--update")

    edit("chart/values.yaml", "1", "2")
    out = test("chart").out

    assert "+   port: 2" in out
    assert "spec.port is from" not in out


def mask(paths: str, target: str = "Secret/web") -> str:
    return f"masks: [{{object: {target}, paths: [{paths}]}}]"


@pytest.mark.parametrize("options", [[], ["--update"]])
@pytest.mark.parametrize(
    ("settings", "problem"),
    [
        (mask("/data/token, /data/password"), "masks[0]: /data/password of Secret/web"),
        (mask("/data/token", "Secret/api"), "masks[0]: /data/token of Secret/api"),
        (f"cases: {{ha: {{{mask('/a')}}}}}", "cases.ha.masks[0]: /a of Secret/web"),
    ],
)
def test_mask_path_that_matches_in_no_case_fails_before_a_value_is_shown_or_written(
    test: Run, settings: str, problem: str, options: list[str]
) -> None:
    write_chart(
        Path("chart"), {**FILES, "templates/secret.yaml": SECRET, "chartproof.yaml": settings}
    )

    code, out, err = test("chart", *options)

    assert (code, out) == (2, "")
    assert f"chart/chartproof.yaml:1: {problem} matches nothing" in err
    assert "checksum~1config" in err
    assert not [*SNAPSHOTS.rglob("*secret*")]


def add_masked_secret_to_one_case() -> None:
    Path("chart/templates/secret.yaml").write_text("{{ if .Values.password }}" + SECRET + "{{end}}")
    Path("chart/ci/login-values.yaml").write_text("password: hunter2")
    Path("chart/chartproof.yaml").write_text(mask("/data, /data/token, /stringData/*"))


def test_mask_may_overlap_another_and_match_in_just_one_case(test: Run) -> None:
    add_masked_secret_to_one_case()

    assert test("chart", "--case", "ha").code == 0
    assert test("chart", "--update").code == 0


def test_broken_case_that_a_mask_may_need_is_reported_and_stops_the_update(test: Run) -> None:
    add_masked_secret_to_one_case()
    edit("chart/templates/secret.yaml", "kind:", '{{ fail "broken" }}kind:')
    edit("chart/values.yaml", "red", "blue")

    code, out, err = test("chart", "--update")

    assert (code, "1 case: login" in out, err) == (1, True, "")
    assert "blue" not in (SNAPSHOTS / "default/web-configmap.yaml").read_text()


def test_shared_mask_need_not_match(test: Run) -> None:
    Path("chartproof.yaml").write_text(mask("/data/token"))
    assert test("chart").code == 0
