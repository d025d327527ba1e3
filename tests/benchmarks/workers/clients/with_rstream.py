"""rstream, on a stream and RabbitMQ's stream protocol."""

from __future__ import annotations

import asyncio
from typing import Any
from urllib.parse import urlsplit

import rstream
from clients.meter import BODY, METER, QUEUE, STREAM_PORT, URL, fail

BATCH = 50


def _login() -> dict[str, Any]:
    url = urlsplit(URL)
    return {
        "host": url.hostname,
        "port": STREAM_PORT,
        "vhost": url.path[1:],
        "username": url.username,
        "password": url.password,
    }


def publish(window: int) -> None:
    """Keep `window` messages unconfirmed."""

    async def main() -> None:
        room = asyncio.Semaphore(window)

        def confirmed(status: rstream.ConfirmationStatus) -> None:
            if not status.is_confirmed:
                fail()
            room.release()
            METER.count()

        async with rstream.Producer(**_login()) as producer:
            while True:
                for _ in range(BATCH):
                    await room.acquire()
                await producer.send_batch(QUEUE, [BODY] * BATCH, on_publish_confirm=confirmed)

    asyncio.run(main())


def consume() -> None:
    """Read from the first offset. Streams have no acks."""

    async def main() -> None:
        async with rstream.Consumer(**_login()) as consumer:
            await consumer.subscribe(QUEUE, lambda _body, _context: METER.count())
            await consumer.run()

    asyncio.run(main())
