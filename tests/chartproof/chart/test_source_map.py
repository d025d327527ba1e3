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
