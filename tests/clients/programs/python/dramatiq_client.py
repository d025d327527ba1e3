"""A Dramatiq actor that fails on anything but a number. `produce BODY...` sends to it."""

import os
import sys

import dramatiq
from dramatiq.brokers.rabbitmq import RabbitmqBroker

url = os.getenv("AMQP_URL", os.environ["MQ_URL"])
dramatiq.set_broker(RabbitmqBroker(url=url, confirm_delivery=True))


@dramatiq.actor(max_retries=1, min_backoff=1000)
def handle(body: str) -> None:
    """Print the number."""
    sys.stdout.write(f"handled {int(body)}\n")  # One write, since several threads run this.


if __name__ == "__main__":
    for body in sys.argv[2:]:
        handle.send(body)
