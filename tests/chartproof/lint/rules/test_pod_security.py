"""PodSecurity levels."""

import pytest

from chartproof.lint.findings import Severity
from tests.chartproof.lint.rules.objects import pod
from tests.support.findings import found
from tests.support.inline import found_in, messages

RULE = "pod-reaches-its-security-level"


def test_violation_of_enforced_security_level_is_an_error() -> None:
    errors = [
        finding for finding in found(RULE, f"{RULE}/bad") if finding.severity is Severity.ERROR
    ]
    problems = [(finding.line, finding.message.partition(", but ")[2]) for finding in errors]
    assert problems == [
        (21, "hostNetwork is true"),
        (24, "sysctl kernel.msgmax is set"),
        (27, "seccompProfile is Unconfined"),
        (30, "a volume is a hostPath"),
        (37, "a hostPort is set"),
        (39, "privileged is true"),
        (40, "procMount is not Default"),
        (41, "custom seLinuxOptions are set"),
        (43, "hostProcess is true"),
        (46, "capability SYS_ADMIN is added"),
        (57, "runAsUser is 0"),
        (60, "a volume is of type nfs"),
        (65, "runAsNonRoot is not true"),
        (65, "allowPrivilegeEscalation is not false"),
        (65, "capabilities.drop lacks ALL"),
        (65, "capability CHOWN is added"),
        (65, "seccompProfile is not set"),
    ]


def test_security_level_is_a_note_if_none_is_enforced() -> None:
    (note,) = (
        finding for finding in found(RULE, f"{RULE}/bad") if finding.severity is Severity.NOTE
    )
    assert (note.object, note.message) == (
        "Pod/release-name-anywhere",
        "the pod reaches PodSecurity baseline, not restricted: "
        "capabilities.drop lacks ALL, seccompProfile is not set",
    )
    assert found(RULE, f"{RULE}/good") == []


def test_pod_below_baseline_lists_only_baseline_violations() -> None:
    pod = "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\n"
    spec = "spec: {hostNetwork: true, containers: [{name: main, image: main:1}]}\n"
    assert messages(found_in("pod-reaches-its-security-level", pod + spec)) == [
        "the pod reaches PodSecurity privileged, not baseline: hostNetwork is true"
    ]


@pytest.mark.parametrize(
    ("option", "is_violation"),
    [("type: container_t", False), ("user: u", True), ("role: r", True), ("type: spc_t", True)],
)
def test_custom_selinux_options_violate_baseline(option: str, is_violation: bool) -> None:
    found = messages(found_in(RULE, pod(f"securityContext: {{seLinuxOptions: {{{option}}}}}")))
    assert any("custom seLinuxOptions are set" in message for message in found) is is_violation


@pytest.mark.parametrize(
    ("port", "is_violation"), [("containerPort: 80", False), ("hostPort: 80", True)]
)
def test_host_port_violates_baseline(port: str, is_violation: bool) -> None:
    found = messages(found_in(RULE, pod(f"ports: [{{{port}}}]")))
    assert any("a hostPort is set" in message for message in found) is is_violation
