"""Linting a chart: render every case, then run the rules and `helm lint`."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import chain
from pathlib import Path
from typing import NamedTuple

from chartproof import progress
from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.helm import helm_sdk
from chartproof.chart.rendering.fake_keys import with_fake_keys
from chartproof.chart.rendering.manifest import ManifestError
from chartproof.chart.rendering.release import Release
from chartproof.chart.rendering.render import TemplateError, ValuesError, render
from chartproof.kubernetes.crds import unchecked_kinds
from chartproof.kubernetes.redaction import hide_passwords
from chartproof.lint.explanations import (
    CASE_FAILS_AS_EXPECTED,
    EXPLAINED,
    HELM_LINT,
    TEMPLATES_RENDER,
    VALUES_ARE_ACCEPTED,
)
from chartproof.lint.extra_crds import read_crds
from chartproof.lint.findings import Finding, Severity, across_cases, sort_key
from chartproof.lint.random_names import with_stable_names
from chartproof.lint.rules import RULES, Rule
from chartproof.lint.synthetic.generated import (
    GeneratedCases,
    Reached,
    check_generated,
    generate_cases,
    supplied_values,
)
from chartproof.lint.unread_files import unread_files
from chartproof.lint.values.context import LintContext
from chartproof.lint.waivers import Waived, apply_waivers, check_rules, report_unused, waivers_of
from chartproof.threads import alongside, parallel_map
from chartproof.workspace import SETTINGS_FILE

_Check = Callable[[], list[Finding]]

_DEPRECATED = " is deprecated in v"
"""The text that identifies `helm lint`'s warnings about deprecated APIs. We drop those warnings.

The rule api-is-served reports those APIs instead, and accounts for `.Capabilities` checks.
"""
_HELM_SEVERITIES = {1: Severity.NOTE, 2: Severity.WARNING, 3: Severity.ERROR}
_SLOW_CASE_CHECKS = ("immutable-field-carries-no-version",)
_SLOW_CHART_CHECKS = ("name-fits-its-limits", "override-is-read", "value-is-read")
"""The rules whose `check` or `check_chart` renders cases again even if nothing is wrong."""
_VALUES_FILE_CHECKS = ("override-is-read", "yaml-key-is-unique")
"""The rules whose `check_chart` is about the cases' values, and not only the chart's source."""


class LintOptions(NamedTuple):
    """How to lint a chart.

    `generates_cases` adds generated cases to all of the chart's own. `is_quick` skips the checks
    that render a case again to look for a problem. `crds` are folders or files with more CRDs.
    """

    generates_cases: bool = True
    is_quick: bool = False
    crds: tuple[Path, ...] = ()


DEFAULT_OPTIONS = LintOptions()


class Report(NamedTuple):
    """The result of linting a chart.

    `kept` are the findings to report, and `unchecked_kinds` are the custom kinds whose CRD wasn't
    found. `reached` is the template coverage, or None if no cases were generated.
    """

    kept: list[Finding]
    waived: list[Waived]
    unchecked_kinds: tuple[str, ...] = ()
    reached: Reached | None = None


class _Outcome(NamedTuple):
    """A case with its release, or with the reason why it doesn't render."""

    case: Case
    result: Release | Finding


def lint_with_waivers(
    chart: Chart, cases: Sequence[Case], options: LintOptions = DEFAULT_OPTIONS
) -> Report:
    """Lint a chart and apply its waivers. Raises InputError."""
    file = chart.path / SETTINGS_FILE
    waivers = waivers_of(chart.path)
    check_rules(waivers, EXPLAINED, file)
    report = run_checks(chart, cases, options)
    kept, waived, unused = apply_waivers(report.kept, waivers)
    if options.generates_cases:  # Only a run of all cases shows which waivers are unused.
        kept += report_unused(unused, report.kept, file)
    return report._replace(kept=sorted(kept, key=sort_key), waived=waived)


def run_checks(chart: Chart, cases: Sequence[Case], options: LintOptions) -> Report:
    """Run every check. A problem that several cases share is one finding that names them all.

    Raises InputError for invalid options or files.
    """
    if options.crds:
        chart = replace(chart, extra_crds=tuple(chain.from_iterable(map(read_crds, options.crds))))

    progress.step("checking the written cases")
    outcomes = parallel_map(lambda case: _render_case(chart, case), cases)
    regular = [outcome for outcome in outcomes if outcome.case.expected_failure is None]

    def search() -> GeneratedCases | None:
        is_wanted = options.generates_cases and regular and not chart.download
        return generate_cases(chart, regular) if is_wanted else None

    # The search takes longest, and can't be split up. So everything else is checked meanwhile.
    with chart.on_disk() as copy:
        checks: list[_Check] = [partial(_check_case, outcome, options) for outcome in outcomes]
        checks += _chart_checks(chart, copy, regular, options)
        generated_cases, results = alongside(search, checks)

    found = zip(cases, results[: len(cases)], strict=True)
    findings = [_downgrade_rejected_defaults(finding, outcomes) for finding in across_cases(found)]

    all_cases = tuple(outcome.case.name for outcome in regular)
    of_chart = dict.fromkeys(chain(unread_files(chart), *results[len(cases) :]))
    findings += [replace(finding, cases=finding.cases or all_cases) for finding in of_chart]

    if generated_cases:
        generated = check_generated(generated_cases, findings)
        if len(regular) == 1 and (supplied := supplied_values(generated_cases.search)):
            findings = [_ask_for_values(finding, regular[0].case, supplied) for finding in findings]
        findings += generated

    releases = [result for _, result in regular if isinstance(result, Release)]
    unchecked = {kind for release in releases for kind in unchecked_kinds(release)}

    # The report may be pickled for another process. Drop the manifests, because each refers to the
    # whole chart.
    findings = [replace(finding, manifest=None) for finding in findings]
    return Report(
        kept=sorted(findings, key=sort_key),
        waived=[],
        unchecked_kinds=tuple(sorted(unchecked)),
        reached=generated_cases.reached if generated_cases else None,
    )


def _chart_checks(
    chart: Chart, copy: Path, outcomes: Sequence[_Outcome], options: LintOptions
) -> list[_Check]:
    """Return the checks that look at the whole chart. A finding without cases applies to all."""
    for_helm = outcomes[:1] if options.is_quick else _cases_for_helm_lint(outcomes)
    rules = _rules(options, slow=_SLOW_CHART_CHECKS)
    if chart.download:  # Only its publisher could fix a finding about the chart's source.
        for_helm = []
        rules = [rule for rule in rules if rule.id in _VALUES_FILE_CHECKS]

    cases = [outcome.case for outcome in outcomes]
    sizes = {
        case.name: len(str(result)) for case, result in outcomes if isinstance(result, Release)
    }
    context = LintContext(with_fake_keys(chart), cases, sizes=sizes)

    # These are generators, which do their work only when `list` is called.
    by_helm = [_helm_lint(chart, copy, outcome) for outcome in for_helm]
    by_rules = [rule.findings_of_chart(context) for rule in rules]
    return [partial(list, findings) for findings in (*by_helm, *by_rules)]


def _rules(options: LintOptions, slow: Sequence[str]) -> list[Rule]:
    return [rule for rule in RULES.values() if not (options.is_quick and rule.id in slow)]


def _render_case(chart: Chart, case: Case) -> _Outcome:
    try:
        release = render(chart, case.values, case.options)
        # Some rules render the chart again, which is faster with fake keys and certificates.
        release = replace(release, chart=with_fake_keys(chart))
        release.parse()  # Parse before two threads share it, so that both get the same objects.
    except ValuesError as error:
        return _Outcome(case, Finding.from_error(error, VALUES_ARE_ACCEPTED.id))
    except (TemplateError, ManifestError) as error:
        return _Outcome(case, Finding.from_error(error, TEMPLATES_RENDER.id))

    return _Outcome(case, release)


def _check_case(outcome: _Outcome, options: LintOptions) -> list[Finding]:
    case, result = outcome
    if case.expected_failure is not None:
        problem = case.failure_mismatch(_error_text(result))
        if not problem:
            return []
        return [Finding(problem, rule=CASE_FAILS_AS_EXPECTED.id, template=str(case.home or ""))]

    if isinstance(result, Finding):
        return [replace(result, message=hide_passwords(result.message, case))]

    rules = _rules(options, slow=_SLOW_CASE_CHECKS)
    findings = [finding for rule in rules for finding in rule.findings(result)]
    return with_stable_names(findings, result)


def _error_text(result: Release | Finding) -> str | None:
    if isinstance(result, Release):
        return None
    return f"{result.place}: {result.message}" if result.template else result.message


def _downgrade_rejected_defaults(finding: Finding, outcomes: Sequence[_Outcome]) -> Finding:
    """Downgrade rejected defaults to a note if another case supplies the required values."""
    has_rendered = any(isinstance(outcome.result, Release) for outcome in outcomes)
    if has_rendered and _rejects_defaults(finding, outcomes[0].case):
        return replace(finding, severity=Severity.NOTE)
    return finding


def _ask_for_values(finding: Finding, first: Case, supplied: Sequence[str]) -> Finding:
    """Downgrade rejected defaults to a warning, because lint has `supplied` what they lack."""
    if not _rejects_defaults(finding, first):
        return finding

    advice = (
        "The chart requires values, so lint checked it with made-up ones."
        f"\nFor a full check, set {', '.join(supplied)} in ci/default-values.yaml"
    )
    return replace(finding, severity=Severity.WARNING, message=f"{finding.message}\n{advice}")


def _rejects_defaults(finding: Finding, first: Case) -> bool:
    """Return whether a finding says that the chart rejects the implicit case without values.

    Any other case was written by the chart's author, who expects it to render.
    """
    is_about_defaults = finding.cases == (first.name,) and first.home is None and not first.values
    return finding.rule == VALUES_ARE_ACCEPTED.id and is_about_defaults


def _cases_for_helm_lint(outcomes: Sequence[_Outcome]) -> list[_Outcome]:
    """Return the first case, and each later one that renders a new template.

    `helm lint` costs as much as three renders, and the rules already check each case's objects.
    """
    chosen: list[_Outcome] = []
    seen: set[str] = set()
    for outcome in outcomes:
        documents = outcome.result.documents if isinstance(outcome.result, Release) else ()
        templates = {document.source for document in documents}
        if not chosen or templates - seen:
            chosen.append(outcome)
            seen |= templates
    return chosen


def _helm_lint(chart: Chart, copy: Path, outcome: _Outcome) -> Iterator[Finding]:
    """Run `helm lint` on the chart's `copy`."""
    case = outcome.case
    # Helm reads the schema on disk, with all its references, even if .helmignore lists it.
    with_schema = f"{chart.name}/values.schema.json" in chart.contents and not chart.external_refs
    for message in helm_sdk.lint(copy, case.values, case.options, with_schema=with_schema):
        path, text = message["path"], " ".join(message["error"].split())
        severity = _HELM_SEVERITIES.get(message["severity"], Severity.WARNING)
        if _DEPRECATED in text or (severity is Severity.ERROR and _is_render_error(path, outcome)):
            continue
        if path == "templates/" and _needs_no_templates(chart):
            continue

        if _is_minor(text, outcome):
            severity = Severity.NOTE
        elif "should be of type string" in text:  # Helm installs the chart, but 1.10 becomes 1.1.
            severity = Severity.WARNING
        file = chart.path / path.replace(str(copy), ".")
        text = text.replace(str(copy), str(chart.path))
        yield Finding(text, severity, HELM_LINT.id, template=str(file))


def _is_render_error(path: str, outcome: _Outcome) -> bool:
    """Return whether an error of `helm lint` at `path` is about rendering the case.

    chartproof reports failed renders itself. Helm's error can also be false, because `helm lint`
    doesn't get the case's API versions.
    """
    if isinstance(outcome.result, Finding):
        return path.startswith(("templates/", "values"))
    return path == "templates/"


def _is_minor(text: str, outcome: _Outcome) -> bool:
    """Return whether a message of `helm lint` deserves only a note.

    Helm installs a chart with a version like v1.2. For an indented first line or an invalid name,
    chartproof's own checks report the cases that really fail.
    """
    if "object name does not conform" not in text:
        return "is not a valid SemVerV2" in text or "illegal indent" in text

    # No rule reports a custom resource that has no name, so keep Helm's severity in that case.
    manifests = outcome.result.manifests if isinstance(outcome.result, Release) else ()
    return all(manifest.name or "generateName" in manifest.metadata for manifest in manifests)


def _needs_no_templates(chart: Chart) -> bool:
    folders = (f"{chart.name}/charts/", f"{chart.name}/crds/")
    return any(file.startswith(folders) for file in chart.contents)
