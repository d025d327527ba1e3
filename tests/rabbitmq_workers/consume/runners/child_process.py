"""Runs one process of a pool, without a broker or a worker."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from rabbitmq_workers import Message
from rabbitmq_workers.consume.delivery import Failures
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.consume.runners.invocation import Dispatcher
from rabbitmq_workers.consume.runners.processes import Process
from rabbitmq_workers.settings import ConsumerSettings
from tests.rabbitmq_workers.conftest import consumer_of


@contextmanager
def child_process(
    folder: Path, source: str, handler: Callable[..., object]
) -> Iterator[tuple[Process, Callable[[bytes], Failures]]]:
    """Yield a ready process for the app in `source`, and a function that has it handle a body.

    The app must consume `orders` with a handler that has the name of `handler`.
    """
    (folder / "shop.py").write_text(source)
    settings = ConsumerSettings(handler="shop:app")
    spec = consumer_of("orders", handler).resolve()
    invocation = Dispatcher(settings, spec, EventLoop()).invocations[handler.__name__]

    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(folder)
        process = Process(settings, spec)
        try:
            process.wait_until_ready()
            yield process, lambda body: process.handle(invocation, [Message(body)])
        finally:
            process._clean_up()
