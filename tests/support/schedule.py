"""Groups and orders tests for pytest-xdist."""

from pathlib import Path

import pytest

TESTS = Path(__file__).parents[1]
GROUPS = {
    # These tests stop, block or disconnect their broker, so they get a separate one.
    "rabbitmq_workers/faults": "faults",
    "rabbitmq_workers/test_steady_load.py": "faults",
    "cluster/production": "production",  # These tests share a release.
}
"""The xdist group of each folder or file. All tests of a group run in one process."""
BROKERS = ("broker", "topology_broker", "reconciled_broker")
"""Session fixtures that start a broker. Tests are grouped by fixture, so each starts once."""
CONSUME = TESTS / "rabbitmq_workers/consume"
"""These tests get their own group and broker, or they would double the `broker` group's time."""
LONGEST = (
    "broker",
    "consume_broker",
    "faults",
    "production",
    "test_up",
    "test_scaling",
    "test_pages",
    "test_upgrade",
    "test_reconciler",
    "test_tutorial",
    "test_own_images",
    "test_mistakes",
    "reconciled_broker",
    "test_autoscaling",
    "test_hung_handlers",
    "test_everything",
    "test_node",
    "test_gitops",
    "test_rollback",
    "test_cert_manager",
    "test_published",
    "test_leaders",
    "test_ready_ci",
    "test_processes",
    "topology_broker",
)
"""The groups that take minutes, mostly waiting.

A parallel run starts them first, in this order, while other processes run the quick tests.
"""


def group(item: pytest.Item) -> str:
    """Return a test's xdist group: by its folder, else by its broker fixture, else by its file."""
    for folder, name in GROUPS.items():
        if item.path.is_relative_to(TESTS / folder):
            return name
    for name in BROKERS:
        is_overridden = hasattr(getattr(item, "module", None), name)
        if name in getattr(item, "fixturenames", ()) and not is_overridden:
            return f"consume_{name}" if item.path.is_relative_to(CONSUME) else name
    return item.path.stem


def sort_key(item: pytest.Item) -> tuple[int, bool, bool]:
    """Return a test's sort key.

    A parallel run starts with the LONGEST groups. After those, quick tests come before slow ones,
    and tests without a shared broker come before tests with one.
    """
    marker = item.get_closest_marker("xdist_group")
    # The chart's snapshot tests have no group, because they are collected outside tests/.
    name = marker.args[0] if marker else ""
    starts_early = name in LONGEST and hasattr(item.config, "workerinput")
    rank = LONGEST.index(name) if starts_early else len(LONGEST)
    return rank, item.get_closest_marker("slow") is not None, name.endswith(BROKERS)
