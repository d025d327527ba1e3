"""Reports an upgrade that doesn't render, with the new defaults or with `--reuse-values`."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import lru_cache
from typing import Any

from chartproof.chart.chart import Chart, with_files
from chartproof.chart.rendering.manifest import ManifestError
from chartproof.chart.rendering.release import Release
from chartproof.chart.rendering.render import TemplateError, ValuesError
from chartproof.chart.values import merge
from chartproof.diff.aliases import aliased_values
from chartproof.diff.cases.upgrade import Upgrade, render_upgrade
from chartproof.diff.change import CHART_YAML, VALUES, Change, Level
from chartproof.diff.checks.invalid import new_violations
from chartproof.errors import ChartproofError

REUSE_VALUES = "reuse-values-fails"
OBJECTS_ADVICE = (
    "If the chart looks for a Secret that you create, list that Secret under `environments.objects`"
    " in chartproof.yaml, with all its keys and made-up values"
)


def render_failure(
    error: ChartproofError,
    installed: Release,
    new: Chart,
    values: Mapping[str, Any],
    *,
    as_install: bool,
) -> Change:
    """Turn the error of an upgrade to the `new` chart and `values` into a change.

    The change is routine if an upgrade to the old chart fails with the same error.
    """
    chart, what = "the new chart", "values that the old one accepts"
    if values != installed.values:
        chart, what = "the chart", "the new values"

    if isinstance(error, ValuesError):
        rule, subject = "values-refused", VALUES
        summary = f"{chart} rejects {what}"
    elif isinstance(error, TemplateError | ManifestError):
        rule, subject = "render-fails", VALUES
        summary = f"{chart} fails with {what}"
    else:
        rule, subject = "upgrade-refused", CHART_YAML
        summary = "Helm rejects the new chart"

    first, *notes = format_error(error, new).splitlines()
    message = f"{summary}: {first}"
    change = Change(rule, Level.MAJOR, subject, message, notes=tuple(notes), is_refused=True)

    routine = _upgrade_problem(installed, installed.chart, installed.values, as_install=as_install)
    if _problem(error, new) == routine:
        return replace(change, message=f"the upgrade is rejected: {first}").as_routine()
    return change


def may_miss_secret(
    error: ChartproofError, installed: Release, new: Chart, values: Mapping[str, Any]
) -> bool:
    """Return whether an upgrade's error mentions a Secret or password, and an install renders."""
    if not re.search("secret|password", error.problem, re.IGNORECASE):
        return False
    return _upgrade_problem(installed, new, values, as_install=True) is None


def find_reuse_values_failure(upgrade: Upgrade) -> Iterator[Change]:
    """Yield the error of `helm upgrade --reuse-values`, unless the old chart has it too.

    Helm replaces the new chart's defaults with the old release's coalesced values (`reuseValues`
    in pkg/action/upgrade.go). The new subcharts' defaults still fill in what those values lack.
    """
    installed, new = upgrade.old, upgrade.new.chart
    is_edited = upgrade.new.values != installed.values  # Nobody reuses the values then.
    if is_edited or new.values == installed.chart.values:
        return

    # Merging the user's values again restores their nulls, and the integer types from --set.
    values = merge(aliased_values(installed.chart, installed.values), installed.values)
    error = _reuse_error(upgrade, values)
    if error is None:
        return
    old_problem = _upgrade_problem(installed, _without_defaults(installed.chart), values)
    if _problem(error, new) == old_problem:
        return

    first, *notes = format_error(error, new).splitlines()
    message = f"helm upgrade --reuse-values fails, because it ignores the new defaults: {first}"
    notes.append("upgrade with --reset-then-reuse-values, or make the chart accept the old values")
    yield Change(REUSE_VALUES, Level.MINOR, VALUES, message, notes=tuple(notes))


def format_error(error: ChartproofError, chart: Chart) -> str:
    """Format an error without the chart's folder, so that it reads the same for both charts."""
    folder = re.escape(f"{chart.path}/")
    return re.sub(rf"(?<![\w./-]){folder}", "", str(error))


def _reuse_error(upgrade: Upgrade, values: Mapping[str, Any]) -> ChartproofError | None:
    """Return why Helm or the API server refuses the new chart without its defaults, or None."""
    chart = _without_defaults(upgrade.new.chart)
    try:
        reused = render_upgrade(upgrade.old, chart, values)
    except ChartproofError as error:
        return error

    known = set(new_violations(upgrade.baseline, upgrade.new))
    for subject, field, problem in new_violations(upgrade.baseline, reused):
        if (subject, field, problem) not in known:
            return ChartproofError(f"Kubernetes rejects {subject} {field}: {problem}")
    return None


def _upgrade_problem(
    installed: Release, chart: Chart, values: Mapping[str, Any], *, as_install: bool = False
) -> str | None:
    try:
        render_upgrade(installed, chart, values, as_install=as_install)
    except ChartproofError as error:
        return _problem(error, chart)
    return None


def _problem(error: ChartproofError, chart: Chart) -> str:
    """Return an error's text without its location and source line, which unrelated edits change."""
    return format_error(ChartproofError(error.problem), chart)


@lru_cache(maxsize=4)
def _without_defaults(chart: Chart) -> Chart:
    return with_files(chart, {f"{chart.name}/values.yaml": b""})
