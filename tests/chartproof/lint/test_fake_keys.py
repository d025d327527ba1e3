"""Lint renders keys, certificates and hashes that are made already."""

from pathlib import Path

import pytest

from chartproof.chart import helm_sdk
from chartproof.chart.cases import Case
from chartproof.chart.options import RenderOptions
from chartproof.lint.fake_keys import with_fake_keys
from chartproof.lint.run import lint
from tests.support.inline import write_chart

HELM = "helm-lint"
PAIR = "{{ $c := %s }}{{ (buildCustomCert (b64enc $c.Cert) (b64enc $c.Key)).Key }}"


@pytest.mark.parametrize(
    ("template", "kind"),
    [
        ("{{ genPrivateKey `rsa` }}", "-----BEGIN EC PRIVATE KEY-----"),
        (PAIR % "genCA `a` (int .Values.days)", "-----BEGIN EC PRIVATE KEY-----"),
        (PAIR % "(genSelfSignedCert `a` nil (list `b`) 9)", "-----BEGIN EC PRIVATE KEY-----"),
        (PAIR % "genSignedCert `a` nil nil 9 (genCA `a` 9)", "-----BEGIN EC PRIVATE KEY-----"),
        ("{{ bcrypt `a` }}", "ca978112ca1bbdca"),
        ("{{ derivePassword 1 `long` `a` `b` `c` }}", "1longabc"),
        ("{{- .Values.days | toString | htpasswd `a` -}}", "a9"),
        ("{{ `genCA bcrypt` }} bcrypt", "genCA bcrypt bcrypt"),
    ],
)
def test_a_key_is_made_already_and_of_the_same_kind(
    tmp_path: Path, template: str, kind: str
) -> None:
    chart = write_chart(tmp_path, {"templates/a.txt": template, "values.yaml": "days: 9"})
    made = with_fake_keys(chart)
    once, again = (
        helm_sdk.render_templates(made.archive, {}, RenderOptions())["shop/templates/a.txt"]
        for _ in range(2)
    )
    assert once == again
    assert once.startswith(kind)
    assert made.files == chart.files


def test_arguments_count_as_read_and_a_hash_of_nothing_as_a_fault(tmp_path: Path) -> None:
    template = """\
{{ $ca := genCA `a` 9 -}}
a: {{ (genSignedCert .Values.name nil nil 9 (genCA .Values.above .Values.days)).Cert | b64enc }}
b: {{ bcrypt .Values.password }}
c: {{ .Values.login | htpasswd .Values.user }}
"""
    values = "{name: a, above: b, days: 9, password: c, login: d, user: e}"
    files = {"templates/a.yaml": template, "values.yaml": values}
    found = [it for it in lint(write_chart(tmp_path, files), [Case("it")]) if it.rule != HELM]
    assert [it.message for it in found if it.rule == "value-is-read"] == []
    assert any(it.message.startswith("null for password breaks") for it in found)


def test_lint_tells_where_a_key_cannot_be_made(tmp_path: Path) -> None:
    files = {"templates/a.yaml": "a: {{ (genCA .Values.name 9).Cert | b64enc }}", "values.yaml": ""}
    (finding,) = (it for it in lint(write_chart(tmp_path, files), [Case("it")]) if it.rule != HELM)
    assert finding.rule == "templates-render"
    assert "genCA" in finding.message


def test_a_generated_key_is_not_mistaken_for_the_chart_version(tmp_path: Path) -> None:
    pod = "{apiVersion: v1, kind: Pod, spec: {hostname: {{ genPrivateKey `ecdsa` | sha1sum }}}}"
    findings = lint(write_chart(tmp_path, {"templates/a.yaml": pod}), [Case("it")])
    assert "immutable-field-carries-no-version" not in {it.rule for it in findings}
