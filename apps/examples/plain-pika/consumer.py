"""Handles orders one at a time, and acknowledges each order only after the work is done."""

import json
import logging
import os
import signal
import threading
import time
import traceback
from queue import Empty, SimpleQueue
from typing import Any

import pika
from pika import exceptions
from pika.adapters.thread_safe_connection import Channel
from pika.adapters.utils.connection_workflow import AMQPConnectorException

URL = os.environ.get("AMQP_URL") or os.environ["MQ_URL"]  # You only need AMQP_URL for TLS.
QUEUE = os.environ["MQ_QUEUE"]
CONNECTION_ERRORS = (exceptions.AMQPConnectionError, AMQPConnectorException, OSError)
stopping = threading.Event()


def handle(order: dict[str, Any]) -> None:
    """Replace this with your own work. An order can arrive twice, so make it safe to repeat."""
    print(f"handled order {order['id']}")


def on_message(channel: Channel, tag: int, body: bytes) -> None:
    try:
        order = json.loads(body)
    except (ValueError, RecursionError) as error:
        print(f"rejected a message as invalid JSON: {error}")
        channel.basic_reject(tag, requeue=False)  # Keep it as a dead letter.
        return

    try:
        handle(order)
    except Exception:
        traceback.print_exc()
        channel.basic_reject(tag, requeue=True)  # basic_nack would retry forever.
    else:
        channel.basic_ack(tag)


def consume(channel: Channel) -> None:
    """Handle orders until SIGTERM, or until the broker cancels the consumer."""
    # pika's threads receive the orders and send heartbeats, while this thread does the work.
    inbox: SimpleQueue[tuple[int, bytes]] = SimpleQueue()
    cancelled = threading.Event()  # For example, because someone has deleted the queue.

    def receive(_channel: Channel, method: Any, _properties: object, body: bytes) -> None:
        inbox.put((method.delivery_tag, body))

    channel.add_on_cancel_callback(lambda _frame: cancelled.set())
    channel.basic_qos(prefetch_count=10)  # Leave the rest of the queue to the other consumers.
    channel.basic_consume(QUEUE, receive)

    while not stopping.is_set() and not cancelled.is_set():
        if channel.is_closed:
            channel.basic_qos()  # On a closed channel, any request raises an exception.
        try:
            tag, body = inbox.get(timeout=1)
        except Empty:
            continue
        on_message(channel, tag, body)


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    # Only this logger says why the broker has closed a channel.
    logging.getLogger("pika.channel").addHandler(logging.StreamHandler())

    while not stopping.is_set():
        try:
            # Closing the connection returns the prefetched orders to the queue.
            with pika.Connection(pika.URLParameters(URL)) as connection:
                consume(connection.channel())
        except CONNECTION_ERRORS as error:
            # Check the text: pika raises the same type if the connection breaks during the login.
            if "ACCESS_REFUSED" in str(error):
                raise  # Waiting doesn't cure a wrong password.
            print(f"reconnecting in 2 seconds, after {error!r}")
            time.sleep(2)


if __name__ == "__main__":
    main()
