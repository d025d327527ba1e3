"""Which source line a failure report points to."""

import asyncio
from typing import Any

import pytest

from rabbitmq_workers import Message, Retry
from rabbitmq_workers.consume.reports import Reporter, describe
from rabbitmq_workers.consume.runners.event_loop import finish_in_time
from rabbitmq_workers.consume.runners.timeouts import Watch, current_watch
from rabbitmq_workers.errors import HandlerTimeout
from rabbitmq_workers.options import resolve
from rabbitmq_workers.settings import ConsumerSettings

INSTALLED = "/venv/lib/python3.11/site-packages"


def caller(module: str, file: str, callee: Any) -> Any:
    """Return a function that appears to be defined in `module` and `file`, and calls `callee`."""
    names = {"__name__": module, "callee": callee}
    exec(compile("def call():\n    callee()", file, "exec"), names)  # noqa: S102
    return names["call"]


def location(*stack: tuple[str, str]) -> str:
    """Return the place that the app `shop.worker:app` reports for a failure below these modules."""
    function: Any = {}.popitem
    for module, file in reversed(stack):
        function = caller(module, file, function)

    with pytest.raises(KeyError) as caught:
        function()
    error = caught.value.with_traceback(caught.tb.tb_next)  # without this test's frame

    settings = ConsumerSettings(handler="shop.worker:app")
    reporter = Reporter(settings, "orders", resolve({}, {}, {}))
    [failure] = reporter.report([Message(b"")], error).values()
    return failure.location


def installed(module: str) -> tuple[str, str]:
    return module, f"{INSTALLED}/{module.replace('.', '/')}.py"


def test_installed_app_names_its_own_innermost_line_between_libraries() -> None:
    modules = ["tenacity", "shop.worker", "shop.payments", "httpx.client"]
    assert location(*map(installed, modules)) == "payments.py:2"


def test_handler_from_another_installed_package_names_that_package() -> None:
    modules = ["contextlib", "billing.handlers", "billing.cards", "httpx.client"]
    assert location(*map(installed, modules)) == "cards.py:2"


def test_code_that_a_library_generates_is_not_the_apps() -> None:
    assert location(("mail", "/app/mail.py"), ("sqlalchemy.orm", "<string>")) == "mail.py:2"


@pytest.mark.parametrize(
    "compiled",
    [
        ("asyncpg.protocol.protocol", "asyncpg/protocol/protocol.pyx"),
        ("lxml.etree", "src/lxml/parser.pxi"),
        ("falcon.app", "falcon/app.py"),
    ],
    ids=["pyx", "pxi", "py"],
)
def test_library_that_cython_compiled_is_not_the_apps(compiled: tuple[str, str]) -> None:
    assert location(("mail", "/app/mail.py"), compiled) == "mail.py:2"


def test_timeout_of_async_handler_names_the_line_that_waited() -> None:
    async def handle() -> None:
        await asyncio.sleep(60)

    async def run() -> None:
        watch = Watch(0.01, "handle")
        current_watch.set(watch)
        asyncio.get_running_loop().call_later(watch.timeout, watch.cancel_task)
        await finish_in_time(handle())

    with pytest.raises(HandlerTimeout) as caught:
        asyncio.run(run())

    assert (
        describe(caught.value).location == f"test_reports.py:{handle.__code__.co_firstlineno + 1}"
    )


def test_retries_in_a_task_group_wait_for_the_longest_of_their_delays() -> None:
    inner = ExceptionGroup("inner", [Retry(after=8), Retry()])
    group = ExceptionGroup("tasks", [Retry(after=2), inner, OSError()])

    assert describe(group).retry_after == 8
