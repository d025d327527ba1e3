"""The flowchart is one that Mermaid's own parser takes, whatever the names in it."""

from pathlib import Path

import pytest

from chartproof.docs.graph.mermaid import mermaid
from tests.support.graphs import config_map, drawn, graph
from tests.support.mermaid import parsed

HOSTILE = (
    *('"quoted"', "`code`", "#35;", "<b>bold</b>", "end", "- item", "1. one", "a|b", "a\nb"),
    *("]", "}", "--> n1", "%% comment", "click", "subgraph", "ö↯", "$$x$$", "::: error", ""),
)


def test_flowchart_shows_components_edges_and_findings() -> None:
    lines = [line.strip() for line in mermaid(graph("broken-wiring")).splitlines()]
    assert lines[0] == "flowchart LR"
    assert 'subgraph c1["web"]' in lines
    web = next(line.split("[")[0] for line in lines if "Deployment · 1 pod" in line)
    missing = next(line for line in lines if "web-setings" in line)
    look = "stroke-dasharray:4,stroke:#d1242f,stroke-width:3px"
    assert f"style {missing.split('[')[0]} {look}" in lines
    label = '"envFrom<br/>reference-names-an-object"'
    assert f"{web} -->|{label}| {missing.split('[')[0]}" in lines
    edges = [line for line in lines if "-->" in line]
    red = {edges[int(line.split()[1])] for line in lines if line.startswith("linkStyle")}
    assert red == {line for line in edges if "-names-a" in line or "-selects-" in line}


@pytest.mark.needs("node")
def test_mermaid_accepts_names_with_special_characters(tmp_path: Path) -> None:
    named = drawn(tmp_path, *(config_map(name, component=name) for name in HOSTILE))
    assert len(named.nodes) == len(HOSTILE)
    drawings = [mermaid(graph("broken-wiring")), mermaid(named), "flowchart LR\n  a -->"]
    *types, refused = parsed(drawings, tmp_path)
    assert types == ["flowchart-v2"] * 2
    assert refused != "flowchart-v2"
