"""Helm's templates in values work, and those that are meant for another program are refused."""

from typing import Any

import pytest
import yaml

from chartproof import load_values
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.support.guide import read_files

POD_EXTRAS = ("extraContainers", "extraInitContainers", "extraVolumes", "extraVolumeMounts")
WORKING = {
    "{{ .Release.Name }}.{{ $.Release.Namespace }}": "release-name.default",
    '{{ include "rabbitmq-workers.name" . }}': "rabbitmq-workers",
    '{{ range list (dict "a" "x") }}{{ if .a }}y{{ end }}{{ .a }}{{ end }}': "yx",
    '{{ $root := . }}{{ . | include "rabbitmq-workers.name" }}': "rabbitmq-workers",
    '{{ range list "a" }}{{ . }}{{ . | toString }}{{ end }}': "aa",
    "{{ with .Release -}} {{ .Name }} {{- end }}": "release-name",
    "{{ $it := .Release }}{{ $it.Name }}-{{ (.Release).Namespace }}": "release-name-default",
    '{{ (index . "Release").Name }}{{/* not .password }} */}}': "release-name",
    "{{`{{ .password }}:{{ .user }}`}}": "{{ .password }}:{{ .user }}",
    '{{`{{ with secret "db" }}`}}': '{{ with secret "db" }}',
    '{{ "{{ .password }}" }}': "{{ .password }}",
    '{{ "{{" }} .password }}': "{{ .password }}",
}
"""Templates, and what Helm makes of each."""


def config_map(text: str) -> dict[str, Any]:
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "mine"},
        "data": {"a": text},
    }


@pytest.mark.parametrize(("template", "expected"), WORKING.items())
def test_template_for_helm_is_evaluated_once_in_objects_and_pods(
    render: Render, template: str, expected: str
) -> None:
    extras = {
        "extraContainers": [{"name": "side", "image": "a:1", "args": [template]}],
        "extraInitContainers": [{"name": "first", "image": "a:1", "args": [template]}],
        "extraVolumes": [{"name": "ca", "csi": {"driver": template}}],
        "extraVolumeMounts": [{"name": "ca", "mountPath": "/ca", "subPath": template}],
    }
    release = render(
        {
            "extraObjects": [config_map(template)],
            "broker": extras,
            "consumer": {**extras, "env": {"MQ_TLS_CA": "/ca/ca.crt"}},
            "schedules": {"nightly": {"schedule": "0 3 * * *", "queue": "test"}},
        }
    )

    assert release.get("ConfigMap", "mine").body["data"] == {"a": expected}
    for kind, name in (("StatefulSet", "broker"), ("Deployment", "consumer")):
        assert str(release.get(kind, name).body).count(f"'args': ['{expected}']") == 2
    for kind, name in (
        ("StatefulSet", "broker"),
        ("Deployment", "consumer"),
        ("CronJob", "nightly"),
    ):
        assert f"'driver': '{expected}'" in str(release.get(kind, name).body)
        assert f"'subPath': '{expected}'" in str(release.get(kind, name).body)


@pytest.mark.parametrize(
    "template",
    [
        "{{ .password | toString }}",
        "{{.password}}",
        "{{- .password | b64dec -}}",
        "{{ $.password }}",
        '{{ printf "hunter2%s" (.password) }}',
        '{{ index . "password" }}',
        "{{ with .password }}{{ . }}{{ end }}",
        "{{ if true }}{{ .password }}{{ end }}",
        "{{ with .Release }}{{ if .Name }}{{ end }}{{ end }}{{ .password }}",
        "{{`{{ .user }}`}}:{{ .password }}",
    ],
)
@pytest.mark.parametrize("form", [dict, yaml.safe_dump], ids=["map", "string"])
def test_field_that_helm_lacks_is_refused_with_its_escaped_form(
    render: Render, template: str, form: Any
) -> None:
    objects = [config_map("fine"), form(config_map(f"hunter2 {template}"))]

    (refusal,) = refusals(render, {"extraObjects": objects})

    assert refusal.startswith("extraObjects[1] has a template that reads .password")
    assert "{{`{{ .password }}`}}" in refusal
    assert "hunter2" not in refusal


@pytest.mark.parametrize(
    ("template", "found"),
    [
        ("{{ . | toJson }}", "."),
        ("{{ toJson . }}", "."),
        ("{{ range $key, $_ := . }}{{ $key }}{{ end }}", "."),
        ("{{ $labels.queue }}", "$labels"),
    ],
)
def test_template_that_reads_its_whole_context_or_an_undeclared_variable_is_refused(
    render: Render, template: str, found: str
) -> None:
    (refusal,) = refusals(render, {"extraObjects": [config_map(template)]})

    assert refusal.startswith(f"extraObjects[0] has a template that reads {found} instead")


@pytest.mark.parametrize("key", ["rabbit-password", "tls.key", ".dockerconfigjson", "2fa"])
def test_advice_for_a_key_that_is_no_identifier_keeps_the_template(
    render: Render, key: str
) -> None:
    template = f'{{{{ index . "{key}" }}}}'
    (refusal,) = refusals(render, {"extraObjects": [config_map(template)]})

    release = render({"extraObjects": [config_map(refusal.rpartition("as in ")[2])]})

    assert release.get("ConfigMap", "mine").body["data"] == {"a": template}


@pytest.mark.parametrize("key", POD_EXTRAS)
@pytest.mark.parametrize("section", ["broker", "workerDefaults", "consumer", "workers.mails"])
def test_field_that_helm_lacks_is_refused_in_a_pods_extras(
    render: Render, section: str, key: str
) -> None:
    path = f"{section}.{key}[0]"
    item = f"{path}.name=a{{{{ .Data }}}},{path}.image=a,{path}.mountPath=/a"

    (refusal,) = refusals(render, load_values(sets=["workers.mails.role=consumer", item]))

    assert refusal.startswith(f"{path} has a template that reads .Data")


def test_external_secret_of_the_guide_keeps_its_own_template(render: Render) -> None:
    values = yaml.safe_load(read_files("guides/chart/secrets.md")["secret-store.yaml"])

    (secret,) = render(values).of_kind("ExternalSecret")

    assert secret.body["spec"]["target"]["template"]["data"] == {
        "password": "{{ .admin }}",
        "worker-password": "{{ .worker }}",
        "erlang-cookie": "{{ .cookie }}",
    }
