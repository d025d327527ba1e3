"""`diff` takes an environment from its old values to its new values, and blocks a values folder."""

import json
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from chartproof.chart.helm.archive import pack_files
from tests.support.certificates import Authority
from tests.support.clones import commit, git
from tests.support.command_line import Ended, Run
from tests.support.files import write
from tests.support.servers import registry
from tests.support.tools import HELM4
from tests.support.web_server import Site, index, serving

HERE = Path()
FORMATS = ("text", "markdown", "json")
TEMPLATE = """\
{{- if and .Values.existingSecret .Release.IsUpgrade }}
  {{- if not (lookup "v1" "Secret" .Release.Namespace .Values.existingSecret) }}
    {{- fail "provide your current passwords" }}
  {{- end }}
{{- end }}
{{- if and .Values.exclusive (lookup "v1" "Secret" .Release.Namespace "web") }}
  {{- fail "already installed" }}
{{- end }}
{{- if contains "bad" .Values.dsn }}{{ fail (print "invalid dsn " .Values.dsn) }}{{ end }}
{{- if contains "bad" .Values.password }}
  {{- fail (printf "weak: %q" .Values.password) }}
{{- end }}
{{- if and .Values.once .Release.IsUpgrade }}{{ fail "cannot upgrade" }}{{ end }}
{{- if .Values.database }}
apiVersion: apps/v1
kind: {{ .Values.kind }}
metadata: {name: {{ .Values.database }}}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}, annotations: {cluster: {{ .Capabilities.KubeVersion }}}}
    spec:
      containers:
        - name: db
          image: db:1
          env: [{name: DSN, value: {{ quote .Values.dsn }}}]
  {{- if eq .Values.kind "StatefulSet" }}
  persistentVolumeClaimRetentionPolicy: {whenScaled: {{ .Values.whenScaled }}}
  {{- end }}
  {{- if and (eq .Values.kind "StatefulSet") .Values.size }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: {{ .Values.size }}}}}
  {{- end }}
{{- end }}
{{- if .Values.uploads }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: uploads, annotations: {helm.sh/resource-policy: {{ .Values.policy }}}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: {{ .Values.uploads }}}}}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata: {name: web}
stringData: {password: {{ quote .Values.password }}}
"""
DEFAULTS = {
    "database": "db",
    "kind": "StatefulSet",
    "replicas": 2,
    "whenScaled": "Retain",
    "size": "8Gi",
    "uploads": "8Gi",
    "policy": "delete",
    "dsn": "none",
    "password": "none",
    "once": False,
}
MASK = "masks: [{object: '*/db', paths: [/spec/template/spec/containers/db/env/DSN/value]}]"


def chart_files(version: str = "1.0.0") -> dict[str, str]:
    return {
        "Chart.yaml": f"apiVersion: v2\nname: web\nversion: {version}\n",
        "values.yaml": json.dumps(DEFAULTS),
        "templates/web.yaml": TEMPLATE,
    }


def archive(version: str = "1.0.0", changed_files: dict[str, str] | None = None) -> bytes:
    files = chart_files(version) | (changed_files or {})
    return pack_files((f"web/{name}", text.encode()) for name, text in files.items())


def depend_on(version: str, repository: str = "https://charts.invalid") -> None:
    """Make `shop` a values folder whose chart has already been downloaded."""
    chart_yaml = (
        "apiVersion: v2\nname: shop\nversion: 0.1.0\ntype: library\n"
        f"dependencies: [{{name: web, version: {version}, repository: '{repository}'}}]\n"
    )
    write(Path("shop"), {"Chart.yaml": chart_yaml})
    Path("shop/charts").mkdir(exist_ok=True)
    for earlier in Path("shop/charts").iterdir():
        earlier.unlink()
    Path(f"shop/charts/web-{version}.tgz").write_bytes(archive(version))


def set_prod(folder: str = "shop", **values: Any) -> None:
    write(Path(folder), {"values-prod.yaml": json.dumps(values)})


def configure(settings: str) -> None:
    write(Path("shop"), {"chartproof.yaml": f"chart: web\n{settings}"})


def replace_in(file: str, old: str, new: str) -> None:
    Path(file).write_text(Path(file).read_text().replace(old, new))


@pytest.fixture(autouse=True)
def shop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Work beside the values folder `shop`. Its archive gets committed, to save a download."""
    (tmp_path / "team").mkdir()
    monkeypatch.chdir(tmp_path / "team")
    depend_on("1.0.0")
    configure("")
    set_prod()
    write(Path("shop"), {"values-dev.yaml": ""})


@pytest.fixture
def diff(chartproof: Run) -> Run:
    """Provide the command that checks a pull request."""
    return lambda *words: chartproof("diff", "--changed-since=HEAD", *words)


def in_every_format(diff: Run) -> list[Ended]:
    return [diff(f"--output={name}") for name in FORMATS]


@pytest.mark.parametrize(
    ("before", "after", "reason"),
    [
        ({}, {"size": "20Gi"}, "the upgrade fails in prod"),
        ({}, {"uploads": "1Gi"}, "a claim cannot shrink"),
        ({}, {"dsn": "bad"}, "the chart rejects the new values"),
        ({}, {"uploads": ""}, "storage is deleted in prod: PersistentVolumeClaim/uploads"),
        ({}, {"database": ""}, "storage is deleted in prod: StatefulSet/db"),
        ({}, {"database": "store"}, "is renamed StatefulSet/store"),
        ({}, {"kind": "Deployment"}, "becomes Deployment/db"),
        ({"whenScaled": "Delete"}, {"whenScaled": "Delete", "replicas": 1}, "whenScaled: Delete"),
    ],
)
def test_refused_upgrade_or_deleted_storage_blocks_a_values_folder(
    diff: Run, before: dict[str, Any], after: dict[str, Any], reason: str
) -> None:
    set_prod(**before)
    commit(HERE)
    set_prod(**after)

    code, out, _ = diff()

    assert code == 1
    assert reason in out
    assert out.endswith("blocked: shop\n1 chart: 1 blocked\n")


@pytest.mark.parametrize(
    ("before", "after", "report"),
    [
        ({}, {"dsn": "other"}, "StatefulSet/db: its 2 pods are replaced one at a time"),
        ({}, {"replicas": 1}, "spec.replicas: 2 -> 1"),
        ({}, {"uploads": "20Gi"}, "the claim grows"),
        ({"policy": "keep"}, {"uploads": ""}, "stays in the cluster"),
        ({"kind": "Deployment"}, {"database": ""}, "Deployment/db: is deleted"),
    ],
)
def test_ordinary_edit_passes_and_is_reported(
    diff: Run, before: dict[str, Any], after: dict[str, Any], report: str
) -> None:
    set_prod(**before)
    commit(HERE)
    set_prod(**after)

    code, out, _ = diff("--strict")

    assert code == 0
    assert out.startswith("shop: web 1.0.0 -> 1.0.0, 2 cases: dev, prod\n")
    assert report in out


def test_summary_of_an_edit_shows_the_restarts_unfolded(diff: Run) -> None:
    commit(HERE)
    set_prod(dsn="other")

    unfolded, _, _ = diff("--output=markdown").out.partition("<details>")

    assert "`StatefulSet/db` | its 2 pods are replaced" in unfolded


def bump_chart(changed_files: dict[str, str]) -> None:
    """Move the values folder to version 1.0.1 of the chart, in which some files differ."""
    depend_on("1.0.1")
    Path("shop/charts/web-1.0.1.tgz").write_bytes(archive("1.0.1", changed_files))


def reported_rules(diff: Run) -> dict[str, list[str]]:
    """Return the rule of each reported change, with the change's cases."""
    (compared,) = json.loads(diff("--output=json").out)["compared"]
    return {change["rule"]: change["cases"] for change in compared["changes"]}


def test_chart_bump_shows_the_restarts_unfolded_and_no_value_that_the_team_does_not_set(
    diff: Run,
) -> None:
    commit(HERE)
    subchart = "dependencies: [{name: common, version: 1.0.0}]\n"
    bump_chart(
        {
            "Chart.yaml": chart_files("1.0.1")["Chart.yaml"] + subchart + "appVersion: 2.0.0",
            "charts/common/Chart.yaml": "apiVersion: v2\nname: common\nversion: 1.0.0",
            "values.yaml": json.dumps({**DEFAULTS, "dsn": "other", "region": "north"}),
            "values.schema.json": json.dumps({"required": ["region"]}),
        }
    )

    unfolded, _, _ = diff("--output=markdown").out.partition("<details>")

    assert "verdict: patch (1 patch)" in unfolded
    assert "`StatefulSet/db` | its 2 pods are replaced" in unfolded
    assert "reuse-values" not in unfolded


@pytest.mark.parametrize(
    ("before", "after", "rules"),
    [
        ({"once": False}, {"once": False}, {"value-removed": ["prod"]}),
        ({}, {"once": True}, {"value-removed": ["prod"]}),
        ({"once": False}, {}, {}),
    ],
)
def test_value_that_the_new_chart_drops_is_named_only_if_the_new_values_set_it(
    diff: Run, before: dict[str, Any], after: dict[str, Any], rules: dict[str, list[str]]
) -> None:
    set_prod(**before)
    commit(HERE)
    set_prod(**after)
    defaults = {key: value for key, value in DEFAULTS.items() if key != "once"}
    template = TEMPLATE.replace(".Values.once", "false")
    bump_chart({"values.yaml": json.dumps(defaults), "templates/web.yaml": template})

    assert reported_rules(diff) == rules


def test_chart_bump_with_a_new_image_shows_the_rollout_of_each_environment(diff: Run) -> None:
    set_prod(replicas=3)
    commit(HERE)
    bump_chart({"templates/web.yaml": TEMPLATE.replace("db:1", "db:2")})

    out = diff().out

    assert "its 2 pods are replaced" in out
    assert "its 3 pods are replaced" in out


def test_chart_bump_names_a_deprecation_and_dropped_kubernetes_versions(diff: Run) -> None:
    commit(HERE)
    support = "deprecated: true\nkubeVersion: '>=1.20.0-0'"
    bump_chart({"Chart.yaml": chart_files("1.0.1")["Chart.yaml"] + support})

    assert reported_rules(diff).keys() == {"chart-deprecated", "kubernetes-dropped"}


def test_block_shows_in_every_format_and_for_one_pair(diff: Run, chartproof: Run) -> None:
    commit(HERE)
    write(Path("shop"), {"values.yaml": "size: 20Gi"})

    text, markdown, as_json = in_every_format(diff)

    assert text.code == markdown.code == as_json.code == 1
    assert "the upgrade fails in dev, prod" in text.out
    assert "### shop: web 1.0.0 → 1.0.0: blocked" in markdown.out
    assert json.loads(as_json.out)["compared"][0]["isBlocked"]
    assert chartproof("diff", "git:HEAD", "shop").code == 1


def test_folder_without_environments_is_blocked_by_its_values_yaml(diff: Run) -> None:
    Path("shop/values-dev.yaml").unlink()
    Path("shop/values-prod.yaml").replace("shop/values.yaml")
    commit(HERE)
    write(Path("shop"), {"values.yaml": "size: 20Gi"})

    assert diff().code == 1


def test_only_a_major_bump_lifts_the_block_and_only_once(diff: Run) -> None:
    commit(HERE)
    set_prod(size="20Gi")
    replace_in("shop/Chart.yaml", "0.1.0", "0.1.1")
    assert "set the version in shop/Chart.yaml to 0.2.0" in diff().out

    replace_in("shop/Chart.yaml", "0.1.1", "0.2.0")
    code, out, _ = diff()
    assert code == 0
    assert "the upgrade fails in prod\nnot blocked, because" in out

    commit(HERE)
    set_prod(size="30Gi")
    assert "set the version in shop/Chart.yaml to 0.3.0" in diff().out


def test_branch_is_not_blocked_for_what_main_changed_after_the_fork(chartproof: Run) -> None:
    commit(HERE)
    git(HERE, "branch", "more-replicas")
    set_prod(size="20Gi")
    commit(HERE)
    git(HERE, "switch", "more-replicas")
    set_prod(replicas=3)
    commit(HERE)

    code, out, _ = chartproof("diff", "--changed-since=main")

    assert code == 0
    assert "spec.replicas: 2 -> 3" in out


def test_given_values_go_to_both_sides(diff: Run) -> None:
    commit(HERE)
    set_prod(size="20Gi")

    assert diff("--set=size=30Gi").out == "1 chart: 1 unchanged\n"


def test_edited_case_in_ci_does_not_block_a_values_folder(diff: Run) -> None:
    write(Path("shop"), {"ci/big-values.yaml": "size: 9Gi"})
    commit(HERE)
    write(Path("shop"), {"ci/big-values.yaml": "size: 10Gi"})

    assert diff().code == 0


def test_new_cluster_version_applies_to_both_sides(diff: Run) -> None:
    configure("defaults: {kubeVersion: '1.30'}")
    commit(HERE)
    configure("defaults: {kubeVersion: '1.33'}")

    assert diff().out == "1 chart: 1 unchanged\n"


@pytest.mark.parametrize("ignored", ["", "/values-*.yaml"])
def test_ordinary_chart_gets_the_report_and_no_new_failure(diff: Run, ignored: str) -> None:
    write(Path("web"), {**chart_files(), ".helmignore": ignored, "ci/big-values.yaml": "size: 1Gi"})
    set_prod("web")
    commit(HERE)
    set_prod("web", size="20Gi")
    if not ignored:  # The environment is in the package, which needs a patch bump.
        write(Path("web"), {**chart_files("1.0.1"), "ci/big-values.yaml": "size: 2Gi"})

    code, out, _ = diff("--strict")

    assert code == 0
    assert "the upgrade fails in prod\n" in out
    assert "blocked" not in out


@pytest.mark.parametrize("selection", [[], ["--case=prod"]])
def test_edited_environment_does_not_hide_a_breaking_template_change(
    diff: Run, selection: list[str]
) -> None:
    write(Path("web"), chart_files())
    replace_in("web/values.yaml", '"database": "db"', '"database": ""')
    set_prod("web", database="db")
    commit(HERE)
    set_prod("web", database="db", replicas=3)
    replace_in("web/templates/web.yaml", "app: db", "app: store")
    replace_in("web/Chart.yaml", "1.0.0", "1.0.1")

    assert "version 1.0.1 is too low" in diff("--strict", *selection).out


def test_environment_that_an_archive_lacks_is_still_compared(chartproof: Run) -> None:
    write(Path("web"), chart_files("1.0.1"))
    set_prod("web")

    out = chartproof("diff", "shop/charts/web-1.0.0.tgz", "web").out

    assert "2 cases: defaults, prod" in out


def test_removed_and_new_environment_are_not_compared_in_every_format(diff: Run) -> None:
    commit(HERE)
    Path("shop/values-prod.yaml").unlink()
    write(Path("shop"), {"values-qa.yaml": "size: 1Gi"})
    configure("cases: {qa: {namespace: qa}}")

    text, markdown, as_json = in_every_format(diff)

    assert text.code == markdown.code == as_json.code == 0
    for report in (text.out, markdown.out):
        assert "not compared: qa, because it is new" in report
        assert "1 chart: 1 not compared" in report
    (compared,) = json.loads(as_json.out)["compared"]
    assert [entry["case"] for entry in compared["notCompared"]] == ["prod", "qa"]


@pytest.mark.parametrize("settings", ["", "cases: {NAME: {release: shop, namespace: shop}}"])
@pytest.mark.parametrize("selection", [[], ["--case=live"], ["--case=prod"]])
@pytest.mark.parametrize(("values", "code"), [("uploads: ''", 1), ("replicas: 3", 0)])
def test_renamed_environment_is_compared_with_its_old_self(
    diff: Run, settings: str, selection: list[str], values: str, code: int
) -> None:
    configure(settings.replace("NAME", "prod"))
    commit(HERE)
    configure(settings.replace("NAME", "live"))
    Path("shop/values-prod.yaml").unlink()
    write(Path("shop"), {"values-live.yaml": values})

    ended = diff(*selection)

    assert ended.code == code
    assert "compared live with prod" in ended.out
    assert "not compared" not in ended.out


def test_environments_that_are_renamed_together_each_find_their_old_self(diff: Run) -> None:
    write(Path("shop"), {"values-dev.yaml": "size: 1Gi", "values-prod.yaml": "size: 50Gi"})
    commit(HERE)
    Path("shop/values-dev.yaml").rename("shop/values-test.yaml")
    Path("shop/values-prod.yaml").rename("shop/values-live.yaml")
    write(Path("shop"), {"values-demo.yaml": "size: 2Gi"})

    code, out, _ = diff("--output=json")

    (compared,) = json.loads(out)["compared"]
    assert code == 0
    assert compared["renamed"] == {"test": "dev", "live": "prod"}
    assert [entry["case"] for entry in compared["notCompared"]] == ["demo"]


@pytest.mark.parametrize("has_dev", [False, True])
@pytest.mark.parametrize(("size", "code"), [("50Gi", 0), ("1Gi", 1)])
def test_values_yaml_that_becomes_an_environment_is_compared_with_its_old_self(
    diff: Run, has_dev: bool, size: str, code: int
) -> None:
    Path("shop/values-prod.yaml").unlink()
    Path("shop/values-dev.yaml").unlink()
    write(Path("shop"), {"values.yaml": "{database: store, size: 50Gi}"})
    if has_dev:
        write(Path("shop"), {"values-dev.yaml": "{database: dev, size: 1Gi}"})
    commit(HERE)
    Path("shop/values.yaml").unlink()
    set_prod(database="store", size=size)

    ended = diff()

    assert ended.code == code
    assert "storage is deleted" not in ended.out
    assert "not compared" not in ended.out


def deploy_values_alone(before: str, after: str, dev: str) -> None:
    """Edit the values.yaml that production deploys alone. `dev` hides the edit from its release."""
    Path("shop/values-prod.yaml").unlink()
    write(Path("shop"), {"values.yaml": before, "values-dev.yaml": dev})
    commit(HERE)
    write(Path("shop"), {"values.yaml": after})


@pytest.mark.parametrize(
    ("before", "after", "dev"),
    [
        ("", "uploads: ''", "uploads: ''"),
        ("", "database: store", "database: dev"),
        ("whenScaled: Delete", "{whenScaled: Delete, replicas: 1}", "replicas: 1"),
        ("", "size: ''", "size: ''"),
        ("", "{uploads: '', once: true}", "{uploads: '', once: false}"),
    ],
    ids=["claim", "renamed", "scaled down", "claim template", "chart refuses the upgrade"],
)
def test_storage_that_only_values_yaml_alone_loses_blocks_in_every_format(
    diff: Run, before: str, after: str, dev: str
) -> None:
    deploy_values_alone(before, after, dev)

    text, markdown, as_json = in_every_format(diff)

    assert text.code == markdown.code == as_json.code == 1
    for report in (text.out, markdown.out):
        assert "values.yaml alone" in report
        assert "deployValuesAlone: false" in report


@pytest.mark.parametrize(
    ("before", "after", "dev"),
    [
        ("", "{size: 1Gi, dsn: other}", "{size: 2Gi, dsn: dev}"),
        ("policy: keep", "uploads: ''", "uploads: ''"),
        ("dsn: bad", "{dsn: bad, uploads: ''}", "{dsn: dev, uploads: ''}"),
        ("", "{dsn: bad, uploads: ''}", "{dsn: dev, uploads: ''}"),
    ],
    ids=["loses nothing", "claim is kept", "never rendered alone", "no longer renders alone"],
)
def test_values_yaml_alone_is_not_mentioned_unless_it_renders_and_loses_storage(
    diff: Run, before: str, after: str, dev: str
) -> None:
    deploy_values_alone(before, after, dev)

    assert diff() == (0, "1 chart: 1 unchanged\n", "")


@pytest.mark.parametrize(("setting", "code"), [("false", 0), ("true", 1), ("never", 2)])
def test_setting_says_whether_anybody_deploys_values_yaml_alone(
    diff: Run, setting: str, code: int
) -> None:
    deploy_values_alone("", "uploads: ''", "uploads: ''")
    configure(f"environments: {{deployValuesAlone: {setting}}}")

    assert diff().code == code


def test_major_bump_lifts_the_block_of_values_yaml_alone(diff: Run) -> None:
    deploy_values_alone("", "uploads: ''", "uploads: ''")
    replace_in("shop/Chart.yaml", "0.1.0", "0.2.0")

    code, out, _ = diff()

    assert code == 0
    assert "storage is deleted in values.yaml alone: PersistentVolumeClaim/uploads" in out


def test_first_environment_does_not_hide_that_values_yaml_loses_storage(diff: Run) -> None:
    Path("shop/values-dev.yaml").unlink()
    Path("shop/values-prod.yaml").replace("shop/values.yaml")
    commit(HERE)
    write(Path("shop"), {"values.yaml": "uploads: ''", "values-dev.yaml": "replicas: 1"})
    configure("cases: {dev: {namespace: dev}}")

    assert diff().code == 1


def test_chart_bump_that_deletes_the_storage_of_values_yaml_alone_is_blocked(diff: Run) -> None:
    deploy_values_alone("replicas: 3", "replicas: 3", "uploads: ''")
    bump_chart({"values.yaml": json.dumps({**DEFAULTS, "uploads": ""})})

    assert diff().code == 1


def test_password_of_values_yaml_alone_is_in_no_format(diff: Run) -> None:
    after = "{database: store, password: marker-new, dsn: shop/marker-new@db}"
    dev = "{database: dev, password: none, dsn: none}"
    deploy_values_alone("{password: marker-old, dsn: shop/marker-old@db}", after, dev)

    for code, out, err in in_every_format(diff):
        assert code == 1
        assert "marker" not in out + err


def test_encrypted_environment_is_not_compared(diff: Run) -> None:
    write(Path("shop"), {"values-prod.yaml": "sops:\n  mac: ENC[AES256_GCM,data:old]"})
    commit(HERE)
    replace_in("shop/values-prod.yaml", "old", "new")

    code, out, _ = diff()

    assert code == 0
    assert "not compared: values-prod.yaml, because it is encrypted" in out


def test_chart_bump_without_any_comparable_environment_gets_no_level(diff: Run) -> None:
    write(Path("shop"), {"values.yaml": "dsn: bad"})
    commit(HERE)
    write(Path("shop"), {"values.yaml": ""})
    depend_on("1.0.1")

    out = diff().out

    assert "verdict: not compared\n" in out
    assert out.endswith("1 chart: 1 not compared\n")


@pytest.mark.parametrize("setting", ["release", "namespace"])
def test_environment_that_becomes_a_new_install_is_not_compared(diff: Run, setting: str) -> None:
    commit(HERE)
    configure(f"cases: {{prod: {{{setting}: other}}}}")
    set_prod(size="1Gi")

    code, out, _ = diff()

    assert code == 0
    assert "not compared: prod, because its release or namespace changed" in out


@pytest.mark.parametrize(
    ("before", "after", "error"),
    [
        ({"dsn": "bad"}, {}, "invalid dsn bad"),
        ({"once": True}, {"once": True, "unused": 1}, "cannot upgrade"),
        ({"exclusive": True}, {"exclusive": True, "size": "1Gi"}, "already installed"),
    ],
)
def test_environment_that_failed_before_is_not_compared_and_its_error_is_logged(
    diff: Run, before: dict[str, Any], after: dict[str, Any], error: str
) -> None:
    set_prod(**before)
    commit(HERE)
    set_prod(**after)

    code, out, err = diff()

    assert code == 0
    assert out.endswith("1 chart: 1 not compared\n")
    assert error in err
    assert error not in out


@pytest.mark.parametrize(
    ("values", "error"),
    [({"existingSecret": "mine"}, "current passwords"), ({"once": True}, "cannot upgrade")],
)
@pytest.mark.parametrize(
    ("edit", "expected_code", "report"),
    [({"size": "20Gi"}, 1, "is immutable"), ({"replicas": 3}, 0, "spec.replicas: 2 -> 3")],
)
def test_environment_that_refuses_every_upgrade_is_compared_as_two_installs(
    diff: Run,
    values: dict[str, Any],
    error: str,
    edit: dict[str, Any],
    expected_code: int,
    report: str,
) -> None:
    set_prod(**values)
    commit(HERE)
    set_prod(**values, **edit)

    code, out, err = diff()

    assert code == expected_code
    assert report in out
    assert "not compared: prod, because even an upgrade that changes nothing fails" in out
    assert "Only two installs were compared" in out
    assert error in err
    assert error not in out


@pytest.mark.parametrize("settings", [MASK, ""], ids=["masked", "unmasked"])
def test_new_chart_that_misses_a_secret_is_blocked_with_advice_that_lifts_the_block(
    diff: Run, settings: str
) -> None:
    without_lookup = TEMPLATE.replace(".Release.IsUpgrade", "false")
    old_chart = archive("1.0.0", {"templates/web.yaml": without_lookup})
    Path("shop/charts/web-1.0.0.tgz").write_bytes(old_chart)
    configure(settings)
    set_prod(existingSecret="mine")
    commit(HERE)
    depend_on("1.0.1")
    write(Path("shop"), {"values-dev.yaml": "dsn: bad"})

    for code, out, _ in (diff(), diff("--output=markdown")):
        assert code == 1
        assert "in prod, an install renders and only the upgrade fails. If the chart looks" in out
        assert "environments.objects" in out

    secret = "{apiVersion: v1, kind: Secret, metadata: {name: mine}}"
    configure(f"{settings}\nenvironments: {{objects: [{secret}]}}")
    assert diff("--case=prod").code == 0


def test_given_values_that_miss_a_secret_get_advice_that_leads_to_a_comparison(
    chartproof: Run,
) -> None:
    without_lookup = TEMPLATE.replace(".Release.IsUpgrade", "false")
    write(Path("old"), chart_files() | {"templates/web.yaml": without_lookup})
    write(Path("new"), chart_files("1.0.1"))

    out = chartproof("diff", "old", "new", "--set=existingSecret=mine").out

    assert "in given values, an install renders and only the upgrade fails. If the chart" in out
    assert "only an environment gets those objects" in out

    secret = "{apiVersion: v1, kind: Secret, metadata: {name: mine}}"
    write(Path("new"), {"chartproof.yaml": f"environments: {{objects: [{secret}]}}"})
    set_prod("old", existingSecret="mine")
    set_prod("new", existingSecret="mine")
    code, out, _ = chartproof("diff", "old", "new", "--case=prod")
    assert code == 0
    assert "fails" not in out


@pytest.mark.parametrize(
    "check",
    [
        '{{ if .Release.IsUpgrade }}{{ fail "a volume cannot grow" }}{{ end }}',
        '{{ if and .Release.IsUpgrade (not .Values.secret) }}{{ fail "too big" }}{{ end }}',
        '{{ fail "set a password" }}',
        '{{ if lookup "v1" "Secret" "default" "web" }}{{ fail "the password changed" }}{{ end }}',
    ],
    ids=["other subject", "word in the source", "install fails too", "Secret was found"],
)
def test_refusal_that_no_missing_secret_explains_gets_no_advice_about_objects(
    diff: Run, check: str
) -> None:
    commit(HERE)
    bump_chart({"templates/secrets.yaml": check})

    code, out, _ = diff()

    assert code == 1
    assert "the upgrade fails in dev, prod\nblocked: " in out
    assert "objects" not in out


def test_two_installs_do_not_blame_an_edit_for_generated_values(diff: Run) -> None:
    secret = """
{{- $installed := lookup "v1" "Secret" .Release.Namespace "generated" }}
apiVersion: v1
kind: Secret
metadata: {name: generated}
data:
  kept: {{ dig "data" "kept" (randAlphaNum 12 | b64enc) $installed }}
  renewed: {{ randAlphaNum 12 | b64enc }}
"""
    write(Path("web"), {**chart_files(), "templates/secret.yaml": secret})
    set_prod("web", once=True)
    commit(HERE)
    set_prod("web", once=True, replicas=3)

    out = diff().out

    assert "verdict: patch (1 patch)" in out
    assert "info   Secret/generated data.renewed: is replaced" in out
    assert "data.kept" not in out


@pytest.mark.parametrize("settings", [MASK, ""], ids=["masked", "unmasked"])
def test_value_that_the_install_refuses_too_blocks_and_is_in_no_format(
    diff: Run, settings: str
) -> None:
    configure(settings)
    set_prod(existingSecret="mine")
    commit(HERE)
    set_prod(existingSecret="mine", dsn="bad-marker")

    for code, out, err in in_every_format(diff):
        assert code == 1
        assert "marker" not in out
        assert "current passwords" in err
        assert "invalid dsn" in out + err


@pytest.mark.parametrize(
    ("before", "after"), [(MASK, MASK), ("", MASK), (MASK, "")], ids=["kept", "added", "removed"]
)
@pytest.mark.parametrize("dsn", ["marker", "https://marker@example.com", "token: a\nmarker"])
def test_masked_value_shows_as_changed_but_in_no_format(
    diff: Run, before: str, after: str, dsn: str
) -> None:
    configure(before)
    set_prod(dsn=f"{dsn}-old", password="marker-one")
    commit(HERE)
    configure(after)
    set_prod(dsn=f"{dsn}-new", password="marker-two")

    for _, out, err in in_every_format(diff):
        assert "marker" not in out + err
        assert "(hidden, changed)" in out
        assert "pods are replaced" in out


@pytest.mark.parametrize(("before", "after"), [("", MASK), (MASK, "")], ids=["added", "removed"])
def test_refusal_of_a_masked_value_is_only_in_the_log(diff: Run, before: str, after: str) -> None:
    configure(before)
    commit(HERE)
    configure(after)
    set_prod(dsn="bad-marker")

    for code, out, err in in_every_format(diff):
        assert code == 1
        assert "marker" not in out
        assert "invalid dsn bad-marker" in err


def test_old_and_new_password_are_hidden_inside_another_field(diff: Run) -> None:
    set_prod(password="marker-old", dsn="shop/marker-old@db")
    commit(HERE)
    set_prod(password="marker-new", dsn="shop/marker-new@db")

    for _, out, err in in_every_format(diff):
        assert "marker" not in out + err
        assert "shop/(hidden)@db" in out


@pytest.mark.parametrize("ending", ["", "\n"], ids=["one line", "text with lines"])
def test_very_long_value_is_cut_around_its_change_after_passwords_are_hidden(
    diff: Run, ending: str
) -> None:
    password = "marker" * 50  # so long that the cut would split it
    padding = "panel," * 20_000
    set_prod(password=password, dsn=f"{padding}{password},Orders,{padding}{ending}")
    commit(HERE)
    set_prod(password=password, dsn=f"{padding}{password},Orderz,{padding}{ending}")

    text, markdown = diff().out, diff("--output=markdown").out

    assert len(text + markdown) < 3000
    assert "marker" not in text + markdown
    assert "panel,(hidden),Orders,panel" in markdown
    assert "panel,(hidden),Orderz,panel" in markdown


@pytest.mark.parametrize("start", ["panel," * 15, "panel," * 20_000], ids=["long", "very long"])
def test_text_report_shows_the_change_in_values_that_start_alike(diff: Run, start: str) -> None:
    password = "marker" * 50  # so long that the cut would split it
    set_prod(password=password, dsn=f"{start}{password},Orders")
    commit(HERE)
    set_prod(password=password, dsn=f"{start}{password},Orderz")

    out = diff().out

    assert "panel,(hidden),Orders" in out
    assert "panel,(hidden),Orderz" in out
    assert "marker" not in out
    assert len(out) < 1500


def test_added_value_as_long_as_a_container_is_shown_whole_in_markdown(diff: Run) -> None:
    commit(HERE)
    set_prod(dsn="panel," * 500)

    assert "panel," * 500 in diff("--output=markdown").out


def test_error_reaches_the_log_from_a_child_process(diff: Run) -> None:
    configure(MASK)
    write(Path("web"), chart_files())
    commit(HERE)
    set_prod(dsn="bad-marker")
    write(Path("web"), chart_files("1.0.1"))

    code, out, err = diff()

    assert (code, out.splitlines()[-1]) == (1, "2 charts: 1 blocked, 1 patch")
    assert err.startswith("shop: prod: the chart rejects the new values")


@pytest.mark.parametrize(
    ("values", "error"),
    [
        ({"password": "bad-marker"}, 'weak: "(hidden)"'),
        ({"password": 'bad"marker'}, 'weak: "(hidden)"'),
        ({"dsn": "bad-marker"}, "invalid dsn (hidden)"),
    ],
)
def test_refused_value_is_hidden_in_the_error_because_it_may_be_secret(
    diff: Run, values: dict[str, str], error: str
) -> None:
    commit(HERE)
    set_prod(**values)

    code, out, err = diff()

    assert code == 1
    assert "marker" not in out + err
    assert error in out


def test_masked_value_is_hidden_in_a_hook_that_only_upgrades_render(diff: Run) -> None:
    hook = """
{{- if .Release.IsUpgrade }}
apiVersion: example.com/v1
kind: Migration
metadata: {name: db, annotations: {helm.sh/hook: pre-upgrade}}
spec: {target: {{ .Values.target }}, pin: {{ .Values.pin }}}
{{- end }}
"""
    settings = "masks: [{object: Migration/db, paths: [/spec]}]"
    write(Path("web"), {**chart_files(), "templates/hook.yaml": hook, "chartproof.yaml": settings})
    set_prod("web", target="marker-old", pin=1234)
    commit(HERE)
    set_prod("web", target="marker-new", pin=1235)

    out = diff().out

    assert 'spec.target: "(hidden)" -> "(hidden, changed)"' in out
    assert 'spec.pin: "(hidden)" -> "(hidden, changed)"' in out


@pytest.mark.parametrize("file", ["chartproof.yaml", "values.yaml"])
def test_repair_of_a_broken_commit_is_not_compared_unless_strict(
    diff: Run, chartproof: Run, file: str
) -> None:
    write(Path("shop"), {file: "dsn: marker: ["})
    commit(HERE)
    configure("")
    write(Path("shop"), {"values.yaml": ""})

    text, markdown, as_json = in_every_format(diff)

    assert text.code == markdown.code == as_json.code == 0
    for report in (text.out, markdown.out):
        assert "not compared: shop, because the old version can't be loaded" in report
        assert "1 chart: 1 not compared" in report
        assert "marker" not in report
    assert f"shop/{file}:1" in json.loads(as_json.out)["notCompared"][0]["reason"]
    assert diff("--strict").code == chartproof("diff", "git:HEAD", "shop").code == 2


def test_broken_settings_on_both_sides_still_fail(diff: Run) -> None:
    configure("cases: [")
    commit(HERE)
    configure("cases: {qa: {namespace: qa}}")

    assert diff().code == 2


@pytest.fixture
def site() -> Iterator[Site]:
    with serving() as site:
        yield site


def upgrade_and_shrink(repository: str) -> None:
    """Commit version 1.0.0 without its archive. Then take 1.0.1, with a smaller volume."""
    write(HERE, {".gitignore": "charts/"})
    depend_on("1.0.0", repository)
    commit(HERE)
    depend_on("1.0.1", repository)
    set_prod(uploads="1Gi")


@pytest.mark.parametrize(
    ("listed", "index_status", "archive_status", "code"),
    [
        ("1.0.0", None, 503, 2),
        ("1.0.0", 503, 503, 2),
        ("1.0.0", 404, 404, 2),
        ("1.0.0", None, 404, 0),
        ("1.0.1", None, 404, 0),
    ],
)
def test_only_a_version_that_is_gone_from_a_repository_is_excused(
    diff: Run, site: Site, listed: str, index_status: int | None, archive_status: int, code: int
) -> None:
    site.pages["/index.yaml"] = index_status or index({listed: "web.tgz"}, "web")
    site.pages["/web.tgz"] = archive_status
    upgrade_and_shrink(site.url)

    ended = diff()

    assert ended.code == code
    assert ended.out.endswith("1 chart: 1 not compared\n")


def test_outage_is_not_excused_by_an_index_from_before_the_version(diff: Run, site: Site) -> None:
    site.pages["/index.yaml"] = index({"0.9.0": "web.tgz"}, "web")
    upgrade_and_shrink(site.url)
    assert diff().code == 0

    site.pages["/index.yaml"] = 503

    assert diff().code == 2


@pytest.mark.needs("registry", "helm4")
def test_only_a_version_that_is_gone_from_a_registry_is_excused(
    diff: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    authority = Authority(tmp_path)
    monkeypatch.setenv("SSL_CERT_FILE", str(authority.ca))
    certificate = authority.issue("localhost", "127.0.0.1")

    with serving(certificate) as site:
        site.pages["/v2/web/manifests/1.0.0"] = 503
        upgrade_and_shrink(site.url.replace("https", "oci"))
        code, _, err = diff()
    assert code == 2
    assert "503" in err

    set_prod()
    with registry(tmp_path / "registry", certificate=certificate) as host:
        upgrade_and_shrink(f"oci://{host}")
        assert diff().code == 0
        assert "Check the subchart's name and version" in diff("--strict").err

        old = tmp_path / "web-1.0.0.tgz"
        old.write_bytes(archive())
        subprocess.run([HELM4.path(), "push", old, f"oci://{host}"], check=True)
        assert diff().code == 1


def write_wrapper() -> None:
    """Write the ordinary chart `wrapper`, whose package lacks its environments."""
    subchart = {f"charts/web/{name}": text for name, text in chart_files().items()}
    chart_yaml = (
        "apiVersion: v2\nname: wrapper\nversion: 1.0.0\ndependencies: [{name: web, version: 1.0.0}]"
    )
    write(Path("wrapper"), {"Chart.yaml": chart_yaml, ".helmignore": "/values-*.yaml", **subchart})
    set_prod("wrapper")


@pytest.mark.parametrize(
    ("values", "lost"),
    [({"uploads": ""}, "PersistentVolumeClaim/uploads"), ({"database": "store"}, "StatefulSet/db")],
)
def test_edited_environment_of_any_chart_is_blocked_by_lost_storage_until_a_major_bump(
    diff: Run, values: dict[str, str], lost: str
) -> None:
    write_wrapper()
    commit(HERE)
    set_prod("wrapper", web=values)

    code, out, _ = diff()
    assert code == diff("--strict").code == 1
    assert f"storage is deleted in prod: {lost}\n" in out
    assert "set the version in wrapper/Chart.yaml to 2.0.0" in out

    replace_in("wrapper/Chart.yaml", "version: 1.0.0\n", "version: 2.0.0\n")
    assert diff("--strict").code == 0


def test_template_that_deletes_storage_does_not_block_an_unedited_environment(diff: Run) -> None:
    write_wrapper()
    commit(HERE)
    replace_in("wrapper/charts/web/templates/web.yaml", "name: uploads", "name: files")

    assert (diff().code, diff("--strict").code) == (0, 1)
