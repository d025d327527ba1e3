"""Charts that are large in one way each.

A shape returns a chart's files for a size and an edition. The second edition is the first one
after a change that touches everything that the size counts.
"""

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

from chartproof import yamlio
from tests.benchmarks.charts import COMPONENT_TEMPLATES, component_values
from tests.support.files import write

Files = dict[str, str]
Shape = Callable[[int, int], Files]

CONFIG_MAP = """\
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-settings
data:
"""
FROM_FILE = CONFIG_MAP + '  dashboard.json: |\n    {{- .Files.Get "dashboard.json" | nindent 4 }}\n'
FROM_VALUES = CONFIG_MAP + "  settings.yaml: |\n    {{- toYaml .Values.settings | nindent 4 }}\n"
POD = """\
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-web
spec:
  containers:
    - name: web
      image: web:1
      env:
"""
LINKS = """\
{{- range $name, $_ := .Values.parts }}
{{- $scope := dict "name" $name "root" $ }}
{{- $fullname := include "large.name" $scope }}
{{- $labels := include "large.selector" $scope | fromYaml | toJson }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {name: {{ $fullname }} }
spec: {selector: {matchLabels: {{ $labels }} }, endpoints: [{port: http}]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: {{ $fullname }} }
spec:
  podSelector: {matchLabels: {{ $labels }} }
  ingress: [{from: [{podSelector: {matchLabels: {{ $labels }} }}], ports: [{port: http}]}]
  egress: [{to: [{podSelector: {matchLabels: {{ $labels }} }}], ports: [{port: http}]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: {{ $fullname }} }
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view}
subjects: [{kind: ServiceAccount, name: {{ $fullname }} }]
---
apiVersion: v1
kind: Secret
metadata: {name: {{ $fullname }} }
stringData: {password: secret-of-{{ $name }} }
---
apiVersion: v1
kind: Pod
metadata: {name: {{ $fullname }}-test, annotations: {helm.sh/hook: test}}
spec:
  serviceAccountName: {{ $fullname }}
  containers:
    - {name: test, image: "curl:1", args: ["http://{{ $fullname }}:80/"]}
{{- end }}
"""
_PANEL_LINES = 10


def write_editions(shape: Shape, size: int, folder: Path) -> None:
    """Write the first edition to `folder`/old, and the second to `folder`/new."""
    for edition, name in enumerate(("old", "new"), 1):
        write(folder / name, {"Chart.yaml": chart_yaml(edition), **shape(size, edition)})


def dashboard(lines: int, edition: int) -> Files:
    """A dashboard in a ConfigMap. Every panel's id changes."""
    text = json.dumps(_panels(lines // _PANEL_LINES, edition), indent=2)
    return {"templates/dashboard.yaml": FROM_FILE, "dashboard.json": text}


def long_line(kilobytes: int, edition: int) -> Files:
    """The same dashboard on one line."""
    text = json.dumps(_panels(kilobytes * 7, edition))
    return {"templates/dashboard.yaml": FROM_FILE, "dashboard.json": text}


def long_template(lines: int, edition: int) -> Files:
    """A template that spells out environment variables. Every value changes."""
    variables = (
        f"        - name: SETTING_{number}\n          value: edition-{edition}\n"
        for number in range(lines // 2)
    )
    return {"templates/pod.yaml": POD + "".join(variables)}


def urls(count: int, edition: int) -> Files:
    """Environment variables with the addresses of other systems. Every address changes."""
    variables = (
        f"        - {{name: API{number}_URL, value: 'https://v{edition}.api{number}.example.com'}}\n"
        f"        - {{name: DB{number}_HOST, value: v{edition}.db{number}.example.com}}\n"
        for number in range(count // 2)
    )
    return {"templates/pod.yaml": POD + "".join(variables)}


def branches(count: int, edition: int) -> Files:
    """A template with one switch for each line. Every line changes."""
    lines = (
        f"  {{{{- if .Values.feature{number}.enabled }}}}\n"
        f"  feature{number}: edition-{edition}\n"
        "  {{- end }}\n"
        for number in range(count)
    )
    values = {f"feature{number}": {"enabled": number % 2 == 0} for number in range(count)}
    return {"templates/map.yaml": CONFIG_MAP + "".join(lines), "values.yaml": yamlio.dump(values)}


def templates(count: int, edition: int) -> Files:
    """Components of five templates each. A label of every object changes."""
    parts = {f"part{number}": component_values(number) for number in range(count // 5)}
    values = {"image": {"registry": "example.com", "tag": f"1.{edition}"}, **parts}
    files = {
        f"templates/{part}-{name}": text.replace("COMPONENT", part)
        for name, text in _component_templates().items()
        for part in parts
    }
    return {**files, **_helpers(), "values.yaml": yamlio.dump(values)}


def objects(count: int, edition: int) -> Files:
    """Five templates that loop over components. A label of every object changes."""
    return _looping(count, tag=f"1.{edition}")


def linked_objects(count: int, edition: int) -> Files:
    """The same loops, plus a monitor, policy, binding, Secret and hook for each component."""
    return {**objects(count // 2, edition), "templates/links.yaml": LINKS}


def renamed_objects(count: int, edition: int) -> Files:
    """The same loops. Every object gets another name."""
    files = _looping(count, tag="1.0")
    helpers = files["templates/_helpers.tpl"].replace("%s-%s", f"%s-%s-v{edition}")
    return {**files, "templates/_helpers.tpl": helpers}


def broken_objects(count: int, edition: int) -> Files:
    """The same loops, with references that match nothing."""
    files = objects(count, edition)
    del files["templates/configmap.yaml"]
    service = files["templates/service.yaml"]
    return {**files, "templates/service.yaml": service.replace("Port: http", "Port: web")}


def wrong_fields(count: int, edition: int) -> Files:
    """One object with many misspelled fields."""
    variables = (
        f"        - name: SETTING_{number}\n          valeu: edition-{edition}\n"
        for number in range(count)
    )
    return {"templates/pod.yaml": POD + "".join(variables)}


def cases(count: int, edition: int) -> Files:
    """Files in ci/. Every case's output changes."""
    files = {f"ci/{number}-values.yaml": _small_values(number) for number in range(count)}
    return {**objects(5, edition), **files}


def environments(count: int, edition: int) -> Files:
    """Values files next to Chart.yaml. Every environment's output changes."""
    files = {f"values-site{number}.yaml": _small_values(number) for number in range(count)}
    return {**objects(5, edition), **files}


def large_values(kilobytes: int, edition: int) -> Files:
    """A large values file that one template copies. One value changes."""
    routes = {
        f"route{number}": {"host": f"host{number}.example.com", "port": 8000, "paths": ["/a", "/b"]}
        for number in range(kilobytes * 10)
    }
    values = {"settings": {"edition": edition, "routes": routes}}
    return {"templates/map.yaml": FROM_VALUES, "values.yaml": yamlio.dump(values)}


def unread_map(entries: int, edition: int) -> Files:
    """A map of values that no template reads. Every value changes."""
    unread = {f"key{number}": f"edition-{edition}" for number in range(entries)}
    values = {"settings": {"a": "b"}, "unread": unread}
    return {"templates/map.yaml": FROM_VALUES, "values.yaml": yamlio.dump(values)}


def unread_keys(keys: int, edition: int) -> Files:
    """Top-level values that no template reads. Every value changes."""
    unread = {f"key{number}": f"edition-{edition}" for number in range(keys)}
    values = {"settings": {"a": "b"}, **unread}
    return {"templates/map.yaml": FROM_VALUES, "values.yaml": yamlio.dump(values)}


def unread_overrides(keys: int, edition: int) -> Files:
    """An environment that misspells every value that a template reads."""
    wrong = {f"settnig{number}V{edition}": "text" for number in range(keys)}
    return {**renamed_values(keys, edition), "values-prod.yaml": yamlio.dump(wrong)}


def renamed_values(count: int, edition: int) -> Files:
    """Values that a template reads one by one. Every value gets another name."""
    values = {f"setting{number}V{edition}": f"text-{number}" for number in range(count)}
    lines = (f"  {text}: {{{{ .Values.{key} }}}}\n" for key, text in values.items())
    return {"templates/map.yaml": CONFIG_MAP + "".join(lines), "values.yaml": yamlio.dump(values)}


def wide_schema(properties: int, edition: int) -> Files:
    """A schema with many properties. Every property's limit changes."""
    values = {f"key{number}": number for number in range(properties)}
    number = {"type": "integer", "maximum": properties * edition}
    return _with_schema(values, {"type": "object", "properties": dict.fromkeys(values, number)})


def deep_schema(levels: int, edition: int) -> Files:
    """A schema with many levels. A limit changes at every level."""
    values: dict[str, Any] = {}
    schema: dict[str, Any] = {"type": "object"}
    for _ in range(levels):
        values = {"size": 1, "inner": values}
        properties = {"size": {"type": "integer", "maximum": 10 * edition}, "inner": schema}
        schema = {"type": "object", "properties": properties}
    return _with_schema(values, schema)


def subcharts(count: int, edition: int) -> Files:
    """An umbrella chart. Every subchart's output changes."""
    files: Files = {}
    for number in range(count):
        folder = f"charts/part{number}"
        files[f"{folder}/Chart.yaml"] = f"{{apiVersion: v2, name: part{number}, version: 1.0.0}}"
        files[f"{folder}/values.yaml"] = f"settings: {{edition: {edition}}}"
        files[f"{folder}/templates/map.yaml"] = FROM_VALUES.replace("-settings", f"-{number}")

    dependencies = [{"name": f"part{number}", "version": "1.0.0"} for number in range(count)]
    return {**files, "Chart.yaml": chart_yaml(edition, dependencies=dependencies)}


def chart_yaml(edition: int, **fields: Any) -> str:
    """Return the Chart.yaml of an edition."""
    return yamlio.dump({"apiVersion": "v2", "name": "shop", "version": f"{edition}.0.0", **fields})


def _panels(count: int, edition: int) -> list[dict[str, Any]]:
    look = {"type": "graph", "datasource": "prometheus", "gridPos": {"h": 8, "w": 12}}
    return [
        {"id": edition * count + number, "title": f"Panel {number}", **look}
        for number in range(count)
    ]


def _component_templates() -> Files:
    return {file.name: file.read_text() for file in sorted(COMPONENT_TEMPLATES.glob("*.yaml"))}


def _helpers() -> Files:
    return {"templates/_helpers.tpl": (COMPONENT_TEMPLATES / "_helpers.tpl").read_text()}


def _looping(count: int, tag: str) -> Files:
    files = _helpers()
    for file, text in _component_templates().items():
        body = text.partition("\n")[2].replace('"COMPONENT"', "$name")
        body = body.replace("COMPONENT", "{{ $name }}").replace(" .Values", " $.Values")
        body = body.replace(" .Chart", " $.Chart")
        loop = "{{- range $name, $component := .Values.parts }}\n---\n"
        files[f"templates/{file}"] = loop + body + "{{- end }}\n"

    parts = {f"part{number}": component_values(number) for number in range(count // 5)}
    values = {"image": {"registry": "example.com", "tag": tag}, "parts": parts}
    return {**files, "values.yaml": yamlio.dump(values)}


def _small_values(number: int) -> str:
    return yamlio.dump({"parts": {"part0": {"replicas": number + 2}}})


def _with_schema(values: dict[str, Any], schema: dict[str, Any]) -> Files:
    return {
        "templates/map.yaml": FROM_VALUES,
        "values.yaml": yamlio.dump({"settings": values}),
        "values.schema.json": json.dumps({"type": "object", "properties": {"settings": schema}}),
    }
