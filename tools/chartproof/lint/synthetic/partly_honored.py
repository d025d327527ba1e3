"""The check value-is-honored: finds places that ignore a value that they clearly should use."""

from collections.abc import Iterator
from dataclasses import replace

from chartproof.chart.case_generation.changes import Kind, ValueChange, ValueChanges, fewest
from chartproof.chart.case_generation.samples import is_kubernetes_field, marker_of
from chartproof.chart.case_generation.search import NAMESPACES, Search
from chartproof.chart.case_generation.usage import ASSIGNED, TESTED, Path, Usage
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.chart.values import paths
from chartproof.lint.explanations import VALUE_IS_HONORED
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.values.context import LintContext
from chartproof.paths import FieldPath, dig, format_path, leaves

_Field = tuple[Manifest, FieldPath]


def find_partly_honored(search: Search) -> Iterator[Finding]:
    """Yield a warning for each place that ignores a value."""
    findings = [*_only_tested(search), *_ignored_namespaces(search), *_ignored_registries(search)]
    for finding in {found.place: found for found in findings}.values():
        yield replace(finding, rule=VALUE_IS_HONORED.id, cases=finding.cases or (search.base.name,))


def _only_tested(search: Search) -> Iterator[Finding]:
    """Find settings that templates use in a condition but never render: often a paste error."""
    usage = search.choices.usage
    for keys, default in paths(search.chart.own_values):
        path = tuple(map(str, keys))
        is_setting = isinstance(default, dict | list) and is_kubernetes_field(path)
        if not is_setting or path[0] in ("global", *search.chart.subcharts):
            continue

        if usage.uses.get(path) == {TESTED} and not _may_be_rendered(usage, path):
            sample = search.choices.samples.get(path)
            if sample and _never_reached_output(search, sample):
                message = f"{format_path(path)} has no effect: templates test it, but never use it"
                yield LintContext(search.chart, ()).finding(path, message, Severity.WARNING)


def _may_be_rendered(usage: Usage, path: Path) -> bool:
    parents = (usage.uses.get(path[:depth], set()) for depth in range(len(path)))
    return bool(usage.keys_of(path)) or any(uses - {TESTED, ASSIGNED} for uses in parents)


def _never_reached_output(search: Search, sample: ValueChange) -> bool:
    """Return whether generated cases set this made-up value, but none has it in its output."""
    releases = [release for changes, release in search.accepted.items() if sample in changes]
    marker = marker_of(sample.path)
    return bool(releases) and not any(marker in str(release).lower() for release in releases)


def _ignored_namespaces(search: Search) -> Iterator[Finding]:
    """Find the objects that stay in the old namespace when an override moves most others."""
    for path in NAMESPACES:
        if path not in search.choices.paths:
            continue

        change = ValueChange.to(path, marker_of(path), Kind.SAMPLE)
        old = search.base.options.namespace
        fields = _fields(search, (change,), "namespace")
        moved = [found for found, value in fields if value == change.value]
        stale = [
            found
            for found, value in fields
            if value == old and _is_always_release_namespace(*found)
        ]
        if len(moved) > len(stale):
            message = f"this stays {old!r}, although other objects follow {format_path(path)}"
            yield from (_warning(search, (change,), found, message) for found in stale)


def _is_always_release_namespace(manifest: Manifest, path: FieldPath) -> bool:
    """Return whether a field is an object's or a subject's namespace, fixed to the release's.

    That is so if the template writes `.Release.Namespace` there, without a `default`.
    """
    if path[:2] != ("metadata", "namespace") and path[0] != "subjects":
        return False

    place = manifest.place(path)
    if not place.lines or place.file != manifest.chart.locate(manifest.source):
        return False

    source = manifest.chart.template_at(place.file).split("\n")
    lines = (source[line - 1] for line in place.lines)
    return all(".Release.Namespace" in line and "default" not in line for line in lines)


def _ignored_registries(search: Search) -> Iterator[Finding]:
    """Find the images that use a `repository` value without the `registry` value beside it."""
    known = set(search.choices.paths)
    pairs = [
        tuple(
            ValueChange.to(at, marker_of(at), Kind.SAMPLE)
            for at in (path, (*path[:-1], "repository"))
        )
        for path in search.choices.paths
        if path[-1] == "registry" and (*path[:-1], "repository") in known
    ]
    if not pairs:
        return

    fields = _fields(search, tuple(change for pair in pairs for change in pair), "image")
    for registry, repository in pairs:
        images = [(found, image) for found, image in fields if repository.value in image]
        stale = [found for found, image in images if image.startswith(repository.value)]
        if any(registry.value in image for _, image in images):
            message = f"this image ignores {format_path(registry.path)}, which others follow"
            yield from (_warning(search, (registry,), found, message) for found in stale)


def _fields(search: Search, changes: ValueChanges, key: str) -> list[tuple[_Field, str]]:
    """Render with `changes` and every feature on, and return the string fields named `key`."""
    release = search.result((*search.switches_on, *changes))
    if not isinstance(release, Release):
        return []

    own = f"{search.chart.name}/templates/"
    return [
        ((manifest, path), value)
        for manifest in release.manifests
        if manifest.source.startswith(own) and manifest.kind != "CustomResourceDefinition"
        for path, value in leaves(manifest.body)
        if path[-1:] == (key,) and isinstance(value, str)
    ]


def _warning(search: Search, changes: ValueChanges, found: _Field, message: str) -> Finding:
    """Create a warning for a field. Its case turns on only the features that render it."""
    manifest, path = found

    def same_object(switches: ValueChanges) -> Manifest | None:
        release = search.result((*switches, *changes))
        manifests = release.manifests if isinstance(release, Release) else ()
        same = (other for other in manifests if other.source == manifest.source)
        return next((other for other in same if dig(other.body, *path) is not None), None)

    suspects = search.suspects(search.switches_on, [manifest.place(path)])
    switches = fewest(search.switches_on, suspects, lambda some: same_object(some) is not None)

    finding = Finding.at(
        same_object(switches) or manifest, path, message, severity=Severity.WARNING
    )
    return replace(finding, cases=(search.case((*switches, *changes)).name,))
