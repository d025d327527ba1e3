"""A finding about an immutable field names what changes the field."""

import pytest

from tests.support.inline import found_in

RULE = "immutable-field-carries-no-version"
CLAIM = """\
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: %s
spec:
  storageClassName: a{{ %s }}
"""


@pytest.mark.parametrize(
    ("action", "cause"),
    [
        (".Chart.Version", "the chart version"),
        ("randAlpha 16", "a random value or the time"),
        (".Release.IsUpgrade", ".Release.IsUpgrade"),
        (".Release.Revision", ".Release.Revision"),
    ],
)
def test_changing_field_is_reported_with_its_cause(action: str, cause: str) -> None:
    (finding,) = found_in(RULE, CLAIM % ("data", action))
    assert cause in finding.message


def test_random_value_that_lookup_may_keep_is_not_reported() -> None:
    old = 'lookup "v1" "PersistentVolumeClaim" .Release.Namespace "data"'
    action = f"(({old}).spec).storageClassName | default (randAlpha 16)"
    assert found_in(RULE, CLAIM % ("data", action)) == []


def test_object_named_after_the_revision_is_not_reported() -> None:
    assert found_in(RULE, CLAIM % ("data-{{ .Release.Revision }}", ".Chart.Version")) == []
