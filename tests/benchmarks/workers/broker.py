"""The broker that all contestants share, and its queue."""

from __future__ import annotations

import os

import pika

from tests.support.broker import LOGIN, Broker, free_ports

VHOST = "bench"
QUEUE = "bench"
LEFT_BY_DRAMATIQ = (f"{QUEUE}.DQ", f"{QUEUE}.XQ")


class StreamBroker(Broker):
    """A broker that also speaks the stream protocol, on the port in BENCH_STREAM_PORT."""

    def _prepare(self) -> None:
        [port] = free_ports(1)
        os.environ["BENCH_STREAM_PORT"] = str(port)
        settings = self._path / "settings"
        (settings / "enabled_plugins").write_text("[rabbitmq_management, rabbitmq_stream].\n")
        with (settings / "rabbitmq.conf").open("a") as file:
            file.write(f"stream.listeners.tcp.1 = {self.address}:{port}\n")
            file.write(f"stream.advertised_host = {self.address}\n")


def prepare(broker: Broker) -> str:
    """Make a virtual host whose queues are quorum queues, and return its address.

    Dramatiq declares its queue without a type, and gets one of this type too.
    """
    broker.ctl("add_vhost", VHOST, "--default-queue-type", "quorum")
    broker.ctl("set_permissions", "-p", VHOST, LOGIN, ".*", ".*", ".*")
    return broker.url(vhost=VHOST)


def fresh_queue(url: str, queue_type: str | None = "quorum") -> None:
    """Delete the queue and declare it again. Without a type, the contestant declares it."""
    connection = pika.BlockingConnection(pika.URLParameters(url))
    channel = connection.channel()
    for queue in (QUEUE, *LEFT_BY_DRAMATIQ):
        channel.queue_delete(queue)
    if queue_type:
        channel.queue_declare(QUEUE, durable=True, arguments={"x-queue-type": queue_type})
    connection.close()
