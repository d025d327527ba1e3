"""No report prints a secret, wherever in the chart the secret appears."""

import json
from pathlib import Path

import pytest

from chartproof.diff import compare_charts
from tests.chartproof.diff.planted import text_of
from tests.support.inline import write_chart

SECRET = "{apiVersion: v1, kind: Secret, metadata: {name: a}, stringData: {password: %s}}"
CONFIG_MAP = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {file: %s}}"
POD = """\
apiVersion: v1
kind: Pod
metadata: {name: a}
spec: {containers: [{name: a, image: 'a:1', args: [%s, fish1]}]}
"""


def report(folder: Path, old: dict[str, str], new: dict[str, str] | None = None) -> str:
    """Return everything that a report could print. By default, the new chart changes the secret."""
    new = new or {name: text.replace("fish1", "fish2") for name, text in old.items()}
    verdict = compare_charts(write_chart(folder / "old", old), write_chart(folder / "new", new))
    assert verdict.changes
    return f"{text_of(verdict)} {verdict.changes}"


@pytest.mark.parametrize(
    "text",
    [
        '{"user": "bob", "password": "a fish1"}',
        "<db><password>fish1</password></db>",
        "port 1\nrequirepass fish1\n",
        "Server=db;Password=fish1;",
        "jdbc:mysql://db/a?user=bob&password=fish1",
        "run --port 1 --token fish1",
        "a: 1\n# password: fish1\n",
        "Bearer fish1abcd",
    ],
)
def test_secret_within_a_line_is_hidden(text: str, tmp_path: Path) -> None:
    assert "fish" not in report(tmp_path, {"templates/a.yaml": CONFIG_MAP % json.dumps(text)})


@pytest.mark.parametrize(
    "text",
    [
        "db:\n  password: |\n    fish1\n\n    fish1\n  host: shown1\n",
        "- licenseKey: >-\n    fish1\n  host: shown1\n",
        "- name: DB_PASSWORD\n  value: fish1\n- name: HOST\n  value: shown1\n",
        "- name: 'TOKEN'\n  value: |\n    fish1\n- host: shown1\n",
    ],
)
def test_secret_on_the_line_below_its_name_is_hidden(text: str, tmp_path: Path) -> None:
    old, new = (
        {"templates/a.yaml": CONFIG_MAP % json.dumps(it)} for it in (text, text.replace("1", "2"))
    )
    printed = report(tmp_path, old, new)
    assert "fish" not in printed
    assert "shown2" in printed


def test_secret_of_several_lines_is_hidden_where_it_is_indented(tmp_path: Path) -> None:
    secret = "fish1 first\nfish1 second\n"
    files = {
        "templates/a.yaml": SECRET % json.dumps(secret),
        "templates/b.yaml": CONFIG_MAP % json.dumps("a:\n  fish1 first\n  fish1 second\n"),
    }
    assert "fish" not in report(tmp_path, files)


@pytest.mark.parametrize(("flag", "is_shown"), [("--token", False), ("--token-file", True)])
def test_argument_is_hidden_after_a_secret_flag(flag: str, is_shown: bool, tmp_path: Path) -> None:
    assert ("fish" in report(tmp_path, {"templates/a.yaml": POD % flag})) is is_shown


def test_value_that_becomes_a_password_is_hidden(tmp_path: Path) -> None:
    files = {"values.yaml": "pw: fish1", "templates/a.yaml": SECRET % "{{ .Values.pw }}"}
    assert "fish" not in report(tmp_path, files)


def test_password_in_an_error_is_hidden(tmp_path: Path) -> None:
    old = {"values.yaml": "pw: fish1234", "templates/a.yaml": SECRET % "{{ .Values.pw }}"}
    new = {**old, "templates/a.yaml": '{{ fail (print "too short: " .Values.pw) }}'}
    text = report(tmp_path, old, new)
    assert "too short: (hidden)" in text
    assert "fish" not in text


@pytest.mark.parametrize(
    "values",
    [
        "passwords: [fish1]",
        "tokens: {bob: fish1}",
        "erlangCookie: fish1",
        "env: [{name: DB_PASS, value: fish1}]",
    ],
)
def test_value_under_another_name_for_a_secret_is_hidden(values: str, tmp_path: Path) -> None:
    assert "fish" not in report(tmp_path, {"values.yaml": values})


@pytest.mark.parametrize(("kind", "is_shown"), [("Secret", False), ("ConfigMap", True)])
@pytest.mark.parametrize("other_line", ["channel: alerts", "password: other"])
def test_text_in_the_values_is_hidden_if_a_secret_holds_it(kind, is_shown, other_line, tmp_path):
    data = "stringData" if kind == "Secret" else "data"
    header = f"apiVersion: v1\nkind: {kind}\nmetadata: {{name: a}}\n"
    files = {
        "values.yaml": f"conf: |\n  {other_line}\n  hook: https://chat.example.com/fish1\n",
        "templates/a.yaml": header + data + ":\n  app.yaml: {{ quote .Values.conf }}\n",
    }
    assert ("fish" in report(tmp_path, files)) == is_shown
