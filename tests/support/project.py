"""A sample project with a chart, for testing chartproof's pytest plugin with pytester."""

from pathlib import Path

import helm_python  # noqa: F401 - can't be imported twice, so keep pytester from unloading it
import pytest

import chartproof.testing.snapshots.collect  # noqa: F401 - pytester must not unload this either

DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-web
spec:
  replicas: {{ .Values.replicas }}
"""
SERVICE = """\
{{- if .Values.service }}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-web
{{- end }}
"""
SNAPSHOTS = Path("tests/chart/snapshots")


def make_project(pytester: pytest.Pytester) -> Path:
    """Create a project with one plain test, and a chart with the cases `default` and `ha`.

    The project disables faulthandler, which would take over the signal that Go uses to detect nil
    pointers. Once Helm is loaded, a template with a nil pointer would then crash the process.
    """
    pytester.makeini(
        """
        [pytest]
        testpaths = tests
        addopts = --strict-config --strict-markers -p no:hypothesispytest -p no:faulthandler
        filterwarnings = error
        chartproof_charts = chart
        """
    )
    files = {
        "chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}",
        "chart/values.yaml": "{replicas: 1, service: true}",
        "chart/templates/deployment.yaml": DEPLOYMENT,
        "chart/templates/service.yaml": SERVICE,
        "chart/templates/NOTES.txt": "Thank you.",
        "chart/ci/default-values.yaml": "",
        "chart/ci/ha-values.yaml": "replicas: 3",
        "tests/test_plain.py": "def test_plain(): pass",
    }
    for name, text in files.items():
        write(name, text)
    return pytester.path


def write(name: str, text: str) -> None:
    """Write a file into the project, which is the current directory."""
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(text)


def approve(pytester: pytest.Pytester) -> None:
    """Write the snapshots that the tests start from."""
    pytester.runpytest("--chartproof-update").assert_outcomes(passed=3)


def node_ids(pytester: pytest.Pytester, *args: str) -> list[str]:
    """Return what pytest collects."""
    lines = pytester.runpytest("--collect-only", "-q", *args).outlines
    return [line for line in lines if "::" in line]
