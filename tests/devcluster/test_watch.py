"""How pod states are summarized, and when an install gives up."""

from typing import Any

import pytest

from devcluster.engine import PodStatus
from devcluster.release.helm import Revision
from devcluster.release.install import last_good, reason_to_give_up, summarize
from devcluster.release.watch import pod_status, state


def pod(
    *containers: dict[str, Any], phase: str = "Running", ready: bool = False, **metadata: Any
) -> dict[str, Any]:
    """Make a pod as the API gives it; `init` in a container's name makes it an init container."""
    conditions = [{"type": "Ready", "status": str(ready)}]
    inits = [status for status in containers if "init" in status["name"]]
    mains = [status for status in containers if "init" not in status["name"]]
    return {
        "metadata": {"name": "demo-consumer-1", **metadata},
        "status": {
            "phase": phase,
            "conditions": conditions,
            "initContainerStatuses": inits,
            "containerStatuses": mains,
        },
    }


def container(
    name: str = "consumer", *, ready: bool = False, restarts: int = 0, **at: Any
) -> dict[str, Any]:
    return {"name": name, "ready": ready, "restartCount": restarts, "state": at}


RUNNING: dict[str, Any] = {"running": {"startedAt": "2026-01-01T00:00:00Z"}}
STARTING = container(waiting={"reason": "PodInitializing"})
DONE = container("init-wait", terminated={"exitCode": 0, "reason": "Completed"})


@pytest.mark.parametrize(
    ("found", "expected"),
    [
        (pod(container(ready=True, **RUNNING), ready=True), "Running"),
        (pod(container(waiting={"reason": "ImagePullBackOff"})), "ImagePullBackOff"),
        (pod(container("init-wait", **RUNNING), STARTING, phase="Pending"), "init-wait not ready"),
        (pod(DONE, STARTING, phase="Pending"), "Pending"),
        (pod(container(terminated={"exitCode": 2, "reason": "Error"})), "Error"),
        (pod(container(**RUNNING)), "consumer not ready"),
        (pod(container(ready=True, **RUNNING), deletionTimestamp="now"), "Terminating"),
        ({"metadata": {"name": "new"}, "status": {"phase": "Pending"}}, "Pending"),
    ],
)
def test_a_pods_state_is_its_most_specific_reason(found: dict[str, Any], expected: str) -> None:
    assert state(found) == expected


def test_pod_status_sums_the_restarts_of_all_containers() -> None:
    labels = {"app.kubernetes.io/component": "consumer"}
    containers = container(ready=True, restarts=2, **RUNNING), container("init", restarts=1)
    found = pod_status(pod(*containers, ready=True, labels=labels))
    assert found == PodStatus(
        "demo-consumer-1", "consumer", ready=True, restarts=3, state="Running"
    )


def test_summary_counts_the_ready_pods_of_each_component() -> None:
    statuses = [
        PodStatus("b-0", "broker", ready=True),
        PodStatus("c-0", "consumer", ready=True),
        PodStatus("c-1", "consumer", ready=False, state="ImagePullBackOff"),
    ]
    assert summarize(statuses) == "broker 1/1, consumer 1/2 (ImagePullBackOff)"


@pytest.mark.parametrize(
    ("at", "restarts", "seconds", "gives_up"),
    [
        ("ErrImageNeverPull", 0, 60, True),
        ("ErrImageNeverPull", 0, 20, False),  # After a reboot, images may still be loading.
        ("InvalidImageName", 0, 0, True),
        ("Pending", 0, 3600, False),
        ("CrashLoopBackOff", 2, 1, False),
        ("CrashLoopBackOff", 3, 1, True),
    ],
)
def test_up_gives_up_only_if_waiting_cannot_help(
    at: str, restarts: int, seconds: int, gives_up: bool
) -> None:
    statuses = [
        PodStatus("b-0", "broker", ready=True),
        PodStatus("c-0", "consumer", False, restarts, at),
    ]
    assert reason_to_give_up(statuses, [], seconds) == (
        f"c-0 does not start: {at}" if gives_up else None
    )


def test_up_gives_up_on_a_pod_security_violation_without_any_pod() -> None:
    refused = "ReplicaSet/c: FailedCreate: pods c is forbidden: violates PodSecurity restricted"
    assert reason_to_give_up([], ["Pod/b: Unhealthy: probe failed", refused], seconds=0) == refused


def test_up_keeps_waiting_after_a_failed_probe() -> None:
    assert reason_to_give_up([], ["Pod/b: Unhealthy: probe failed"], seconds=500) is None


def revisions(*statuses: str) -> list[Revision]:
    return [Revision(number, status) for number, status in enumerate(statuses, 1)]


@pytest.mark.parametrize(
    ("statuses", "good"),
    [
        (("deployed",), 1),
        (("superseded", "deployed", "pending-upgrade"), 2),
        (("superseded", "failed"), 1),
        (("superseded", "failed", "pending-rollback"), 1),
        (("pending-install",), None),
        (("failed",), None),
        (("deployed", "uninstalling"), None),
    ],
)
def test_last_good_revision_is_the_newest_that_was_deployed(
    statuses: tuple[str, ...], good: int | None
) -> None:
    found = last_good(revisions(*statuses))
    assert (found.number if found else None) == good
