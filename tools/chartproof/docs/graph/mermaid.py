"""Writes a graph as Mermaid, for Markdown pages."""

import re
from collections.abc import Iterator

from chartproof.chart.findings import Severity
from chartproof.docs.graph.model import Graph

_COLOURS = {Severity.ERROR: "#d1242f", Severity.WARNING: "#bf8700"}
"""Readable in both light and dark themes."""

_SPECIAL = re.compile(r"[^\w .,/=→()·-]|^[-\d]")


def mermaid(graph: Graph) -> str:
    """Write a flowchart with one subgraph per component, and findings in color."""
    return "\n".join(_lines(graph)) + "\n"


def _lines(graph: Graph) -> Iterator[str]:
    ids = {node.key: f"n{number}" for number, node in enumerate(graph.nodes)}
    yield "flowchart LR"
    for number, (name, nodes) in enumerate(graph.components().items()):
        yield f'  subgraph c{number}["{_text(name)}"]'
        for node in nodes:
            yield f'    {ids[node.key]}["{node.text(_text)}"]'
        yield "  end"
    for edge in graph.edges:
        arrow = "<-->" if edge.is_mutual else "-->"
        yield f'  {ids[edge.source]} {arrow}|"{edge.text(_text)}"| {ids[edge.target]}'
    for node in graph.nodes:
        styles = [] if node.is_rendered else ["stroke-dasharray:4"]
        if node.severity:
            styles.append(f"stroke:{_COLOURS[node.severity]},stroke-width:3px")
        if styles:
            yield f"  style {ids[node.key]} {','.join(styles)}"
    for number, edge in enumerate(graph.edges):
        if edge.severity:
            colour = _COLOURS[edge.severity]
            yield f"  linkStyle {number} stroke:{colour},stroke-width:3px,color:{colour}"


def _text(text: str) -> str:
    """Escape Mermaid and Markdown syntax."""
    return _SPECIAL.sub(lambda found: f"#{ord(found[0])};", text)
