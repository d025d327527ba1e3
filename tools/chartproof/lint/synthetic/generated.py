"""Lints the generated cases, to find the problems that the chart's written cases don't show."""

import re
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from functools import cache
from itertools import chain
from typing import NamedTuple

from chartproof import progress
from chartproof.chart.case_generation.changes import (
    Kind,
    ValueChange,
    ValueChanges,
    fewest,
    shrink,
    without_guesses,
)
from chartproof.chart.case_generation.samples import MARKER
from chartproof.chart.case_generation.search import (
    Failure,
    Search,
    failure_key,
    generate,
    render_error,
)
from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.rendering.fake_keys import with_fake_keys
from chartproof.chart.rendering.manifest import ManifestError
from chartproof.chart.rendering.reach import Reach, branches_of
from chartproof.chart.rendering.release import Release, indexed_per_release
from chartproof.chart.rendering.render import render
from chartproof.chart.rendering.template_errors import missing_template
from chartproof.errors import ChartproofError, InputError, Place, ProblemKind
from chartproof.kubernetes.crds import CRD
from chartproof.kubernetes.texts import text_at
from chartproof.lint.explanations import TEMPLATES_RENDER
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.rules import RULES, Rule
from chartproof.lint.synthetic.made_up import (
    MISSING_OBJECT_RULES,
    holds_made_up_value,
    is_key_in_template,
    lacks_input,
    needs_rest_of_map,
    turns_off,
    with_made_up_severity,
)
from chartproof.lint.synthetic.misread_values import is_copied_guess, sets_a_false_switch
from chartproof.lint.synthetic.partly_honored import find_partly_honored
from chartproof.paths import format_path

_Key = tuple[str, object, str]
_SLOW_RULES = ("api-is-served", "release-fits-its-secret")
"""These rules render or compress a release again, which is slow.

They check only the generated cases that render a template that no earlier case did.
"""
_SKIPPED_RULES = (
    "config-map-holds-no-secret",
    "policy-peer-selects-pods",
    "policy-port-is-a-container-port",
    "spread-counts-its-own-pods",
    "stateful-set-service-is-headless",
)
"""Rules that skip generated cases, where they would only blame made-up or example values."""
_SINGLE_OBJECT_RULES = (
    "custom-resource-fits-its-crd",
    "item-is-listed-once",
    "object-fits-its-schema",
    "object-is-valid",
    "pod-is-valid",
    "quantity-is-valid",
    "yaml-key-is-unique",
)
"""Rules that judge an object by itself or by its CRD, so that a preview can skip the others."""
_REFERENCE_RULES = MISSING_OBJECT_RULES | {
    "backend-port-is-a-service-port",
    "probe-port-is-a-container-port",
    "target-port-is-a-container-port",
}
_FAILS_WITH_ANY_VALUE = re.compile(
    r"wrong number of args"
    r"|(?:evaluate field |evaluating interface \{\}\.)(?:Values|Release|Chart|Capabilities|Files)\b"
)
"""Template errors that occur whatever the values are, such as `.Values` on the wrong dot."""


class Reached(NamedTuple):
    """How many cases were generated, and how many of the template branches any case took."""

    cases: int
    taken: int
    branches: int


class GeneratedCases(NamedTuple):
    """A finished search, the branches that any case takes, and the written cases' templates."""

    search: Search
    reach: Reach
    templates: set[str]

    @property
    def reached(self) -> Reached:
        return Reached(len(self.search.accepted), len(self.reach.taken), len(self.reach.branches))


def generate_cases(
    chart: Chart, outcomes: Sequence[tuple[Case, Release | Finding]]
) -> GeneratedCases:
    """Generate cases that reach what the written cases, whose `outcomes` these are, don't."""
    progress.step("generating cases")
    reach = Reach(chart, branches_of(chart))
    templates: set[str] = set()
    for case, result in outcomes:
        if isinstance(result, Release):
            reach.record_marks(case, result.files)
            templates |= _templates(result)

    search = generate(chart, [case for case, _ in outcomes], reach)
    return GeneratedCases(search, reach, templates)


def check_generated(cases: GeneratedCases, known: Collection[Finding]) -> list[Finding]:
    """Lint the generated cases. `known` are the findings of the written cases.

    Each new problem is reported once. The name of its case lists the fewest `--set` options that
    reproduce it.
    """
    reported = {key for finding in known for key in _keys(finding)}
    return [
        *_crashes(cases.search, reported),
        *_rule_findings(cases.search, reported, cases.templates),
        *find_partly_honored(cases.search),
    ]


def supplied_values(search: Search) -> list[str]:
    """Return the values that the chart requires, or [] if it fails for another reason too."""
    paths = [change.path for change in search.needed]
    if not paths or any(map(search.choices.current, paths)):
        return []

    # The search's fake keys accept any argument, so only the original chart proves that it renders.
    case = search.case(())
    if render_error(search.chart, case.values, case.options):
        return []
    return sorted(map(format_path, paths))


def _crashes(search: Search, reported: set[_Key]) -> Iterator[Finding]:
    seen: set[str] = set()
    for crash in search.failures:
        key = _crash_key(crash.error, [crash.culprit])
        if isinstance(crash.error, InputError) or key in seen:
            continue
        if _is_in_subchart(search.chart, crash.error.places):
            continue

        values = search.case(crash.changes).values
        needs_value = lacks_input(search.chart, values, Finding.from_error(crash.error))
        if needs_value or _may_be_bad_input(crash, [crash.culprit]):
            continue

        changes = _fewest_for_crash(search, crash)
        # The search doesn't check subcharts' schemas, so confirm the crash with a full render.
        case = search.case(changes)
        error = render_error(search.chart, case.values, case.options)
        if error is None or isinstance(error, InputError) or _may_be_bad_input(crash, changes):
            continue
        if sets_a_false_switch(search, changes):
            continue

        is_new = _crash_key(error, changes) not in seen
        seen |= {key, _crash_key(error, changes)}
        finding = replace(Finding.from_error(error, TEMPLATES_RENDER.id), cases=(case.name,))
        if not (is_new and reported.isdisjoint(_keys(finding))):
            continue
        if needs_rest_of_map(search.chart, finding, changes):
            yield replace(finding, severity=Severity.WARNING)
        else:
            yield with_made_up_severity(finding, changes)


def _crash_key(error: ChartproofError, changes: Sequence[ValueChange]) -> str:
    """Return a key that is the same for crashes with the same cause.

    One template can render invalid YAML in several ways. The line tells those apart, or the changed
    values if the line is unknown.
    """
    if not isinstance(error, ManifestError):
        return failure_key(error)

    place = error.places[0]
    return str(place) if place.line else f"{place} {sorted(change.path for change in changes)}"


def _may_be_bad_input(crash: Failure, changes: Sequence[ValueChange]) -> bool:
    """Return whether a renamed or guessed value may have caused a crash, rather than the chart."""
    problem = crash.error.problem
    helm_report = str(crash.error.__cause__)
    always_fails = missing_template(helm_report) or _FAILS_WITH_ANY_VALUE.search(problem)
    if always_fails and not MARKER.search(problem):
        return False
    return any(change.kind in (Kind.RENAME, Kind.GUESS) for change in changes)


def _fewest_for_crash(search: Search, crash: Failure) -> ValueChanges:
    key = failure_key(crash.error)
    suspects = [
        crash.culprit,
        *search.suspects(crash.changes, crash.error.places, str(crash.error)),
    ]
    return fewest(
        crash.changes, suspects, lambda changes: failure_key(search.result(changes)) == key
    )


def _templates(release: Release) -> set[str]:
    return {manifest.source for manifest in release.manifests}


def _rule_findings(search: Search, reported: set[_Key], templates: set[str]) -> Iterator[Finding]:
    for number, (changes, release) in enumerate(search.accepted.items(), 1):
        progress.step(f"checking generated case {number} of {len(search.accepted)}")
        skipped = _SKIPPED_RULES + (_SLOW_RULES if _templates(release) <= templates else ())
        templates |= _templates(release)

        found = (_findings(rule, release) for rule in RULES.values() if rule.id not in skipped)
        for finding in chain.from_iterable(found):
            if reported & _keys(finding) or _is_in_subchart(search.chart, [finding.place]):
                continue
            if _needs_companion_value(finding, changes):
                continue

            if reproduced := _reproduce(search, _trusted_changes(changes, finding), finding):
                reported |= _keys(finding) | _keys(reproduced)
                yield reproduced


def _findings(rule: Rule, release: Release) -> Iterator[Finding]:
    for finding in rule.findings(release):
        is_wanted = finding.severity is not Severity.NOTE or _is_missing_secret(finding)
        if is_wanted and not lacks_input(release.chart, release.values, finding):
            yield finding


@cache
def _by_key(rule: str) -> Callable[[Release, _Key], Sequence[tuple[int, Finding]]]:
    """Return a function that looks up a rule's numbered findings in a release by their `_keys`.

    Many findings are reproduced in the same release, which the rule then checks only once.
    """

    @indexed_per_release
    def look_up(release: Release) -> Iterator[tuple[_Key, tuple[int, Finding]]]:
        for number, finding in enumerate(_findings(RULES[rule], release)):
            yield from ((key, (number, finding)) for key in _keys(finding))

    return look_up


def _is_missing_secret(finding: Finding) -> bool:
    """Return whether a finding is about a Secret that the chart needs, but doesn't render.

    Generated cases report no other note. This one becomes a warning if a value renamed the Secret.
    """
    return finding.message.startswith("the chart renders no Secret ")


def _needs_companion_value(finding: Finding, changes: ValueChanges) -> bool:
    """Return whether a finding only means that a generated value needs a second one set too."""
    if finding.rule in ("mount-names-a-volume", "path-names-a-mounted-file"):
        # Users who add a mount also add its volume.
        return any(map(MARKER.search, finding.names))
    if finding.rule == "api-is-served":
        # Users turn on a PodSecurityPolicy only for an old cluster that still serves it.
        return finding.object_kind == "PodSecurityPolicy"

    # For example, users set `loadBalancerSourceRanges` only with `type: LoadBalancer`.
    samples = (change.value for change in changes if change.kind is Kind.SAMPLE)
    return finding.rule == "object-is-valid" and finding.value in samples


def _trusted_changes(changes: ValueChanges, finding: Finding) -> ValueChanges:
    """Return the changes without those that could cause `finding` in a correct chart.

    Turning an object off makes it missing on purpose, and a guessed value may have the wrong shape.
    Guesses stay if the finding is about a key that the template itself writes.
    """
    if finding.rule in MISSING_OBJECT_RULES:
        changes = tuple(change for change in changes if not turns_off(change.path, change.value))

    is_about_key = finding.kind is ProblemKind.UNKNOWN_FIELD or finding.rule == "yaml-key-is-unique"
    if is_about_key and is_key_in_template(finding):
        return changes
    return without_guesses(changes)


def _reproduce(search: Search, changes: ValueChanges, finding: Finding) -> Finding | None:
    """Reproduce a finding with as few of the changes as possible.

    Return None if the changes don't cause it, or if it turns out not to be the chart's mistake.
    """

    def is_at_same_field(release: Release) -> bool:
        return any(other.path == finding.path for other in _same_findings(finding, release)[:1])

    same = _same_findings(finding, search.result(changes))
    if not same:
        return None

    smallest, skipped = _fewest_for_finding(search, changes, finding, same)
    case = search.case(smallest)
    if not search.is_confirmed(smallest):
        return None

    # The search pins random functions, so two random names look equal in its renders.
    if finding.rule == "object-is-rendered-once":
        unpinned = render(with_fake_keys(search.chart), case.values, case.options)
        if not any(RULES[finding.rule].findings(unpinned)):
            return None

    finding = next(iter(_same_findings(finding, search.result(smallest))), finding)
    if not all(_is_chart_at_fault(finding, change) for change in smallest):
        return None
    if sets_a_false_switch(search, smallest, is_at_same_field, skipped):
        return None
    if is_copied_guess(search, smallest, finding):
        return None

    finding = replace(finding, cases=(case.name,))
    if finding.severity is Severity.NOTE and all(it.kind is not Kind.RENAME for it in smallest):
        return finding

    has_only_required_values = search.needed and not smallest
    if has_only_required_values and not holds_made_up_value(search.chart, finding, search.needed):
        return finding
    return with_made_up_severity(finding, smallest)


def _same_findings(finding: Finding, result: Release | ChartproofError) -> list[Finding]:
    """Return a render's findings that are the same problem as `finding`, in the rule's order."""
    if not isinstance(result, Release):
        return []

    look_up = _by_key(finding.rule)
    same = dict(numbered for key in _keys(finding) for numbered in look_up(result, key))
    return [same[number] for number in sorted(same)]


def _fewest_for_finding(
    search: Search, changes: ValueChanges, finding: Finding, same: Sequence[Finding]
) -> tuple[ValueChanges, frozenset[str]]:
    """Return the fewest changes that cause a finding, and the templates that it doesn't need.

    In a large chart, previews without those templates propose the changes. The whole chart must
    confirm the proposal, and that it has no needless change.
    """

    def shows(subset: ValueChanges, skipped: frozenset[str] = frozenset()) -> bool:
        return bool(_same_findings(finding, search.preview(subset, skipped)))

    suspects = search.suspects(changes, [finding.place])
    sources = [other.manifest.source for other in same if other.manifest]
    if finding.rule == "custom-resource-fits-its-crd":
        sources += (name for name, text in search.chart.templates.items() if CRD in text)
    skipped = search.unrelated(sources) if finding.rule in _SINGLE_OBJECT_RULES else frozenset()

    if skipped and not shows(()) and shows(changes, skipped):
        proposal = fewest(changes, suspects, lambda subset: shows(subset, skipped))
        if shows(proposal):
            return shrink(proposal, shows), skipped
    return fewest(changes, suspects, shows), frozenset()


def _is_chart_at_fault(finding: Finding, change: ValueChange) -> bool:
    """Return whether a finding is the chart's mistake although `change` is needed to cause it.

    If `change` sets another name or port, the chart is at fault only if a reference keeps the old
    one. A reference that follows the change points to a target that the user must supply.
    """
    if change.kind is not Kind.RENAME:
        return True
    if finding.rule not in _REFERENCE_RULES or finding.manifest is None:
        return False
    return str(change.value) not in text_at(finding.manifest, finding.path)


def _is_in_subchart(chart: Chart, places: Sequence[Place]) -> bool:
    """Return whether all places are in subcharts.

    A crash in a subchart's helper also has a place in the calling template. If that template is the
    chart's own, the call may be the mistake.
    """
    subcharts = chart.path / "charts"
    return bool(places) and all(place.file.is_relative_to(subcharts) for place in places)


def _keys(finding: Finding) -> set[_Key]:
    """Return the keys of a finding. Two findings that share a key are the same problem.

    One key has the template's line, and one has the exact field. Under other values, the same
    problem may move to another line or to another list item. A note never shares a key with a
    warning or an error, so it can't hide one.
    """
    rule = f"{finding.rule} note" if finding.severity is Severity.NOTE else finding.rule
    is_duplicate = finding.rule == "yaml-key-is-unique" and finding.path
    if is_duplicate and (sample := MARKER.search(str(finding.path[-1]))):
        return {(rule, sample[0], "")}  # One helper may repeat it in many objects.
    if not finding.template:
        return {(rule, finding.message, "")}

    by_line = rule, finding.place, re.sub(r"\[[^\]]*\]", "", finding.field)
    by_field = rule, Place(finding.place.file), finding.field
    return {by_line, by_field} if finding.field else {by_line}
