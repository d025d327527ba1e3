"""Kubernetes versions and version constraints, evaluated by Helm itself."""

from functools import cache

from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.archive import pack_files
from chartproof.chart.helm.options import RenderOptions
from chartproof.errors import InputError

ANY = ">=0-0"


@cache
def resolved(kube_version: str | None) -> str:
    """Return the version that templates see, or Helm's default for None. Raises InputError."""
    try:
        return _evaluate(
            ".Capabilities.KubeVersion.Version", RenderOptions(kube_version=kube_version)
        )
    except helm_sdk.SdkError as error:
        raise InputError(f"--kube-version {kube_version}: not a version") from error


@cache
def allows(constraint: str, version: str) -> bool:
    """Return whether a constraint allows a version. Raises InputError if either is invalid."""
    compare = "semverCompare .Values.constraint .Values.version"
    try:
        return _evaluate(compare, RenderOptions(), constraint=constraint, version=version) == "true"
    except helm_sdk.SdkError as error:
        raise InputError(f"Chart.yaml: {constraint!r} is not a version constraint") from error


def fits(constraint: str | None, version: str) -> bool:
    """Return whether a subchart's version satisfies a constraint.

    A missing or invalid constraint allows any version: checking it is the job of `lint`.
    """
    try:
        return not constraint or allows(constraint, version)
    except InputError:
        return True


def _evaluate(expression: str, options: RenderOptions, **values: str) -> str:
    files = {"Chart.yaml": "{name: ask, version: 0.0.0}", "templates/it": f"{{{{ {expression} }}}}"}
    archive = pack_files((f"ask/{name}", text.encode()) for name, text in files.items())
    (output,) = helm_sdk.render_templates(archive, values, options).values()
    return output
