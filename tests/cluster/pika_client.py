"""A tutorial's producer and consumer: pika alone, a non-durable queue, and no reconnecting."""

import itertools
import os
import sys

import pika


def main(role: str) -> None:
    queue = os.environ["MQ_CH"]
    connection = pika.BlockingConnection(pika.URLParameters(os.environ["MQ_URL"]))
    channel = connection.channel()
    channel.queue_declare(queue)

    if role == "producer":
        for number in itertools.count():
            channel.basic_publish("", queue, f"Hello World {number}!")
            connection.sleep(0.2)
    else:
        for _, _, body in channel.consume(queue, auto_ack=True):
            print(body, flush=True)


if __name__ == "__main__":
    main(sys.argv[1])
