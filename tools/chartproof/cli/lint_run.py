"""Linting the selected charts, and printing one report."""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

from chartproof.chart.chart import Chart
from chartproof.cli.request import Request
from chartproof.cli.selection import Selection
from chartproof.lint.explanations import CHART_LOADS
from chartproof.lint.findings import Finding, across_names, without_notes
from chartproof.lint.report_formats import FORMATS
from chartproof.lint.report_text import TextReport
from chartproof.lint.repository import Repository
from chartproof.lint.run import LintOptions, Report, lint_with_waivers
from chartproof.lint.unrendered import split_total_failure
from chartproof.lint.waivers import Waived
from chartproof.terminal import echo, pluralize
from chartproof.workspace import Workspace

_ANNOTATING_FORMATS = ("github", "sarif")
"""The formats whose findings appear as annotations on the lines of a pull request."""


@dataclass
class LintRun:
    """One run of `chartproof lint`. Printing runs the checks, and fills `findings`."""

    selection: Selection
    request: Request
    options: LintOptions
    updates_baseline: bool
    shows_notes: bool
    findings: list[Finding] = field(default_factory=list)

    def print_text(self) -> None:
        """Print each chart's findings as they arrive, and then one summary."""
        text = TextReport(is_single=self.selection.is_single, shows_notes=self.shows_notes)
        for chart, cases, report in self._reports():
            text.add(chart, cases, report)
        text.finish()

    def print_as(self, output: str) -> None:
        """Print the findings as one document in one of `FORMATS`."""
        findings: list[Finding] = []
        waived: list[Waived] = []
        for chart, _, report in self._reports():
            findings += (_with_file(finding, chart) for finding in report.kept)
            waived += (Waived(_with_file(it, chart), reason) for it, reason in report.waived)

        broken = [
            Finding(str(error), rule=CHART_LOADS.id, template=str(chart / "Chart.yaml"))
            for chart, error in self.selection.errors.items()
        ]

        shown = findings
        if output in _ANNOTATING_FORMATS and not self.shows_notes:
            shown = without_notes(shown)
        if hidden := len(findings) - len(shown):
            echo(f"Use --all to list {pluralize(hidden, 'note')}.", err=True)

        document = FORMATS[output]([*broken, *shown], waived)
        if output == "github":
            # Our `echo` would disarm these workflow commands. `as_github` has escaped their text.
            print(document, flush=True)  # noqa: T201
        else:
            echo(document)

    def _reports(self) -> Iterator[tuple[Path | None, list[str], Report]]:
        """Yield each chart with its cases and report, and then the repository's own findings."""
        roots = {
            chart: Workspace(chart).repository_root(Path.cwd()) for chart in self.selection.charts
        }
        repositories = {root: Repository(root) for root in set(roots.values())}

        work = partial(_lint, self.request, self.options)
        for chart, (cases, unfiltered, failures) in self.selection.run(work):
            repository = repositories[roots[chart]]
            report = repository.filter(chart, unfiltered, updates_baseline=self.updates_baseline)
            kept = [*failures, *across_names(report.kept)]
            yield chart, cases, self._record(report._replace(kept=kept))

        if not self.options.generates_cases:
            return  # Only a run of all cases shows which waivers are unused.

        for repository in repositories.values():
            unused = [*repository.unused_waivers()]
            yield None, [], self._record(Report(unused, []))
            self._finish_baseline(repository)

    def _record(self, report: Report) -> Report:
        self.findings += report.kept
        return report

    def _finish_baseline(self, repository: Repository) -> None:
        file = repository.baseline.file
        if self.updates_baseline:
            repository.baseline.save()
            echo(f"wrote {file}" if file.exists() else "no finding needs a baseline", err=True)
        elif repository.fixed:
            fixed = pluralize(repository.fixed, "finding")
            echo(f"{file}: {fixed} no longer found; remove them with --update-baseline", err=True)


def _with_file(finding: Finding, chart: Path | None) -> Finding:
    """Place a finding that has no file, such as one about `--set`, in its chart's Chart.yaml."""
    if finding.template or chart is None:
        return finding
    return replace(finding, template=str(chart / "Chart.yaml"))


def _lint(
    request: Request, options: LintOptions, path: Path
) -> tuple[list[str], Report, list[Finding]]:
    """Return a chart's case names, its report, and the errors that no waiver or baseline hides."""
    cases = request.cases(path)
    report = lint_with_waivers(Chart.load(path), cases, options)
    return [case.name for case in cases], *split_total_failure(report, cases)
