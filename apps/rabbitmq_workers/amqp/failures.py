"""Why a connection ended, and whether to connect again."""

import errno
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
    """Full sentences for the user."""
    reconnect: Reconnect = Reconnect.ALWAYS
    is_unanswered: bool = False
    """True if the host didn't answer the attempt to connect, not even with a refusal."""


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
    (exceptions.ProbableAuthenticationError, "connection_lost", Reconnect.ALWAYS),
    (exceptions.ProbableAccessDeniedError, "connection_lost", Reconnect.ALWAYS),
)
CHECK_BROKER = (
    "Check that the broker is running, and that its URL has the right host and AMQP port (usually"
    " 5672, or 5671 with TLS)."
)
EXPLANATIONS = {
    "unreachable": "Can't reach the broker at {broker}: {cause}. " + CHECK_BROKER,
    "untrusted": (
        "Can't verify the certificate of the broker at {broker}: {cause}. Check that"
        " MQ_TLS_CA has the broker's CA, and that the certificate is valid for this host."
    ),
    "closed_by_broker": "The broker at {broker} closed the connection: {cause}.",
    "heartbeat": "The broker at {broker} stopped sending heartbeats: {cause}.",
    "connection_lost": "The connection to the broker at {broker} was lost: {cause}.",
    "protocol": (
        "The server at {broker} doesn't answer in AMQP: {cause}. Check the port, which is usually"
        " 5672 for amqp:// and 5671 for amqps://."
    ),
}

LOGIN_ERRORS = (exceptions.ProbableAuthenticationError, exceptions.ProbableAccessDeniedError)
"""pika raises these for any connection that drops during the login."""
REFUSAL = re.compile(r"""ConnectionClosedByBroker: \((403|530)\) ['"](.*?)['"](?: \(host=|$)""")
"""Matches the code and the text of a refused login (403) or virtual host (530).

pika quotes the text, and may append the host and the port.
"""
BAD_CREDENTIALS = "refused the credentials (ACCESS_REFUSED)"

TIMED_OUT = "timed out"
"""Tells a consumer timeout from other precondition errors (before 4.3): reconnecting may work."""


def classify(error: BaseException, broker: str = "") -> ConnectionFailure:
    """Classify a pika exception of the connection to `broker`, which is host:port/vhost."""
    cause = _unwrap(error)
    text = _describe(cause).removesuffix(".")

    if isinstance(cause, exceptions.ChannelClosedByBroker):
        text = f"{name_broker(broker)} answered: {text}."
        if TIMED_OUT in cause.reply_text:
            return ConnectionFailure("ack_timeout", text)
        unknown = ("channel_closed", Reconnect.ALWAYS)
        reason, reconnect = CHANNEL_REASONS.get(cause.reply_code, unknown)
        return ConnectionFailure(reason, text, reconnect)

    if isinstance(cause, LOGIN_ERRORS) and (refusal := REFUSAL.search(text)):
        code, reply = refusal.groups()
        text = f"{name_broker(broker)} {BAD_CREDENTIALS}. Check the username and the password."
        if code == "530":
            text = (
                f"{name_broker(broker)} refused the connection: {reply}. Check the virtual host in"
                " the broker's URL, and that the user has permissions on it."
            )
        return ConnectionFailure("refused", text, Reconnect.FOR_A_WHILE)

    reason, reconnect = next(
        ((reason, reconnect) for kind, reason, reconnect in REASONS if isinstance(cause, kind)),
        ("unreachable", Reconnect.ALWAYS),
    )
    has_no_route = isinstance(cause, OSError) and cause.errno == errno.EHOSTUNREACH
    is_timeout = isinstance(cause, TimeoutError)
    if is_timeout:  # pika's text is a dump of the socket's address.
        text = "no answer, as from a lost node or a firewall"
    text = EXPLANATIONS[reason].format(broker=broker.removesuffix("/"), cause=text)
    return ConnectionFailure(reason, text, reconnect, is_unanswered=has_no_route or is_timeout)


def name_broker(broker: str) -> str:
    """Return the subject of a sentence about host:port/vhost, without the default virtual host."""
    return f"The broker at {broker.removesuffix('/')}" if broker else "The broker"


def explain_login(failure: ConnectionFailure, address: Address) -> ConnectionFailure:
    """Add a hint if a refused username or password has a stray character that nobody sees."""
    if BAD_CREDENTIALS not in failure.text:
        return failure

    hints = []
    for name, text in (("username", address.username), ("password", address.password)):
        if problem := _find_invisible(text or ""):
            hints.append(f"The {name} {problem}.")
    if not hints:
        return failure

    advice = (
        "Remove that character from the Secret, file or variable. Write the value with `printf %s`,"
        " because `echo` and editors add such characters."
    )
    return replace(failure, text=" ".join([failure.text, *hints, advice]))


def _find_invisible(text: str) -> str | None:
    if text.startswith("\ufeff"):
        return "begins with a byte order mark"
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
        return error.verify_message
    if isinstance(error, ConnectionError) and error.strerror:
        return error.strerror.lower()
    if isinstance(error, exceptions.ConnectionClosed | exceptions.ChannelClosed):
        return error.reply_text
    if isinstance(error, exceptions.FrameTooLargeError):
        return repr(error)  # str() is just two numbers.
    return str(error) or type(error).__name__
