"""Publishes five orders a second, and repeats each order until the broker has confirmed it."""

import json
import logging
import os
import signal
import threading
import time
import uuid
from queue import Empty, SimpleQueue
from typing import Any

import pika
from pika import exceptions
from pika.adapters.utils.connection_workflow import AMQPConnectorException
from pika.spec import Basic

URL = os.environ.get("AMQP_URL") or os.environ["MQ_URL"]  # You only need AMQP_URL for TLS.
QUEUE = os.environ["MQ_QUEUE"]
CONNECTION_ERRORS = (exceptions.AMQPConnectionError, AMQPConnectorException, OSError)
stopping = threading.Event()


def next_order() -> dict[str, Any] | None:
    """Replace this with your own source. If there is no order yet, return None, and don't wait."""
    return {"id": str(uuid.uuid4()), "item": "teapot"}


class RefusedError(Exception):
    """The order has reached no queue, or the queue hasn't taken it."""


class Publisher:
    """Publishes one order at a time, and waits for the broker's answer."""

    def __init__(self, connection: pika.Connection) -> None:
        self.answers: SimpleQueue[object] = SimpleQueue()  # pika's thread puts them here.
        self.channel = connection.channel()
        self.channel.confirm_delivery(lambda frame: self.answers.put(frame.method))
        self.channel.add_on_return_callback(lambda _channel, method, *_: self.answers.put(method))

    def publish(self, order: dict[str, Any]) -> None:
        properties = pika.BasicProperties(
            content_type="application/json",
            delivery_mode=pika.DeliveryMode.Persistent,
            message_id=str(order["id"]),
        )
        # Without `mandatory`, the broker confirms and drops a message that reaches no queue.
        self.channel.basic_publish("", QUEUE, json.dumps(order), properties, mandatory=True)

        answer = self.wait_for_answer()
        if not isinstance(answer, Basic.Ack):  # A returned message comes before its Ack.
            raise RefusedError(answer)

    def wait_for_answer(self) -> object:
        while True:
            try:
                return self.answers.get(timeout=1)
            except Empty:
                if self.channel.is_closed:
                    self.channel.basic_qos()  # On a closed channel, any request raises.


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    # Only this logger says why the broker has closed a channel.
    logging.getLogger("pika.channel").addHandler(logging.StreamHandler())

    parameters = pika.URLParameters(URL)
    # A broker that is short of memory or disk blocks publishers. Report that instead of hanging.
    parameters.blocked_connection_timeout = 20

    order = None  # An unconfirmed order stays here, to be published on the next connection.
    while not stopping.is_set():
        try:
            with pika.Connection(parameters) as connection:
                publisher = Publisher(connection)

                while not stopping.is_set():
                    order = order or next_order()
                    if order is not None:
                        publisher.publish(order)
                        print(f"confirmed order {order['id']}")
                        order = None
                    time.sleep(0.2)
        except (*CONNECTION_ERRORS, RefusedError) as error:
            # Check the text: pika raises the same type if the connection breaks during the login.
            if "ACCESS_REFUSED" in str(error):
                raise  # Waiting doesn't cure a wrong password.
            print(f"reconnecting in 2 seconds, after {error!r}")
            time.sleep(2)


if __name__ == "__main__":
    main()
