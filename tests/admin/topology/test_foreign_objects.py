"""The reconciler keeps working whatever objects other clients create."""

import shlex
from datetime import UTC, datetime
from decimal import Decimal
from typing import Any

import pytest

from admin.brokers.cluster import Version
from admin.common.findings import LEFTOVER, WAITING
from tests.support.deployment import OPERATOR, Deployment

pytestmark = pytest.mark.needs("broker")

LEFTOVER_QUEUE = "a-queue-with-a-name-of-more-than-forty-characters"
BEFORE = {
    "users": {"app": {"password": "one", "permissions": {"/": {"read": ".*"}}}},
    "queues": {LEFTOVER_QUEUE: {"maxLength": 5}},
}
NOT_UTF_8: Any = {b"\xff": 1}


def assert_upgrade_revokes_the_user(deployment: Deployment) -> None:
    assert {finding.code for finding in deployment.upgrade({})} == {LEFTOVER}
    assert not deployment.broker.accepts("app", "one")


def test_arguments_of_any_type_stop_no_pass(deployment: Deployment) -> None:
    deployment.upgrade(BEFORE)
    values = [["a"], {"a": [1]}, b"\xff", Decimal("1.5"), datetime.now(UTC), None, True]
    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        for number, value in enumerate(values):
            name = f"odd/%\x1b ü{number}"
            arguments: Any = {"alternate-exchange": value, "dead-letter-exchange": value}
            channel.queue_declare(name, durable=True, arguments=arguments)
            channel.queue_bind(name, "amq.topic", name, arguments)
            channel.exchange_declare(name, durable=True, arguments={"dead-letter-exchange": value})

    assert_upgrade_revokes_the_user(deployment)


@pytest.mark.parametrize("pattern", ["", r"\p{L}", "(?<n>a)", "[[:alpha:]]", "^(.*)*!"])
def test_pattern_that_python_cannot_read_or_finish_stops_no_pass(
    deployment: Deployment, pattern: str
) -> None:
    deployment.upgrade(BEFORE)
    policy = {"pattern": pattern, "priority": -1.5, "definition": {"max-length": 1000}}
    deployment.send("PUT", "policies", "/", "odd", **policy)
    assert_upgrade_revokes_the_user(deployment)


@pytest.mark.slow
def test_argument_name_that_is_not_utf_8_delays_no_revocation(deployment: Deployment) -> None:
    version = Version.parse(deployment.get("overview")["rabbitmq_version"])
    if (version.series, version.patch) < ((4, 3), 8):
        assert_broken_export_delays_no_revocation_and_names_its_cause(deployment)
        return

    deployment.upgrade(BEFORE)
    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        connection.channel().queue_declare("odd", durable=True, arguments=NOT_UTF_8)
    assert_upgrade_revokes_the_user(deployment)


def assert_broken_export_delays_no_revocation_and_names_its_cause(deployment: Deployment) -> None:
    deployment.upgrade(BEFORE)
    deployment.edit_policy("test", {"max-length": 100})
    values = {"broker": {"auth": {"workerPassword": "new"}}}

    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.queue_declare("odd", durable=True, arguments=NOT_UTF_8)
        try:
            (finding,) = deployment.attempt(values)
            command = shlex.split(finding.next_step.partition(" -- rabbitmqctl ")[2])
            listed = deployment.broker.ctl(*command)
        finally:
            channel.queue_delete("odd")

    assert (finding.code, finding.subject) == (WAITING, "topology")
    assert ('"odd"' in listed, '"test"' in listed) == (True, False)
    assert not deployment.broker.accepts("app", "one")
    assert deployment.broker.accepts("worker", "new")

    subjects = {finding.subject for finding in deployment.upgrade(values)}
    assert {f"queue {LEFTOVER_QUEUE}", "policy chart:test"} <= subjects
