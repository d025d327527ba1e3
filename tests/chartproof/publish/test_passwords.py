"""`chartproof package` ships no environment's file that has a value for a Secret."""

import shutil
import tarfile
from pathlib import Path

import pytest

from tests.support.command_line import Run
from tests.support.files import write
from tests.support.inline import CHART_YAML

CHART = Path("shop")
ARCHIVE = Path("shop-1.0.0.tgz")
PASSWORD = "Pr0d-9f8e7d6c"
PROD = f"replicas: 3\ndbPassword: {PASSWORD}\n"
SECRET = "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\n"
PLAIN = "stringData: {a: {{ .Values.dbPassword | quote }} }"
FILES = {
    "Chart.yaml": CHART_YAML,
    "values.yaml": "{replicas: 1, dbPassword: change-me-3-ha}",
    "templates/secret.yaml": SECRET + PLAIN,
}


@pytest.fixture(autouse=True)
def chart(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    write(CHART, FILES)


def shipped() -> list[str]:
    with tarfile.open(ARCHIVE) as archive:
        return [name.removeprefix("shop/") for name in archive.getnames()]


def test_password_of_an_environment_is_refused_until_helmignore_lists_it(chartproof: Run) -> None:
    write(CHART, {"values-prod.yaml": PROD})

    code, out, err = chartproof("package", CHART)

    assert (code, out) == (2, "")
    assert err.startswith("shop/values-prod.yaml:2: dbPassword goes into a Secret")
    assert "shop/.helmignore" in err
    assert PASSWORD not in err
    assert not ARCHIVE.exists()

    write(CHART, {".helmignore": "values-prod.yaml"})

    assert chartproof("package", CHART).code == 0
    assert "values-prod.yaml" not in shipped()


@pytest.mark.parametrize(
    ("values", "content"),
    [
        ("db: x", "data: {a: {{ b64enc .Values.db }} }"),
        ("db: c2VjcmV0", "data: {a: {{ .Values.db }} }"),
        ("db: c2VjcmV0", "stringData: {a: {{ b64dec .Values.db }} }"),
        ("db: 12345678", "stringData: {a: {{ int .Values.db | quote }} }"),
        ("db: a@b/c", "stringData: {a: 'amqp://me:{{ urlquery .Values.db }}@host' }"),
        ("db: hunter2", "stringData: {a: {{ htpasswd `me` .Values.db | quote }} }"),
        ("db: hunter2", "stringData: {a: {{ .Values.db }}, b: {{ randAlpha 9 }} }"),
        ("db: [{name: me, key: hunter2}]", "stringData: {a: {{ (first .Values.db).key }} }"),
        ("db: 'hunter2@{{ .Release.Name }}'", "stringData: {a: {{ tpl .Values.db . }} }"),
        ("db: 'stringData: {a: hunter2}'", "{{ .Values.db }}"),
        ("""db: '{"a": "hunter2"}'""", "data: {a: {{ (mustFromJson .Values.db).a | b64enc }} }"),
    ],
)
def test_value_is_followed_through_the_templates(
    chartproof: Run, values: str, content: str
) -> None:
    write(CHART, {"values-prod.yaml": values, "templates/secret.yaml": SECRET + content})

    assert "shop/values-prod.yaml:1: db" in chartproof("package", CHART).err


def test_value_that_the_schema_restricts_is_refused(chartproof: Run) -> None:
    files = {
        "values.schema.json": '{"properties": {"stripe": {"pattern": "^sk_"}}}',
        "values-prod.yaml": "stripe: sk_live_1",
        "templates/secret.yaml": SECRET + "data: {a: {{ b64enc .Values.stripe }} }",
    }
    write(CHART, files)

    assert "stripe goes into a Secret" in chartproof("package", CHART).err


@pytest.mark.parametrize(
    ("file", "settings"),
    [
        ("values-prod.yml", ""),
        ("values-prod.yaml", "cases: {lost: {}}"),
        ("envs/prod.yaml", "{environments: {files: envs/*.yaml}, cases: {lost: {}}}"),
        ("values-prod.yaml", "cases: {prod: {namespace: shop}}"),
        ("values-prod.yaml", "cases: {prod: {set: dbPassword=made-up}}"),
        ("envs/prod.yaml", "environments: {files: envs/*.yaml}"),
        ("common.yaml", "environments: {values: common.yaml}"),
    ],
)
def test_every_file_of_an_environment_is_checked(chartproof: Run, file: str, settings: str) -> None:
    write(CHART, {file: PROD, "values-dev.yaml": "replicas: 2", "chartproof.yaml": settings})

    assert chartproof("package", CHART).err.startswith(f"shop/{file}:2: dbPassword goes")


@pytest.mark.parametrize("settings", ["environments: [", "environment: {files: envs/*.yaml}"])
def test_settings_that_may_hide_an_environment_are_refused(chartproof: Run, settings: str) -> None:
    write(CHART, {"envs/prod.yaml": PROD, "chartproof.yaml": settings})

    assert chartproof("package", CHART).err.startswith("shop/chartproof.yaml:")
    assert not ARCHIVE.exists()


def test_misnamed_file_of_an_environment_is_not_shipped(chartproof: Run) -> None:
    write(CHART, {"values-prod.YAML": PROD})

    assert chartproof("package", CHART).err.startswith("shop/values-prod.YAML: ")
    assert not ARCHIVE.exists()


@pytest.mark.parametrize("folder", ["db", "shop/charts/db"])
def test_environment_of_a_local_subchart_is_checked(chartproof: Run, folder: str) -> None:
    repository = "file://../db" if folder == "db" else ""
    dependency = f"dependencies: [{{name: db, version: 1.0.0, repository: '{repository}'}}]"
    write(CHART, {"Chart.yaml": CHART_YAML + dependency})
    subchart = {"Chart.yaml": CHART_YAML.replace("shop", "db"), "values-prod.yaml": PROD}
    write(Path(folder), FILES | subchart)

    assert "db/values-prod.yaml:2: dbPassword goes" in chartproof("package", CHART).err


@pytest.mark.parametrize(
    ("values", "settings"),
    [
        ("{replicas: 3, mode: ha}", ""),
        ("dbPassword: ''", ""),
        ("dbPassword: null", ""),
        ("dbPassword: change-me-3-ha", ""),
        (PROD, "cases: {ha: {values: values-ha.yaml}}"),
        (PROD, "environments: {exclude: [values-ha.yaml]}"),
    ],
)
def test_file_for_the_charts_users_ships(chartproof: Run, values: str, settings: str) -> None:
    write(CHART, {"values-ha.yaml": values, "chartproof.yaml": settings})

    assert chartproof("package", CHART).code == 0
    assert "values-ha.yaml" in shipped()


@pytest.mark.parametrize(
    "values", ["existingSecret: mine", "mode: cluster", "tls: true", "replicas: 3"]
)
def test_value_that_only_switches_or_counts_ships(chartproof: Run, values: str) -> None:
    content = (
        "stringData:\n  a: {{ randAlpha 9 }}\n  b: '{{ .Values.tls }} {{ .Values.replicas }}'\n"
        "  c: '{{ if eq .Values.mode `cluster` }}peers{{ end }}'\n"
    )
    template = "{{ if not .Values.existingSecret }}\n" + SECRET + content + "{{ end }}"
    write(CHART, {"values-ha.yaml": values, "templates/secret.yaml": template})

    assert chartproof("package", CHART).code == 0


@pytest.mark.parametrize(("values", "code"), [("url: amqp://me:hunter2@mq", 2), ("mode: ha", 0)])
@pytest.mark.parametrize(
    "check",
    [
        {"templates/host.yaml": "# {{ .Values.host | required `give a host` | b64enc }}"},
        {"templates/host.yaml": "{{ if not .Values.host }}{{ fail `give a host` }}{{ end }}"},
        {"values.schema.json": '{"required": ["host"]}'},
    ],
)
def test_environment_that_gets_more_values_when_it_is_deployed_is_checked(
    chartproof: Run, check: dict[str, str], values: str, code: int
) -> None:
    secret = SECRET + "stringData: {a: '{{ .Values.url }}'}"
    write(CHART, {"values-prod.yaml": values, "templates/secret.yaml": secret, **check})

    assert chartproof("package", CHART).code == code


@pytest.mark.parametrize(
    ("values", "code"),
    [
        (PROD, 2),
        ("url: amqp://me:hunter2@mq", 2),
        ('conf: "port = 1\\npassword = hunter2"', 2),
        ("{mode: ha, existingSecret: mine, url: 'amqp://mq:5672'}", 0),
    ],
)
def test_environment_that_does_not_render_is_judged_by_its_names(
    chartproof: Run, values: str, code: int
) -> None:
    write(CHART, {"values-prod.yaml": values, "templates/host.yaml": "# {{ .Values.no.host }}"})

    assert chartproof("package", CHART).code == code


def test_our_chart_ships_a_profile_but_no_password(chartproof: Run) -> None:
    chart = Path(shutil.copytree(Path(__file__).parents[3] / "chart", "ours"))
    shutil.copy(chart / "profiles/ha.yaml", chart / "values-ha.yaml")
    assert chartproof("package", chart).code == 0

    write(chart, {"values-prod.yaml": f"broker: {{auth: {{password: {PASSWORD}}}}}"})

    assert "broker.auth.password goes into a Secret" in chartproof("package", chart).err
