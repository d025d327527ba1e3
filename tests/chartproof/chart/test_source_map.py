"""Tracing a rendered field to its template line."""

from pathlib import Path

import pytest

from chartproof import render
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
