"""An upgrade to an object that the API server refuses is reported as failing."""

from pathlib import Path

import pytest

from chartproof.diff import Verdict, compare_charts
from tests.support.inline import write_chart

POD = """\
apiVersion: v1
kind: Pod
metadata:
  name: %s
spec:
  containers:
    - name: a
      %s
"""
VALID = "image: a:1"
CRD = """\
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: shops.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Shop, plural: shops}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                size: {type: integer}
                free: {type: object, x-kubernetes-preserve-unknown-fields: true}
"""


def compare(folder: Path, old: str, new: str, values: str = "") -> Verdict:
    before = write_chart(folder / "old", {"templates/a.yaml": old})
    after = write_chart(folder / "new", {"templates/a.yaml": new, "values.yaml": values})
    return compare_charts(before, after)


def rules(verdict: Verdict) -> set[str]:
    return {change.rule for change in verdict.changes}


@pytest.mark.parametrize(
    "field", ["resources: {limits: {memory: 128MiB}}", "env: [{name: A, value: 1}]"]
)
def test_newly_invalid_object_fails_the_upgrade(field: str, tmp_path: Path) -> None:
    verdict = compare(tmp_path, POD % ("a", VALID), POD % ("b", f"{VALID}\n      {field}"))
    assert "object-invalid" in rules(verdict)
    assert verdict.is_refused


def test_violation_in_both_charts_is_not_reported(tmp_path: Path) -> None:
    verdict = compare(tmp_path, POD % ("a", "image: ''"), POD % ("b", "image: ''"))
    assert "object-invalid" not in rules(verdict)


def test_invalid_test_hook_does_not_fail_the_upgrade(tmp_path: Path) -> None:
    hook = POD % ("a\n  annotations: {helm.sh/hook: test}", "image: ''")
    assert not compare(tmp_path, "", hook).is_refused


def test_object_that_is_invalid_without_a_new_default_fails_reuse_values(tmp_path: Path) -> None:
    new = POD % ("a", "image: '{{ .Values.image }}'")
    verdict = compare(tmp_path, POD % ("a", VALID), new, "image: a:1")
    assert "reuse-values-fails" in rules(verdict)
    assert not verdict.is_refused


@pytest.mark.parametrize("field", ["terminationGracePeriodSeconds: 30", "resources: {limit: {}}"])
def test_unknown_field_fails_only_the_upgrade_that_adds_it(field: str, tmp_path: Path) -> None:
    unknown = POD % ("a", f"{VALID}\n      {field}")

    assert "object-invalid" in rules(compare(tmp_path, POD % ("a", VALID), unknown))
    assert not compare(tmp_path, unknown, unknown.replace("a:1", "a:2")).is_refused


@pytest.mark.parametrize(
    ("fields", "is_refused"),
    [("spec: {size: 1}", False), ("spec: {sise: 1}", True), ("spec: {free: {a: 1}}", False)],
)
def test_field_that_the_charts_crd_lacks_fails_the_upgrade(
    fields: str, is_refused: bool, tmp_path: Path
) -> None:
    resource = CRD + "---\napiVersion: example.com/v1\nkind: Shop\nmetadata: {name: a}\n"

    assert compare(tmp_path, resource + "spec: {}", resource + fields).is_refused is is_refused
