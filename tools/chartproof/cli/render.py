"""`chartproof render`."""

from typing import Annotated

import typer

from chartproof.cli import options
from chartproof.cli.request import Request, requesting

SkipSchema = Annotated[
    bool, typer.Option("--skip-schema-validation", help="Skip schema validation.")
]


@requesting
def render(
    chart: options.Chart, request: Request, skip_schema_validation: SkipSchema = False
) -> None:
    """Print the manifests in install order, as `helm template` does."""
    from chartproof.chart.chart import Chart
    from chartproof.chart.render import render as render_chart

    case, loaded = request.case(chart), Chart.load(chart)
    if skip_schema_validation:
        loaded = loaded.without_schema
    release = render_chart(loaded, case.values, case.options)
    release.parse()
    typer.echo(str(release), nl=False)
