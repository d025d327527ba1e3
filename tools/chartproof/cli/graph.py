"""`chartproof graph`."""

from enum import StrEnum
from typing import Annotated

import typer

from chartproof.cli import options
from chartproof.cli.request import Request, requesting
from chartproof.terminal import say


class Drawing(StrEnum):
    MERMAID = "mermaid"
    DOT = "dot"
    SVG = "svg"


Output = Annotated[Drawing, typer.Option("--output", "-o", help="Output format.")]


@requesting
def graph(chart: options.Chart, request: Request, output: Output = Drawing.MERMAID) -> None:
    """Draw how a release's objects connect, with lint errors in red.

    If the chart rejects its defaults, the first valid case is drawn.
    """
    from chartproof.chart.chart import Chart
    from chartproof.chart.render import ValuesError
    from chartproof.chart.render import render as render_chart
    from chartproof.docs.graph.build import graph_of
    from chartproof.docs.graph.dot import dot, svg
    from chartproof.docs.graph.mermaid import mermaid
    from chartproof.lint.rules import RULES

    cases, loaded = request.cases(chart), Chart.load(chart)
    refusals = []
    for case in cases:
        try:
            release = render_chart(loaded, case.values, case.options)
            break
        except ValuesError as error:
            refusals.append(error)
    else:
        raise refusals[0]
    draw = {Drawing.MERMAID: mermaid, Drawing.DOT: dot, Drawing.SVG: svg}[output]
    findings = [finding for rule in RULES.values() for finding in rule.findings(release)]
    say(draw(graph_of(release, findings)), nl=False)
