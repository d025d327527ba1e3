"""Names in a pod that the API server accepts or refuses."""

import pytest

from tests.support.inline import found_in

POD = """\
apiVersion: v1
kind: Pod
metadata: {name: a}
spec:
  nodeSelector: {%s: a}
  containers: [{name: a, image: a, ports: [{containerPort: 80, name: %s}]}]
"""


@pytest.mark.parametrize("name", ["''", "null"])
def test_port_with_an_empty_name_passes(name: str) -> None:
    assert found_in("name-fits-its-limits", POD % ("a.io/b", name)) == []


@pytest.mark.parametrize("key", ["a b", "A_b/c"])
def test_invalid_node_selector_key_is_found(key: str) -> None:
    (finding,) = found_in("name-fits-its-limits", POD % (key, "http"))
    assert finding.field.startswith("spec.nodeSelector")
