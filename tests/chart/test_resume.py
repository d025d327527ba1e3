"""Where a producer stores its checkpoint: in the pod, or on a volume."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import PurePath
from typing import Any

import pytest

from chartproof import Release
from tests.chart.pods import container, helm_test_pod
from tests.chart.workers import pod, settings

Render = Callable[..., Release]

USER = 10001


def resuming(render: Render, **resume: Any) -> Release:
    """Render a producer that resumes."""
    return render({"producer": {"resume": resume}})


def volume(release: Release, worker: str = "producer") -> dict[str, Any]:
    """Return the volume that a worker's checkpoint is on."""
    spec = pod(release, worker)
    mounts = container(spec, worker)["volumeMounts"]
    folder = str(PurePath(settings(release, worker)["MQ_CHECKPOINT_FILE"]).parent)
    (mount,) = (each for each in mounts if each["mountPath"] == folder)
    (found,) = (each for each in spec["volumes"] if each["name"] == mount["name"])
    return dict(found)


def test_pod_checkpoint_uses_an_empty_dir(render: Render) -> None:
    release = resuming(render, type="pod")
    assert volume(release)["emptyDir"] == {}
    assert release.of_kind("PersistentVolumeClaim") == []
    assert "strategy" not in release.get("Deployment", "producer").body["spec"]


def test_volume_checkpoint_uses_a_claim_that_survives_uninstall(render: Render) -> None:
    release = resuming(render, type="volume", size="1Gi", storageClass="fast")
    (claim,) = release.of_kind("PersistentVolumeClaim")
    assert volume(release)["persistentVolumeClaim"] == {"claimName": claim.name}
    assert claim.annotations["helm.sh/resource-policy"] == "keep"
    assert claim.body["spec"] == {
        "accessModes": ["ReadWriteOnce"],
        "storageClassName": "fast",
        "resources": {"requests": {"storage": "1Gi"}},
    }


def test_volume_checkpoint_recreates_its_only_pod(render: Render) -> None:
    deployment = resuming(render, type="volume").get("Deployment", "producer").body["spec"]
    assert deployment["strategy"] == {"type": "Recreate"}
    assert deployment["replicas"] == 1


def test_volume_checkpoint_sets_fs_group(render: Render) -> None:
    context = pod(resuming(render, type="volume"), "producer")["securityContext"]
    assert context["fsGroup"] == context["runAsGroup"] == USER
    assert "fsGroup" not in pod(resuming(render, type="pod"), "producer")["securityContext"]


@pytest.mark.parametrize(
    ("given", "group"),
    [({"fsGroup": 7}, 7), ({"runAsGroup": 20001}, 20001), ({"runAsGroup": None}, None)],
    ids=str,
)
def test_fs_group_follows_the_pod_security_context(
    render: Render, given: dict[str, Any], group: int | None
) -> None:
    release = render({"producer": {"resume": {"type": "volume"}, "podSecurityContext": given}})
    assert pod(release, "producer")["securityContext"].get("fsGroup") == group


def test_workers_sharing_a_claim_get_separate_checkpoint_files(render: Render) -> None:
    resume = {"type": "volume", "existingClaim": "mine"}
    release = render(
        {"workerDefaults": {"resume": resume}, "workers": {"more": {"role": "producer"}}}
    )
    assert release.of_kind("PersistentVolumeClaim") == []
    for worker in ("producer", "more"):
        assert volume(release, worker)["persistentVolumeClaim"] == {"claimName": "mine"}
    files = [settings(release, worker)["MQ_CHECKPOINT_FILE"] for worker in ("producer", "more")]
    assert len(set(files)) == 2


def test_helm_test_does_not_mount_the_checkpoint(render: Render) -> None:
    test = helm_test_pod(resuming(render, type="volume")).body["spec"]
    assert "persistentVolumeClaim" not in str(test)
    assert "/var/lib/workers" not in str(test)
