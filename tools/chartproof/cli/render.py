"""`chartproof render`."""

from typing import Annotated

import typer

from chartproof.cli.request import Request, requesting

SkipSchema = Annotated[
    bool, typer.Option("--skip-schema-validation", help="Skip schema validation.")
]


@requesting
def render(asked: Request, skip_schema_validation: SkipSchema = False) -> None:
    """Print the manifests in install order, as `helm template` does."""
    from chartproof.chart.render import render as render_chart

    chart = asked.chart.without_schema if skip_schema_validation else asked.chart
    release = render_chart(chart, asked.case.values, asked.case.options)
    release.parse()
    typer.echo(str(release), nl=False)
