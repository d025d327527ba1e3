"""Free ports, and connections forwarded into an isolated network."""

import random
import socket

import pytest

from devcluster.host.forward import LOOPBACK, forward_in_background, free_ports, listen


def test_free_port_that_no_server_has_bound_yet_is_not_given_out_again(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def pick() -> list[int]:
        monkeypatch.setattr(random, "choice", random.Random(0).choice)  # noqa: S311 - no secret
        return free_ports(1)

    first, second = pick(), pick()

    assert first != second
    socket.create_server((LOOPBACK, first[0])).close()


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
