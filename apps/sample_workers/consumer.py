"""The sample consumer, which logs the sample producer's messages, and any in the queue `test`.

The handler is a bare function, so that the chart's values can choose its queue. Don't copy it to
start your own worker, because `workers values` needs an `App`. Follow the tutorial instead:
docs/getting-started/first-worker.md.
"""

import logging
import re

from rabbitmq_workers import Message
from rabbitmq_workers.telemetry.logs import call_fields

SAMPLE_QUEUE = "test"
GREETING = re.compile(rb"Hello World \d+!")

logger = logging.getLogger(__name__)


def handle(message: Message) -> None:
    """Log the start of the message. Returning acknowledges it, and an exception retries it."""
    queue = call_fields.get({}).get("queue", SAMPLE_QUEUE)
    if queue != SAMPLE_QUEUE and not GREETING.fullmatch(message.body):
        raise RuntimeError(
            f"The sample consumer reads the queue {queue!r}, but this message isn't a sample. Name"
            " your own code in the worker's `handler` in the chart's values, or as in"
            " `workers run shop:app`."
        )

    text = message.body[:1000].decode(errors="replace")
    logger.info("received", extra={"body": text, "size": len(message.body)})
