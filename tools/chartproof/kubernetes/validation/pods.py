"""Checks of pods, containers, probes and volumes (pkg/apis/core/validation)."""

from collections.abc import Iterator

from chartproof.kubernetes.schemas import Violation
from chartproof.kubernetes.validation.checks import (
    DNS_SUBDOMAIN,
    IP,
    at_most_one,
    between,
    builder,
    dns_label,
    dns_subdomain,
    exactly_one,
    forbidden,
    is_integer,
    label_key,
    label_value,
    label_values,
    matches,
    not_empty,
    not_negative,
    one_of,
    one_source,
    port,
    port_name,
    port_or_name,
    required,
    when,
)
from chartproof.kubernetes.validation.nodes import Check, Checks, Node
from chartproof.paths import each

PROTOCOL = one_of("protocol", "TCP", "UDP", "SCTP")
_ENV_FIELDS = (
    r"metadata\.(name|namespace|uid|(labels|annotations)\['.+'\])"
    r"|spec\.(nodeName|serviceAccountName|host)|status\.(host|pod)IPs?"
)
_FILE_FIELDS = r"metadata\.(name|namespace|uid|(labels|annotations)(\['.+'\])?)"
_RESOURCE_FIELDS = r"(limits|requests)\.(cpu|memory|ephemeral-storage|hugepages-.*)"
_SYSCTL_WORD = r"[a-z0-9]([-_a-z0-9]*[a-z0-9])?"


def _relative_path(field: str) -> Check:
    return matches(field, r"(?!/)(?!(.*/)?\.\.(/|\Z)).*", "a relative path without '..'")


def _variable_name(field: str) -> Check:
    return matches(field, r"[ -<>-~]+", "printable ASCII without '='")


@builder
def _file_mode(node: Node, field: str) -> Iterator[Violation]:
    mode = node.get(field)
    if is_integer(mode) and not 0 <= mode <= 0o777:
        yield node.violation(field, f"is {mode}; expected 0 to 0777 (octal needs the leading 0)")


def _init_container_has_no_probes(node: Node) -> Iterator[Violation]:
    if node.path[-2] != "initContainers" or node.has("restartPolicy"):
        return
    for field in ("livenessProbe", "readinessProbe", "startupProbe", "lifecycle"):
        yield from forbidden(field, "in an init container without restartPolicy: Always")(node)


def _one_success_is_enough(node: Node) -> Iterator[Violation]:
    threshold = node.get("successThreshold")
    if node.path[-1] != "readinessProbe" and is_integer(threshold) and threshold > 1:
        yield node.violation("successThreshold", f"is {threshold}; a {node.path[-1]} needs 1")


def _privileged_may_escalate(node: Node) -> Iterator[Violation]:
    if node.get("privileged") is True and node.get("allowPrivilegeEscalation") is False:
        problem = "is false, but the container is privileged"
        yield node.violation("allowPrivilegeEscalation", problem)


def _host_ports_equal_container_ports(node: Node) -> Iterator[Violation]:
    for container, _ in each(node.value, "containers"):
        for path, declared in each(node.value, *container, "ports"):
            host, target = declared.get("hostPort"), declared.get("containerPort")
            if host and host != target:
                problem = (
                    f"hostPort is {host}; with hostNetwork it must equal containerPort {target}"
                )
                yield Violation((*node.path, *path, "hostPort"), problem)


def _port_name_has_a_letter(node: Node) -> Iterator[Violation]:
    """Reject a port name that has only digits, or contains `--`.

    The rule `name-fits-its-limits` checks length and characters, so they aren't checked here too.
    """
    name = str(node.get("name"))
    if name.isdecimal() or "--" in name:
        yield from port_name("name")(node)


def _resource_file_names_its_container(node: Node) -> Iterator[Violation]:
    if node.has("resourceFieldRef"):
        yield from required("resourceFieldRef.containerName")(node)


def _shares_processes_once(node: Node) -> Iterator[Violation]:
    if node.get("hostPID") is True and node.get("shareProcessNamespace") is True:
        yield node.violation("shareProcessNamespace", "is not allowed with hostPID; remove it")


def _toleration_without_key_matches_all(node: Node) -> Iterator[Violation]:
    if not node.has("key") and node.get("operator") != "Exists":
        yield node.violation("", "has no key, so it needs operator: Exists")


_IDS = not_negative("runAsUser", "runAsGroup", "fsGroup", "supplementalGroups")
_PROFILE = [
    required("type"),
    one_of("type", "RuntimeDefault", "Localhost", "Unconfined"),
    when("type", ("Localhost",), required("localhostProfile")),
]
_KEY_SELECTOR = [
    required("name", "key"),
    dns_subdomain("name"),
    matches("key", r"[-._a-zA-Z0-9]+", "letters, digits, '-', '_' and '.'"),
]
# The API server checks this name as a prefix, which may end in a dash.
_ENV_SOURCE = [
    required("name"),
    matches("name", f"{DNS_SUBDOMAIN}-*", "lower case letters, digits, '-' and '.'"),
]

CHECKS: Checks = {
    "core.PodSpec": [
        required("containers"),
        label_values("nodeSelector"),
        one_of("restartPolicy", "Always", "OnFailure", "Never"),
        one_of("dnsPolicy", "ClusterFirst", "ClusterFirstWithHostNet", "Default", "None"),
        when("dnsPolicy", ("None",), required("dnsConfig.nameservers")),
        when("hostNetwork", (True,), _host_ports_equal_container_ports),
        one_of("preemptionPolicy", "PreemptLowerPriority", "Never"),
        between("activeDeadlineSeconds", 1),
        dns_subdomain("serviceAccountName"),
        dns_subdomain("priorityClassName"),
        dns_subdomain("runtimeClassName"),
        not_empty("runtimeClassName", "preemptionPolicy", "os.name"),
        dns_subdomain("nodeName"),
        dns_label("hostname"),
        dns_label("subdomain"),
        one_of("os.name", "linux", "windows"),
        _shares_processes_once,
    ],
    "core.HostAlias": [
        required("ip"),
        matches("ip", IP, "an IP address"),
        dns_subdomain("hostnames"),
    ],
    "core.PodDNSConfig": [matches("nameservers", IP, "an IP address")],
    "core.PodDNSConfigOption": [required("name")],
    "core.Container": [
        required("name", "image"),
        one_of("imagePullPolicy", "Always", "IfNotPresent", "Never"),
        one_of("terminationMessagePolicy", "File", "FallbackToLogsOnError"),
        _init_container_has_no_probes,
    ],
    "core.ContainerResizePolicy": [
        required("resourceName", "restartPolicy"),
        one_of("restartPolicy", "NotRequired", "RestartContainer"),
    ],
    "core.ContainerPort": [
        port("containerPort"),
        port("hostPort", zero_is_unset=True),
        PROTOCOL,
        _port_name_has_a_letter,
    ],
    "core.EnvVar": [
        required("name"),
        _variable_name("name"),
        at_most_one("value", "valueFrom"),
    ],
    "core.EnvVarSource": [
        one_source(),
        matches("fieldRef.fieldPath", _ENV_FIELDS, "a field such as metadata.name or status.podIP"),
    ],
    "core.EnvFromSource": [one_source(besides=("prefix",)), _variable_name("prefix")],
    "core.ObjectFieldSelector": [required("fieldPath"), one_of("apiVersion", "v1")],
    "core.ResourceFieldSelector": [
        required("resource"),
        matches("resource", _RESOURCE_FIELDS, "a resource such as limits.cpu or requests.memory"),
    ],
    "core.ConfigMapEnvSource": _ENV_SOURCE,
    "core.SecretEnvSource": _ENV_SOURCE,
    "core.ConfigMapKeySelector": _KEY_SELECTOR,
    "core.SecretKeySelector": _KEY_SELECTOR,
    "core.Probe": [
        exactly_one("exec", "httpGet", "tcpSocket", "grpc"),
        not_negative("initialDelaySeconds", "timeoutSeconds", "periodSeconds"),
        not_negative("successThreshold", "failureThreshold"),
        _one_success_is_enough,
    ],
    "core.LifecycleHandler": [one_source()],
    "core.ExecAction": [required("command")],
    "core.HTTPGetAction": [
        port_or_name("port"),
        required("port"),
        one_of("scheme", "HTTP", "HTTPS"),
    ],
    "core.HTTPHeader": [
        required("name"),
        matches("name", r"[-A-Za-z0-9]+", "letters, digits and '-'"),
    ],
    "core.TCPSocketAction": [port_or_name("port"), required("port")],
    "core.GRPCAction": [port("port")],
    "core.SecurityContext": [
        _IDS,
        _privileged_may_escalate,
        one_of("procMount", "Default", "Unmasked"),
        not_empty("procMount"),
    ],
    "core.PodSecurityContext": [
        _IDS,
        one_of("fsGroupChangePolicy", "OnRootMismatch", "Always"),
        not_empty("fsGroupChangePolicy", "seLinuxChangePolicy", "supplementalGroupsPolicy"),
    ],
    "core.Sysctl": [
        required("name"),
        matches("name", rf"({_SYSCTL_WORD}[./])*{_SYSCTL_WORD}", "a name such as kernel.shmmax"),
    ],
    "core.SeccompProfile": _PROFILE,
    "core.AppArmorProfile": _PROFILE,
    "core.VolumeMount": [
        required("mountPath"),
        _relative_path("subPath"),
        _relative_path("subPathExpr"),
        at_most_one("subPath", "subPathExpr"),
        one_of("mountPropagation", "None", "HostToContainer", "Bidirectional"),
        not_empty("mountPropagation", "recursiveReadOnly"),
    ],
    # A volume without a source is an emptyDir.
    "core.Volume": [one_source(besides=("name",), is_required=False)],
    "core.ConfigMapVolumeSource": [required("name"), _file_mode("defaultMode")],
    "core.SecretVolumeSource": [required("secretName"), _file_mode("defaultMode")],
    "core.ProjectedVolumeSource": [_file_mode("defaultMode")],
    "core.VolumeProjection": [one_source(is_required=False)],
    "core.ConfigMapProjection": [required("name")],
    "core.SecretProjection": [required("name")],
    "core.DownwardAPIVolumeSource": [_file_mode("defaultMode")],
    "core.CSIVolumeSource": [required("driver")],
    "core.NFSVolumeSource": [
        required("server", "path"),
        matches("path", "/.*", "a path that starts with '/'"),
    ],
    "core.PersistentVolumeClaimVolumeSource": [required("claimName")],
    "core.HostPathVolumeSource": [
        required("path"),
        matches("path", r"(?!(.*/)?\.\.(/|\Z)).*", "a path without '..'"),
        one_of(
            "type",
            "DirectoryOrCreate",
            "Directory",
            "FileOrCreate",
            "File",
            "Socket",
            "CharDevice",
            "BlockDevice",
        ),
    ],
    "core.KeyToPath": [required("key", "path"), _relative_path("path"), _file_mode("mode")],
    "core.DownwardAPIVolumeFile": [
        required("path"),
        _relative_path("path"),
        exactly_one("fieldRef", "resourceFieldRef"),
        matches("fieldRef.fieldPath", _FILE_FIELDS, "a field such as metadata.labels"),
        _resource_file_names_its_container,
    ],
    "core.ServiceAccountTokenProjection": [required("path"), between("expirationSeconds", 600)],
    "core.Toleration": [
        one_of("operator", "Equal", "Exists", "Lt", "Gt"),
        one_of("effect", "NoSchedule", "PreferNoSchedule", "NoExecute"),
        when("operator", ("Exists",), forbidden("value", "with operator: Exists")),
        when(
            "effect",
            (None, "NoSchedule", "PreferNoSchedule"),
            forbidden("tolerationSeconds", "without effect: NoExecute"),
        ),
        _toleration_without_key_matches_all,
        label_key("key"),
        when("operator", (None, "Equal"), label_value("value")),
    ],
    "core.NodeSelector": [required("nodeSelectorTerms")],
    "core.NodeSelectorRequirement": [
        required("key", "operator"),
        label_key("key"),
        one_of("operator", "In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"),
        when("operator", ("In", "NotIn", "Gt", "Lt"), required("values")),
        when("operator", ("Exists", "DoesNotExist"), forbidden("values", "with this operator")),
    ],
    "core.PreferredSchedulingTerm": [between("weight", 1, 100)],
    "core.WeightedPodAffinityTerm": [between("weight", 1, 100)],
    "core.PodAffinityTerm": [required("topologyKey"), label_key("topologyKey")],
    "core.TopologySpreadConstraint": [
        between("maxSkew", 1),
        required("topologyKey", "whenUnsatisfiable"),
        one_of("whenUnsatisfiable", "DoNotSchedule", "ScheduleAnyway"),
        when(
            "whenUnsatisfiable", ("ScheduleAnyway",), forbidden("minDomains", "with ScheduleAnyway")
        ),
        one_of("nodeAffinityPolicy", "Honor", "Ignore"),
        one_of("nodeTaintsPolicy", "Honor", "Ignore"),
        not_empty("nodeAffinityPolicy", "nodeTaintsPolicy"),
    ],
}
