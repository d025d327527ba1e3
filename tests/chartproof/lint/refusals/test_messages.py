"""What the findings about built-in objects say, and where they point."""

import pytest

from tests.support.findings import found
from tests.support.inline import found_in, messages


def test_invalid_quantity_is_reported_at_its_line_with_a_correction() -> None:
    (finding,) = found("quantity-is-valid", "quantity-is-valid/bad")
    assert (finding.line, finding.field) == (10, "spec.containers[web].resources.limits.memory")
    assert finding.message == "memory is '128MiB'; expected a quantity such as 500m, 2 or 128Mi"
    assert finding.hint == "128Mi"


@pytest.mark.parametrize(("extra", "count"), [(0, 0), (1, 1)])
@pytest.mark.parametrize(
    ("kind", "encode"), [("ConfigMap", "quote"), ("Secret", "b64enc")], ids=["ConfigMap", "Secret"]
)
def test_data_above_one_mebibyte_is_refused(kind: str, encode: str, extra: int, count: int) -> None:
    value = f'{{{{ repeat {2**20 + extra} "x" | {encode} }}}}'
    template = f"apiVersion: v1\nkind: {kind}\nmetadata: {{name: a}}\ndata:\n  a: {value}\n"
    assert len(found_in("object-is-valid", template)) == count


def test_annotations_above_their_limit_are_refused() -> None:
    metadata = '{name: a, annotations: {a: {{ repeat 262144 "x" }} }}'
    findings = found_in("object-is-valid", f"apiVersion: v1\nkind: Secret\nmetadata: {metadata}")
    assert messages(findings) == ["annotations have 262,145 bytes; 262,144 are allowed"]


def test_pod_template_in_a_custom_resource_is_left_to_its_operator() -> None:
    template = "apiVersion: a.io/v1\nkind: Job\nspec: {template: {spec: {containers: [{name: a}]}}}"
    assert found_in("pod-is-valid", template) + found_in("object-is-valid", template) == []
