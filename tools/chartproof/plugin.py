"""The pytest plugin's hooks and fixtures.

Every pytest run in the environment loads this module, so slow imports are deferred until a chart is
configured. Helm loads on the first render.
"""

from collections.abc import Callable
from functools import partial
from itertools import chain
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from chartproof.terminal import sanitize
from chartproof.testing.snapshots import settings

if TYPE_CHECKING:
    from chartproof.chart.chart import Chart
    from chartproof.chart.rendering.release import Release


def pytest_addoption(parser: pytest.Parser) -> None:
    """Register the options."""
    parser.addoption("--chartproof-update", action="store_true", help="update charts' snapshots")
    parser.addini(settings.CHARTS, "folders of the charts under test", type="paths", default=[])


def pytest_configure(config: pytest.Config) -> None:
    """Check that the charts exist, and add their cases to a run of the whole project."""
    paths = [path for chart in settings.charts(config) for path in settings.case_paths(chart)]
    is_in_root = config.invocation_params.dir == config.rootpath
    if config.args_source is config.ArgsSource.ARGS or not is_in_root:
        return

    testpaths = [Path(path).absolute() for path in config.args]
    for path in paths:
        if not any(path.is_relative_to(searched) for searched in testpaths):
            config.args.append(str(path))


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Skip the snapshot folders, which can contain thousands of files.

    Enter a folder such as .helm if it has a chart under test, although pytest skips that name.
    """
    charts = settings.charts(config)
    if not (charts and collection_path.is_dir()):
        return None

    has_chart = any(chart.is_relative_to(collection_path) for chart in charts)
    if has_chart and any(map(collection_path.match, config.getini("norecursedirs"))):
        ignored = (Path(path).absolute() for path in config.getoption("ignore") or ())
        return collection_path in ignored

    from chartproof.testing.snapshots.collect import is_snapshot_folder

    return is_snapshot_folder(collection_path, config) or None


def pytest_collect_directory(path: Path, parent: pytest.Collector) -> pytest.Directory | None:
    """Collect the cases in a configured chart's ci/ folder."""
    if path.name != settings.CASES or path.parent not in settings.charts(parent.config):
        return None
    from chartproof.testing.snapshots.collect import CasesFolder

    return CasesFolder.from_parent(parent, path=path)


@pytest.hookimpl(trylast=True)
def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> pytest.File | None:
    """Collect a configured chart's cases outside ci/."""
    chart = file_path.parent
    if file_path.name not in settings.CASE_FILES or chart not in settings.charts(parent.config):
        return None
    from chartproof.testing.snapshots.collect import CaseFile

    return CaseFile.from_parent(parent, path=file_path, folder=chart)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """Report the charts' matching and unused snapshots."""
    if not settings.charts(terminalreporter.config):
        return
    from chartproof.testing.snapshots.items import recorded_results
    from chartproof.testing.snapshots.report import summary

    reports = map(terminalreporter.getreports, ("passed", "failed", "skipped"))
    results = recorded_results(chain.from_iterable(reports))
    if not results:
        return

    for line in summary(results):
        terminalreporter.line(sanitize(line))


@pytest.fixture(scope="session")
def chart(pytestconfig: pytest.Config) -> Chart:
    """The chart configured in `chartproof_charts`."""
    from chartproof.chart.chart import Chart

    charts = settings.charts(pytestconfig)
    if len(charts) != 1:
        pytest.fail(
            f"the fixture `chart` needs one chart in {settings.CHARTS}, it names {len(charts)}:"
            " define the fixture `chart` in your conftest.py",
            pytrace=False,
        )
    return Chart.load(charts[0])


@pytest.fixture
def render(chart: Chart) -> Callable[..., Release]:
    """A function that renders the chart: `render(values=None, options=None)`.

    In a values folder, `values` override the folder's values.yaml.
    """
    from chartproof.chart.chart import Chart
    from chartproof.chart.config.file import base_case
    from chartproof.chart.rendering.render import render
    from chartproof.chart.values import merge

    if not isinstance(chart, Chart):
        found = type(chart).__name__
        pytest.fail(
            f"the fixture `chart` must return a chartproof.Chart, found {found}",
            pytrace=False,
        )
    if not chart.download:
        return partial(render, chart)

    common = base_case(chart.path).values
    return lambda values=None, options=None: render(chart, merge(common, values or {}), options)


@pytest.fixture
def release(render: Callable[..., Release]) -> Release:
    """The chart, rendered with its default values."""
    return render()
