"""A values folder tests a team's values of a published chart, with every command."""

import json
import shutil
from base64 import b64encode
from collections.abc import Iterator
from pathlib import Path

import pytest

from chartproof import Chart, yamlio
from chartproof.publish.package import package
from tests.support.clones import REPOSITORY, commit
from tests.support.command_line import Run
from tests.support.files import write
from tests.support.web_server import index, serving

HERE = Path()
SNAPSHOTS = Path("tests/shop/snapshots")
HINT = "docs/getting-started/test-your-values.md"
TEMPLATE = """\
apiVersion: v1
kind: Pod
metadata: {name: web, annotations: {seed: x{{ randAlpha 9 }} }}
spec:
  containers:
    - name: web
      image: web:{{ .Chart.Version }}
      args: [{{ .Values.color }}, {{ required "set a size" .Values.size }}]
      securityContext: {privileged: {{ .Values.privileged }}}
      {{- if .Values.debug }}
      unknownField: {{ .Chart.Version }}
      {{- end }}
---
apiVersion: v1
kind: Secret
metadata: {name: web}
data: {password: {{ .Values.password | b64enc }}}
"""
PUBLISHERS_SETTINGS = """\
masks:
  - object: Pod/*
    paths: [/spec/containers/web/image, /spec/containers/web/securityContext]
"""
ENCRYPTED = "sops:\n  mac: ENC[AES256_GCM,data:AAAA,type:str]\n"
DEFAULTS = {"color": "grey", "size": "", "password": "none", "debug": False, "unread": 1}
VERSIONS = {
    "1.0.0": {**DEFAULTS, "privileged": False},
    "1.0.1": {**DEFAULTS, "privileged": True},
}


@pytest.fixture(scope="module")
def url(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """Serve two versions of the chart `web`, which ships masks, a case and an environment."""
    folder = tmp_path_factory.mktemp("published")
    with serving() as site:
        for version, values in VERSIONS.items():
            files = {
                "Chart.yaml": f"apiVersion: v2\nname: web\nversion: {version}\n",
                "values.yaml": json.dumps(values),
                "templates/web.yaml": TEMPLATE,
                "chartproof.yaml": PUBLISHERS_SETTINGS,
                "ci/theirs-values.yaml": "size: any",
                "values-example.yaml": "size: any",
            }
            write(folder / "web", files)
            archive = package(folder / "web", folder).path
            site.pages[f"/{archive.name}"] = archive.read_bytes()

        site.pages["/index.yaml"] = index({it: f"web-{it}.tgz" for it in VERSIONS}, "web")
        yield site.url


@pytest.fixture(autouse=True)
def shop(url: str, chartproof: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Work in a repository with the values folder `shop`, whose values.yaml alone can't render."""
    monkeypatch.chdir(tmp_path)
    files = {
        ".gitignore": "charts/\n",
        "shop/Chart.yaml": (
            "apiVersion: v2\nname: shop\nversion: 0.1.0\ntype: library\n"
            f"dependencies: [{{name: web, version: 1.0.0, repository: '{url}'}}]\n"
        ),
        "shop/chartproof.yaml": "chart: web\n",
        "shop/values.yaml": "color: red\npassword: hunter2\n",
        "shop/values-dev.yaml": "size: small\n",
        "shop/values-prod.yaml": "size: large\ncolor: blue\n",
    }
    write(HERE, files)
    commit(tmp_path)
    assert chartproof("dependencies") == (0, "shop/charts/web-1.0.0.tgz\n", "")


def edit(file: str, old: str, new: str) -> None:
    text = Path("shop", file).read_text()
    assert old in text
    Path("shop", file).write_text(text.replace(old, new))


def stored_args() -> dict[str, list[str]]:
    """Return the color and the size in the snapshot of each case."""
    pods = {file.parent.name: yamlio.load(file.read_text()) for file in SNAPSHOTS.glob("*/*pod*")}
    return {case: pod["spec"]["containers"][0]["args"] for case, pod in pods.items()}


def test_only_the_teams_environments_are_stored_each_over_values_yaml(chartproof: Run) -> None:
    assert chartproof("test", "--update").code == 0

    assert stored_args() == {"dev": ["red", "small"], "prod": ["blue", "large"]}
    assert chartproof("test") == (0, "chartproof: 2 cases, 4 snapshots unchanged\n", "")


def test_new_image_and_privileges_fail_although_the_chart_ships_masks(chartproof: Run) -> None:
    assert chartproof("test", "--update").code == 0
    edit("Chart.yaml", "1.0.0", "1.0.1")
    assert chartproof("dependencies").code == 0
    assert Chart.load(Path("shop")).files["web/chartproof.yaml"] == PUBLISHERS_SETTINGS

    code, out, _ = chartproof("test")

    lines = [" ".join(line.split()) for line in out.splitlines()]
    assert code == 1
    assert {"+ image: web:1.0.1", "+ privileged: true"} <= set(lines)
    assert "shop/charts/web/templates/web.yaml:" in out


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ("environments: {values: common.yaml}", {"dev": ["green", "small"]}),
        ("cases: {dev: {values: [common.yaml, values-dev.yaml]}}", {"dev": ["green", "small"]}),
        ("cases: {named: {values: {size: tiny}}}", {"named": ["red", "tiny"]}),
        ("", {"extra": ["red", "huge"]}),
    ],
)
def test_every_kind_of_case_has_values_yaml_and_masked_secrets(
    chartproof: Run, settings: str, expected: dict[str, list[str]]
) -> None:
    files = {"common.yaml": "color: green\nsize: any", "ci/extra-values.yaml": "size: huge"}
    write(Path("shop"), {**files, "chartproof.yaml": f"chart: web\n{settings}"})

    assert chartproof("test", "--update").code == 0

    assert expected.items() <= stored_args().items()
    stored = "".join(file.read_text() for file in SNAPSHOTS.glob("*/*"))
    assert b64encode(b"hunter2").decode() not in stored


def test_environment_stays_if_a_named_case_builds_on_its_file(chartproof: Run) -> None:
    edit("chartproof.yaml", "web", "web\ncases: {eu: {values: [values-prod.yaml, {color: gold}]}}")

    assert chartproof("test", "--update").code == 0

    assert stored_args() == {
        "dev": ["red", "small"],
        "eu": ["gold", "large"],
        "prod": ["blue", "large"],
    }


def test_settings_of_the_environments_apply_to_every_case(chartproof: Run) -> None:
    settings = """
chart: web
environments: {values: common.yaml, namespace: shop}
cases: {named: {values: {size: tiny}}}
"""
    files = {"common.yaml": "color: green", "ci/extra-values.yaml": "size: huge"}
    write(Path("shop"), {**files, "chartproof.yaml": settings})

    assert chartproof("test", "--update").code == 0

    assert stored_args() == {
        "dev": ["green", "small"],
        "extra": ["green", "huge"],
        "named": ["green", "tiny"],
        "prod": ["blue", "large"],
    }
    assert {case.options.namespace for case in Chart.load(Path("shop")).cases()} == {"shop"}


def test_folder_without_environments_stores_values_yaml_with_masks(chartproof: Run) -> None:
    Path("shop/values-dev.yaml").unlink()
    Path("shop/values-prod.yaml").replace("shop/values.yaml")

    assert chartproof("test", "--update").code == 0

    assert stored_args() == {"default": ["blue", "large"]}
    assert "<masked>" in (SNAPSHOTS / "default/web-secret.yaml").read_text()


def test_case_without_a_file_does_not_replace_the_test_of_values_yaml(chartproof: Run) -> None:
    Path("shop/values-dev.yaml").unlink()
    Path("shop/values-prod.yaml").replace("shop/values.yaml")
    edit("chartproof.yaml", "web", "web\ncases: {tiny: {set: size=tiny}}")

    assert chartproof("test", "--update").code == 0

    assert stored_args() == {"default": ["blue", "large"], "tiny": ["blue", "tiny"]}


def test_case_of_a_deleted_environment_is_refused_with_its_file_name(chartproof: Run) -> None:
    edit("chartproof.yaml", "web", "web\ncases: {staging: {namespace: staging}}")

    assert "Add the file values-staging.yaml, or remove this entry" in chartproof("test").err


@pytest.mark.parametrize("name", ["values.yml", "Values.yaml", "value.yaml"])
def test_misnamed_shared_values_are_refused_unless_the_settings_name_them(
    chartproof: Run, name: str
) -> None:
    Path("shop/values.yaml").rename(f"shop/{name}")
    assert f"shop/{name}: chartproof reads only values.yaml" in chartproof("test", "-u").err

    edit("chartproof.yaml", "web", f"web\nenvironments: {{values: {name}}}")
    assert chartproof("test", "-u").code == 0
    assert stored_args()["dev"] == ["red", "small"]


def test_misnamed_settings_of_a_values_folder_are_refused_by_name(chartproof: Run) -> None:
    Path("shop/chartproof.yaml").rename("shop/chartproof.yml")

    assert chartproof("test").err.startswith("shop/chartproof.yml: ")


def test_case_of_an_encrypted_environment_is_refused_with_the_reason(chartproof: Run) -> None:
    edit("chartproof.yaml", "web", "web\ncases: {prod: {namespace: prod}}")
    write(Path("shop"), {"values-prod.yaml": ENCRYPTED})

    assert "may be empty, but not encrypted, excluded or ignored by git" in chartproof("test").err


@pytest.mark.parametrize(
    ("file", "old", "new", "message"),
    [
        ("Chart.yaml", "1.0.0", "1.0.1", "has web 1.0.0, expected 1.0.1: run `chartproof depend"),
        ("Chart.yaml", "type: library\n", "", "chart: needs the line `type: library`"),
        ("Chart.yaml", "http://", "file://", "chart: expected a published chart"),
        ("chartproof.yaml", "web", "wbe", "the only dependency in shop/Chart.yaml, found web"),
        ("chartproof.yaml", "chart:", "chrat:", "unknown key, did you mean chart?"),
        ("chartproof.yaml", "chart: web", "", HINT),
    ],
)
def test_mistake_in_the_folder_stops_every_command(
    chartproof: Run, file: str, old: str, new: str, message: str
) -> None:
    edit(file, old, new)

    for command in ("test -u", "lint", "render", "coverage", "diff git:HEAD"):
        code, out, err = chartproof(*command.split(), "shop")
        assert code != 0, command
        assert message in out + err, command
    assert not SNAPSHOTS.exists()


def test_two_archives_that_both_fit_are_refused_and_the_advice_works(chartproof: Run) -> None:
    edit("Chart.yaml", "1.0.0", "1.x")
    shutil.move("shop/charts/web-1.0.0.tgz", ".")
    chartproof("dependencies")
    shutil.move("web-1.0.0.tgz", "shop/charts")

    assert "found web-1.0.0.tgz and web-1.0.1.tgz. Delete shop/charts" in chartproof("lint").err

    shutil.rmtree("shop/charts")
    assert chartproof("dependencies").code == chartproof("lint").code == 0


def test_pre_commit_hooks_ask_for_the_archive_and_download_nothing(chartproof: Run) -> None:
    hooks = yamlio.load((REPOSITORY / ".pre-commit-hooks.yaml").read_text())
    commands = [hook["entry"].split()[1:] for hook in hooks]
    chartproof("test", "--update")
    assert [chartproof(*words).code for words in commands] == [0, 0]
    shutil.rmtree("shop/charts")

    for words in commands:
        code, out, err = chartproof(*words)
        assert code != 0
        assert "run `chartproof dependencies shop`" in out + err
    assert not Path("shop/charts").exists()


def test_lint_leaves_out_the_publishers_mistakes_until_a_case_renders_one(chartproof: Run) -> None:
    assert chartproof("lint", "--all").out.startswith("0 errors, 0 warnings, 0 notes in 2 cases")

    edit("values-dev.yaml", "small", "small\ndebug: true")
    assert "unknownField" in chartproof("lint").out


def test_lint_finds_a_typo_in_every_layer_and_a_pattern_without_files(chartproof: Run) -> None:
    settings = """
chart: web
environments: {values: common.yaml, files: [values-*.yaml, envs/*.yaml]}
cases: {dev: {values: {debgu: true}}}
"""
    write(Path("shop"), {"chartproof.yaml": settings, "common.yaml": "sise: any"})
    edit("values.yaml", "password", "pasword")
    edit("values-prod.yaml", "color", "colour")

    code, out, _ = chartproof("lint", "--strict")

    assert code == 1
    assert "envs/*.yaml matches no file" in out
    for key in ("pasword", "sise", "colour", "debgu"):
        assert f"{key} is set, but no template reads it" in out


@pytest.mark.parametrize("file", ["values.qa.yaml", "qa-values.yaml", "envs/qa/values.yaml"])
def test_lint_warns_about_an_untested_values_file_until_it_is_excluded(
    chartproof: Run, file: str
) -> None:
    write(Path("shop"), {file: "size: any"})

    code, out, _ = chartproof("lint", "--strict")

    assert code == 1
    assert f"shop/{file}" in out
    assert "no case uses this file" in out

    edit("chartproof.yaml", "web", f"web\nenvironments: {{exclude: [{file}]}}")
    assert chartproof("lint", "--strict").code == 0


def test_lint_reports_each_unused_file_in_ci_once(chartproof: Run) -> None:
    write(Path("shop"), {"ci/extra.yaml": "", "ci/values-qa.yaml": ""})

    out = chartproof("lint", "--all").out

    assert "shop/ci/extra.yaml: note: no case uses this file" in out
    assert "shop/ci/values-qa.yaml: warning: no case uses this file" in out
    assert out.count("no case uses this file") == 2


def test_lint_is_silent_about_files_that_are_used_or_are_no_values(chartproof: Run) -> None:
    files = {
        "chartproof.yaml": "chart: web\nenvironments: {values: common-values.yaml}",
        "common-values.yaml": "",
        "values.secret.yaml": ENCRYPTED,
        ".gitignore": "local-values.yaml",
        "local-values.yaml": "",
        "kustomization.yaml": "",
        ".github/workflows/values.yaml": "",
        "tests/chart/snapshots/prod/values-configmap.yaml": "",
        "canary/Chart.yaml": "",
        "canary/values-prod.yaml": "",
    }
    write(Path("shop"), files)

    assert chartproof("lint", "shop", "--strict", "--case=prod").code == 0


def test_lint_advises_no_extra_case_if_no_environment_renders(chartproof: Run) -> None:
    write(Path("shop"), {"values-dev.yaml": "", "values-prod.yaml": ""})

    code, out, _ = chartproof("lint")

    assert code == 1
    assert "set a size" in out
    assert "ci/default-values.yaml" not in out


def test_render_puts_the_given_values_over_values_yaml(chartproof: Run) -> None:
    assert "[red, tiny]" in chartproof("render", "shop", "--set", "size=tiny").out
    assert "[blue, large]" in chartproof("render", "shop", "--case", "prod").out


def test_coverage_does_not_count_the_publishers_templates(chartproof: Run) -> None:
    assert chartproof("coverage", "shop", "--fail-under=100") == (0, "no branches to cover\n", "")


def test_package_is_refused(chartproof: Run) -> None:
    code, _, err = chartproof("package", "shop")

    assert code == 2
    assert "give Helm shop/charts/web-1.0.0.tgz" in err


def test_changed_values_select_the_folder_for_the_test_and_for_diff(chartproof: Run) -> None:
    assert "no chart has changed" in chartproof("test", "--changed-since=HEAD").err
    edit("values.yaml", "red", "pink")

    assert "FAILED shop" in chartproof("test", "--changed-since=HEAD").out
    assert '"red" -> "pink"' in chartproof("diff", "--changed-since=HEAD").out


def test_diff_compares_only_the_teams_cases_and_allows_going_back(chartproof: Run) -> None:
    write(Path("shop"), {"values.yaml": "privileged: false"})  # A Pod can't change that field.
    edit("Chart.yaml", "1.0.0", "1.0.1")
    commit(HERE)
    edit("Chart.yaml", "1.0.1", "1.0.0")

    code, out, _ = chartproof("diff", "git:HEAD", "shop", "--strict", "--output=json")

    assert code == 0
    assert json.loads(out)["cases"] == ["dev", "prod"]
    assert "web:1.0.1" in out


def test_diff_puts_the_given_values_over_values_yaml(chartproof: Run) -> None:
    edit("values.yaml", "red", "red\nsize: any")

    out = chartproof("diff", "git:HEAD", "shop", "--set=color=pink", "--output=json").out

    assert json.loads(out)["cases"] == ["given values"]


def test_pytest_checks_the_snapshots_and_renders_over_values_yaml(
    chartproof: Run, pytester: pytest.Pytester, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    test = """
def test_values(render, chart):
    assert "[red, tiny]" in str(render({"size": "tiny"}))
    prod = chart.case("prod")
    assert "[blue, large]" in str(render(prod.values, prod.options))
"""
    write(HERE, {"pytest.ini": "[pytest]\nchartproof_charts = shop", "test_shop.py": test})
    chartproof("test", "--update")
    edit("values-dev.yaml", "small", "tiny")

    pytester.runpytest().assert_outcomes(passed=2, failed=1)


@pytest.mark.parametrize(
    "words",
    [
        "envs",
        "company/web",
        "oci://registry.example.com/web",
        "shop/charts/web-1.0.0.tgz",
        "shop -f envs/values-prod.yaml",
        "web --repo https://charts.example.com --version 1.0.0",
    ],
)
def test_first_try_without_a_values_folder_gets_the_hint(chartproof: Run, words: str) -> None:
    write(HERE, {"envs/values-prod.yaml": "size: large"})

    code, _, err = chartproof("test", *words.split())

    assert code == 2
    assert HINT in err
    assert "values-prod.yaml, and one such file for each" in err


def test_forgotten_key_gets_the_hint_among_other_charts_unlike_a_library(chartproof: Run) -> None:
    write(HERE, {"other/Chart.yaml": "{apiVersion: v2, name: other, version: 1.0.0}"})
    Path("shop/chartproof.yaml").unlink()
    assert HINT in chartproof("test").err

    write(HERE, {"shop/templates/_names.tpl": ""})
    assert HINT not in chartproof("test").err


@pytest.mark.parametrize(("settings", "code"), [("cases: {lost: {}}", 0), ("[", 2)])
def test_ordinary_chart_with_invalid_settings_is_packaged_if_its_environments_are_known(
    chartproof: Run, settings: str, code: int
) -> None:
    edit("Chart.yaml", "type: library\n", "")
    Path("shop/chartproof.yaml").write_text(settings)

    assert chartproof("package", "shop", "--allow-dirty").code == code
