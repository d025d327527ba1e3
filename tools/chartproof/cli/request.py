"""The `helm template` options that `render` and `lint` share."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import wraps
from inspect import signature
from pathlib import Path
from typing import Annotated, Any

import typer

from chartproof.chart.helm.options import RenderOptions
from chartproof.cli import options
from chartproof.errors import InputError
lazy from chartproof.chart.chart import check_chart_path
lazy from chartproof.chart.config.cases import Case
lazy from chartproof.chart.config.file import all_cases, base_case, check_files
lazy from chartproof.chart.config.unittest_suites import find_case
lazy from chartproof.chart.values import Override, parse_overrides

CaseName = Annotated[
    str | None,
    typer.Option("--case", metavar="CASE", help="Start from a case in ci/ or chartproof.yaml."),
]
KubeVersion = Annotated[
    str | None,
    typer.Option("--kube-version", metavar="VERSION", help="Kubernetes version to render for."),
]
ApiVersions = Annotated[
    list[str] | None,
    typer.Option(
        "--api-versions", "-a", metavar="API", help="Available API versions, comma-separated."
    ),
]
Release = Annotated[
    str | None,
    typer.Option(
        "--release", metavar="NAME", help=f"Release name; default: {RenderOptions.release}."
    ),
]
Namespace = Annotated[
    str | None,
    typer.Option(
        "--namespace",
        "-n",
        metavar="NAME",
        help=f"Release namespace; default: {RenderOptions.namespace}.",
    ),
]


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
        return with_options(base.with_values(self.files, self.sets), self.render_options)

    def cases(self, chart: Path) -> list[Case]:
        """Return the command line's case, or else all of the chart's cases. Raises InputError."""
        if not self.has_values:
            return [with_options(case, self.render_options) for case in all_cases(chart)]

        case = self.case(chart)
        if case.is_partial:
            raise InputError(
                f"--case {case.name}: expected a case in ci/ or chartproof.yaml, found a test of"
                " helm-unittest; to lint its values, pass them with --values or --set"
            )
        return [case]


def with_options(case: Case, overrides: Mapping[str, Any]) -> Case:
    """Override a case's render options."""
    return replace(case, options=replace(case.options, **overrides))


def request(
    files: options.Files = None,
    sets: options.Sets = None,
    set_strings: options.SetStrings = None,
    set_files: options.SetFiles = None,
    case: CaseName = None,
    kube_version: KubeVersion = None,
    api_versions: ApiVersions = None,
    release: Release = None,
    namespace: Namespace = None,
) -> Request:
    """Build a request from the command-line options."""
    apis = tuple(api for option in api_versions or () for api in option.split(","))
    render_options = {
        "release": release,
        "namespace": namespace,
        "kube_version": kube_version,
        "api_versions": apis,
    }
    set_options = {name: value for name, value in render_options.items() if value}
    return Request(case, files or (), parse_overrides(sets, set_strings, set_files), set_options)


def with_request_options(run: Callable[..., None]) -> Callable[..., None]:
    """Turn `run(charts, request, ...)` into a command that also takes the options of `request`."""
    shared = signature(request, eval_str=True)
    charts, _, *own = signature(run, eval_str=True).parameters.values()
    own = [option.replace(kind=charts.kind) for option in own]

    @wraps(run)
    def command(**options: Any) -> None:
        given = {name: options.pop(name) for name in shared.parameters}
        run(**options, request=request(**given))

    parameters = [charts, *shared.parameters.values(), *own]
    command.__dict__["__signature__"] = shared.replace(parameters=parameters)
    command.__annotations__ = {option.name: option.annotation for option in parameters}
    return command
