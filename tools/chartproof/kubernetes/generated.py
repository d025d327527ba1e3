"""Objects that controllers, operators and programs create at runtime."""

import re
from collections.abc import Iterator

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.crds import custom_resources
from chartproof.kubernetes.pods import pods
from chartproof.kubernetes.reference_fields import CONFIG_MAP, SECRET
from chartproof.kubernetes.references import Target
from chartproof.kubernetes.schemas import group_of
from chartproof.kubernetes.texts import text_at, texts
from chartproof.paths import dig, each, leaves, list_at

_WORD = re.compile(r"[a-z0-9][a-z0-9.-]*")
_RESOURCES = (("secrets", SECRET), ("configmaps", CONFIG_MAP))
_CERT_MANAGER_ANNOTATIONS = (
    "cert-manager.io/issuer",
    "cert-manager.io/cluster-issuer",
    "kubernetes.io/tls-acme",
)
_PASSIVE_GROUPS = (
    "cert-manager.io",
    "external-secrets.io",
    "gateway.networking.k8s.io",
    "keda.sh",
    "monitoring.coreos.com",
    "networking.istio.io",
    "security.istio.io",
    "traefik.io",
    "autoscaling.k8s.io",
    "cilium.io",
    "kyverno.io",
    "snapshot.storage.k8s.io",
)
"""API groups whose operators create nothing, or only what `generated_objects` yields.

The kinds in `_ACTIVE_KINDS` are exceptions.
"""
_ACTIVE_KINDS = {"Alertmanager", "Prometheus", "PrometheusAgent", "ThanosRuler"}
_CREATE = ("create", "*")
_POD_CONTROLLERS = (
    "pods",
    "replicasets",
    "replicationcontrollers",
    "deployments",
    "statefulsets",
    "daemonsets",
    "jobs",
    "cronjobs",
)


def generated_objects(release: Release) -> Iterator[Target]:
    """Yield the objects that may exist at runtime without being rendered.

    They come from cert-manager, external-secrets, sealed-secrets and StatefulSets. A Secret or
    ConfigMap also counts if a Job's arguments name it. So does one that a role may create, if that
    role or the release's configuration names it.
    """
    yield from _named_in_roles(release)
    for resource, kind in _RESOURCES:
        if may_create(release, resource):
            yield from _named_in_configuration(release, kind)

    yield from _named_in_jobs(release)
    yield from _operator_secrets(release)
    yield from _stateful_set_claims(release)


def _named_in_jobs(release: Release) -> Iterator[Target]:
    """Treat each word in a Job's command as a possible object name."""
    for pod in pods(release):
        if pod.owner.kind != "Job":
            continue
        for _, container in pod.containers():
            command = f"{container.get('command', '')} {container.get('args', '')}"
            for word in _WORD.findall(command):
                yield SECRET, pod.owner.namespace, word
                yield CONFIG_MAP, pod.owner.namespace, word


def _operator_secrets(release: Release) -> Iterator[Target]:
    for certificate in release.of_kind("Certificate"):
        name = dig(certificate.body, "spec", "secretName")
        yield SECRET, certificate.namespace, str(name)

    for external in release.of_kind("ExternalSecret"):
        name = dig(external.body, "spec", "target", "name") or external.name
        yield SECRET, external.namespace, str(name)

    for sealed in release.of_kind("SealedSecret"):
        yield SECRET, sealed.namespace, sealed.name

    for ingress in release.of_kind("Ingress"):
        if any(key in ingress.annotations for key in _CERT_MANAGER_ANNOTATIONS):
            for _, tls in each(ingress.body, "spec", "tls"):
                yield SECRET, ingress.namespace, str(tls.get("secretName"))


def _stateful_set_claims(release: Release) -> Iterator[Target]:
    for workload in release.of_kind("StatefulSet"):
        for at, _ in each(workload.body, "spec", "volumeClaimTemplates"):
            claim = dig(workload.body, *at, "metadata", "name")
            # A claim template replaces the pod's volume of the same name. Charts often declare that
            # volume anyway, and its `claimName` then doesn't need to exist.
            for _, volume in each(workload.body, "spec", "template", "spec", "volumes"):
                if volume.get("name") == claim:
                    name = str(dig(volume, "persistentVolumeClaim", "claimName"))
                    yield "PersistentVolumeClaim", workload.namespace, name

            replicas = dig(workload.body, "spec", "replicas")
            for ordinal in range(replicas if isinstance(replicas, int) else 1):
                name = f"{claim}-{workload.name}-{ordinal}"
                yield "PersistentVolumeClaim", workload.namespace, name


def _named_in_configuration(release: Release, kind: str) -> Iterator[Target]:
    """Treat each word in the release's configuration as a possible object name."""
    for manifest, path in texts(release):
        for word in _WORD.findall(text_at(manifest, path)):
            yield kind, manifest.namespace, word


def _named_in_roles(release: Release) -> Iterator[Target]:
    """Yield the Secrets and ConfigMaps that a Role names and is allowed to create."""
    for role in release.of_kind("Role"):
        rules = [rule for _, rule in each(role.body, "rules")]
        for resource, kind in _RESOURCES:
            matching = [rule for rule in rules if resource in str(rule.get("resources"))]
            if not any("create" in str(rule.get("verbs")) for rule in matching):
                continue
            for rule in matching:
                for name in _WORD.findall(str(rule.get("resourceNames", ""))):
                    yield kind, role.namespace, name


def operator_resource_for(release: Release, name: str, kind: str = "") -> Manifest | None:
    """Return the custom resource whose operator may create an object called `name`, or None.

    Operators derive names from the resource, such as `db-rw` for the Cluster `db`. A Secret may
    also be named in the spec, like a VaultStaticSecret's `destination.name`.
    """
    for manifest in custom_resources(release):
        is_passive = group_of(manifest.api_version).endswith(_PASSIVE_GROUPS)
        if is_passive and manifest.kind not in _ACTIVE_KINDS:
            continue

        if manifest.name and name.startswith(manifest.name):
            return manifest
        if kind == SECRET and any(text == name for _, text in leaves(manifest.body.get("spec"))):
            return manifest
    return None


def may_create_pods(release: Release) -> bool:
    """Return whether a role in the release can create pods or workloads.

    Operators and spawners do this, so their Services and policies may select pods that no template
    renders.
    """
    return may_create(release, *_POD_CONTROLLERS)


def may_create(release: Release, *resources: str) -> bool:
    """Return whether a role of the release lets its holder create one of these resources."""
    roles = release.of_kind("Role", "ClusterRole")
    rules = (rule for role in roles for _, rule in each(role.body, "rules"))
    creating = (rule for rule in rules if any(verb in _CREATE for verb in list_at(rule, "verbs")))
    return any(
        name in ("*", *resources) for rule in creating for name in list_at(rule, "resources")
    )
