"""A plain pika client for a pod: it publishes numbers to a stream, or reads them back.

It uses confirms without `mandatory`, so a broker that lacks the stream would confirm and drop them.
"""

import os
import signal
import sys
import time
from contextlib import suppress

import pika
from pika.exceptions import AMQPError

STREAM = "numbers"
PAUSE_SECONDS = 0.2
SILENCE_SECONDS = 30


def connect(host: str = "") -> pika.BlockingConnection:
    """Connect to one broker, or else through the Service."""
    parameters = pika.URLParameters(os.environ["URL"])
    parameters.host = host or parameters.host
    return pika.BlockingConnection(parameters)


def publish() -> None:
    """Publish 1, 2, 3 and so on, and print each number once it is confirmed."""
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))  # PID 1 ignores it by default.
    number = 1
    while True:
        with suppress(AMQPError, OSError), connect() as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            while True:
                channel.basic_publish("", STREAM, str(number).encode())
                print(number, flush=True)
                number += 1
                time.sleep(PAUSE_SECONDS)
        time.sleep(1)


def print_missing(host: str, last: int) -> None:
    """Print the numbers up to `last` that are missing from the stream's replica on `host`."""
    missing = set(range(1, last + 1))
    with connect(host) as connection:
        channel = connection.channel()
        channel.basic_qos(prefetch_count=1000)
        from_first = {"x-stream-offset": "first"}
        for method, _, body in channel.consume(
            STREAM, arguments=from_first, inactivity_timeout=SILENCE_SECONDS
        ):
            if method is None or body is None or int(body) > last:
                break
            missing.discard(int(body))
            channel.basic_ack(multiple=True)
    print(sorted(missing))


if __name__ == "__main__":
    if len(sys.argv) > 1:
        print_missing(sys.argv[1], int(sys.argv[2]))
    else:
        publish()
