"""A failed snapshot test hides the secrets that `diff` hides, and shows everything else."""

from pathlib import Path

import pytest

from tests.support.command_line import Run
from tests.support.files import write
from tests.support.inline import CHART_YAML

CHART = Path("shop")
CONFIG_MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  %s\n"
POD = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  containers:\n  - name: a\n    %s\n"
SECRET = "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData: {password: PW}\n---\n"
PLACES = {
    "key": CONFIG_MAP % "{DB_PASSWORD: PW, host: HOST}",
    "variable": POD % "env: [{name: MYSQL_ROOT_PASSWORD, value: PW}, {name: A, value: HOST}]",
    "flag": POD % "args: [--password=PW, HOST]",
    "argument": POD % "args: [--password, PW, HOST]",
    "url": CONFIG_MAP % "{url: 'amqp://me:PW@mq', host: HOST}",
    "Go's DSN": CONFIG_MAP % "{dsn: 'me:PW@tcp(db:3306)/shop', host: HOST}",
    "curl": POD % "args: ['curl -u me:PW http://a', HOST]",
    "file": CONFIG_MAP % r'conf: "port = 1\npassword = PW\nhost = HOST\n"',
    "block": CONFIG_MAP % r'conf: "token: |\n  PW\n  PW\nhost: HOST\n"',
    "json": CONFIG_MAP % """{conf: '{"password": "PW"}', host: HOST}""",
    "copy of a Secret": SECRET + CONFIG_MAP % "{dsn: shop/PW@db, host: HOST}",
}


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def approve(chartproof: Run, template: str, file: str = "templates/a.yaml") -> None:
    files = {
        "Chart.yaml": CHART_YAML,
        "values.yaml": "{pw: made-up, host: here}",
        "values-prod.yaml": "{pw: Fish1111, host: host1}",
        file: template.replace("PW", "{{ .Values.pw }}").replace("HOST", "{{ .Values.host }}"),
    }
    write(CHART, files)
    assert chartproof("test", CHART, "--update").code == 0


def failure(chartproof: Run, values: str) -> str:
    write(CHART, {"values-prod.yaml": values})
    code, out, err = chartproof("test", CHART)
    assert code == 1
    return out + err


@pytest.mark.parametrize("template", PLACES.values(), ids=PLACES)
def test_password_is_hidden_if_it_changes_and_beside_a_change(
    chartproof: Run, template: str
) -> None:
    approve(chartproof, template)

    changed = failure(chartproof, "{pw: Fish2222, host: host1}")
    beside = failure(chartproof, "{pw: Fish1111, host: host2}")

    assert "Fish" not in changed + beside
    assert "(hidden, changed)" in changed
    assert "host1" in beside
    assert "host2" in beside


def test_password_in_the_notes_is_hidden(chartproof: Run) -> None:
    approve(chartproof, "Host: HOST\nLog in with --password PW", "templates/NOTES.txt")

    printed = failure(chartproof, "{pw: Fish2222, host: host1}")

    assert "Fish" not in printed
    assert "Log in with --password (hidden)" in printed


def test_removed_password_is_hidden(chartproof: Run) -> None:
    approve(chartproof, POD % "args: [a{{ if .Values.pw }}, --password, PW{{ end }}]")

    assert "Fish" not in failure(chartproof, "pw: ''")


def test_old_password_is_hidden_in_its_copy_too(chartproof: Run) -> None:
    approve(chartproof, SECRET + CONFIG_MAP % "{DB_LOGIN: PW, DB_PASSWORD: PW}")

    assert "Fish" not in failure(chartproof, "pw: Fish2222")


def test_name_of_a_variable_and_of_its_secret_are_shown(chartproof: Run) -> None:
    approve(chartproof, POD % "env: [{name: DB_PASS, valueFrom: {secretKeyRef: {name: HOST}}}]")

    assert "hidden" not in failure(chartproof, "host: host2")


def test_old_value_of_a_newly_masked_field_is_hidden(chartproof: Run) -> None:
    approve(chartproof, CONFIG_MAP % "pin: PW")
    write(CHART, {"chartproof.yaml": "masks: [{object: ConfigMap/a, paths: [/data/pin]}]"})

    assert "Fish" not in failure(chartproof, "pw: Fish2222")


def test_snapshot_keeps_the_password(chartproof: Run) -> None:
    approve(chartproof, PLACES["key"])

    assert any("DB_PASSWORD: Fish1111" in file.read_text() for file in Path().rglob("prod/*.yaml"))


@pytest.mark.parametrize("command", ["test", "lint", "coverage"])
def test_password_of_an_environment_is_hidden_in_an_error(chartproof: Run, command: str) -> None:
    approve(chartproof, '{{ with .Values.password }}{{ fail (print "weak: " .) }}{{ end }}')
    write(CHART, {"values-prod.yaml": "password: Fish2222"})

    _, out, err = chartproof(command, CHART)

    assert "weak: (hidden)" in out + err


def test_pytest_hides_a_password_too(chartproof: Run, pytester: pytest.Pytester) -> None:
    approve(chartproof, PLACES["variable"])
    write(CHART, {"values-prod.yaml": "{pw: Fish2222, host: host1}"})
    pytester.makeini("[pytest]\nchartproof_charts = shop")

    printed = pytester.runpytest().stdout.str()

    assert "value: (hidden, changed)" in printed
    assert "Fish" not in printed
