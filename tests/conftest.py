"""Test requirements, test order and the shared broker."""

from __future__ import annotations

import gc
import os
import shutil
from collections import Counter, defaultdict
from collections.abc import Generator, Iterator
from typing import TYPE_CHECKING

import pytest
from hypothesis import settings

# Import early: Python 3.11 fails if leftover kr8s objects are garbage-collected and reported while
# pytest rewrites a module.
import chartproof.chart.helm.fake_api  # noqa: F401
from chartproof.errors import ChartproofError
from tests.support import needs, schedule
from tests.support.isolation import isolate
from tests.support.tools import GIT

if TYPE_CHECKING:
    from tests.support.broker import Broker

pytest_plugins = ["pytester"]
# pytest-xdist sets these variables in its workers.
XDIST_VARIABLES = ("PYTEST_XDIST_WORKER", "PYTEST_XDIST_WORKER_COUNT", "PYTEST_XDIST_TESTRUNUID")
# Contains no tests, and pytest would import its package as `workers`.
collect_ignore = ["benchmarks"]

# An example's duration depends on the machine's load, so deadlines would be flaky.
settings.register_profile("without deadline", deadline=None)
settings.load_profile("without deadline")


def pytest_configure() -> None:
    """Make the run independent of the caller's shell, and download git if it is missing."""
    isolate()
    if shutil.which("git"):
        return

    try:
        os.environ["PATH"] += f"{os.pathsep}{GIT.path().parent}"
    except ChartproofError as error:
        raise pytest.UsageError(str(error)) from error


def pytest_runtest_setup(item: pytest.Item) -> None:
    """Skip, or under CHARTPROOF_REQUIRE=all fail, a test whose needs are not met."""
    for what in needs.requirements(item):
        if reason := needs.missing_reason(what):
            if needs.all_required():
                pytest.fail(f"{what} is required by {needs.REQUIRE}=all: {reason}", pytrace=False)
            pytest.skip(f"{what}: {reason}")


@pytest.hookimpl(trylast=True)
def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """End with each reason for a skip, and the files whose tests it concerns."""
    skipped: defaultdict[str, Counter[str]] = defaultdict(Counter)
    for report in terminalreporter.stats.get("skipped", []):
        _file, _line, reason = report.longrepr
        skipped[reason.removeprefix("Skipped: ")][report.fspath] += 1

    terminalreporter.section("skipped" if skipped else "nothing was skipped")
    for reason, files in sorted(skipped.items()):
        terminalreporter.line(reason)
        for file, count in sorted(files.items()):
            terminalreporter.line(f"  {count} in {file}")


def pytest_itemcollected(item: pytest.Item) -> None:
    """Give a test its tier, and the group that it shares a process with."""
    if needs.SLOW.intersection(needs.requirements(item)):
        item.add_marker("slow")
    if not item.get_closest_marker("xdist_group"):
        item.add_marker(pytest.mark.xdist_group(schedule.group(item)))


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Order the tests; `--failed-first` then moves what failed last to the front."""
    items.sort(key=schedule.sort_key)


@pytest.hookimpl(wrapper=True)
def pytest_collection() -> Generator[None, object, object]:
    """Spare the garbage collector the modules and tests, which live as long as the run."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.freeze()
        gc.enable()


@pytest.fixture(scope="session", autouse=True)
def _hide_xdist_from_nested_runs() -> Iterator[None]:
    """Isolate nested pytest runs, so that they report normally."""
    with pytest.MonkeyPatch.context() as patch:
        for name in XDIST_VARIABLES:
            patch.delenv(name, raising=False)
        yield


@pytest.fixture(scope="session")
def broker() -> Iterator[Broker]:
    """Provide a real RabbitMQ on loopback, shared by the whole run."""
    from tests.support.broker import Broker

    with Broker() as running:
        yield running
