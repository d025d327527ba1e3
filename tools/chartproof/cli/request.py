"""The `helm template` options that `render` and `lint` share."""

from argparse import ArgumentParser, Namespace
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from chartproof.chart.helm.options import RenderOptions
from chartproof.cli import options
from chartproof.errors import InputError
lazy from chartproof.chart.chart import check_chart_path
lazy from chartproof.chart.config.cases import Case, with_options
lazy from chartproof.chart.config.file import all_cases, base_case, check_files
lazy from chartproof.chart.config.unittest_suites import find_case
lazy from chartproof.chart.values import Override, parse_overrides

type _Overrides = Sequence[Override]
"""An alias, because a dataclass evaluates its annotations, which would resolve the lazy import."""


@dataclass(frozen=True)
class Request:
    """The values and render options of the command line, which apply to any chart.

    `render_options`, such as the namespace, override the options that a case sets.
    """

    case_name: str | None
    files: Sequence[Path]
    sets: _Overrides
    render_options: Mapping[str, Any]

    @property
    def has_values(self) -> bool:
        """Whether the command line gives a case or values, which replace the chart's own cases."""
        return bool(self.case_name or self.files or self.sets)

    def case(self, chart: Path) -> Case:
        """Return the case that the command line describes. Raises InputError."""
        check_chart_path(chart)
        if self.case_name:
            base = find_case(chart, self.case_name)
        else:
            base = base_case(chart, "given values")
            check_files(chart, [base])
        return with_options(base.with_values(self.files, self.sets), **self.render_options)

    def cases(self, chart: Path) -> list[Case]:
        """Return the command line's case, or else all of the chart's cases. Raises InputError."""
        if not self.has_values:
            return [with_options(case, **self.render_options) for case in all_cases(chart)]

        case = self.case(chart)
        if case.is_partial:
            raise InputError(
                f"--case {case.name}: expected a case in ci/ or chartproof.yaml, found a test of"
                " helm-unittest; to lint its values, pass them with --values or --set"
            )
        return [case]


def add_request(parser: ArgumentParser) -> None:
    """Add the options that `read_request` reads."""
    add = parser.add_argument
    options.add_values(parser)
    options.add_text_values(parser)
    add("--case", help="Start from a case in ci/ or chartproof.yaml.")
    add("--kube-version", metavar="VERSION", help="Kubernetes version to render for.")
    apis = "Available API versions, comma-separated."
    options.add_repeatable(parser, "-a", "--api-versions", metavar="API", text=apis)
    add("--release", metavar="NAME", help=f"Release name; default: {RenderOptions.release}.")
    namespace = f"Release namespace; default: {RenderOptions.namespace}."
    add("-n", "--namespace", metavar="NAME", help=namespace)


def read_request(arguments: Namespace) -> Request:
    """Build a request from the command-line options."""
    apis = tuple(api for option in arguments.api_versions for api in option.split(","))
    render_options = {
        "release": arguments.release,
        "namespace": arguments.namespace,
        "kube_version": arguments.kube_version,
        "api_versions": apis,
    }
    set_options = {name: value for name, value in render_options.items() if value}
    overrides = parse_overrides(arguments.set, arguments.set_string, arguments.set_file)
    return Request(arguments.case, arguments.values, overrides, set_options)
