"""Publishes five orders a second, and repeats each order until the broker has confirmed it."""

import json
import os
import signal
import threading
import time
import uuid

import pika
from pika import exceptions
from pika.adapters.utils.connection_workflow import AMQPConnectorException

URL = os.environ.get("AMQP_URL") or os.environ["MQ_URL"]  # You only need AMQP_URL for TLS.
QUEUE = os.environ["MQ_QUEUE"]
CONNECTION_ERRORS = (exceptions.AMQPConnectionError, AMQPConnectorException, OSError)
stopping = threading.Event()


def next_order():
    """Replace this with your own source. If there is no order yet, return None, and don't wait."""
    return {"id": str(uuid.uuid4()), "item": "teapot"}


def publish(channel, order):
    properties = pika.BasicProperties(
        content_type="application/json",
        delivery_mode=pika.DeliveryMode.Persistent,
        message_id=str(order["id"]),
    )
    # Without `mandatory`, the broker confirms and drops a message that reaches no queue.
    channel.basic_publish("", QUEUE, json.dumps(order), properties, mandatory=True)
    print(f"confirmed order {order['id']}")


def main():
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())

    parameters = pika.URLParameters(URL)
    # A broker that is short of memory or disk blocks publishers. Report that instead of hanging.
    parameters.blocked_connection_timeout = 20

    order = None  # An unconfirmed order stays here, to be published on the next connection.
    while not stopping.is_set():
        try:
            with pika.BlockingConnection(parameters) as connection:
                channel = connection.channel()
                channel.confirm_delivery()  # From now on, basic_publish waits for the broker.

                while not stopping.is_set():
                    order = order or next_order()
                    if order is not None:
                        publish(channel, order)
                        order = None
                    connection.sleep(0.2)  # Unlike time.sleep, this keeps sending heartbeats.
        except exceptions.ProbableAuthenticationError:
            raise  # Waiting doesn't cure a wrong password.
        except (*CONNECTION_ERRORS, exceptions.NackError, exceptions.UnroutableError) as error:
            print(f"reconnecting in 2 seconds, after {error!r}")
            time.sleep(2)


if __name__ == "__main__":
    main()
