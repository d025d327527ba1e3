"""The broker that all contestants share, and its queue."""

import json

import pika

from chartproof.errors import ChartproofError
from tests.support.broker import LOGIN, Broker

VHOST = "bench"
QUEUE = "bench"
LEFTOVERS = (f"{QUEUE}.DQ", f"{QUEUE}.XQ")


def prepare(broker: Broker) -> None:
    """Create a virtual host whose default queue type is quorum.

    Dramatiq declares its queue without a type, so this default gives it a quorum queue too.
    `check_quorum` verifies that after each run.
    """
    broker.ctl("add_vhost", VHOST, "--default-queue-type", "quorum")
    broker.ctl("set_permissions", "-p", VHOST, LOGIN, ".*", ".*", ".*")


def fresh_queue(url: str, queue_type: str | None = "quorum") -> None:
    """Delete the queue and declare it again. With no type, leave declaring to the client."""
    connection = pika.BlockingConnection(pika.URLParameters(url))
    channel = connection.channel()
    for queue in (QUEUE, *LEFTOVERS):
        channel.queue_delete(queue)
    if queue_type:
        channel.queue_declare(QUEUE, durable=True, arguments={"x-queue-type": queue_type})
    connection.close()


def check_quorum(broker: Broker, library: str) -> None:
    """Raise ChartproofError unless the queue that a contestant has used is a quorum queue."""
    status, answer = broker.ask(f"/api/queues/{VHOST}/{QUEUE}")
    if status != 200 or json.loads(answer)["type"] != "quorum":
        raise ChartproofError(f"{library} did not use a quorum queue: {answer[:200]}")
