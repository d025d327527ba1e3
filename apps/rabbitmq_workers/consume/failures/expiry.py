"""Keeps a message's expiration in force during its retries, whose copies must not expire."""

from time import time

from rabbitmq_workers.consume.delivery import Delivery, Failure
from rabbitmq_workers.delays import encode_due_time, read_time
from rabbitmq_workers.errors import Reject
from rabbitmq_workers.headers import EXPIRES_AT
from rabbitmq_workers.message import Message

HAS_EXPIRED = "The message's expiration passed while it waited to run again."


class Expired(Reject):
    """A message's expiration has passed, so its handler isn't called again."""


def find(message: Message, queue: str) -> float:
    """Return when a message that is delivered now expires, in seconds since 1970, or 0."""
    if message.properties.expiration:
        return time() + int(message.properties.expiration) / 1000
    return _read(message, queue)


def encode(queue: str, expires_at: float) -> dict[str, int]:
    """Return the value of the header EXPIRES_AT."""
    return {queue: encode_due_time(expires_at)}


def mark(delivery: Delivery, queue: str) -> None:
    """Give the header to a retry that has waited in the worker, and so isn't a copy."""
    if delivery.expires_at and delivery.attempt > 1:
        header = {EXPIRES_AT: encode(queue, delivery.expires_at)}
        delivery.message.properties.headers = {**delivery.message.headers, **header}


def has_passed(message: Message, queue: str) -> bool:
    """Return True if a message may not start. The broker decides about a first delivery."""
    is_new = message.attempt == 1 and message.properties.expiration
    return not is_new and 0 < _read(message, queue) < time()


def forbids_retry(delivery: Delivery, delay: float) -> bool:
    """Return True if the message would have expired after this retry delay."""
    return 0 < delivery.expires_at <= time() + delay


def explain(failure: Failure) -> Failure:
    """Return the cause for a failed message that expires too soon for a retry."""
    text = f"The message expires before its next retry. It failed with {failure.detail}"
    return failure._replace(type=Expired.__name__, message=text)


def _read(message: Message, queue: str) -> float:
    times = message.headers.get(EXPIRES_AT)
    return read_time(times, queue) if isinstance(times, dict) else 0.0
