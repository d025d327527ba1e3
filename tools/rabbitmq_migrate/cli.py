"""The `rabbitmq-migrate` command."""

import json
import sys
from enum import StrEnum
from pathlib import Path
from typing import Annotated

from typer import Argument, Exit, Option, Typer

from chartproof import Chart
from chartproof.errors import ChartproofError, InputError
from chartproof.paths import fields
from chartproof.terminal import echo
from rabbitmq_migrate import definitions, documents, values
from rabbitmq_migrate.report import Report

SECRET_BYTES = 2**20

app = Typer(
    help="Convert another RabbitMQ's values and definitions for the rabbitmq-workers chart.",
    add_completion=False,
    no_args_is_help=True,
    pretty_exceptions_enable=False,
)
ChartPath = Annotated[Path, Option(help="The rabbitmq-workers chart, which checks the result.")]
Patterns = list[str] | None


class Source(StrEnum):
    """The charts that --from accepts."""

    BITNAMI = "bitnami"
    CLOUDPIRATES = "cloudpirates"
    GROUNDHOG2K = "groundhog2k"


@app.command("values")
def convert_values(
    file: Annotated[Path, Argument(help="The old chart's values, or a RabbitmqCluster.")],
    source: Annotated[
        Source | None, Option("--from", help="The old chart; detected by default.")
    ] = None,
    key: Annotated[
        str | None, Option(help="Where the values are nested, such as spec.values.")
    ] = None,
    chart: ChartPath = Path("chart"),
) -> None:
    """Print values for this chart, and list on stderr what didn't carry over."""
    old = documents.read_yaml(file)
    if documents.is_cluster(old):
        report = values.convert(fields(old, "spec"), _load_chart(chart), "operator")
    else:
        report = values.convert(documents.select_values(old, key), _load_chart(chart), source)
    sys.stdout.write(documents.to_yaml(report.document))
    _print_findings(report)


@app.command("definitions")
def convert_definitions(
    file: Annotated[Path, Argument(help="An export from RabbitMQ 3.8 to 4.3.")],
    values_file: Annotated[
        Path | None, Option("--values", "-f", help="The new release's values.")
    ] = None,
    quorum: Annotated[
        Patterns, Option(metavar="GLOB", help="Convert these queues, even if they lose features.")
    ] = None,
    classic: Annotated[
        Patterns, Option(metavar="GLOB", help="Keep these queues classic, on one broker.")
    ] = None,
    skip: Annotated[Patterns, Option(metavar="GLOB", help="Leave these queues out.")] = None,
    chart: ChartPath = Path("chart"),
) -> None:
    """Print definitions for the new broker, with mirrored queues as quorum queues."""
    choices = definitions.Choices(skip or (), classic or (), quorum or ())
    release = documents.read_yaml(values_file) if values_file else {}
    report = definitions.convert(documents.read_json(file), _load_chart(chart), release, choices)

    text = json.dumps(report.document, separators=(",", ":"))
    if len(text) >= SECRET_BYTES:
        report.notes.append("the result is too big for a Secret; import it in the management UI")
    _print_findings(report)
    echo(text)


def _load_chart(path: Path) -> Chart:
    if path.exists():
        chart = Chart.load(path)
        if chart.name == "rabbitmq-workers":
            return chart
    raise InputError(f"{path}: expected the rabbitmq-workers chart; pass its path with --chart")


def _print_findings(report: Report) -> None:
    """Print to stderr, and exit with 1 if there are errors."""
    for note in report.notes:
        echo(f"note: {note}", err=True)
    for error in report.errors:
        echo(f"error: {error}", err=True)
    if report.errors:
        raise Exit(1)
    echo(report.summary, err=True)


def main(arguments: list[str] | None = None) -> None:
    """Run the command. Exits with 1 if something needs fixing or deciding, and 2 for bad input."""
    try:
        app(arguments, prog_name="rabbitmq-migrate")
    except ChartproofError as error:
        echo(f"error: {error}", err=True)
        sys.exit(error.exit_code)
