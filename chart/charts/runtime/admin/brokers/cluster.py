"""The brokers of a cluster, as one of them sees them."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from admin.common.management import Management

Series = tuple[int, int]
ALARMS = {"mem_alarm": "memory", "disk_free_alarm": "disk"}
COLUMNS = ",".join(["name,running,uptime,applications.name,applications.version", *ALARMS])


@dataclass(frozen=True)
class Version:
    """A RabbitMQ version. If `patch` is None, it stands for any release of the series."""

    series: Series
    patch: int | None = None

    @classmethod
    def parse(cls, text: str) -> Version:
        """Parse the start of a version or image tag, like 4.3.6-management. Raises ValueError."""
        match = re.match(r"v?(\d+)\.(\d+)(?:\.(\d+))?(?![\d.])", text)
        if not match:
            raise ValueError(f"{text!r} does not begin with a version; expected one such as 4.3.6")

        major, minor, patch = match.groups()
        return cls((int(major), int(minor)), int(patch) if patch else None)

    def __str__(self) -> str:
        """Format it like 4.3.6."""
        patch = "" if self.patch is None else f".{self.patch}"
        return f"{self.series[0]}.{self.series[1]}{patch}"


@dataclass(frozen=True)
class Node:
    """A member of the cluster. For a few seconds after it starts, only its name is known."""

    name: str
    running: bool = True
    version: Version | None = None
    uptime: float = 0.0
    """Seconds."""
    alarms: tuple[str, ...] = ()
    applications: frozenset[str] = frozenset()
    """The Erlang applications that run, plugins among them."""


def read_nodes(api: Management) -> list[Node]:
    """Fetch the members, running or not."""
    return [_parse_node(fields) for fields in api.get(f"nodes?columns={COLUMNS}")]


def _parse_node(fields: Mapping[str, Any]) -> Node:
    if not fields.get("running"):
        return Node(fields["name"], running=False)

    versions = {app["name"]: app["version"] for app in fields.get("applications", [])}
    version = Version.parse(versions["rabbit"]) if "rabbit" in versions else None
    return Node(
        fields["name"],
        version=version,
        uptime=fields.get("uptime", 0) / 1000,
        alarms=tuple(alarm for key, alarm in ALARMS.items() if fields.get(key)),
        applications=frozenset(versions),
    )
