"""Requests and limits."""

import pytest

from chartproof.chart.helm.options import RenderOptions
from tests.chartproof.lint.rules.objects import pod
from tests.support.inline import found_in

CLAIM = """
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
"""


@pytest.mark.parametrize("version", ["1.25.0", "1.33.0"])
def test_storage_is_refused_in_a_container_but_not_in_a_claim(version: str) -> None:
    template = pod("resources: {requests: {storage: 1Gi}}") + CLAIM

    findings = found_in("quantity-is-valid", template, RenderOptions(kube_version=version))

    assert [finding.object for finding in findings] == ["Pod/web"]
