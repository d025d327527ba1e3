"""Checks for the `baseline` and `restricted` Pod Security Standards.

Source: "Pod Security Standards" in the Kubernetes documentation, for Linux pods.
"""

from collections.abc import Iterator
from typing import Any, NamedTuple

from chartproof.kubernetes.pods import Pod
from chartproof.paths import FieldPath, dig, each, fields

BASELINE, RESTRICTED = "baseline", "restricted"
LEVELS = ("privileged", BASELINE, RESTRICTED)

_BIND = "NET_BIND_SERVICE"
_BASELINE_CAPABILITIES = {
    "AUDIT_WRITE",
    "CHOWN",
    "DAC_OVERRIDE",
    "FOWNER",
    "FSETID",
    "KILL",
    "MKNOD",
    _BIND,
    "SETFCAP",
    "SETGID",
    "SETPCAP",
    "SETUID",
    "SYS_CHROOT",
}
_SAFE_SYSCTLS = {
    "kernel.shm_rmid_forced",
    "net.ipv4.ip_local_port_range",
    "net.ipv4.ip_unprivileged_port_start",
    "net.ipv4.tcp_syncookies",
    "net.ipv4.ping_group_range",
    "net.ipv4.ip_local_reserved_ports",
    "net.ipv4.tcp_keepalive_time",
    "net.ipv4.tcp_fin_timeout",
    "net.ipv4.tcp_keepalive_intvl",
    "net.ipv4.tcp_keepalive_probes",
    "net.ipv4.tcp_rmem",
    "net.ipv4.tcp_wmem",
}
_SELINUX_TYPES = {"", "container_t", "container_init_t", "container_kvm_t", "container_engine_t"}
_RESTRICTED_VOLUME_FIELDS = {
    "name",
    "configMap",
    "csi",
    "downwardAPI",
    "emptyDir",
    "ephemeral",
    "image",
    "persistentVolumeClaim",
    "projected",
    "secret",
}


class SecurityViolation(NamedTuple):
    """A field that violates a security level."""

    level: str
    path: FieldPath
    problem: str


def level_of(violations: list[SecurityViolation]) -> str:
    """Return the highest level that a pod with these violations reaches."""
    missed = [LEVELS.index(violation.level) for violation in violations]
    return LEVELS[min(missed, default=len(LEVELS)) - 1]


def security_violations(pod: Pod) -> list[SecurityViolation]:
    """List a pod's violations of `baseline`, then of `restricted`."""
    return [*_check_baseline(pod), *_check_restricted(pod)]


def _check_baseline(pod: Pod) -> Iterator[SecurityViolation]:
    spec = fields(pod.owner.body, *pod.spec)
    for field in ("hostNetwork", "hostPID", "hostIPC"):
        if spec.get(field) is True:
            yield SecurityViolation(BASELINE, (*pod.spec, field), f"{field} is true")

    for at, volume in each(pod.owner.body, *pod.spec, "volumes"):
        if "hostPath" in volume:
            yield SecurityViolation(BASELINE, (*at, "hostPath"), "a volume is a hostPath")

    for at, sysctl in each(spec, "securityContext", "sysctls"):
        if str(sysctl.get("name")) not in _SAFE_SYSCTLS:
            yield SecurityViolation(
                BASELINE, (*pod.spec, *at), f"sysctl {sysctl.get('name')} is set"
            )

    for path, container in pod.containers():
        for at, port in each(container, "ports"):
            if port.get("hostPort"):
                yield SecurityViolation(BASELINE, (*path, *at, "hostPort"), "a hostPort is set")

    for path, context in _contexts(pod):
        yield from _check_baseline_context(path, context)


def _check_baseline_context(
    path: FieldPath, context: dict[str, Any]
) -> Iterator[SecurityViolation]:
    """Yield the baseline violations in a pod's or container's security context."""
    if context.get("privileged") is True:
        yield SecurityViolation(BASELINE, (*path, "privileged"), "privileged is true")
    if dig(context, "windowsOptions", "hostProcess") is True:
        yield SecurityViolation(BASELINE, (*path, "windowsOptions"), "hostProcess is true")
    if context.get("procMount") not in (None, "Default"):
        yield SecurityViolation(BASELINE, (*path, "procMount"), "procMount is not Default")
    for field in ("seccompProfile", "appArmorProfile"):
        if dig(context, field, "type") == "Unconfined":
            yield SecurityViolation(BASELINE, (*path, field, "type"), f"{field} is Unconfined")

    selinux = fields(context, "seLinuxOptions")
    if (
        str(selinux.get("type", "")) not in _SELINUX_TYPES
        or selinux.get("user")
        or selinux.get("role")
    ):
        yield SecurityViolation(
            BASELINE, (*path, "seLinuxOptions"), "custom seLinuxOptions are set"
        )

    added = [name for name in _capabilities(context, "add") if name not in _BASELINE_CAPABILITIES]
    if added:
        problem = f"capability {', '.join(added)} is added"
        yield SecurityViolation(BASELINE, (*path, "capabilities", "add"), problem)


def _check_restricted(pod: Pod) -> Iterator[SecurityViolation]:
    body = pod.owner.body
    for at, volume in each(body, *pod.spec, "volumes"):
        for kind in sorted(volume.keys() - _RESTRICTED_VOLUME_FIELDS - {"hostPath"}, key=str):
            yield SecurityViolation(RESTRICTED, (*at, kind), f"a volume is of type {kind}")

    for path, context in _contexts(pod):
        if context.get("runAsUser") == 0:
            yield SecurityViolation(RESTRICTED, (*path, "runAsUser"), "runAsUser is 0")

    for path, container in pod.containers():
        context = fields(container, "securityContext")
        effective = {**fields(body, *pod.spec, "securityContext"), **context}
        at = (*path, "securityContext")
        baseline_only = _BASELINE_CAPABILITIES - {_BIND}
        added = [name for name in _capabilities(context, "add") if name in baseline_only]

        if effective.get("runAsNonRoot") is not True:
            yield SecurityViolation(RESTRICTED, at, "runAsNonRoot is not true")
        if context.get("allowPrivilegeEscalation") is not False:
            yield SecurityViolation(RESTRICTED, at, "allowPrivilegeEscalation is not false")
        if "ALL" not in _capabilities(context, "drop"):
            yield SecurityViolation(RESTRICTED, at, "capabilities.drop lacks ALL")
        if added:
            yield SecurityViolation(RESTRICTED, at, f"capability {', '.join(added)} is added")
        if dig(effective, "seccompProfile", "type") is None:
            yield SecurityViolation(RESTRICTED, at, "seccompProfile is not set")


def _contexts(pod: Pod) -> Iterator[tuple[FieldPath, dict[str, Any]]]:
    """Yield the path and body of the security context of the pod and of each container."""
    for path in (pod.spec, *(path for path, _ in pod.containers())):
        at = (*path, "securityContext")
        yield at, fields(pod.owner.body, *at)


def _capabilities(context: dict[str, Any], action: str) -> list[str]:
    names = dig(context, "capabilities", action)
    return [str(name) for name in names] if isinstance(names, list) else []
