"""A handler that sets no timeout gets the default, so a hang can't stop its queue for good."""

from typing import Any

import pytest

from tests.rabbitmq_workers.consume.conftest import AppHarness

pytestmark = pytest.mark.needs("broker")

PRELUDE = """
    import socket
    from rabbitmq_workers.consume.runners import base, invocation, timeouts

    invocation.DEFAULT_TIMEOUT = timeouts.DEFAULT_TIMEOUT = 0.5
    base.STUCK_SECONDS = 0.5

    client, silent_server = socket.socketpair()
    app = App()
"""
REGULAR = """
    @app.consumer(FIRST)
    def handle(body: str) -> None:
        if body == "hang":
            client.recv(1)  # hangs here
        say("handled", body=body)
"""
ASYNC = """
    @app.consumer(FIRST, concurrency=1)
    async def handle(body: str) -> None:
        if body == "hang":
            client.setblocking(False)
            await asyncio.get_running_loop().sock_recv(client, 1)  # hangs here
        say("handled", body=body)
"""
HEALTHY = {"1", "2", "3", "4", "5"}


@pytest.mark.parametrize(
    ("handler", "variables"),
    [
        pytest.param(REGULAR, {}, id="threads"),
        pytest.param(REGULAR, {"pool": "processes"}, id="processes", marks=pytest.mark.slow),
        pytest.param(ASYNC, {}, id="async", marks=pytest.mark.slow),
    ],
)
def test_hang_without_a_timeout_becomes_a_dead_letter_and_other_messages_are_handled(
    shop: AppHarness, handler: str, variables: dict[str, Any]
) -> None:
    shop.first.redeclare(delivery_limit=20)
    shop.first.publish(b"hang", *(body.encode() for body in HEALTHY))

    worker = shop.run(PRELUDE + handler, retries=1, **variables)
    worker.until(lambda: shop.first.dead_letters, "the dead letter")
    worker.until(lambda: {line["body"] for line in worker.find("handled")} == HEALTHY, "the others")

    [(properties, body)] = shop.first.fetch(shop.first.dead)
    assert body == b"hang"
    assert "# hangs here" in str(properties.headers)

    first, _second = worker.find("timeout")
    assert "the default timeout of 0.5 s" in first["detail"]
    assert "`workers values`" in first["detail"]


@pytest.mark.slow
def test_job_with_a_longer_timeout_outlasts_the_default(shop: AppHarness) -> None:
    source = """
    @app.consumer(FIRST, timeout=3600)
    def handle(body: str) -> None:
        time.sleep(1.5)
        say("handled")
    """
    shop.first.publish(b"long")

    worker = shop.run(PRELUDE + source)

    worker.wait_for("handled")
    assert not worker.find("timeout")
