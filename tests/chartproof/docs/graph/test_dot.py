"""Graphviz accepts the DOT output, and the picture shows the findings."""

from pathlib import Path

import pytest

from chartproof.docs.graph.dot import dot, svg
from chartproof.errors import ChartproofError
from tests.support.charts import CHARTS
from tests.support.graphs import config_map, drawn, graph, ring, titles
from tests.support.tools import installed

BAD = sorted(folder.parent.name for folder in CHARTS.glob("rules/*/bad"))
HOSTILE = '<b>&"\x1b]]>\\N'


def test_dot_draws_components_as_clusters_and_errors_in_red() -> None:
    lines = [line.strip() for line in dot(graph("broken-wiring")).splitlines()]
    assert "graph [label=<web>, " in "\n".join(lines)
    (missing,) = (line for line in lines if "<b>web-setings</b>" in line)
    assert 'color="#cf222e"' in missing
    assert "dashed" in missing
    (to_it,) = (line for line in lines if f"-> {missing.split()[0]} " in line)
    assert "<envFrom<br/>reference-names-an-object>" in to_it
    assert "#cf222e" not in dot(graph("rules/service-selects-pods/good"))


@pytest.mark.parametrize("name", BAD)
def test_dot_shows_each_finding_on_its_node_or_edge(name: str) -> None:
    drawing = graph(f"rules/{name}/bad")
    written = dot(drawing)
    for fault in drawing.faults:
        assert not fault.object or f"{fault.severity}: {fault.rule}: {fault.object}" in written


def test_svg_without_graphviz_says_what_to_install(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PATH", "")
    with pytest.raises(ChartproofError, match="install the package graphviz"):
        svg(graph("notes"))


@pytest.mark.needs("graphviz")
def test_svg_tooltips_contain_the_findings() -> None:
    installed("dot", "graphviz")
    tooltips = titles(svg(graph("broken-wiring")))
    assert any("error: reference-names-an-object: Deployment/" in title for title in tooltips)


@pytest.mark.needs("graphviz")
def test_graphviz_accepts_names_with_special_characters(tmp_path: Path) -> None:
    installed("dot", "graphviz")
    (title,) = titles(svg(drawn(tmp_path, config_map(HOSTILE, component=HOSTILE))))
    shown = HOSTILE.replace("\x1b", "\N{REPLACEMENT CHARACTER}").replace(
        "\\", "\N{REVERSE SOLIDUS OPERATOR}"
    )
    assert title.startswith(f"ConfigMap/{shown} in default\n")


@pytest.mark.needs("graphviz")
def test_graphviz_accepts_a_large_chart(tmp_path: Path) -> None:
    installed("dot", "graphviz")
    drawing = ring(tmp_path, 20, 7)
    assert len(titles(svg(drawing))) == len(drawing.nodes) + len(drawing.edges)
