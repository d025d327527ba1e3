"""The sample consumer. `workers run` calls it for each message in the queue."""

import logging

from rabbitmq_workers import Message

logger = logging.getLogger(__name__)


def handle(message: Message) -> None:
    """Log the start of the message. Returning acknowledges it, and an exception retries it."""
    text = message.body[:1000].decode(errors="replace")
    logger.info("received", extra={"body": text, "size": len(message.body)})
