"""Errors reach Sentry once, whichever major version of its SDK the app has."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

import pytest

from chartproof.shell import run
from devcluster.host.cache import cache_dir, once
from tests.rabbitmq_workers import program

SDK_VERSIONS = [3, pytest.param(2, marks=pytest.mark.slow)]

FAIL = """
import logging
import monitored
from rabbitmq_workers.telemetry import logs

logging.getLogger(logs.NAME).disabled = False

for _ in range(2):
    try:
        {}["price"]
    except KeyError as error:
        logs.event("failed", logging.ERROR, error=error, queue="orders")
        logs.event("failed", logging.WARNING, queue="orders")

logs.event("lifespan_failed", logging.ERROR, detail="no database")
monitored.sentry_sdk.capture_message("the app's own")
"""


def install_version_2(folder: Path) -> None:
    pip = [sys.executable, "-m", "pip"]
    run([*pip, "install", "--no-deps", "--target", folder, "sentry-sdk==2.78.0"])


def environment_with_sdk(version: int) -> dict[str, str]:
    environment = program.environment()
    if version == 2:
        environment["PYTHONPATH"] += f":{once(cache_dir() / 'wheels/sentry-2', install_version_2)}"
    return environment


@pytest.mark.parametrize("version", SDK_VERSIONS)
def test_each_logged_error_is_one_sentry_event(version: int) -> None:
    environment = environment_with_sdk(version)
    output = subprocess.check_output([sys.executable, "-c", FAIL], env=environment, text=True)

    events = [json.loads(line) for line in output.splitlines()]
    subjects = [event.get("type") or event["message"] for event in events]
    assert subjects == ["KeyError", "KeyError", "lifespan_failed", "the app's own"]
    assert events[0]["tags"] == {"queue": "orders"}
    assert events[-1]["sdk"].startswith(f"{version}.")
