"""Groups and orders tests for pytest-xdist."""

from __future__ import annotations

from pathlib import Path

import pytest

TESTS = Path(__file__).parents[1]
GROUPS = {
    # They stop, block or disconnect their broker, so they share a second one.
    "rabbitmq_workers/faults": "faults",
    "rabbitmq_workers/test_steady_load.py": "faults",
    "cluster/production": "production",  # They share a release.
}
"""Folders and files that run in one process."""
BROKERS = ("broker", "topology_broker", "reconciled_broker")
"""Session fixtures whose users run in one process, so that each starts once."""
CONSUME = TESTS / "rabbitmq_workers/consume"
"""Its tests take half of the shared broker's time, mostly by waiting, so they get a second one."""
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
    "test_migrating",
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
"""Groups that wait for minutes. They start first, while other processes run the quick tests."""


def group(item: pytest.Item) -> str:
    """Name a test's group: by its folder, by the broker that it shares, or else by its file."""
    for folder, name in GROUPS.items():
        if item.path.is_relative_to(TESTS / folder):
            return name
    for name in BROKERS:
        is_overridden = hasattr(getattr(item, "module", None), name)
        if name in getattr(item, "fixturenames", ()) and not is_overridden:
            return f"consume_{name}" if item.path.is_relative_to(CONSUME) else name
    return item.path.stem


def sort_key(item: pytest.Item) -> tuple[int, bool, bool]:
    """Return a test's sort key: quick ones first, after the longest groups of a parallel run."""
    marker = item.get_closest_marker("xdist_group")
    name = marker.args[0] if marker else ""  # The chart's cases are outside of tests/.
    starts_early = name in LONGEST and hasattr(item.config, "workerinput")
    rank = LONGEST.index(name) if starts_early else len(LONGEST)
    return rank, item.get_closest_marker("slow") is not None, name.endswith(BROKERS)
