"""Waits until the broker at HOST PORT accepts the login in MQ_URL. Run with `python3 -c`.

Most programs exit if their first connection fails. An open port is not enough, because the
reconciler creates the users only after all brokers have joined.
"""

import os
import signal
import socket
import ssl
import struct
import sys
import time
from urllib.parse import SplitResult, unquote_to_bytes, urlsplit

LOGIN_SECONDS = 120
# Methods of AMQP's class Connection: https://www.rabbitmq.com/resources/specs/amqp0-9-1.pdf
CONNECTION = 10
START_OK, TUNE_OK, OPEN, CLOSE = 11, 31, 40, 50


def wait_for_login(host: str, port: int) -> None:
    """Wait for the port without a limit, and then up to LOGIN_SECONDS for the login."""
    deadline = None
    while deadline is None or time.monotonic() < deadline:
        try:
            with socket.create_connection((host, port), timeout=10) as connection:
                deadline = deadline or time.monotonic() + LOGIN_SECONDS
                log_in(connection, host, urlsplit(os.environ["MQ_URL"]))
            return
        except OSError as error:
            print(f"waiting for {host}:{port}: {error}", flush=True)
        except ValueError:  # Its message may quote the password.
            print("MQ_URL is not a valid URL; percent-encode its password")
            return
        time.sleep(2)
    print("starting without a login; run `doctor` to see why it fails")


def log_in(connection: socket.socket, host: str, url: SplitResult) -> None:
    """Open and close an AMQP connection. Raises OSError if the broker refuses."""
    if url.scheme == "amqps":
        context = ssl.create_default_context(cafile=os.getenv("MQ_TLS_CA"))
        # Python 3.13 verifies strictly, and then refuses a CA from a plain `openssl req -x509`.
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        if "MQ_TLS_CERT" in os.environ:
            context.load_cert_chain(os.environ["MQ_TLS_CERT"], os.environ["MQ_TLS_KEY"])
        name = os.getenv("MQ_TLS_SERVER_NAME", host)
        connection = context.wrap_socket(connection, server_hostname=name)

    # Without this capability, RabbitMQ refuses a login by resetting the connection.
    capabilities = string(string(b"authentication_failure_close") + b"t\x01", 4)
    properties = string(string(b"capabilities") + b"F" + capabilities, 4)
    login = string(b"PLAIN") + string(unquote_to_bytes(f"\0{url.username}\0{url.password}"), 4)
    vhost = string(unquote_to_bytes(url.path[1:] or "/"))

    call(connection, b"AMQP\0\0\x09\x01")
    limits = call(connection, frame(START_OK, properties + login + string(b"en_US")))
    call(connection, frame(TUNE_OK, limits) + frame(OPEN, vhost + bytes(2)))
    call(connection, frame(CLOSE, bytes(7)))


def call(connection: socket.socket, request: bytes) -> bytes:
    """Send a request, and return the arguments of the answer. Raises OSError for a refusal."""
    connection.sendall(request)
    with connection.makefile("rb") as answer:
        size = int.from_bytes(answer.read(7)[3:])
        payload = answer.read(size + 1)

    if not payload:
        raise ConnectionError("the connection was closed")
    if int.from_bytes(payload[2:4]) == CLOSE:
        raise PermissionError("the broker refuses the login or the virtual host in MQ_URL")
    return payload[4:-1]


def frame(method: int, arguments: bytes) -> bytes:
    """Encode a method frame for channel 0."""
    payload = struct.pack(">HH", CONNECTION, method) + arguments
    return b"\x01\0\0" + string(payload, 4) + b"\xce"


def string(content: bytes, length_bytes: int = 1) -> bytes:
    """Encode bytes with their length in front."""
    return len(content).to_bytes(length_bytes) + content


if __name__ == "__main__":
    # In a container, process 1 ignores SIGTERM unless it has a handler.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    wait_for_login(sys.argv[1], int(sys.argv[2]))
