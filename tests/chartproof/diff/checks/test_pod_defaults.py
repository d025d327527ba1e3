"""A pod that only spells out a default of Kubernetes doesn't change."""

from pathlib import Path

import pytest

from chartproof.diff import compare_charts
from tests.support.inline import write_chart

DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  template:
    spec:
      # hostNetwork
      containers:
        - name: web
          readinessProbe:
            tcpSocket: {port: 80}
            # initialDelaySeconds
          volumeMounts:
            - name: data
              mountPath: /data
              # readOnly
"""


@pytest.mark.parametrize(
    ("field", "default", "other"),
    [("initialDelaySeconds", "0", "5"), ("hostNetwork", "no", "yes"), ("readOnly", "no", "yes")],
)
def test_added_field_changes_a_pod_only_if_it_is_not_the_default(
    tmp_path: Path, field: str, default: str, other: str
) -> None:
    old = write_chart(tmp_path / "old", {"templates/a.yaml": DEPLOYMENT})

    def changes_pod(value: str) -> bool:
        template = DEPLOYMENT.replace(f"# {field}", f"{field}: {value}")
        verdict = compare_charts(old, write_chart(tmp_path / value, {"templates/a.yaml": template}))
        return any(change.subject == "Deployment/web" for change in verdict.changes)

    assert (changes_pod(default), changes_pod(other)) == (False, True)
