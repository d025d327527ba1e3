"""Lint replaces the slow functions that generate keys, certificates and hashes."""

from pathlib import Path

import pytest

from chartproof.chart.config.cases import Case
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.fake_keys import with_fake_keys
from tests.chartproof.lint.unwaived import lint
from tests.support.inline import write_chart

HELM = "helm-lint"
PAIR = "{{ $c := %s }}{{ (buildCustomCert (b64enc $c.Cert) (b64enc $c.Key)).Key }}"


@pytest.mark.parametrize(
    ("template", "prefix"),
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
def test_fake_key_is_constant_and_has_the_real_format(
    tmp_path: Path, template: str, prefix: str
) -> None:
    chart = write_chart(tmp_path, {"templates/a.txt": template, "values.yaml": "days: 9"})
    faked = with_fake_keys(chart)
    once, again = (
        helm_sdk.render_templates(faked.archive, {}, RenderOptions())["shop/templates/a.txt"]
        for _ in range(2)
    )
    assert once == again
    assert once.startswith(prefix)
    assert faked.files == chart.files


def test_fake_functions_still_read_their_arguments(tmp_path: Path) -> None:
    template = """\
{{ $ca := genCA `a` 9 -}}
a: {{ (genSignedCert .Values.name nil nil 9 (genCA .Values.above .Values.days)).Cert | b64enc }}
b: {{ bcrypt .Values.password }}
c: {{ .Values.login | htpasswd .Values.user }}
"""
    values = "{name: a, above: b, days: 9, password: c, login: d, user: e}"
    files = {"templates/a.yaml": template, "values.yaml": values}
    found = [
        finding
        for finding in lint(write_chart(tmp_path, files), [Case("it")])
        if finding.rule != HELM
    ]
    assert [finding.message for finding in found if finding.rule == "value-is-read"] == []


def test_invalid_argument_of_real_function_is_reported(tmp_path: Path) -> None:
    files = {"templates/a.yaml": "a: {{ (genCA .Values.name 9).Cert | b64enc }}", "values.yaml": ""}
    (finding,) = (
        finding
        for finding in lint(write_chart(tmp_path, files), [Case("it")])
        if finding.rule != HELM
    )
    assert finding.rule == "templates-render"
    assert "genCA" in finding.message


def test_generated_key_is_not_reported_as_immutable_change(tmp_path: Path) -> None:
    pod = "{apiVersion: v1, kind: Pod, spec: {hostname: {{ genPrivateKey `ecdsa` | sha1sum }}}}"
    findings = lint(write_chart(tmp_path, {"templates/a.yaml": pod}), [Case("it")])
    assert "immutable-field-carries-no-version" not in {finding.rule for finding in findings}


def test_names_in_a_generated_certificate_are_not_taken_for_addresses(tmp_path: Path) -> None:
    template = """\
{{ if .Values.tls }}
{{ $names := list (printf "%s-read.%s.svc.cluster.local" .Release.Name .Release.Namespace) }}
apiVersion: v1
kind: Secret
metadata: {name: tls}
data:
  tls.crt: {{ (genSelfSignedCert "a" nil $names 9).Cert | b64enc }}
{{ end }}
"""
    chart = write_chart(tmp_path, {"templates/a.yaml": template, "values.yaml": "tls: false"})
    assert "url-names-a-service" not in [finding.rule for finding in lint(chart, [Case("it")])]
