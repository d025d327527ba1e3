"""Writes a graph as DOT, and renders it to SVG with Graphviz."""

import shutil
from collections import Counter
from collections.abc import Iterator
from xml.sax.saxutils import escape

from chartproof.chart.findings import Finding, Severity
from chartproof.docs.graph.model import Edge, Graph, Key, Node
from chartproof.errors import ChartproofError
from chartproof.shell import run
from chartproof.terminal import NOT_XML, counted

_FONT = 'fontname="Helvetica,Arial,sans-serif"'
_PLAIN = "#57606a"
_COLOURS = {None: _PLAIN, Severity.WARNING: "#9a6700", Severity.ERROR: "#cf222e"}


def svg(graph: Graph) -> str:
    """Render a graph as SVG. Raises ChartproofError if Graphviz is not installed."""
    if shutil.which("dot") is None:
        raise ChartproofError(
            "SVG needs Graphviz, but `dot` is not on PATH: install the package graphviz,"
            " or use --output mermaid"
        )
    return run(["dot", "-Tsvg"], input=dot(graph)).stdout


def dot(graph: Graph) -> str:
    """Write a digraph with one cluster per component, and findings as tooltips."""
    return "\n".join(_lines(graph)) + "\n"


def _lines(graph: Graph) -> Iterator[str]:
    ids = {node.key: f"n{number}" for number, node in enumerate(graph.nodes)}
    yield f"digraph {_quoted(graph.name)} {{"
    yield f"  graph [rankdir=LR, labelloc=t, labeljust=l, {_FONT}, label=<{_heading(graph)}>]"
    yield f'  node [shape=box, style="rounded,filled", fillcolor=white, fontsize=10, {_FONT}]'
    yield f"  edge [fontsize=9, arrowsize=0.6, {_FONT}]"
    for number, (name, nodes) in enumerate(graph.components().items()):
        yield f"  subgraph cluster{number} {{"
        yield f'    graph [label=<{_text(name)}>, style=filled, color="#f0f3f6", fontsize=11]'
        for node in nodes:
            yield f"    {ids[node.key]} [{_node(node)}]"
        yield "  }"
    for edge in graph.edges:
        yield f"  {ids[edge.source]} -> {ids[edge.target]} [{_edge(edge)}]"
    yield "}"


def _heading(graph: Graph) -> str:
    objects = sum(len(node.members) or 1 for node in graph.nodes if node.is_rendered)
    faults = Counter(str(finding.severity) for finding in graph.faults)
    counts = [counted(objects, "object")]
    counts += [counted(count, severity) for severity, count in sorted(faults.items())]
    return f"<b>{_text(graph.name)}</b>: {', '.join(counts)}"


def _node(node: Node) -> str:
    title = "\n".join(node.members) or _name(node.key)
    title += "" if node.is_rendered else " (not in the release)"
    absent = "" if node.is_rendered else 'style="rounded,filled,dashed", '
    return f"label=<{node.text(_text)}>, {absent}{_style(node, title)}"


def _edge(edge: Edge) -> str:
    title = f"{_name(edge.source)} → {_name(edge.target)}: {', '.join(edge.labels)}"
    mutual = "dir=both, " if edge.is_mutual else ""
    return f"label=<{edge.text(_text)}>, {mutual}{_style(edge, title)}"


def _style(part: Node | Edge, title: str) -> str:
    """Return the color and tooltip attributes of a node or edge."""
    colour = _COLOURS[part.severity]
    tooltip = _quoted("\n".join([title, *map(_format_finding, part.findings)]))
    return f'color="{colour}", fontcolor="{colour}", tooltip={tooltip}, labeltooltip={tooltip}'


def _format_finding(finding: Finding) -> str:
    hint = f"; did you mean {finding.hint}?" if finding.hint else ""
    location = f"{finding.object} {finding.field}".strip() or finding.template
    return f"{finding.severity}: {finding.rule}: {location}: {finding.message}{hint}"


def _name(key: Key) -> str:
    kind, namespace, name = key
    return f"{kind}/{name}" + (f" in {namespace}" if namespace else "")


def _quoted(text: str) -> str:
    return f'"{_text(text)}"'


def _text(text: str) -> str:
    """Escape text for Graphviz. Backslashes are replaced: versions escape them differently."""
    allowed = NOT_XML.sub("\N{REPLACEMENT CHARACTER}", text)
    return escape(allowed, {'"': "&quot;", "\\": "\N{REVERSE SOLIDUS OPERATOR}"})
