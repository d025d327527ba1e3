"""Renamed values are detected, without false matches."""

from typing import Any

import pytest

from chartproof.chart.values import paths
from chartproof.diff.values import guess_new_name


@pytest.mark.parametrize(
    ("gone", "default", "added", "found"),
    [
        ("port", 80, {"service": {"port": 80, "type": "ClusterIP"}}, "service.port"),
        ("web.replicas", 3, {"web.replicaCount": 3, "db.replicas": 5}, "web.replicaCount"),
        ("persistance", {"size": "8Gi"}, {"persistence": {"size": "8Gi"}}, "persistence"),
        ("logLevel", "info", {"log": {"level": "info"}}, "log.level"),
        ("metrics.enabled", False, {"monitoring": {"enabled": False}}, None),
        ("identities.bootstrap.enabled", True, {"exchange": {"hook": {"enabled": True}}}, None),
        ("color", "red", {"size": 3, "shape": "round"}, None),
        ("image", "nginx", {"image": {"name": "nginx"}}, "image.name"),
        ("color", "red", {}, None),
    ],
)
def test_removed_value_matches_the_most_similar_added_one_or_none(
    gone: str, default: Any, added: dict[str, Any], found: str | None
) -> None:
    candidates = [
        (tuple(".".join(map(str, path)).split(".")), value) for path, value in paths(added)
    ]
    guess = guess_new_name((tuple(gone.split(".")), default), candidates)
    assert (guess and ".".join(map(str, guess))) == found
