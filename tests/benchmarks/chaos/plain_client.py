"""A plain pika publisher for a pod. It writes the same audit lines as our producer.

It uses confirms without `mandatory`, so a broker without the queue would confirm lost messages.
"""

import json
import os
import signal
import ssl
import time
import uuid
from contextlib import suppress
from itertools import count

import pika
from pika.exceptions import AMQPError

PAUSE_S = 0.2


def publish_until_disconnected() -> None:
    """Publish under a new instance name, so that the audit expects no resend after a disconnect."""
    instance = f"plain{uuid.uuid4().hex}"
    parameters = pika.URLParameters(os.environ["URL"])
    context = ssl.create_default_context(cafile="/tls/ca.crt")
    parameters.ssl_options = pika.SSLOptions(context, parameters.host)
    with pika.BlockingConnection(parameters) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for number in count(1):
            properties = pika.BasicProperties(message_id=f"{instance}-{number}", delivery_mode=2)
            channel.basic_publish("", "test", b"plain", properties)
            print(json.dumps({"event": "confirmed", "instance": instance, "through": number}))
            time.sleep(PAUSE_S)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))  # PID 1 ignores it by default.
    while True:
        with suppress(AMQPError, OSError):
            publish_until_disconnected()
        time.sleep(1)
