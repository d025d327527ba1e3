"""Shared setup: skips tests whose requirements are missing, orders tests, and starts a broker."""

import gc
import os
import shutil
from collections import Counter, defaultdict
from collections.abc import Generator, Iterator
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from hypothesis import settings

from chartproof.errors import ChartproofError
from tests.support import needs, schedule
from tests.support.isolation import isolate
from tests.support.tools import GIT

if TYPE_CHECKING:
    from tests.support.broker import Broker

pytest_plugins = ["pytester"]
REPOSITORY = Path(__file__).parents[1]
MAIN_TESTS = REPOSITORY / "tests/main.txt"
# pytest-xdist sets these variables in its workers.
XDIST_VARIABLES = ("PYTEST_XDIST_WORKER", "PYTEST_XDIST_WORKER_COUNT", "PYTEST_XDIST_TESTRUNUID")
# tests/benchmarks has no tests, and pytest would import its workers/ folder as the top-level
# package `workers`.
collect_ignore = ["benchmarks"]

# Hypothesis's profile "ci" draws the same examples in every run, and has no time limits. So a test
# can't fail by chance, or because the machine is busy.
settings.load_profile("ci")
settings.register_profile("random", derandomize=False)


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
    """Skip a test whose requirements are missing. Under CHARTPROOF_REQUIRE=all, fail it."""
    for what in needs.requirements(item):
        if reason := needs.missing_reason(what):
            if needs.all_required():
                pytest.fail(f"{what} is required by {needs.REQUIRE}=all: {reason}", pytrace=False)
            pytest.skip(f"{what}: {reason}")


@pytest.hookimpl(trylast=True)
def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    """End the report with each reason for a skip, and the number of skipped tests by file."""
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
    """Mark a test as slow if a requirement is slow, and assign the test to an xdist group."""
    if needs.SLOW.intersection(needs.requirements(item)):
        item.add_marker("slow")
    if not item.get_closest_marker("xdist_group"):
        item.add_marker(pytest.mark.xdist_group(schedule.group(item)))


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Mark the main tests, so that CI can leave them out after `make test`, and order all tests.

    `--failed-first` then moves what failed last to the front.
    """
    listed = {REPOSITORY / path for path in MAIN_TESTS.read_text("utf-8").split()}
    for item in items:
        is_listed = not listed.isdisjoint([item.path, *item.path.parents])
        if is_listed and not item.get_closest_marker("slow"):
            item.add_marker("main")

    items.sort(key=schedule.sort_key)


@pytest.hookimpl(wrapper=True)
def pytest_collection() -> Generator[None, object, object]:
    """Speed up collection by pausing the garbage collector.

    Don't add `gc.freeze`: Hypothesis then takes a random generator for garbage.
    """
    gc.disable()
    try:
        return (yield)
    finally:
        gc.enable()


@pytest.fixture(scope="session", autouse=True)
def _hide_xdist_from_nested_runs() -> Iterator[None]:
    """Remove xdist's variables, so that a pytest that a test starts doesn't act as a worker."""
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
