"""`chartproof graph` prints a picture, and the pictures in docs/ are what it prints."""

from collections.abc import Callable
from pathlib import Path

import pytest

from tests.support.charts import CHARTS
from tests.support.command_line import runner
from tests.support.graphs import titles
from tests.support.tools import installed

ROOT = Path(__file__).parents[4]
BROKEN = CHARTS / "broken-wiring"
PICTURES = {
    "graph.svg": ("chart", "--case", "default", "--output", "svg"),
    "graph-broken.svg": ("tests/chartproof/charts/broken-wiring", "--output", "svg"),
}
Run = Callable[..., str]


@pytest.fixture
def graph(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Give a function that returns what `chartproof graph` prints."""
    monkeypatch.chdir(ROOT)

    def run(*words: object, code: int = 0) -> str:
        ended = runner(monkeypatch, capsys, "graph")(*words)
        assert ended.code == code
        return ended.out + ended.err

    return run


def test_graph_prints_mermaid_by_default_and_dot_on_request(graph: Run) -> None:
    assert graph(BROKEN).startswith("flowchart LR\n")
    assert graph(BROKEN, "-o", "dot").startswith('digraph "broken-wiring" {\n')


def test_graph_takes_the_options_of_render(graph: Run) -> None:
    drawn = graph(BROKEN, "--release", "demo", "-n", "shop", "-o", "dot")
    assert "Deployment/demo-web in shop" in drawn
    assert "StatefulSet · 1 pod" in graph("chart", "--case", "default")
    assert "StatefulSet · 3 pods" in graph("chart", "--case", "ha")
    assert "StatefulSet" not in graph("chart", "--case", "external-broker")


@pytest.mark.parametrize(
    ("words", "code", "message"),
    [
        (["nowhere"], 2, "nowhere: no such chart folder\n"),
        ([BROKEN, "-o", "png"], 2, "'png' is not one of"),
        ([CHARTS / "failing-templates", "--set", "fault=nil"], 1, ":7:19: nil pointer"),
        ([CHARTS / "failing-templates", "--set", "fault=yaml"], 1, "is invalid YAML"),
    ],
)
def test_graph_failure_is_one_message(
    graph: Run, words: list[object], code: int, message: str
) -> None:
    assert message in graph(*words, code=code)


@pytest.mark.needs("graphviz")
@pytest.mark.parametrize("name", PICTURES)
def test_documented_pictures_match_the_graph_output(graph: Run, name: str) -> None:
    installed("dot", "graphviz")
    words = PICTURES[name]
    command = f"chartproof graph {' '.join(words)} > docs/images/{name}"
    picture = (ROOT / "docs" / "images" / name).read_text()
    is_same = titles(picture) == titles(graph(*words))  # The layout depends on Graphviz's version.
    assert is_same, f"the picture is not of this chart any more: run `{command}` and look at it"
    assert f"$ {command}\n" in (ROOT / "docs" / "graph.md").read_text()


def test_a_case_is_drawn_if_the_chart_rejects_its_defaults(graph: Run) -> None:
    assert "subgraph" in graph(CHARTS / "cases-give-what-is-required")
