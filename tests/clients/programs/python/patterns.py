"""The patterns of RabbitMQ's tutorials: `PATTERN produce KEY...` and `PATTERN consume KEY...`.

PATTERN is "work", "rpc" or the type of an exchange. Each message's body is its key.
"""

import os
import sys

import pika

pattern, role, *keys = sys.argv[1:]
connection = pika.BlockingConnection(
    pika.URLParameters(os.getenv("AMQP_URL", os.environ["MQ_URL"]))
)
channel = connection.channel()
channel.confirm_delivery()


def private_queue() -> str:
    """Declare an exclusive queue, and return the name that the broker gives it."""
    return str(channel.queue_declare("", exclusive=True).method.queue)


def consume(queue: str) -> None:
    """Print each message, and answer those that ask for it."""
    channel.basic_qos(prefetch_count=1)
    os.write(1, b"listening\n")
    for delivery, properties, body in channel.consume(queue):
        os.write(1, f"{keys[0]} got {body.decode()}\n".encode())  # One write, to a shared log.
        if properties.reply_to:
            channel.basic_publish("", properties.reply_to, body.upper())
        channel.basic_ack(delivery.delivery_tag)


match pattern, role:
    case "work", "consume":
        channel.queue_declare("hello", durable=True)
        consume("hello")
    case "work", "produce":
        channel.queue_declare("hello", durable=True)
        for key in keys:
            channel.basic_publish("", "hello", key)
    case "rpc", "consume":
        channel.queue_declare("requests")  # Neither durable, nor in the values.
        consume("requests")
    case "rpc", "produce":
        replies = private_queue()
        channel.basic_publish("", "requests", keys[0], pika.BasicProperties(reply_to=replies))
        _, _, answer = next(channel.consume(replies, auto_ack=True))
        print("caller got", answer.decode())
    case _, "consume":
        channel.exchange_declare("events", pattern)
        subscription = private_queue()
        channel.queue_bind(subscription, "events", keys[0])
        consume(subscription)
    case _, "produce":
        channel.exchange_declare("events", pattern)
        for key in keys:
            channel.basic_publish("events", key, key)

connection.close()
