"""Declare a quorum queue and its dead-letter queue: declare.py NAME [ARGUMENTS.json]."""

import json
import os
import sys
from pathlib import Path

import pika

name, *files = sys.argv[1:]
quorum = {"x-queue-type": "quorum"}
arguments = quorum | {
    "x-dead-letter-exchange": "",
    "x-dead-letter-routing-key": f"{name}.dead",
    "x-dead-letter-strategy": "at-least-once",
    "x-overflow": "reject-publish",  # at-least-once requires it
}
for file in files:
    arguments |= json.loads(Path(file).read_text())

with pika.Connection(pika.URLParameters(os.environ["MQ_URL"])) as connection:
    channel = connection.channel()
    channel.queue_declare(f"{name}.dead", durable=True, arguments=quorum | {"x-delivery-limit": -1})
    channel.queue_declare(name, durable=True, arguments=arguments)
