"""A mistake is one finding, although cases give its object different names."""

import io
import json
from contextlib import redirect_stdout
from pathlib import Path

import pytest

from chartproof.cli.main import COMMANDS
from chartproof.cli.parsing import run_command
from tests.support.inline import write_chart

TEMPLATE = """\
{{ $name := .Values.fullnameOverride | default (print .Release.Name "-shop") }}
apiVersion: v1
kind: Pod
metadata: {name: {{ $name }}, labels: {app: web}}
spec: {containers: [{name: web, image: "web:1"}]}
{{ range .Values.services }}
---
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}-{{ . }} }
spec:
  ports: [{port: 80}]
  selector: {app: {{ $.Values.app }} }
{{ end }}
"""
BOTH = ["defaults", "other"]


def cases_of_errors(folder: Path, other: str, waivers: str = "") -> list[list[str]]:
    files = {
        "values.yaml": "{app: api, services: [http]}",
        "templates/all.yaml": TEMPLATE,
        "chartproof.yaml": f"cases: {{other: {other}}}\nwaivers: [{waivers}]",
    }
    write_chart(folder, files)

    with redirect_stdout(io.StringIO()) as output, pytest.raises(SystemExit):
        run_command("chartproof", COMMANDS, ["lint", str(folder), "--quick", "--output=json"])

    report = output.getvalue()
    errors = (it for it in json.loads(report) if it["severity"] == "error" and not it.get("waived"))
    return sorted(sorted(error["cases"]) for error in errors)


@pytest.mark.parametrize(
    ("other", "expected"),
    [
        ("{set: fullnameOverride=store}", [BOTH]),
        ("{set: fullnameOverride=web}", [BOTH]),
        ("{values: {}, release: demo}", [BOTH]),
        ("{set: [fullnameOverride=store, app=db]}", [["defaults"], ["other"]]),
        ("{values: {fullnameOverride: store, services: [http, rpc]}}", [BOTH, ["other"]]),
    ],
)
def test_wrong_selector_is_one_error_per_service_and_cause(
    tmp_path: Path, other: str, expected: list[list[str]]
) -> None:
    assert cases_of_errors(tmp_path, other) == expected


def test_waiver_for_one_name_leaves_the_error_of_the_other(tmp_path: Path) -> None:
    waiver = "{rule: service-selects-pods, object: Service/release-*, reason: later}"
    assert cases_of_errors(tmp_path, "{set: fullnameOverride=store}", waiver) == [["other"]]
