"""Connections forwarded into an isolated network."""

import socket

from devcluster.forward import forward_in_background, listen


def test_forward_skips_a_dead_target_and_delivers_the_reply_after_a_half_close() -> None:
    with listen() as closed:
        dead = closed.getsockname()
    with listen() as server, listen() as listener:
        forward_in_background(listener, [dead, server.getsockname()])
        with socket.create_connection(listener.getsockname()) as client:
            client.sendall(b"question")
            client.shutdown(socket.SHUT_WR)
            connection, _ = server.accept()
            with connection, connection.makefile("rb") as stream:
                connection.sendall(stream.read().upper())
            with client.makefile("rb") as stream:
                assert stream.read() == b"QUESTION"
        listener.shutdown(socket.SHUT_RDWR)


def test_listen_takes_another_loopback_port_if_the_preferred_one_is_busy() -> None:
    with listen() as busy, listen(busy.getsockname()[1]) as other:
        assert other.getsockname()[0] == "127.0.0.1"
        assert other.getsockname() != busy.getsockname()
