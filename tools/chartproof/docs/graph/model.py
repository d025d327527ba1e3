"""The nodes and edges of a release's graph."""

from collections.abc import Callable
from dataclasses import dataclass

from chartproof.chart.findings import Finding, Severity
from chartproof.chart.manifest import Manifest
from chartproof.kubernetes.scope import place_of

Key = tuple[str, str, str]
"""Kind, namespace ("" if cluster-scoped) and name."""
Escape = Callable[[str], str]
"""Escapes text for an HTML label in Mermaid or Graphviz."""
LONGEST = 28


class _Part:
    """A node or edge with lint findings."""

    findings: tuple[Finding, ...]

    @property
    def severity(self) -> Severity | None:
        """The worst severity, or None if there are no errors or warnings."""
        found = {finding.severity for finding in self.findings} - {Severity.NOTE}
        return min(found, key=list(Severity).index, default=None)

    @property
    def rules(self) -> list[str]:
        """The rules with errors or warnings."""
        found = [it.rule for it in self.findings if it.severity is not Severity.NOTE]
        return list(dict.fromkeys(found))


@dataclass(frozen=True)
class Node(_Part):
    """An object, or a group of similar objects named in `members`.

    `label` is the name without the release prefix. `is_rendered` is False for external objects.
    """

    key: Key
    label: str
    note: str = ""
    component: str = ""
    is_rendered: bool = True
    members: tuple[str, ...] = ()
    findings: tuple[Finding, ...] = ()

    @property
    def kind(self) -> str:
        return self.key[0]

    def text(self, escape: Escape) -> str:
        """Return the HTML label: kind, note, name and failing rules."""
        kind = f"{self.kind} · {self.note}" if self.note else self.kind
        # For a missing object, the edge already shows the rule.
        rules = self.rules if self.is_rendered else []
        lines = [escape(kind), f"<b>{escape(elided(self.label))}</b>", *map(escape, rules)]
        return "<br/>".join(lines)


@dataclass(frozen=True)
class Edge(_Part):
    """The connections from one object to another, or both ways if `is_mutual`."""

    source: Key
    target: Key
    labels: tuple[str, ...]
    is_mutual: bool = False
    findings: tuple[Finding, ...] = ()

    def text(self, escape: Escape) -> str:
        """Return the HTML label: connections and failing rules."""
        return "<br/>".join(escape(elided(label)) for label in (*self.labels, *self.rules))


@dataclass(frozen=True)
class Graph:
    """The objects of a release and how they are wired; `faults` are its errors and warnings."""

    name: str
    nodes: tuple[Node, ...]
    edges: tuple[Edge, ...]
    faults: tuple[Finding, ...] = ()

    def components(self) -> dict[str, list[Node]]:
        """Return the nodes by component, in the order of their names."""
        names = sorted({node.component for node in self.nodes})
        return {name: [node for node in self.nodes if node.component == name] for name in names}


def key_of(manifest: Manifest) -> Key:
    """Return an object's identity."""
    name = manifest.name or str(manifest.metadata.get("generateName") or "")
    return manifest.kind, place_of(manifest), name


def elided(text: str) -> str:
    """Shorten long text in the middle, because names tend to differ at the ends."""
    if len(text) <= LONGEST:
        return text
    head = (LONGEST - 1) // 2
    return f"{text[:head]}…{text[head + 1 - LONGEST :]}"
