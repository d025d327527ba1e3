"""An app with a handler that can hang, and messages that measure how long others wait."""

import logging
import socket
import time

from rabbitmq_workers import App, Message, publish

HUNG_MESSAGES = 6
OTHER_MESSAGES = 60

app = App()


@app.consumer("orders", timeout=2)
def order(job: dict[str, float], message: Message) -> None:
    """Wait in C code for an answer that never comes, or log how long the message has waited."""
    if job.get("hang"):
        client, _server = socket.socketpair()
        client.recv(1)
    other(job, message)


@app.consumer("other")
def other(job: dict[str, float], message: Message) -> None:
    """Log how long the message has waited."""
    fields = {"queue": message.routing_key, "seconds": time.time() - job["sent_at"]}
    logging.getLogger(__name__).info("waited", extra=fields)


def fill() -> None:
    """Publish a good message behind the hung ones, then one a second to the other queue."""
    for _ in range(HUNG_MESSAGES):
        publish({"hang": 1}, "orders")
    publish({"sent_at": time.time()}, "orders")

    for _ in range(OTHER_MESSAGES):
        publish({"sent_at": time.time()}, "other")
        time.sleep(1)
