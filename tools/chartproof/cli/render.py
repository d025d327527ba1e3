"""`chartproof render`."""

import os
import stat
import sys
from typing import Annotated

import typer

from chartproof.cli import options
from chartproof.cli.request import Request, with_request_options
from chartproof.errors import InputError
from chartproof.terminal import find_workflow_command
lazy from chartproof.chart.chart import Chart
lazy from chartproof.chart.rendering.render import render as render_chart

SkipSchema = Annotated[
    bool, typer.Option("--skip-schema-validation", help="Skip schema validation.")
]


@with_request_options
def render(
    chart: options.Chart, request: Request, skip_schema_validation: SkipSchema = False
) -> None:
    """Print the manifests in install order, as `helm template` does."""
    case = request.case(chart)
    loaded = Chart.load(chart)
    if skip_schema_validation:
        loaded = loaded.without_schema

    release = render_chart(loaded, case.values, case.options)
    release.parse()

    manifests = str(release)
    command = find_workflow_command(manifests)
    if command and _may_reach_a_job_log():
        # The CI runner would obey this text, and escaping it would change the manifests.
        raise InputError(
            f"{chart}: this CI runner would obey {command!r} in the manifests;"
            " redirect the output to a file"
        )

    sys.stdout.write(manifests)
    sys.stdout.flush()  # Typer ends silently if the reader of a pipe has left.


def _may_reach_a_job_log() -> bool:
    is_job = "GITHUB_ACTIONS" in os.environ or "TF_BUILD" in os.environ
    return is_job and not stat.S_ISREG(os.fstat(sys.stdout.fileno()).st_mode)
