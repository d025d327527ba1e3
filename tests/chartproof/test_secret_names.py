"""Neither a YAML error nor the report of `diff` shows a value that has a secret's name."""

import json
from pathlib import Path

import pytest

from tests.chartproof.diff.report.test_secrets import CONFIG_MAP, report
from tests.support.command_line import Run
from tests.support.files import write
from tests.support.inline import CHART_YAML

NAMES = ("erlangCookie", "DB_PASS", "dbPass", "pwd", "encryptionKey", "secretKey", "tokens", "sig")
KEY_MARK = "-----{} PRIVATE KEY-----"


@pytest.fixture(autouse=True)
def chart(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    write(Path("chart"), {"Chart.yaml": CHART_YAML})


def error_for(chartproof: Run, text: str, file: str = "ci/a-values.yaml") -> str:
    write(Path("chart"), {file: text})
    code, _, err = chartproof("lint", "chart", "--quick")
    assert code == 2
    assert file in err
    return err


@pytest.mark.parametrize("name", NAMES)
def test_name_is_secret_in_a_yaml_error_and_in_diff(chartproof: Run, name: str) -> None:
    assert f"| {name}: (hidden)\n" in error_for(chartproof, f"{name}: @fish1")
    assert "fish" not in report(Path("diff"), {"values.yaml": f"{name}: fish1"})


@pytest.mark.parametrize("name", ["bypass", "design", "tokenFile", "image"])
def test_harmless_name_is_shown_in_a_yaml_error_and_in_diff(chartproof: Run, name: str) -> None:
    assert f"{name}: @fish1" in error_for(chartproof, f"password: a\n{name}: @fish1")
    assert "fish" in report(Path("diff"), {"values.yaml": f"{name}: fish1"})


@pytest.mark.parametrize("file", ["values.yaml", "ci/a-values.yaml", "chartproof.yaml"])
@pytest.mark.parametrize(
    "text",
    [
        "password: *fish",
        "password: {{ fish }}",
        "a: {password: @fish, b: 1}",
        "password:@fish: [",
        "url: [https://example.com/a?sig=fish",
        "url: [amqp://bob:fish@mq",
        "passwords:\n  - a\n\n  - @fish",
        "tokens:\n- a\n- @fish",
        "privateKey: |\n    a\n  fish: [",
        "privateKey: |\n  a\nfish",
        "env:\n- name: DB_PASSWORD\n  value: @fish",
        "stringData:\n  a: @fish",
        f"key: |\n  {KEY_MARK.format('BEGIN')}\nfish1\nfish2\n{KEY_MARK.format('END')}",
        f"key: [{KEY_MARK.format('BEGIN')} fish {KEY_MARK.format('END')}",
    ],
)
def test_yaml_error_in_any_file_hides_a_secret(chartproof: Run, file: str, text: str) -> None:
    assert "fish" not in error_for(chartproof, text, file)


def test_line_after_a_private_key_is_shown_in_a_yaml_error(chartproof: Run) -> None:
    text = f"key: |\n  {KEY_MARK.format('BEGIN')}\n  a\n  {KEY_MARK.format('END')}\nimage: @fish"

    assert "image: @fish" in error_for(chartproof, text)


def test_password_that_looks_like_a_tag_is_hidden(chartproof: Run) -> None:
    assert "fish" not in error_for(chartproof, "password: !fish", "chartproof.yaml")


@pytest.mark.parametrize(
    ("query", "is_shown"),
    [
        ("sig", False),
        ("X-Amz-Signature", False),
        ("key", False),
        ("code", False),
        ("page", True),
    ],
)
def test_diff_hides_the_signature_in_a_url(query: str, is_shown: bool) -> None:
    url = json.dumps(f"https://example.com/a?v=1&{query}=fish1&b=2")
    files = {"values.yaml": f"url: {url}", "templates/a.yaml": CONFIG_MAP % url}

    assert ("fish" in report(Path("diff"), files)) is is_shown


@pytest.mark.parametrize(
    ("key", "shown"),
    [
        ("password:fish1", "password:(hidden)"),
        ("token=a.fish1", "token=(hidden)"),
        ("tag:fish1", "tag:fish1"),
    ],
)
def test_key_that_has_swallowed_a_secret_is_cut_in_a_finding(
    chartproof: Run, key: str, shown: str
) -> None:
    values = f"proxy: {{enabled: true, {key}}}"
    template = CONFIG_MAP % "x{{ .Values.proxy.enabled }}"
    files = {"values.yaml": "proxy: {enabled: false}", "templates/a.yaml": template}
    write(Path("chart"), {**files, "values-prod.yaml": values})

    out = chartproof("lint", "chart", "--output=sarif").out

    assert f"proxy.{shown} is set" in out
    assert ("fish" in out) is ("fish" in shown)
