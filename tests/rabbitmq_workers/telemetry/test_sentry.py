"""Errors reach Sentry once, whichever major version of its SDK the app has."""

import json
import subprocess
import sys

import pytest

from tests.support.sentry import SDK_VERSIONS, environment_with_sdk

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


@pytest.mark.parametrize("version", SDK_VERSIONS)
def test_each_logged_error_is_one_sentry_event(version: int) -> None:
    environment = environment_with_sdk(version)
    output = subprocess.check_output([sys.executable, "-c", FAIL], env=environment, text=True)

    events = [json.loads(line) for line in output.splitlines()]
    subjects = [event.get("type") or event["message"] for event in events]
    assert subjects == ["KeyError", "KeyError", "lifespan_failed", "the app's own"]
    assert events[0]["tags"] == {"queue": "orders"}
    assert events[-1]["sdk"].startswith(f"{version}.")
