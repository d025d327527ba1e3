"""Linting the cases of helm-unittest suites.

A test's values only have to suit the templates of its suite. They may switch off what other objects
need, or be placeholders. So an error stays one only if a template of the suite is to blame.
Other errors become notes. Warnings and notes aren't reported, because they would be about the
placeholders.
"""

from collections.abc import Collection, Iterator, Mapping, MutableMapping, Sequence
from dataclasses import replace
from typing import Any

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.fake_keys import with_fake_keys
from chartproof.chart.rendering.manifest import Manifest, ManifestError
from chartproof.chart.rendering.release import Release
from chartproof.chart.rendering.render import TemplateError, ValuesError, render
from chartproof.chart.rendering.template_selection import is_selected, with_selected_templates
from chartproof.errors import ChartproofError
from chartproof.lint.explanations import TEMPLATES_RENDER, VALUES_ARE_ACCEPTED
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.rules import RULES
from chartproof.paths import FieldPath, dig
from chartproof.threads import parallel_map

RULES_OF_WHOLE_RELEASES = frozenset(
    {
        "api-is-served",  # suites pin old versions on purpose, and list only some APIs
        "hook-finds-what-it-needs",
        "monitor-finds-its-targets",
        "policy-peer-selects-pods",
        "policy-selects-pods",
        "reference-names-an-object",
        "role-names-an-object",
        "route-finds-its-listener",
        "service-selects-pods",
        "url-names-a-service",
    }
)
"""Rules that report something as absent, which a test is free to leave out."""
_SHORTEST_PLACEHOLDER = 3
"""A shorter string is part of another by chance."""

Documents = MutableMapping[Manifest, Manifest]


def with_partial_cases(
    chart: Chart, cases: Sequence[Case], findings: Sequence[Finding]
) -> list[Finding]:
    """Add what the partial `cases` show to the `findings` of the other cases.

    A problem is reported once for its place in a template, whatever the release is called.
    """
    checked = [case for case in cases if case.expected_failure is None]
    if not checked:
        return list(findings)

    fast_chart = with_fake_keys(chart)
    documents: Documents = {}
    results = parallel_map(lambda case: list(_check(fast_chart, case, documents)), checked)

    known = set(map(_location, findings))
    added: dict[object, Finding] = {}
    for case, result in zip(checked, results, strict=True):
        for finding in result:
            if _location(finding) in known:
                continue
            key = _location(finding), finding.severity
            first = added.setdefault(key, finding)
            if case.name not in first.cases:
                added[key] = replace(first, cases=(*first.cases, case.name))

    return [*findings, *added.values()]


def _location(finding: Finding) -> tuple[object, ...]:
    return finding.rule, finding.template, finding.line, finding.field or finding.message


def _check(chart: Chart, case: Case, documents: Documents) -> Iterator[Finding]:
    try:
        release = _render_case(chart, case, documents)
    except ChartproofError as error:
        if chart.missing_dependencies:
            raise
        yield from _check_selected(chart, case, documents, error)
        return
    yield from _run_rules(release, case, skipped=())


def _check_selected(
    chart: Chart, case: Case, documents: Documents, whole_error: ChartproofError
) -> Iterator[Finding]:
    """Check only the suite's templates, because the whole chart failed with `whole_error`."""
    try:
        release = _render_case(with_selected_templates(chart, case), case, documents)
    except (TemplateError, ManifestError) as error:
        is_certain = str(error) == str(whole_error)
        yield _render_failure(case, error, Severity.ERROR if is_certain else Severity.NOTE)
        return
    except ChartproofError as error:
        yield _render_failure(case, error, Severity.NOTE)
        return

    if not isinstance(whole_error, ValuesError):
        yield _render_failure(case, whole_error, Severity.NOTE)
    yield from _run_rules(release, case, skipped=RULES_OF_WHOLE_RELEASES)


def _run_rules(release: Release, case: Case, skipped: Collection[str]) -> Iterator[Finding]:
    for rule in RULES.values():
        if rule.id in skipped or Severity.ERROR not in rule.severities:
            continue
        for finding in rule.findings(release):
            if finding.severity is Severity.ERROR:
                yield _downgrade_unless_template_error(finding, release, case)


def _render_case(chart: Chart, case: Case, documents: Documents) -> Release:
    release = render(chart, case.values, case.options).sharing(documents)
    release.parse()
    return release


def _render_failure(case: Case, error: ChartproofError, severity: Severity) -> Finding:
    rule = VALUES_ARE_ACCEPTED if isinstance(error, ValuesError) else TEMPLATES_RENDER
    return Finding(str(error), severity, rule.id, template=str(case.home or ""))


def _downgrade_unless_template_error(finding: Finding, release: Release, case: Case) -> Finding:
    if _is_template_error(finding, release, case):
        return finding
    return replace(finding, severity=Severity.NOTE)


def _is_template_error(finding: Finding, release: Release, case: Case) -> bool:
    if finding.rule in RULES_OF_WHOLE_RELEASES:
        return False

    for manifest in release.manifests:
        is_named = finding.object == f"{manifest.kind}/{manifest.name}"
        if is_named and is_selected(release.chart, case, manifest.source):
            path = path_of(manifest, finding.field)
            if finding.message.startswith("unknown field") and is_key_in_template(manifest, path):
                return True
            return not _comes_from_values(manifest, path, case.values)
    return False


def is_key_in_template(manifest: Manifest, path: FieldPath) -> bool:
    """Return whether the template spells out the last key of `path`."""
    source = manifest.chart.files.get(manifest.chart.stored(manifest.source), "")
    file, line = manifest.origin(path)
    if not (path and line and file == manifest.chart.locate(manifest.source)):
        return False
    return source.split("\n")[line - 1].lstrip(" -").startswith(f"{path[-1]}:")


def path_of(manifest: Manifest, field: str) -> FieldPath:
    """Return the path of a finding's field, or that of its closest parent that exists."""
    names = ((manifest.field_name(path), path) for path, _ in _walk(manifest.body))
    prefixes = (path for name, path in names if f"{field}.".startswith((f"{name}.", f"{name}[")))
    return max(prefixes, key=len, default=())


def _comes_from_values(manifest: Manifest, path: FieldPath, values: Mapping[str, Any]) -> bool:
    """Return whether the test's values supply a field: its text, key and value, or block."""
    if not path:
        return False

    value = dig(manifest.body, *path)
    blocks = [dig(manifest.body, *path[:depth]) for depth in range(1, len(path))]
    for supplied_path, supplied in _walk(values):
        is_same_key = supplied_path[-1] == path[-1] or isinstance(path[-1], int)
        if is_same_key and type(supplied) is type(value) and supplied == value:
            return True
        if supplied in blocks or _contains(value, supplied):
            return True
    return False


def _contains(value: Any, supplied: Any) -> bool:
    if not (isinstance(value, str) and isinstance(supplied, str)):
        return False
    return supplied == value or (len(supplied) >= _SHORTEST_PLACEHOLDER and supplied in value)


def _walk(body: Any, path: FieldPath = ()) -> Iterator[tuple[FieldPath, Any]]:
    """Yield the path and value of everything in maps and lists, parents first."""
    if not isinstance(body, dict | list):
        return
    for step, child in body.items() if isinstance(body, dict) else enumerate(body):
        yield (*path, step), child
        yield from _walk(child, (*path, step))
