"""Every referenced key exists in the rendered ConfigMap or Secret.

The rule checks env entries, items in volumes and projected volumes, KEDA and monitor credentials,
and `tls.crt` and `tls.key` in Ingress and Gateway TLS Secrets. Objects that aren't rendered are
left to reference-names-an-object. A missing key is only a warning if no container mounts its
volume.
"""

from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.references import find, references
from chartproof.kubernetes.volumes import keys_of
from chartproof.lint.findings import Finding, Severity

SEVERITIES = (Severity.ERROR, Severity.WARNING)


def check(release: Release) -> Iterator[Finding]:
    """Find referenced keys that don't exist."""
    for reference in references(release):
        if reference.key is None or reference.optional:
            continue
        target = find(release, reference)
        if target is None:
            continue

        keys = keys_of(target)
        if reference.key not in keys:
            yield Finding.at(
                reference.manifest,
                reference.key_path,
                f"{target.kind} {target.name} has no key {reference.key!r}, "
                f"it has {', '.join(keys) or 'none'}",
                hint=nearest(reference.key, keys),
                severity=Severity.ERROR if reference.is_essential else Severity.WARNING,
            )
