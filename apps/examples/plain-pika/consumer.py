"""Handles orders one at a time, and acknowledges each order only after the work is done."""

import json
import os
import signal
import threading
import time
import traceback

import pika
from pika import exceptions
from pika.adapters.utils.connection_workflow import AMQPConnectorException

URL = os.environ.get("AMQP_URL") or os.environ["MQ_URL"]  # You only need AMQP_URL for TLS.
QUEUE = os.environ["MQ_QUEUE"]
CONNECTION_ERRORS = (exceptions.AMQPConnectionError, AMQPConnectorException, OSError)
stopping = threading.Event()


def handle(order):
    """Replace this with your own work. An order can arrive twice, so make it safe to repeat."""
    print(f"handled order {order['id']}")


def on_message(channel, method, body):
    try:
        order = json.loads(body)
    except (ValueError, RecursionError) as error:
        print(f"rejected a message as invalid JSON: {error}")
        channel.basic_reject(method.delivery_tag, requeue=False)  # Keep it as a dead letter.
        return

    try:
        handle(order)
    except Exception:
        traceback.print_exc()
        channel.basic_reject(method.delivery_tag, requeue=True)  # basic_nack would retry forever.
    else:
        channel.basic_ack(method.delivery_tag)


def consume(channel):
    channel.basic_qos(prefetch_count=10)  # Leave the rest of the queue to the other consumers.

    # After each idle second, pika yields None, so that an idle consumer notices SIGTERM too.
    for method, _properties, body in channel.consume(QUEUE, inactivity_timeout=1):
        if method is not None:
            on_message(channel, method, body)
        if stopping.is_set():
            return  # Closing the connection returns the prefetched messages to the queue.


def main():
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())

    while not stopping.is_set():
        try:
            with pika.BlockingConnection(pika.URLParameters(URL)) as connection:
                consume(connection.channel())
        except exceptions.ProbableAuthenticationError:
            raise  # Waiting doesn't cure a wrong password.
        except CONNECTION_ERRORS as error:
            print(f"reconnecting in 2 seconds, after {error!r}")
            time.sleep(2)


if __name__ == "__main__":
    main()
