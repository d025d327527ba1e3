"""Builds the graph of a release."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

from chartproof.chart.findings import Finding, Severity, sort_key
from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release
from chartproof.docs.graph.components import components
from chartproof.docs.graph.model import Edge, Graph, Key, Node, key_of
from chartproof.docs.graph.wires import CLAIM, Wire, wires
from chartproof.kubernetes.selectors import POLICIES, is_empty
from chartproof.paths import dig, fields
from chartproof.terminal import counted

_SCALED = {"Deployment", "StatefulSet", "ReplicaSet", "ReplicationController"}
_COLLAPSE_THRESHOLD = 4
"""Collapse this many objects or more if they have the same connections."""


def graph_of(release: Release, findings: Iterable[Finding]) -> Graph:
    """Return a release's graph, marked with `findings`. Raises ManifestError for invalid YAML."""
    findings = list(dict.fromkeys(sorted(findings, key=sort_key)))
    all_wires = list(wires(release))
    edges, on_wires = _edges(all_wires, findings)
    shown = {edge_end for edge in edges for edge_end in (edge.source, edge.target)}
    nodes = list(
        _nodes(release, all_wires, [finding for finding in findings if finding not in on_wires])
    )
    nodes = [node for node in nodes if node.is_rendered or node.key in shown]
    faults = tuple(finding for finding in findings if finding.severity is not Severity.NOTE)
    return Graph(release.chart.name, *_collapsed(_with_edge_findings(nodes, edges), edges), faults)


def _edges(
    all_wires: Sequence[Wire], findings: Sequence[Finding]
) -> tuple[list[Edge], set[Finding]]:
    """Merge the wires between each two objects into an edge. Also return the edges' findings."""
    bundles: dict[tuple[Key, Key], list[Wire]] = defaultdict(list)
    for wire in all_wires:
        ends = (wire.source, wire.target)
        bundles[ends if ends[::-1] not in bundles else ends[::-1]].append(wire)
    by_location = defaultdict(list)
    for finding in findings:
        by_location[finding.object, finding.field].append(finding)
    edges = []
    for (source, target), bundle in bundles.items():
        found = [
            finding
            for wire in bundle
            for location in _locations(wire)
            for finding in by_location[location]
        ]
        edges.append(
            Edge(
                source,
                target,
                tuple(dict.fromkeys(wire.label for wire in bundle)),
                is_mutual=len({wire.source for wire in bundle}) > 1,
                findings=tuple(dict.fromkeys(found)),
            )
        )
    return edges, {finding for edge in edges for finding in edge.findings}


def _locations(wire: Wire) -> Iterator[tuple[str, str]]:
    """Yield the (object, field) pairs that findings about a wire would have."""
    manifest = wire.manifest
    for path in wire.paths:
        yield f"{manifest.kind}/{manifest.name}", manifest.field_name(path)


def _nodes(
    release: Release, all_wires: Sequence[Wire], findings: Sequence[Finding]
) -> Iterator[Node]:
    """Yield a node for each object, and for each wire target outside the release."""
    component = components(release, all_wires)
    by_object = defaultdict(list)
    for finding in findings:
        by_object[finding.object].append(finding)
    own = ("", release.options.namespace)

    def where(key: Key) -> str:
        return "" if key[1] in own else f"in {key[1]}"

    rendered = {key_of(manifest): manifest for manifest in release.manifests}
    for key, manifest in rendered.items():
        found = tuple(by_object[f"{manifest.kind}/{manifest.name}"])
        label, note = manifest.shortened(key[2]) or "(no name)", _note(manifest)
        yield Node(key, label, note or where(key), component[key], findings=found)
    for key, manifest in {wire.target: wire.manifest for wire in all_wires}.items():
        if key not in rendered:
            name = key[2].removesuffix(f"-{manifest.name}") if key[0] == CLAIM else key[2]
            label = manifest.shortened(name)
            yield Node(key, label, where(key), component[key], is_rendered=False)


def _note(manifest: Manifest) -> str:
    """Return a short note about an object, such as its hook event or replica count."""
    if manifest.is_hook:
        first, *others = manifest.hook_events
        return f"{first} …" if others else first
    if manifest.kind in _SCALED:
        replicas = dig(manifest.body, "spec", "replicas")
        return counted(replicas if isinstance(replicas, int) else 1, "pod")
    if manifest.kind in POLICIES:
        selects_all = is_empty(fields(manifest.body, "spec", POLICIES[manifest.kind]))
        return "every pod" if selects_all else ""
    return "headless" if dig(manifest.body, "spec", "clusterIP") == "None" else ""


def _with_edge_findings(nodes: Sequence[Node], edges: Sequence[Edge]) -> list[Node]:
    """Copy each edge's findings to its target, if the target is missing."""
    by_target: Mapping[Key, dict[Finding, None]] = defaultdict(dict)
    for edge in edges:
        by_target[edge.target].update(dict.fromkeys(edge.findings))
    return [
        node if node.is_rendered else replace(node, findings=tuple(by_target[node.key]))
        for node in nodes
    ]


def _collapsed(
    nodes: Sequence[Node], edges: Sequence[Edge]
) -> tuple[tuple[Node, ...], tuple[Edge, ...]]:
    """Merge nodes with the same kind, component and neighbors, unless they have findings."""
    groups: dict[tuple[object, ...], list[Node]] = defaultdict(list)
    for node in nodes:
        groups[_collapse_key(node, edges)].append(node)
    representatives = {node.key: node for node in nodes}
    for group in groups.values():
        if len(group) >= _COLLAPSE_THRESHOLD:
            members = tuple(node.label for node in group)
            joined = replace(group[0], label=f"{len(group)} objects", members=members)
            representatives.update((node.key, joined) for node in group)
    moved = [
        replace(
            edge, source=representatives[edge.source].key, target=representatives[edge.target].key
        )
        for edge in edges
    ]
    return tuple(dict.fromkeys(representatives.values())), tuple(dict.fromkeys(moved))


def _collapse_key(node: Node, edges: Sequence[Edge]) -> tuple[object, ...]:
    """Return what has to be equal for two nodes to be shown as one."""
    own = [edge for edge in edges if node.key in (edge.source, edge.target)]
    if node.severity or any(edge.severity for edge in own):
        return node.key
    directions = {edge: edge.source == node.key for edge in own}
    neighbors = frozenset(
        (is_outgoing, edge.target if is_outgoing else edge.source, edge.labels, edge.is_mutual)
        for edge, is_outgoing in directions.items()
    )
    return node.kind, node.component, node.is_rendered, node.note, neighbors
