"""How connection errors are classified."""

import re

import pytest
from pika import exceptions
from pika.adapters.utils import connection_workflow as workflow

from rabbitmq_workers.amqp.failures import ConnectionFailure, Reconnect, classify

LOGIN = repr(exceptions.ConnectionClosedByBroker(403, "ACCESS_REFUSED - Login was refused"))
VHOST = repr(exceptions.ConnectionClosedByBroker(530, "NOT_ALLOWED - vhost shop not found"))
SHUT_DOWN = repr(exceptions.ConnectionClosedByBroker(320, "CONNECTION_FORCED - shutdown"))
WEB_SERVER = exceptions.FrameTooLargeError(1345270062, 8184)
"""The error when pika parses "HTTP/1.1" as a frame header: a frame of over a gibibyte."""
LOST = repr(exceptions.StreamLostError("Stream connection lost: reset by peer"))
"""The text of a lost connection, which pika can wrap as a "probable" login refusal."""


@pytest.mark.parametrize(
    ("error", "failure"),
    [
        (
            exceptions.ChannelClosedByBroker(403, "ACCESS_REFUSED - no write permission"),
            ConnectionFailure(
                "refused", "ACCESS_REFUSED - no write permission", Reconnect.FOR_A_WHILE
            ),
        ),
        (
            exceptions.ChannelClosedByBroker(404, "NOT_FOUND - no queue"),
            ConnectionFailure("no_queue", "NOT_FOUND - no queue"),
        ),
        (
            exceptions.ChannelClosedByBroker(406, "PRECONDITION_FAILED - unknown delivery tag"),
            ConnectionFailure(
                "precondition", "PRECONDITION_FAILED - unknown delivery tag", Reconnect.NEVER
            ),
        ),
        (
            exceptions.ChannelClosedByBroker(406, "PRECONDITION_FAILED - delivery timed out"),
            ConnectionFailure("ack_timeout", "PRECONDITION_FAILED - delivery timed out"),
        ),
        (
            exceptions.ChannelClosedByBroker(541, "INTERNAL_ERROR"),
            ConnectionFailure("channel_closed", "INTERNAL_ERROR"),
        ),
        (
            exceptions.ConnectionClosedByBroker(320, "CONNECTION_FORCED - shutdown"),
            ConnectionFailure("closed_by_broker", "CONNECTION_FORCED - shutdown"),
        ),
        (
            exceptions.StreamLostError("reset by peer"),
            ConnectionFailure("connection_lost", "reset by peer"),
        ),
        (exceptions.AMQPHeartbeatTimeout("too late"), ConnectionFailure("heartbeat", "too late")),
        (WEB_SERVER, ConnectionFailure("protocol", repr(WEB_SERVER))),
        (
            exceptions.ProbableAuthenticationError(LOGIN),
            ConnectionFailure("refused", "refused the credentials", Reconnect.FOR_A_WHILE),
        ),
        (
            exceptions.ProbableAccessDeniedError(VHOST),
            ConnectionFailure(
                "refused", ": NOT_ALLOWED - vhost shop not found. ", Reconnect.FOR_A_WHILE
            ),
        ),
        (
            exceptions.ProbableAuthenticationError(LOST),
            ConnectionFailure("connection_lost", LOST, Reconnect.ALWAYS),
        ),
        (
            exceptions.ProbableAccessDeniedError(SHUT_DOWN),
            ConnectionFailure("connection_lost", SHUT_DOWN, Reconnect.ALWAYS),
        ),
        (ConnectionError(), ConnectionFailure("unreachable", "ConnectionError")),
    ],
)
def test_error_is_classified_by_reason_and_retryability_and_names_the_broker(
    error: Exception, failure: ConnectionFailure
) -> None:
    found = classify(error, "rabbit:5672/")

    assert (found.reason, found.reconnect) == (failure.reason, failure.reconnect)
    assert failure.text in found.text
    assert re.fullmatch(r"[A-Z].* at rabbit:5672[ :].*\.", found.text)


def test_pika_wrapper_exceptions_are_unwrapped() -> None:
    inner = workflow.AMQPConnectorSocketConnectError(ConnectionRefusedError("no one listens"))
    wrapped = exceptions.AMQPConnectionError(workflow.AMQPConnectionWorkflowFailed([inner]))

    failure = classify(wrapped, "rabbit:5672/shop")

    assert failure.reason == "unreachable"
    assert failure.text.startswith("Can't reach the broker at rabbit:5672/shop: no one listens. ")


def test_unanswered_attempt_names_the_network_and_not_pikas_address_record() -> None:
    error = TimeoutError("TCP connection attempt timed out: 'mq'/(<AddressFamily.AF_INET: 2>, 6)")

    assert classify(error, "mq:5672/").text.startswith(
        "Can't reach the broker at mq:5672: no answer, as from a lost node or a firewall. Check"
    )
