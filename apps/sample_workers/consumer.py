"""The sample consumer, which logs each message in its queue.

The handler is a bare function, so that the chart's values can choose its queue. Don't copy it to
start your own worker, because `workers values` needs an `App`. Follow the tutorial instead:
docs/getting-started/first-worker.md.
"""

import logging

from rabbitmq_workers import Message

logger = logging.getLogger(__name__)


def handle(message: Message) -> None:
    """Log the start of the message. Returning acknowledges it, and an exception retries it."""
    text = message.body[:1000].decode(errors="replace")
    logger.info("received", extra={"body": text, "size": len(message.body)})
