"""Findings about the files that Helm reads differently from chartproof."""

from collections.abc import Iterator
from pathlib import Path

from chartproof.chart.chart import Chart
from chartproof.chart.config.file import environments_of
from chartproof.chart.config.unused_files import CI_ADVICE, unused_in_ci, unused_values_files
from chartproof.errors import InputError
from chartproof.lint.explanations import CHART_LOADS
from chartproof.lint.findings import Finding, Severity

_LARGE_BYTES = 256 * 1024
"""If the git-ignored files total more than this, they get a warning instead of a note.

They could overflow the release's Secret, which holds 1 MiB after two rounds of base64.
"""
_AFFECTS_OUTPUT = ("templates/", "crds/", "charts/", "values.yaml", "values.schema.json")
_UNTESTED = (
    "no case uses this file, so its values aren't tested.\n"
    "If the file is an environment, name it values-NAME.yaml, and put it next to Chart.yaml.\n"
    "If all environments share the file, list it under environments.values in chartproof.yaml.\n"
    "If you don't deploy the file, list it under environments.exclude"
)


def unread_files(chart: Chart) -> Iterator[Finding]:
    """Report the files that chartproof doesn't check, or reads differently from Helm.

    These are files that git ignores but .helmignore doesn't, `file://` dependencies whose copy in
    charts/ may differ from their source, environments that can't be checked, and unused files.
    """
    if chart.source or chart.download:
        yield from _unchecked_environments(chart)
        yield from _unused_files(chart)
    if chart.source is None:
        return

    ignored = chart.source.ignored
    if ignored:
        rendered = [name for name in ignored if name.startswith(_AFFECTS_OUTPUT)]
        largest = max(rendered or ignored, key=ignored.__getitem__)
        others = f" and {len(ignored) - 1:,} more" if len(ignored) > 1 else ""
        size = sum(ignored.values())
        message = (
            f"git ignores {largest}{others} ({size // 1024:,} KiB), which `helm install` would read"
            " but chartproof doesn't: add to .helmignore, or commit"
        )
        yield _finding(chart.path / largest, message, warns=bool(rendered) or size > _LARGE_BYTES)

    for name in chart.source.stale:
        message = f"{name} is read from its copy in charts/, which may be older than its source"
        yield _finding(chart.path / "Chart.yaml", message)

    for local in chart.source.walk():
        for name in local.differing:
            message = (
                f"the copy of {name} in charts/ differs from its source. `helm install` would read"
                " the copy, but chartproof reads the source: rebuild or delete the copy"
            )
            yield _finding(local.folder / "Chart.yaml", message, warns=True)


def _unchecked_environments(chart: Chart) -> Iterator[Finding]:
    """Report encrypted environments, and patterns that match no file. Raises InputError."""
    environments = environments_of(chart.path)
    for file in environments.encrypted():
        yield _finding(file, "this environment is encrypted, so it isn't checked")

    for node in environments.unmatched():
        # A repository-wide pattern gets only a note: some charts may have no environments.
        is_own = node.file.parent.resolve() == chart.path.resolve()
        expected = f"expected a path from {chart.path} to environments"
        message = f"{node.string()} matches no file; {expected}"
        yield _finding(node.file, message, warns=is_own, line=node.line)


def _unused_files(chart: Chart) -> Iterator[Finding]:
    values_files = unused_values_files(chart.path) if chart.download else []
    for file in values_files:
        yield _finding(file, _UNTESTED, warns=True)

    try:
        in_ci = unused_in_ci(chart.path)
    except InputError:
        return  # A run that uses the cases has reported this error, and `lint -f` needs no case.

    for file in in_ci:
        if file not in values_files:  # Only a note, because ci/ may hold other tools' YAML.
            yield _finding(file, f"no case uses this file, so it isn't tested.\n{CI_ADVICE}")


def _finding(file: Path, message: str, *, warns: bool = False, line: int | None = None) -> Finding:
    """Create a note about a file, or a warning."""
    severity = Severity.WARNING if warns else Severity.NOTE
    return Finding(message, severity, CHART_LOADS.id, template=str(file), line=line)
