"""Objects that lack the namespace of the others."""

import pytest

from tests.support.inline import found_in

NAMED = "kind: ConfigMap\nmetadata: {name: a, namespace: shop}"
BARE = "kind: Service\nmetadata: {name: b}"
TEST = "kind: Pod\nmetadata: {name: b, annotations: {helm.sh/hook: test}}"


@pytest.mark.parametrize(
    ("documents", "reported"),
    [
        ([NAMED, NAMED, BARE], ["Service/b"]),
        ([NAMED, NAMED, BARE, BARE], []),
        ([BARE], []),
        ([NAMED, NAMED, TEST], []),
        ([NAMED, NAMED, "{{ toYaml .Values.extra }}"], []),
    ],
)
def test_only_a_minority_of_the_charts_own_objects_is_reported(
    documents: list[str], reported: list[str]
) -> None:
    template, values = "\n---\n".join(documents), "extra: {kind: Secret}"
    findings = found_in("namespace-is-set-everywhere", template, values=values)
    assert [finding.object for finding in findings] == reported
