"""Waits until the broker at HOST PORT is ready for a program. Run with `python3 -c`.

Most programs exit if their first connection fails, so this waits for the login in MQ_URL. Most also
declare their queues as classic ones, so it waits until the reconciler has declared them first.
QUEUES lists them by virtual host, as JSON. CONFIGURE matches those that the login may declare.
"""

import json
import os
import re
import signal
import socket
import ssl
import struct
import sys
import time
from urllib.parse import SplitResult, unquote, unquote_to_bytes, urlsplit

TIMEOUT_SECONDS = 120
# AMQP's class and method ids: https://www.rabbitmq.com/resources/specs/amqp0-9-1.pdf
START_OK, TUNE_OK, OPEN, CLOSE = (10, 11), (10, 31), (10, 40), (10, 50)
CHANNEL_OPEN, CHANNEL_CLOSE, CHANNEL_CLOSE_OK = (20, 10), (20, 40), (20, 41)
QUEUE_DECLARE = (50, 10)
PASSIVE = b"\x01"


def wait_for_broker(host: str, port: int) -> None:
    """Wait for the port without a limit, and then up to TIMEOUT_SECONDS for login and queues."""
    deadline = None
    while deadline is None or time.monotonic() < deadline:
        try:
            with socket.create_connection((host, port), timeout=10) as connection:
                deadline = deadline or time.monotonic() + TIMEOUT_SECONDS
                check(connection, host, urlsplit(os.environ["MQ_URL"]))
            return
        except OSError as error:
            print(f"waiting for {host}:{port}: {error}", flush=True)
        except ValueError:  # Its message may quote the password.
            print("MQ_URL is not a valid URL; percent-encode its password")
            return
        time.sleep(2)
    print("starting anyway; run `doctor` to see what is wrong")


def check(connection: socket.socket, host: str, url: SplitResult) -> None:
    """Raise OSError if the broker refuses the login, or lacks a queue."""
    if url.scheme == "amqps":
        context = ssl.create_default_context(cafile=os.getenv("MQ_TLS_CA"))
        # Python verifies strictly, and then refuses a CA from a plain `openssl req -x509`.
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        if "MQ_TLS_CERT" in os.environ:
            context.load_cert_chain(os.environ["MQ_TLS_CERT"], os.environ["MQ_TLS_KEY"])
        name = os.getenv("MQ_TLS_SERVER_NAME", host)
        connection = context.wrap_socket(connection, server_hostname=name)

    vhost = unquote(url.path[1:] or "/")
    log_in(connection, url, vhost)
    missing = find_missing(connection, declarable_queues(vhost))
    call(connection, frame(CLOSE, bytes(7)))
    if missing:
        raise OSError(f"the reconciler hasn't declared the queue {missing!r} yet")


def log_in(connection: socket.socket, url: SplitResult, vhost: str) -> None:
    """Open an AMQP connection. Raises OSError if the broker refuses."""
    # Without this capability, RabbitMQ refuses a login by resetting the connection.
    capabilities = string(string(b"authentication_failure_close") + b"t\x01", 4)
    properties = string(string(b"capabilities") + b"F" + capabilities, 4)
    login = string(b"PLAIN") + string(unquote_to_bytes(f"\0{url.username}\0{url.password}"), 4)

    call(connection, b"AMQP\0\0\x09\x01")
    _, limits = call(connection, frame(START_OK, properties + login + string(b"en_US")))
    call(connection, frame(TUNE_OK, limits) + frame(OPEN, string(vhost.encode()) + bytes(2)))


def declarable_queues(vhost: str) -> list[str]:
    """Return the release's queues that the program could declare before the reconciler does."""
    queues: list[str] = json.loads(os.getenv("QUEUES", "{}")).get(vhost, [])
    try:
        return [queue for queue in queues if re.search(os.getenv("CONFIGURE", "^$"), queue)]
    except re.error:  # RabbitMQ's patterns have more syntax than Python's.
        return queues


def find_missing(connection: socket.socket, queues: list[str]) -> str | None:
    """Return the first queue that doesn't exist. Skips those that are forbidden, or down."""
    open_channel = frame(CHANNEL_OPEN, bytes(1), channel=1)
    call(connection, open_channel)

    for queue in queues:
        declaration = bytes(2) + string(queue.encode()) + PASSIVE + bytes(4)
        method, reason = call(connection, frame(QUEUE_DECLARE, declaration, channel=1))
        if method == CHANNEL_CLOSE:
            call(connection, frame(CHANNEL_CLOSE_OK, b"", channel=1) + open_channel)
            # The code alone won't do: a classic queue whose broker is down gets 404 too.
            if b"NOT_FOUND - no queue" in reason:
                return queue
    return None


def call(connection: socket.socket, request: bytes) -> tuple[tuple[int, int], bytes]:
    """Send a request, and return the answer's method and arguments. Raises OSError if refused."""
    connection.sendall(request)
    with connection.makefile("rb") as answer:
        size = int.from_bytes(answer.read(7)[3:])
        payload = answer.read(size + 1)

    if not payload:
        raise ConnectionError("the connection was closed")
    method = int.from_bytes(payload[:2]), int.from_bytes(payload[2:4])
    if method == CLOSE:
        raise PermissionError("the broker refuses the credentials or the virtual host in MQ_URL")
    return method, payload[4:-1]


def frame(method: tuple[int, int], arguments: bytes, channel: int = 0) -> bytes:
    """Encode a method frame."""
    payload = struct.pack(">HH", *method) + arguments
    return b"\x01" + channel.to_bytes(2) + string(payload, 4) + b"\xce"


def string(content: bytes, length_bytes: int = 1) -> bytes:
    """Encode bytes with their length in front."""
    return len(content).to_bytes(length_bytes) + content


if __name__ == "__main__":
    # In a container, process 1 ignores SIGTERM unless it has a handler.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    wait_for_broker(sys.argv[1], int(sys.argv[2]))
