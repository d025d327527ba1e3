"""`helm upgrade --reuse-values` replaces the new chart's defaults with the old release's values."""

from collections.abc import Mapping
from pathlib import Path

from chartproof.diff import compare_charts
from tests.support.inline import CHART_YAML, write_chart

UNGUARDED = "{{ if .Values.stats.enabled }}{{ end }}"
STATS = "stats: {enabled: false}"
WITH_ALIAS = CHART_YAML + "dependencies: [{name: db, version: 1.0.0, alias: store}]\n"


def failures(folder: Path, old: Mapping[str, str], new: Mapping[str, str]) -> list[tuple[str, ...]]:
    """Return the case names of each `--reuse-values` failure. `new` overrides files of `old`."""
    before, after = write_chart(folder / "old", old), write_chart(folder / "new", {**old, **new})
    verdict = compare_charts(before, after)
    assert not verdict.is_refused
    return [change.cases for change in verdict.changes if change.rule == "reuse-values-fails"]


def test_unguarded_new_value_fails_only_in_cases_that_lack_it(tmp_path: Path) -> None:
    old = {"ci/stats-values.yaml": STATS}
    new = {"values.yaml": STATS, "templates/a.yaml": UNGUARDED}
    assert failures(tmp_path, old, new) == [("defaults",)]


def test_guarded_new_value_passes(tmp_path: Path) -> None:
    new = {"values.yaml": STATS, "templates/a.yaml": "{{ if (.Values.stats).enabled }}{{ end }}"}
    assert failures(tmp_path, {}, new) == []


def test_value_with_an_old_default_passes(tmp_path: Path) -> None:
    new = {"values.yaml": f"{STATS}\nport: 1", "templates/a.yaml": UNGUARDED}
    assert failures(tmp_path, {"values.yaml": STATS}, new) == []


def test_aliased_subchart_keeps_its_own_new_defaults(tmp_path: Path) -> None:
    old = {
        "Chart.yaml": WITH_ALIAS,
        "values.schema.json": '{"properties": {"db": false}}',
        "charts/db/Chart.yaml": "{apiVersion: v2, name: db, version: 1.0.0}",
        "charts/db/values.yaml": "port: 1",
    }
    new = {"charts/db/values.yaml": STATS, "charts/db/templates/a.yaml": UNGUARDED}
    assert failures(tmp_path, old, new) == []
