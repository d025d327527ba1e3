"""`chartproof render`."""

import os
import stat
import sys
from argparse import ArgumentParser, Namespace
from pathlib import Path

from chartproof.errors import InputError
from chartproof.terminal import find_workflow_command
lazy from chartproof.chart.chart import Chart
lazy from chartproof.chart.rendering.render import render as render_chart
lazy from chartproof.cli.request import add_request, read_request


def add_arguments(parser: ArgumentParser) -> None:
    add = parser.add_argument
    add("chart", type=Path, metavar="CHART", help="The chart's folder or .tgz.")
    add_request(parser)
    add("--skip-schema-validation", action="store_true", help="Skip schema validation.")


def render(arguments: Namespace) -> None:
    """Print the manifests in install order, as `helm template` does."""
    chart = arguments.chart
    case = read_request(arguments).case(chart)
    loaded = Chart.load(chart)
    if arguments.skip_schema_validation:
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


def _may_reach_a_job_log() -> bool:
    is_job = "GITHUB_ACTIONS" in os.environ or "TF_BUILD" in os.environ
    return is_job and not stat.S_ISREG(os.fstat(sys.stdout.fileno()).st_mode)
