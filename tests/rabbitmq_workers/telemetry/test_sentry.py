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
LEAK = """
import json, logging, os
import sentry_sdk
from rabbitmq_workers.telemetry import logs

class Transport(sentry_sdk.Transport):
    def capture_envelope(self, envelope):
        print(json.dumps(envelope.get_event()))

class Database:
    def __repr__(self):
        return os.environ["DATABASE"]

def connect(url, settings):
    raise ConnectionError(f"no answer from {url}")

sentry_sdk.init("http://key@127.0.0.1:1/1", transport=Transport, auto_enabling_integrations=False,
                attach_stacktrace=True)
logging.getLogger(logs.NAME).addHandler(logging.NullHandler())

shared = {"url": os.environ["DATABASE"], "database": Database(), "port": 5432}
shared["itself"] = shared
sentry_sdk.set_context("shop", shared)
sentry_sdk.add_breadcrumb(message=f"connecting to {shared['url']}")
try:
    connect(shared["url"], {"smtp": {"smtp_password": os.environ["WORD"], "host": "mail"}})
except ConnectionError as error:
    logs.event("failed", logging.ERROR, error=error, queue="orders")
assert shared["url"] == os.environ["DATABASE"]

def give_up(body):
    logs.event("given_up", logging.ERROR, queue="orders")

give_up(json.dumps({"password": os.environ["WORD"]}).encode())
"""


@pytest.mark.parametrize("version", SDK_VERSIONS)
def test_event_has_no_password_but_everything_else(version: int) -> None:
    secrets = {"DATABASE": "postgresql://shop:hunter2@db/shop", "WORD": "hunter2"}
    environment = environment_with_sdk(version) | secrets
    output = subprocess.check_output([sys.executable, "-c", LEAK], env=environment, text=True)

    assert "hunter2" not in output
    event, given_up = map(json.loads, output.splitlines())
    assert (given_up["message"], given_up["tags"]) == ("given_up", {"queue": "orders"})
    [error] = event["exception"]["values"]
    assert error["value"] == "no answer from postgresql://shop:***@db/shop"
    assert error["stacktrace"]["frames"][-1]["vars"]["settings"]["smtp"]["host"] == "'mail'"
    assert (event["tags"], event["contexts"]["shop"]["port"]) == ({"queue": "orders"}, 5432)


@pytest.mark.parametrize("version", SDK_VERSIONS)
def test_each_logged_error_is_one_sentry_event(version: int) -> None:
    environment = environment_with_sdk(version)
    output = subprocess.check_output([sys.executable, "-c", FAIL], env=environment, text=True)

    events = [json.loads(line) for line in output.splitlines()]
    subjects = [event.get("type") or event["message"] for event in events]
    assert subjects == ["KeyError", "KeyError", "lifespan_failed", "the app's own"]
    assert events[0]["tags"] == {"queue": "orders"}
    assert events[-1]["sdk"].startswith(f"{version}.")
