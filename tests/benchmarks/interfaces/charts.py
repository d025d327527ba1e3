"""The rows for chartproof's commands, and for `helm template` of our chart."""

import shutil
from collections.abc import Callable
from functools import partial
from pathlib import Path

from chartproof import yamlio
from tests.benchmarks import charts, peers
from tests.benchmarks.interfaces import shapes
from tests.benchmarks.interfaces.rows import OURS, Contestants, Row
from tests.benchmarks.interfaces.shapes import Shape
from tests.benchmarks.measure import Command, Cost, cost
from tests.support.files import write
from tests.support.tools import HELM4

Step = Callable[[Path], Cost]
"""Runs a command in a folder that has the charts old/ and new/."""

_SNAPSHOTS = "--snapshots=snapshots"


def rows() -> list[Row]:
    """Return the rows."""
    return [
        Row("`chartproof test` of `helm create`", 5, "cases", partial(_with_peer, "scaffold")),
        Row("`chartproof test` of our chart", 5, "cases", partial(_with_peer, "own")),
        Row("`chartproof test` of 200 templates", 5, "cases", partial(_with_peer, "large")),
        Row("`chartproof lint` of our chart", 5, "cases", _lint_own_chart),
        *_shape_rows(),
        Row("`chartproof lint` with a baseline", 100, "objects", _lint_with_baseline),
        Row("`chartproof publish`", 500, "versions in the index", _publish),
        Row("`helm template` of our chart", 10, "workers and queues", _template_own_chart),
    ]


def _shape_rows() -> list[Row]:
    render = "`chartproof render`", _step("render", "old")
    test = "`chartproof test`", _step("test", "old", _SNAPSHOTS)
    failing = "a failing `chartproof test`", _step("test", "new", _SNAPSHOTS, exit_code=1)
    update = "`chartproof test --update`", _update
    lint = "`chartproof lint`", _step("lint", "old")
    errors = "a failing `chartproof lint`", _step("lint", "old", exit_code=1)
    diff = "`chartproof diff`", _step("diff", "old", "new")
    coverage = "`chartproof coverage`", _step("coverage", "old")
    package = "`chartproof package`", _step("package", "old", "--allow-dirty")
    dependencies = "`chartproof dependencies`", _step("dependencies", "old")

    table = [
        (shapes.templates, 100, "templates", [render, lint, diff, coverage, package]),
        (shapes.objects, 200, "objects", [render, test, failing, update, lint, diff]),
        (shapes.linked_objects, 200, "linked objects", [lint]),
        (shapes.broken_objects, 100, "broken objects", [errors]),
        (shapes.renamed_objects, 50, "renamed objects", [diff]),
        (shapes.wrong_fields, 100, "misspelled fields", [errors]),
        (shapes.cases, 20, "cases", [failing, update, coverage]),
        (shapes.environments, 20, "environments", [lint, diff]),
        (shapes.subcharts, 10, "subcharts", [lint, dependencies]),
        (shapes.branches, 100, "switches", [lint, diff, coverage]),
        (shapes.urls, 200, "addresses", [lint]),
        (shapes.dashboard, 2000, "dashboard lines", [failing, diff]),
        (shapes.long_template, 1000, "template lines", [failing, diff]),
        (shapes.long_line, 90, "kB in one line", [failing, diff]),
        (shapes.large_values, 200, "kB of values", [test, failing, diff]),
        (shapes.large_values, 100, "kB of values", [lint]),  # A ConfigMap holds only 1 MiB.
        (shapes.unread_map, 2000, "unread entries of a map", [lint]),
        (shapes.unread_keys, 200, "unread top-level keys", [lint]),
        (shapes.unread_overrides, 100, "misspelled keys", [lint]),
        (shapes.renamed_values, 30, "renamed values", [diff]),
        (shapes.wide_schema, 500, "schema properties", [lint, diff]),
        (shapes.deep_schema, 4, "schema levels", [lint, diff]),
    ]
    return [
        Row(f"{command}, by {unit}", size, unit, partial(_with_shape, shape, step))
        for shape, size, unit, steps in table
        for command, step in steps
    ]


def _chartproof(folder: Path, *words: str, exit_code: int = 0, shows: str = "") -> Cost:
    command = Command([peers.CHARTPROOF, *words], folder, shows, peers.AS_INSTALLED, exit_code)
    return cost(command)


def _step(*words: str, exit_code: int = 0) -> Step:
    # A crash ends with exit code 1 too, so look for the summary.
    summary = {"test": "chartproof: ", "lint": " warning"}.get(words[0], "")
    return lambda folder: _chartproof(folder, *words, exit_code=exit_code, shows=summary)


def _update(folder: Path) -> Cost:
    shutil.rmtree(folder / "snapshots", ignore_errors=True)
    return _chartproof(folder, "test", "old", _SNAPSHOTS, "--update")


def _with_shape(shape: Shape, step: Step, folder: Path, size: int) -> Contestants:
    shapes.write_editions(shape, size, folder)
    _update(folder)
    return {OURS: partial(step, folder)}


def _with_peer(kind: str, folder: Path, cases: int) -> Contestants:
    """Approve the snapshots of a chart's cases, for chartproof and for helm-unittest."""
    project = folder / kind
    charts.make_project(project, kind, cases)
    cost(peers.check(project, "--update"))
    peers.write_suites(project)
    cost(peers.run_suites(project, "--update-snapshot"))
    return {
        OURS: partial(cost, peers.check(project)),
        "helm-unittest": partial(cost, peers.run_suites(project)),
    }


def _lint_own_chart(folder: Path, cases: int) -> Contestants:
    charts.make_project(folder / "own", "own", cases)
    return {OURS: partial(_step("lint", "chart"), folder / "own")}


def _lint_with_baseline(folder: Path, objects: int) -> Contestants:
    shapes.write_editions(shapes.broken_objects, objects, folder)
    _chartproof(folder, "lint", "old", "--update-baseline")
    return {OURS: partial(_step("lint", "old"), folder)}


def _publish(folder: Path, versions: int) -> Contestants:
    """Add one version to a repository."""
    shapes.write_editions(shapes.objects, 5, folder)
    _chartproof(folder, "package", "old", "--allow-dirty")
    entries = [
        {"name": "shop", "version": f"0.{it}.0", "urls": [f"shop-0.{it}.0.tgz"], "digest": "a" * 64}
        for it in range(versions)
    ]
    index = yamlio.dump({"apiVersion": "v1", "entries": {"shop": entries}})

    def publish() -> Cost:
        write(folder, {"repository/index.yaml": index})
        words = "publish", "shop-1.0.0.tgz", "--to=repository", "--apply"
        return _chartproof(folder, *words, shows="published shop")

    return {OURS: publish}


def _template_own_chart(folder: Path, count: int) -> Contestants:
    """Render a release in which each worker has a queue with a binding."""
    names = [f"team{number}" for number in range(count)]
    values = {
        "queues": {name: {"bindings": {"shop": [f"{name}.*"]}} for name in names},
        "exchanges": {"shop": {"type": "topic"}},
        "workers": {name: {"role": "consumer", "queues": [name]} for name in names},
    }
    write(folder, {"values.yaml": yamlio.dump(values)})

    words: list[str | Path] = [HELM4.path(), "template", charts.OWN_CHART, "--values=values.yaml"]
    return {OURS: partial(cost, Command(words, folder, names[-1]))}
