"""Objects that controllers and programs create at runtime."""

import re
from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.operators import may_create
from chartproof.kubernetes.pods import pods
from chartproof.kubernetes.reference_fields import CONFIG_MAP, SECRET
from chartproof.kubernetes.texts import text_at, texts
from chartproof.paths import dig, each

Target = tuple[str, str, str]
"""Kind, namespace and name."""

_WORD = re.compile(r"[a-z0-9][a-z0-9.-]*")
_RESOURCES = (("secrets", SECRET), ("configmaps", CONFIG_MAP))
_CERT_MANAGER_ANNOTATIONS = (
    "cert-manager.io/issuer",
    "cert-manager.io/cluster-issuer",
    "kubernetes.io/tls-acme",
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
