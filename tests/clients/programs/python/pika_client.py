"""A program with its own dead-letter exchange.

`produce BODY...` publishes with confirms. `consume` rejects anything but a number.
"""

import os
import sys

import pika

queue = os.environ["MQ_QUEUE"]
channel = pika.BlockingConnection(pika.URLParameters(os.environ["MQ_URL"])).channel()
channel.queue_declare(queue, durable=True, arguments={"x-dead-letter-exchange": "failed"})
channel.exchange_declare("failed", "fanout", durable=True)
channel.queue_declare("failed", durable=True)
channel.queue_bind("failed", "failed")

if sys.argv[1] == "produce":
    channel.confirm_delivery()
    for body in sys.argv[2:]:
        channel.basic_publish("", queue, body)
else:
    for delivery, _, body in channel.consume(queue):
        if body.isdigit():
            print("handled", body.decode())
            channel.basic_ack(delivery.delivery_tag)
        else:
            channel.basic_reject(delivery.delivery_tag, requeue=False)
