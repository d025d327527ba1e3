"""Tracing a rendered field to its template line."""

from pathlib import Path

import pytest

from chartproof import Chart, render
from chartproof.lint.findings import Finding
from tests.support.inline import write_chart

VOLUMES = """{{- define "%s" -}}
volumes:
  - name: data
    persistentVolumeClaim:
      claimName: %s
{{- end -}}
"""
POD = """apiVersion: v1
kind: Pod
metadata:
  name: web
spec:
  {{- include %s . | nindent 2 }}
"""


@pytest.mark.parametrize(
    "name", ['"web.volumes"', '(printf "web.%s" "volumes")', '(print "web." "volumes")', '"outer"']
)
def test_field_is_traced_only_to_included_partials(tmp_path: Path, name: str) -> None:
    files = {
        "templates/pod.yaml": POD % name,
        "templates/_outer.tpl": '{{ define "outer" }}{{ include "web.volumes" . }}{{ end }}',
        "templates/_broker.tpl": VOLUMES % ("broker.volumes", "{{ .Release.Name }}"),
        "templates/_web.tpl": VOLUMES % ("web.volumes", "{{ .Chart.Name }}"),
    }
    release = render(write_chart(tmp_path, files), {})
    path = ("spec", "volumes", 0, "persistentVolumeClaim", "claimName")
    file, line = release.get("Pod", "web").origin(path)
    assert (file.name, line) == ("_web.tpl", 5)


HEADER = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n"
MODE = "  mode: {{ .Release.Name }}\n"


@pytest.mark.parametrize(
    ("template", "line"),
    [
        (f"{{{{ if true }}}}\n{HEADER}{MODE}{{{{ else }}}}\n{HEADER}{MODE}{{{{ end }}}}", None),
        (f"{HEADER}{{{{- if false }}}}\n{MODE}{{{{- else }}}}\n{MODE}{{{{- end }}}}", None),
        (f"{HEADER}{{{{- if false }}}}\n{MODE}{{{{- end }}}}\n{MODE}", None),
        (f"{HEADER}{MODE}---\n{HEADER.replace('web', 'other')}{MODE}", 6),
        (f"{HEADER.replace('web', 'other')}{MODE}---\n{HEADER}{MODE}", 13),
    ],
    ids=["two objects", "if and else", "optional twin", "first object", "second object"],
)
def test_repeated_key_has_a_line_only_if_the_lines_above_tell_which(
    tmp_path: Path, template: str, line: int | None
) -> None:
    release = render(write_chart(tmp_path, {"templates/map.yaml": template}), {})
    file, found = release.get("ConfigMap", "web").origin(("data", "mode"))
    assert (file.name, found) == ("map.yaml", line)


def test_cpu_request_of_our_consumer_is_traced_to_the_workers_resources() -> None:
    chart = Chart.load(Path(__file__).parents[3] / "chart")
    path = ("spec", "template", "spec", "containers", 0, "resources", "requests", "cpu")

    file, line = render(chart, {}).get("Deployment", "consumer").origin(path)

    assert file.name == "_pod.tpl"
    assert line
    assert file.read_text().splitlines()[line - 1] == "resources:"


HELPERS = """{{- define "size" -}}
size: {{ 1 }}
{{- end }}
{{- define "computed" -}}
{{- if true }}{{ toYaml (dict "size" 1) }}
{{- else }}
size: {{ 1 }}
{{- end }}
{{- end }}
{{- define "recursive" -}}
{{ if false }}{{ include "recursive" . }}{{ end }}{{ include "size" . }}
{{- end }}
"""
SPECS = {
    "helper": ('  {{- include "size" . | nindent 2 }}', "_helpers.tpl:2"),
    "recursive helper": ('  {{- include "recursive" . | nindent 2 }}', "_helpers.tpl:2"),
    "unindented include": ('{{ include "size" . | indent 2 }}', "_helpers.tpl:2"),
    "variable": ("  {{- $size | nindent 2 }}", "_helpers.tpl:2"),
    "computed key": ('  {{ "size" }}: {{ 1 }}', "disk.yaml:6"),
    "after a comment": ("# note: small\n  size: 1", "disk.yaml:7"),
    "deeper twin": ('  cache:\n    size: 1\n  {{ toYaml (dict "size" 1) }}', "disk.yaml:5"),
    "twin in an else": ('  {{- include "computed" . | nindent 2 }}', "disk.yaml:5"),
    "twin in another file": (
        "{{ if false }}\n  size: {{ 1 }}\n{{ end }}\n{{ $size | indent 2 }}",
        "disk.yaml",
    ),
}


@pytest.mark.parametrize(("spec", "place"), SPECS.values(), ids=SPECS)
def test_field_is_traced_only_to_lines_under_its_parent(
    tmp_path: Path, spec: str, place: str
) -> None:
    header = '{{ $size := include "size" . }}\nkind: Disk\nmetadata:\n  name: web\nspec:\n'
    files = {"templates/disk.yaml": header + spec, "templates/_helpers.tpl": HELPERS}
    disk = render(write_chart(tmp_path, files), {}).get("Disk", "web")

    assert str(disk.place(("spec", "size"))).endswith(f"/{place}")


def test_field_of_an_unindented_item_of_a_list_is_traced_to_its_line(tmp_path: Path) -> None:
    template = "kind: List\nmetadata:\n  name: all\nitems:\n- kind: Pod\n  metadata:\n    name: web"
    release = render(write_chart(tmp_path, {"templates/list.yaml": template}), {})

    assert release.get("Pod", "web").place(("metadata", "name")).line == 7


def test_value_of_a_spelled_out_item_is_not_confused_with_a_helpers_loop(tmp_path: Path) -> None:
    helper = '{{ define "env" }}{{ range . }}\n- name: {{ . }}\n  value: {{ . }}{{ end }}{{ end }}'
    env = 'env:\n- name: DEBUG\n  value: {{ 1 }}\n{{ include "env" list }}'
    files = {
        "templates/pod.yaml": "kind: Pod\nmetadata:\n  name: web\n" + env,
        "templates/_helpers.tpl": helper,
    }
    pod = render(write_chart(tmp_path, files), {}).get("Pod", "web")

    assert str(pod.place(("env", 0, "value"))).endswith("/pod.yaml:6")


def test_finding_in_a_wrongly_indented_helper_names_the_including_template(tmp_path: Path) -> None:
    template = 'kind: Disk\nmetadata:\n  name: web\n  labels:\n{{ include "size" . | indent 2 }}'
    files = {"templates/disk.yaml": template, "templates/_helpers.tpl": HELPERS}
    disk = render(write_chart(tmp_path, files), {}).get("Disk", "web")

    finding = Finding.at(disk, ("metadata", "size"), "unknown field")

    assert str(finding.place).endswith("/disk.yaml:2")
