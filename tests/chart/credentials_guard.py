"""The hook that refuses generated credentials, run without Kubernetes."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Collection
from typing import Any, NamedTuple

import yaml

from chartproof import Release

ALL_GENERATED = {
    "broker": {"auth": {"password": "pinned"}, "tls": {"enabled": True, "verifyClients": True}},
    "consumer": {"autoscaling": {"type": "keda"}},
    "users": {"app": {"tags": []}, "pinned": {"password": "pinned"}},
}


class Advice(NamedTuple):
    """What the hook prints."""

    commands: str
    values: dict[str, Any]


def parse_advice(log: str) -> Advice:
    """Read the hook's log."""
    _, commands, _, values, _ = log.split("\n\n")
    return Advice(commands, yaml.safe_load(values))


def run_guard(release: Release, live: Collection[str] = ()) -> Advice:
    """Run the hook's program. `live` has the keys that exist, as SECRET/KEY."""
    pod = release.get("Job", "credentials-guard").body["spec"]["template"]["spec"]
    (container,) = pod["containers"]
    environment = {
        variable["name"]: "live"
        for variable in container["env"]
        if "{name}/{key}".format(**variable["valueFrom"]["secretKeyRef"]) in live
    }

    command = [sys.executable, *container["command"][1:]]
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (1, "")
    return parse_advice(done.stdout)
