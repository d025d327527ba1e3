"""Connection errors: their reasons, whether to retry, and the backoff."""

from __future__ import annotations

import re
import ssl
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from random import SystemRandom

from pika import exceptions
from pika.adapters.utils import connection_workflow as workflow

from rabbitmq_workers.amqp.address import Address


class Retry(Enum):
    """Whether to connect again."""

    ALWAYS = auto()
    FOR_A_WHILE = auto()
    """A broker that is starting may not have its users yet, and a password may be changing."""
    NEVER = auto()


@dataclass(frozen=True)
class Fault:
    """The error that ended a session."""

    reason: str
    """A fixed word, safe as a metric label."""
    text: str
    retry: Retry = Retry.ALWAYS


MISCONFIGURED = "misconfigured"
"""The reason if the settings could not be read again."""

# Reply codes of AMQP 0-9-1 and RabbitMQ's extensions to it.
CHANNEL_REASONS = {
    403: ("refused", Retry.FOR_A_WHILE),
    404: ("no_queue", Retry.ALWAYS),
    406: ("precondition", Retry.NEVER),
}
REASONS: tuple[tuple[type[BaseException], str, Retry], ...] = (
    (ssl.SSLCertVerificationError, "untrusted", Retry.FOR_A_WHILE),
    (exceptions.ConnectionClosedByBroker, "closed_by_broker", Retry.ALWAYS),
    (exceptions.AMQPHeartbeatTimeout, "heartbeat", Retry.ALWAYS),
    (exceptions.StreamLostError, "connection_lost", Retry.ALWAYS),
    (exceptions.FrameTooLargeError, "protocol", Retry.ALWAYS),
)

PROBABLE = (exceptions.ProbableAuthenticationError, exceptions.ProbableAccessDeniedError)
"""pika raises these for any connection that drops during the login."""
REFUSAL = re.compile(r"ConnectionClosedByBroker: \((403|530)\)")
"""Matches a refused login (403) or virtual host (530)."""

TIMED_OUT = "timed out"
"""Before 4.3, RabbitMQ reports a consumer timeout as a precondition error. A retry may work."""


def classify(error: BaseException) -> Fault:
    """Classify a pika exception."""
    cause = _innermost(error)
    text = _text(cause)
    if isinstance(cause, exceptions.ChannelClosedByBroker):
        if TIMED_OUT in cause.reply_text:
            return Fault("ack_timeout", text)
        reason, retry = CHANNEL_REASONS.get(cause.reply_code, ("channel_closed", Retry.ALWAYS))
        return Fault(reason, text, retry)
    if isinstance(cause, PROBABLE):
        # A connection that drops during the login is not a refusal.
        refused = REFUSAL.search(text)
        retry = Retry.FOR_A_WHILE if refused else Retry.ALWAYS
        return Fault("refused" if refused else "connection_lost", text, retry)
    for kind, reason, retry in REASONS:
        if isinstance(cause, kind):
            return Fault(reason, text, retry)
    return Fault("unreachable", text)


def explain_login(fault: Fault, address: Address) -> Fault:
    """Add a hint to a refused login that has whitespace around it, as `echo` leaves in a Secret."""
    if fault.reason != "refused" or "(403)" not in fault.text:
        return fault
    login = {"username": address.username or "", "password": address.password or ""}
    hints = [f"the {name} {flaw}" for name, text in login.items() if (flaw := _whitespace(text))]
    if not hints:
        return fault
    advice = (
        "remove it from the Secret, file or variable; `echo` adds a newline, `printf %s` doesn't"
    )
    return replace(fault, text=f"{fault.text}; {' and '.join(hints)}: {advice}")


def _whitespace(text: str) -> str | None:
    if text.endswith(("\n", "\r")):
        return "ends with a newline"
    if text != text.rstrip():
        return "ends with whitespace"
    if text != text.lstrip():
        return "begins with whitespace"
    return None


def behind(error: ValueError) -> OSError:
    """Return the network error that pika wrapped in a ValueError, or raise the ValueError.

    This happens when the peer hangs up immediately, as a proxy without a broker does.
    """
    if isinstance(error.__context__, OSError):
        return error.__context__
    raise error


def _innermost(error: BaseException) -> BaseException:
    """Unwrap pika's connection workflow errors."""
    match error:
        case workflow.AMQPConnectorPhaseErrorBase(exception=inner):
            return _innermost(inner)
        case workflow.AMQPConnectionWorkflowFailed(exceptions=[*_, inner]):
            return _innermost(inner)
        case exceptions.AMQPConnectionError(args=[BaseException() as inner]):
            return _innermost(inner)
    return error


def _text(error: BaseException) -> str:
    """Return the most specific message of an error."""
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"the broker's certificate: {error.verify_message}"
    if isinstance(error, exceptions.ConnectionClosed | exceptions.ChannelClosed):
        return error.reply_text
    if isinstance(error, exceptions.FrameTooLargeError):
        return repr(error)  # str() is just two numbers.
    return str(error) or type(error).__name__


@dataclass
class Backoff:
    """Exponential backoff with full jitter, in seconds.

    Only a connection that lasts `stable` seconds resets it, to spare a flapping broker.
    """

    base: float = 0.5
    cap: float = 30.0
    stable: float = 10.0
    draw: Callable[[float, float], float] = SystemRandom().uniform
    _ceiling: float = field(init=False, default=0.0)

    def delay(self, lasted: float = 0.0) -> float:
        """Return the seconds to wait after a connection that stayed up for `lasted` seconds."""
        if lasted >= self.stable:
            self._ceiling = 0.0
        self._ceiling = min(self.cap, self._ceiling * 2 or self.base)
        return self.draw(0.0, self._ceiling)
