"""Why a connection ended, and whether to connect again."""

from __future__ import annotations

import re
import ssl
from dataclasses import dataclass, replace
from enum import Enum, auto

from pika import exceptions
from pika.adapters.utils import connection_workflow as workflow

from rabbitmq_workers.address import Address


class Reconnect(Enum):
    """Whether to connect again."""

    ALWAYS = auto()
    FOR_A_WHILE = auto()
    """For refusals that may pass: a starting broker may lack its users, or a password rotates."""
    NEVER = auto()


@dataclass(frozen=True)
class ConnectionFailure:
    """The error that ended a session."""

    reason: str
    """A fixed word, safe as a metric label."""
    text: str
    reconnect: Reconnect = Reconnect.ALWAYS


MISCONFIGURED = "misconfigured"
"""The `reason` of a failure to reload the settings before connecting."""

# Reply codes of AMQP 0-9-1 and RabbitMQ's extensions to it.
CHANNEL_REASONS = {
    403: ("refused", Reconnect.FOR_A_WHILE),
    404: ("no_queue", Reconnect.ALWAYS),
    406: ("precondition", Reconnect.NEVER),
}
REASONS: tuple[tuple[type[BaseException], str, Reconnect], ...] = (
    (ssl.SSLCertVerificationError, "untrusted", Reconnect.FOR_A_WHILE),
    (exceptions.ConnectionClosedByBroker, "closed_by_broker", Reconnect.ALWAYS),
    (exceptions.AMQPHeartbeatTimeout, "heartbeat", Reconnect.ALWAYS),
    (exceptions.StreamLostError, "connection_lost", Reconnect.ALWAYS),
    (exceptions.FrameTooLargeError, "protocol", Reconnect.ALWAYS),
)

LOGIN_ERRORS = (exceptions.ProbableAuthenticationError, exceptions.ProbableAccessDeniedError)
"""pika raises these for any connection that drops during the login."""
REFUSAL = re.compile(r"ConnectionClosedByBroker: \((403|530)\)")
"""Matches a refused login (403) or virtual host (530)."""

TIMED_OUT = "timed out"
"""Tells a consumer timeout from other precondition errors (before 4.3): reconnecting may work."""


def classify(error: BaseException) -> ConnectionFailure:
    """Classify a pika exception."""
    cause = _unwrap(error)
    text = _describe(cause)

    if isinstance(cause, exceptions.ChannelClosedByBroker):
        if TIMED_OUT in cause.reply_text:
            return ConnectionFailure("ack_timeout", text)
        unknown = ("channel_closed", Reconnect.ALWAYS)
        reason, reconnect = CHANNEL_REASONS.get(cause.reply_code, unknown)
        return ConnectionFailure(reason, text, reconnect)

    if isinstance(cause, LOGIN_ERRORS):
        if REFUSAL.search(text):
            return ConnectionFailure("refused", text, Reconnect.FOR_A_WHILE)
        return ConnectionFailure("connection_lost", text)

    for kind, reason, reconnect in REASONS:
        if isinstance(cause, kind):
            return ConnectionFailure(reason, text, reconnect)
    return ConnectionFailure("unreachable", text)


def explain_login(failure: ConnectionFailure, address: Address) -> ConnectionFailure:
    """Add a hint if a refused username or password has stray whitespace, such as from `echo`."""
    if failure.reason != "refused" or "(403)" not in failure.text:
        return failure

    hints = []
    for name, text in (("username", address.username), ("password", address.password)):
        if problem := _find_whitespace(text or ""):
            hints.append(f"the {name} {problem}")
    if not hints:
        return failure

    advice = (
        "remove it from the Secret, file or variable; `echo` adds a newline, `printf %s` doesn't"
    )
    return replace(failure, text=f"{failure.text}; {' and '.join(hints)}: {advice}")


def _find_whitespace(text: str) -> str | None:
    if text.endswith(("\n", "\r")):
        return "ends with a newline"
    if text != text.rstrip():
        return "ends with whitespace"
    if text != text.lstrip():
        return "begins with whitespace"
    return None


def unwrap_network_error(error: ValueError) -> OSError:
    """Return the network error that pika wrapped in a ValueError, or raise the ValueError.

    This happens when the peer hangs up immediately, as a proxy without a broker does.
    """
    if isinstance(error.__context__, OSError):
        return error.__context__
    raise error


def _unwrap(error: BaseException) -> BaseException:
    """Unwrap pika's connection workflow errors."""
    match error:
        case workflow.AMQPConnectorPhaseErrorBase(exception=inner):
            return _unwrap(inner)
        case workflow.AMQPConnectionWorkflowFailed(exceptions=[*_, inner]):
            return _unwrap(inner)
        case exceptions.AMQPConnectionError(args=[BaseException() as inner]):
            return _unwrap(inner)
    return error


def _describe(error: BaseException) -> str:
    """Return the most specific message of an error."""
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"the broker's certificate: {error.verify_message}"
    if isinstance(error, exceptions.ConnectionClosed | exceptions.ChannelClosed):
        return error.reply_text
    if isinstance(error, exceptions.FrameTooLargeError):
        return repr(error)  # str() is just two numbers.
    return str(error) or type(error).__name__
