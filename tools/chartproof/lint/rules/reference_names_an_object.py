"""Every referenced object exists.

A pod with a missing ConfigMap hangs in CreateContainerConfigError, a pod without its ServiceAccount
is never created, and an Ingress without its Service returns 503. The rule checks:

- pods: env, envFrom, volumes, projected volumes, claims, pull Secrets, ServiceAccount,
  PriorityClass and RuntimeClass
- Ingresses, routes and Gateways: backends, TLS Secrets and parent Gateways
- bindings: roles and subjects
- HorizontalPodAutoscaler and KEDA targets, and KEDA and monitor credentials
- the Services of StatefulSets, webhooks and APIs

If the chart builds a name from the release's name, it must render the object. It is also an error
if a name is invalid, is a typo of a rendered name, or is a rendered name without its prefix.

You get only a warning for:

- a StatefulSet's Service and a ServiceAccount's Secrets, which aren't essential
- the ConfigMap or Secret of a volume that no container mounts, and a pull Secret with an empty name
- a fixed name, such as the ConfigMap `cluster-settings`, because another release may create it
- an autoscaler's target, if the chart renders no pod at all
- a Secret in a release that is allowed to create Secrets

You get only a note for:

- the Service of a StatefulSet with one pod, whose DNS name nothing uses
- a Secret with a fixed name, and names from the values: you must create these objects first
- cluster-wide objects (a StorageClass, a ClusterRole unlike the chart's own) and other namespaces,
  unless the name contains the release name
- objects that an operator may create: names that start with a rendered custom resource's name, and
  Secrets named in its `spec`

These don't have to be rendered:

- references with `optional: true`
- built-in objects (kube-root-ca.crt, the default ServiceAccount, ClusterRole view)
- objects that cert-manager, external-secrets or sealed-secrets create from rendered ones
- a Secret or ConfigMap named in a Job's arguments
- a Secret named in the configuration of a program that is allowed to create Secrets
"""

from collections.abc import Iterator

from chartproof.chart.helm.kinds import PROVIDED_BY_CLUSTER
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.errors import is_typo, nearest
from chartproof.kubernetes.generated import generated_objects, may_create, operator_resource_for
from chartproof.kubernetes.names import is_object_name
from chartproof.kubernetes.pods import TEMPLATE
from chartproof.kubernetes.references import Reference, Target, find, references
from chartproof.kubernetes.scope import SYSTEM_NAMESPACES, exists_in_every_cluster, namespace_of
from chartproof.kubernetes.services import needs_pod_dns
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.fixed_names import is_fixed_name
from chartproof.lint.nearest_pods import missing_pods_severity
from chartproof.lint.values.value_origin import origins_of

SEVERITIES = (Severity.ERROR, Severity.WARNING, Severity.NOTE)


def check(release: Release) -> Iterator[Finding]:
    """Report each referenced object that isn't rendered, once."""
    generated = set(generated_objects(release))
    missing: dict[Target, Reference] = {}
    for reference in sorted(references(release), key=lambda it: not it.is_essential):
        known = reference.target in generated or exists_in_every_cluster(*reference.target)
        if not (known or reference.optional or find(release, reference)):
            missing.setdefault(reference.target, reference)

    mentions = {ref: (ref.manifest, ref.path, ref.name) for ref in missing.values()}
    origins = origins_of(release, *mentions.values())
    for reference, mention in mentions.items():
        yield _report_missing(release, reference, origins.get(mention))


def _report_missing(release: Release, reference: Reference, value: str | None) -> Finding:
    kind, name = reference.kind, reference.name
    if creator := _creator(release, reference, value):
        message = f"{kind} {name} {creator}"
        return Finding.at(reference.manifest, reference.path, message, severity=Severity.NOTE)

    known = [other.name for other in _candidates(release, reference)]
    is_other_namespace = reference.namespace not in ("", release.options.namespace)
    where = f" in namespace {reference.namespace}" if is_other_namespace else ""
    return Finding.at(
        reference.manifest,
        reference.path,
        f"the chart renders no {kind} {name!r}{where}",
        hint=nearest(name, known),
        severity=_severity(release, reference),
    )


def _severity(release: Release, reference: Reference) -> Severity:
    if reference.path == ("spec", "serviceName"):
        return Severity.WARNING if needs_pod_dns(release, reference.manifest) else Severity.NOTE

    is_mistaken = _is_mistaken(release, reference)
    if not is_mistaken and is_fixed_name(release, reference.name):
        return Severity.NOTE if reference.kind == "Secret" else Severity.WARNING

    is_ignored = "imagePullSecrets" in reference.path and not reference.name
    if is_ignored or not reference.is_essential:
        return Severity.WARNING
    if is_mistaken:
        return Severity.ERROR
    if reference.kind == "Secret" and may_create(release, "secrets"):
        return Severity.WARNING
    if reference.kind in TEMPLATE:
        return missing_pods_severity(release, reference.manifest)
    return Severity.ERROR


def _is_mistaken(release: Release, reference: Reference) -> bool:
    """Return whether a name is invalid, misspelled, or a rendered name without its prefix."""
    name, rendered = reference.name, _candidates(release, reference)
    if not is_object_name(reference.kind, name) or is_typo(name, [it.name for it in rendered]):
        return True

    prefixed = f"{release.options.release}-{name}"
    return any(it.name == prefixed or it.short_name == name for it in rendered)


def _candidates(release: Release, reference: Reference) -> list[Manifest]:
    """Return the rendered objects that a reference could have named."""
    same_kind = release.of_kind(reference.kind)
    return [other for other in same_kind if namespace_of(other) == reference.namespace]


def _creator(release: Release, reference: Reference, value: str | None) -> str | None:
    """Return a phrase that says who creates a missing object, or None if the chart should.

    `value` is the path of the value that supplies the object's name, if there is one.
    """
    if value:
        return f"comes from the values ({value}): it must exist before you install"
    if source := operator_resource_for(release, reference.name, reference.kind):
        return f"may be created by the operator of {source.kind} {source.name}"
    if release.options.release in reference.name:
        return None

    rendered_namespaces = {manifest.namespace for manifest in release.manifests} - SYSTEM_NAMESPACES
    own_namespaces = rendered_namespaces | {release.options.namespace, ""}
    if _is_provided_by_cluster(release, reference) or reference.namespace not in own_namespaces:
        owner = reference.namespace or "the cluster"
        return f"belongs to {owner}: it must exist before you install"
    return None


def _is_provided_by_cluster(release: Release, reference: Reference) -> bool:
    if reference.kind != "ClusterRole":
        return reference.kind in PROVIDED_BY_CLUSTER

    roles = [role.name for role in release.of_kind("ClusterRole", "Role")]
    return not (release.chart.name in reference.name or nearest(reference.name, roles))
