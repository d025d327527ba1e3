"""Tasks on a real broker: in each pool, and across a deploy that changes them."""

import runpy
from collections.abc import Iterator
from datetime import date
from typing import Any
from uuid import UUID

import pytest

from rabbitmq_workers import publishing
from tests.rabbitmq_workers.consume.conftest import AppHarness
from tests.support import program
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

TYPED = """
    import datetime, enum, uuid
    from pydantic import BaseModel

    class Plan(enum.Enum):
        FREE = "free"

    class Address(BaseModel):
        city: str

    app = App()

    @app.task(FIRST, pool={pool!r})
    {define} book(message: Message, day: datetime.date, key: uuid.UUID, plan: Plan, to: Address):
        say("booked", type=message.type, arguments=repr((day, key, plan, to)))
"""
OLD = """
    app = App()

    @app.task(FIRST)
    def welcome(user: int):
        say("ran", call=f"welcome({user})")

    @app.task(FIRST)
    def nag(user: int):
        say("ran", call=f"nag({user})")

    @app.task(FIRST)
    def clean(dry_run: bool = False):
        say("ran", call=f"clean({dry_run})")
"""
NEW = """
    app = App()

    @app.task(FIRST)
    def welcome(user: int, lang: str = "en"):
        say("ran", call=f"welcome({user}, {lang})")

    @app.task(FIRST, type=["remind", "nag"])
    def remind(user: int):
        say("ran", call=f"remind({user})")

    @app.task(FIRST)
    def clean():
        say("ran", call="clean()")
"""


@pytest.fixture(autouse=True)
def _send_to_the_broker(shop: AppHarness, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    monkeypatch.setenv("MQ_URL", shop.first.broker.url())
    with publishing.Publisher() as publisher:
        monkeypatch.setattr("rabbitmq_workers.tasks.publish", publisher.publish)
        yield


def import_as_web_app(shop: AppHarness, source: str) -> dict[str, Any]:
    """Load a version of shop.py in this process and return its globals, to send its tasks."""
    shop.write(source)
    return runpy.run_path(str(shop.folder / "shop.py"))


@pytest.mark.parametrize(
    ("define", "pool"),
    [
        ("def", "threads"),
        ("async def", "threads"),
        ("def", "processes"),
        ("async def", "processes"),
    ],
)
def test_arguments_arrive_as_their_types_in_each_pool(
    shop: AppHarness, define: str, pool: str
) -> None:
    source = TYPED.format(define=define, pool=pool)
    web = import_as_web_app(shop, source)
    arguments = (date(2026, 12, 31), UUID(int=7), web["Plan"].FREE, web["Address"](city="Oslo"))

    web["book"].send(*arguments)

    assert shop.run(source).wait_for("booked", type="book")["arguments"] == repr(arguments)


def test_added_argument_and_rename_wait_for_a_new_worker_and_old_messages_still_run(
    shop: AppHarness,
) -> None:
    shop.first.declare_delay_queues()
    old_web, new_web = import_as_web_app(shop, OLD), import_as_web_app(shop, NEW)

    old = shop.run(OLD, retries=10, backoff=1)
    new_web["welcome"].send(1)
    new_web["welcome"].send(2, lang="de")
    new_web["remind"].send(3)
    old.until(lambda: len({line["id"] for line in old.find("failed")}) == 2, "two failures")
    old.stop()

    old_web["welcome"].send(4)
    old_web["nag"].send(5)
    new = shop.run(NEW)
    new.until(lambda: len(new.find("ran")) == 4, "four calls")

    assert [line["call"] for line in old.find("ran")] == ["welcome(1)"]
    assert {line["call"] for line in new.find("ran")} == {
        "welcome(2, de)",
        "remind(3)",
        "welcome(4, en)",
        "remind(5)",
    }
    assert shop.first.dead_letters == 0


def test_removed_argument_makes_a_dead_letter_that_runs_after_a_rollback(shop: AppHarness) -> None:
    url = shop.first.broker.url()
    import_as_web_app(shop, OLD)["clean"].send(dry_run=True)

    new = shop.run(NEW)
    wait_until(lambda: shop.first.dead_letters)
    new.stop()
    shown = program.run("dead", "show", shop.first.queue, MQ_URL=url).stdout
    assert "'dry_run', but this worker's task 'clean' has no such parameter" in shown
    assert not new.find("ran")

    program.run("dead", "redrive", shop.first.queue, MQ_URL=url)
    shop.run(OLD).wait_for("ran", call="clean(True)")


def test_workers_publish_runs_a_task_by_its_type(shop: AppHarness) -> None:
    words = ["publish", shop.first.queue, '{"user": 7}', "--type", "nag"]
    program.run(*words, MQ_URL=shop.first.broker.url())

    shop.run(OLD).wait_for("ran", call="nag(7)")
