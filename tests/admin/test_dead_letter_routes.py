"""`doctor` reports a dead-letter route that reaches no queue, before any message takes it."""

from contextlib import suppress

import pytest
from pika.exceptions import ChannelClosedByBroker, UnroutableError

from admin.commands.doctor import Report
from tests.support.deployment import OPERATOR, Deployment, Values
from tests.support.doctor import doctor
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

ROUTES = {
    "direct": ("failures", "orders.failed"),
    "direct-typo": ("failures", "orders.faild"),
    "direct-own-key": ("failures", ""),
    "topic": ("events", "orders.failed"),
    "topic-hash": ("events", "mail.eu.west.bounced"),
    "topic-empty-hash": ("events", "mail.bounced"),
    "topic-typo": ("events", "orders.faild"),
    "topic-too-long": ("events", "eu.orders.failed"),
    "topic-too-short": ("events", "mail"),
    "fanout": ("everyone", "any"),
    "fanout-unbound": ("nobody", "any"),
    "unbound-own-key": ("nobody", ""),
    "headers": ("by-header", "any"),
    "alternate": ("with-argument", "any"),
    "alternate-by-policy": ("with-policy", "any"),
    "forwarded": ("forwarding", "any"),
    "deleted-exchange": ("deleted", "any"),
}
EXCHANGE_TYPES = {
    "failures": "direct",
    "events": "topic",
    "everyone": "fanout",
    "nobody": "fanout",
    "by-header": "headers",
    "with-policy": "direct",
    "forwarding": "direct",
    "deleted": "direct",
}


def unroutable(deployment: Deployment) -> dict[str, str]:
    """Return the findings' messages by queue, once the statistics show the queues' policies."""

    def current_report() -> Report | None:
        report = doctor(deployment)
        return report if all(queue.ready is not None for queue in report.queues) else None

    findings = wait_until(current_report, every_s=0.5).findings
    found = [finding for finding in findings if finding.code == "unroutable"]
    return {finding.subject.removeprefix("queue "): finding.message for finding in found}


def is_routed(deployment: Deployment, exchange: str, key: str) -> bool:
    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        with suppress(UnroutableError, ChannelClosedByBroker):
            channel.basic_publish(exchange, key or "orders.failed", b"", mandatory=True)
            return True
    return False


def test_doctor_reports_the_routes_on_which_the_broker_returns_a_message(
    deployment: Deployment,
) -> None:
    exchanges: Values = {name: {"type": kind} for name, kind in EXCHANGE_TYPES.items()}
    exchanges["with-argument"] = {"type": "direct", "arguments": {"alternate-exchange": "everyone"}}
    queues: Values = {
        name: {"deadLetter": {"exchange": exchange} | ({"routingKey": key} if key else {})}
        for name, (exchange, key) in ROUTES.items()
    }
    keys = {"failures": ["orders.failed"], "events": ["*.failed", "mail.#.bounced"]}
    queues["failed"] = {"bindings": keys}
    queues["off"] = {"deadLetter": {"enabled": False}}
    deployment.upgrade({"exchanges": exchanges, "queues": queues})

    policy = {"definition": {"alternate-exchange": "everyone"}, "apply-to": "exchanges"}
    deployment.send("PUT", "policies", "/", "alternate", pattern="^with-policy$", **policy)
    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.queue_bind("failed", "everyone", "other")
        channel.queue_bind("failed", "by-header", "other")
        channel.exchange_bind("everyone", "forwarding", "any")
        channel.exchange_delete("deleted")
        channel.queue_declare("foreign", durable=True, arguments={"x-dead-letter-exchange": "no"})

    returned = {name for name, route in ROUTES.items() if not is_routed(deployment, *route)}
    assert len(returned) == 7
    wait_until(lambda: unroutable(deployment).keys() >= returned, every_s=0.5)
    found = unroutable(deployment)
    assert found.keys() == returned
    assert "the exchange failures with the routing key orders.faild" in found["direct-typo"]


def test_doctor_reports_a_dead_letter_queue_only_while_it_is_missing(
    deployment: Deployment,
) -> None:
    deployment.upgrade({"queues": {"orders": {"deadLetter": {"queue": "failed"}}, "failed": {}}})
    assert unroutable(deployment) == {}

    deployment.send("DELETE", "queues", "/", "failed")

    assert "the queue failed" in wait_until(lambda: unroutable(deployment), every_s=0.5)["orders"]
