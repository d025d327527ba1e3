"""The `helm template` options that `render`, `lint` and `graph` share."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from functools import cached_property, wraps
from inspect import signature
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from chartproof.chart.options import RenderOptions
from chartproof.cli import options

if TYPE_CHECKING:
    from chartproof.chart.cases import Case
    from chartproof.chart.chart import Chart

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
        *("--namespace", "-n"),
        metavar="NAME",
        help=f"Release namespace; default: {RenderOptions.namespace}.",
    ),
]


@dataclass(frozen=True)
class Request:
    """A chart and the case that the command line describes.

    `given` holds the render options from the command line, which override those of any case.
    """

    path: Path
    case: Case
    has_values: bool
    given: Mapping[str, Any]

    @cached_property
    def chart(self) -> Chart:
        """The chart, loaded on first use. Raises InputError."""
        from chartproof.chart.chart import Chart

        return Chart.load(self.path)

    def cases(self) -> list[Case]:
        """Return the case, plus the chart's cases if no values were given. Raises InputError."""
        from chartproof.chart.config.file import cases_of
        from chartproof.chart.unittest_suites import suite_cases

        if self.has_values:
            return [self.case]
        cases = [*cases_of(self.path), *suite_cases(self.path)]
        return [self.case, *(with_options(case, self.given) for case in cases)]


def with_options(case: Case, given: Mapping[str, Any]) -> Case:
    """Override a case's render options."""
    return replace(case, options=replace(case.options, **given))


def request(
    chart: options.Chart,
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
    from chartproof.chart.cases import Case
    from chartproof.chart.chart import check
    from chartproof.chart.unittest_suites import find_case
    from chartproof.chart.values import assignments

    check(chart)
    assigned = assignments(sets, set_strings, set_files)
    has_values = bool(case or files or assigned)
    base = find_case(chart, case) if case else Case("given values" if has_values else "defaults")
    apis = tuple(api for given in api_versions or () for api in given.split(","))
    given = {
        "release": release,
        "namespace": namespace,
        "kube_version": kube_version,
        "api_versions": apis,
    }
    set_options = {name: value for name, value in given.items() if value}
    asked = base.with_values(files or (), assigned)
    return Request(chart, with_options(asked, set_options), has_values, set_options)


def requesting(run: Callable[..., None]) -> Callable[..., None]:
    """Turn `run` into a command that takes the options of `request` as well as its own."""
    asked = signature(request, eval_str=True)
    own = list(signature(run, eval_str=True).parameters.values())[1:]

    @wraps(run)
    def command(**options: Any) -> None:
        extra = {option.name: options.pop(option.name) for option in own}
        run(request(**options), **extra)

    parameters = [*asked.parameters.values(), *own]
    command.__dict__["__signature__"] = asked.replace(parameters=parameters)
    command.__annotations__ = {option.name: option.annotation for option in parameters}
    return command
