"""Several handlers on one queue, on a real broker."""

import json
from contextlib import suppress
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest
from pika import BasicProperties

from tests.rabbitmq_workers.consume.conftest import AppHarness, events
from tests.support import program

pytestmark = pytest.mark.needs("broker")

JOBS = """
    from dataclasses import dataclass

    @dataclass
    class Quick:
        quick: float

    @dataclass
    class Slow:
        slow: float

    app = App()

    @app.consumer(FIRST, timeout=0.2, retries=1)
    def quick(job: Quick) -> None:
        for _ in range(int(job.quick * 100)):
            time.sleep(0.01)

    @app.consumer(FIRST, retries=0)
    def slow(job: Slow) -> None:
        for _ in range(100):
            time.sleep(job.slow / 100)
        say("slow")
"""
ASYNC_JOBS = JOBS.replace("def ", "async def ").replace("time.sleep", "await asyncio.sleep")
KINDS = """
    from dataclasses import make_dataclass

    app = App()

    def add(number):
        def handle(job):
            say("got", number=number, kind=type(job).__name__, pid=os.getpid())

        handle.__name__ = f"handle_{number}"
        handle.__annotations__["job"] = make_dataclass(f"Job{number}", [("user", int)])
        app.consumer(FIRST)(handle)

    for number in range(%d):
        add(number)
"""
USERS = """
    from pydantic import BaseModel

    class Created(BaseModel):
        id: int
        email: str

    class Deleted(BaseModel):
        id: int

    app = App()

    @app.consumer(FIRST, exchange="amq.topic", routing_key=f"{FIRST}.created")
    def create(user: Created) -> None:
        say("created", user=user.id)

    @app.consumer(FIRST, exchange="amq.topic", routing_key=f"{FIRST}.deleted")
    def delete(user: Deleted) -> None:
        say("deleted", user=user.id)

    @app.consumer(FIRST, type="*")
    def ignore() -> None:
        say("ignored")
"""


def publish(shop: AppHarness, kind: str | None, **fields: float) -> None:
    shop.first.publish(json.dumps(fields).encode(), properties=BasicProperties(type=kind))


@pytest.mark.parametrize(
    ("source", "pool"),
    [(JOBS, "threads"), (JOBS, "processes"), (ASYNC_JOBS, "threads")],
    ids=["threads", "processes", "async"],
)
def test_timeout_and_retries_belong_to_the_handler_that_logs_and_metrics_name(
    shop: AppHarness, source: str, pool: str
) -> None:
    publish(shop, "Quick", quick=600)
    publish(shop, "Slow", slow=0.8)
    publish(shop, "Later")
    worker = shop.run(source, pool=pool, retries=2)

    worker.wait_for("slow")
    worker.wait_for("dead_lettered", handler="quick", attempts=2)
    unknown = worker.wait_for("dead_lettered", handler=None, attempts=3)

    assert "The message has the type 'Later'" in unknown["detail"]
    assert worker.find("timeout", handler="quick", retry="1 of 1 at once")
    assert worker.metric("consumed_total", handler="quick", result="timeout") == 2
    assert worker.metric("consumed_total", handler="slow", result="handled") == 1
    assert worker.metric("consumed_total", handler="", result="failed") == 3
    assert worker.metric("retried_total", handler="quick") == 1
    assert worker.metric("dead_lettered_total", handler="quick") == 1
    assert worker.metric("handler_seconds_count", handler="slow") == 1


def test_queue_entry_overrides_each_handler_which_overrides_worker_wide_variable(
    shop: AppHarness,
) -> None:
    publish(shop, "Slow")
    queues = json.dumps({shop.first.queue: {"MQ_RETRIES": 3}})
    worker = shop.run(JOBS, queues=queues, timeout=9)

    worker.wait_for("dead_lettered", handler="slow", attempts=4)
    [line] = worker.find("setting_overridden")
    assert line["handler"] == "quick"
    assert line["detail"] == "MQ_TIMEOUT=9.0 doesn't apply, because the decorator sets 0.2."


def test_type_that_the_worker_does_not_know_waits_for_the_next_version(shop: AppHarness) -> None:
    publish(shop, "Job1", user=1)
    publish(shop, "Job0", user=2)
    old = shop.run(KINDS % 1, retries=-1, backoff=0.2)
    old.wait_for("failed", attempt=2)
    assert old.stop() == 0

    shop.run(KINDS % 2).wait_for("got", kind="Job1")
    assert [line["kind"] for line in old.find("got")] == ["Job0"]
    assert shop.first.dead_letters == 0


def publish_event(shop: AppHarness, event: str, body: object, **properties: Any) -> None:
    """Publish through a topic exchange, with the key QUEUE.EVENT."""
    queue = shop.first.queue
    with shop.first.broker.channel() as channel:
        channel.queue_bind(queue, "amq.topic", f"{queue}.*")
        channel.confirm_delivery()
        channel.basic_publish(
            "amq.topic", f"{queue}.{event}", json.dumps(body), BasicProperties(**properties)
        )


def test_key_selects_the_handler_and_a_catch_all_drops_the_rest_at_once(shop: AppHarness) -> None:
    publish_event(shop, "viewed", {"id": 1})
    publish_event(shop, "renamed", {"id": 2}, type="Renamed")
    publish_event(shop, "created", {"id": 3, "email": "ann@example.com"})
    publish_event(shop, "deleted", {"id": 4})

    worker = shop.run(USERS)

    worker.wait_for("deleted", user=4)
    seen = events(worker, "created", "deleted", "ignored", "failed")
    assert seen == ["ignored", "ignored", "created", "deleted"]


def test_retry_and_redrive_keep_the_handler_whatever_the_body_and_the_headers_suggest(
    shop: AppHarness,
) -> None:
    shop.first.declare_delay_queues()
    forged = {
        "x-original-exchange": "amq.topic",
        "x-original-routing-key": f"{shop.first.queue}.deleted",
    }
    publish_event(shop, "created", {"id": 1, "email": None}, headers=forged)

    strict = shop.run(USERS, retries=2, backoff=0.05)
    strict.wait_for("dead_lettered", handler="create", attempts=3)
    assert strict.stop() == 0

    program.run("dead", "redrive", shop.first.queue, MQ_URL=shop.first.broker.url())
    shop.run(USERS.replace("email: str", "email: str | None")).wait_for("created", user=1)


@pytest.mark.parametrize("options", ["", "pool='processes'", "batch=2"])
def test_retry_and_redrive_have_the_route_of_the_first_attempt(
    shop: AppHarness, options: str
) -> None:
    source = f"""
    app = App()

    @app.consumer(FIRST, retries=1, backoff=0.05, {options})
    def book(given: {"list[Message]" if "batch" in options else "Message"}) -> None:
        for message in given if isinstance(given, list) else [given]:
            say("seen", route=f"{{message.exchange}} {{message.routing_key}} {{message.id}}")
            message.headers["x-redrives"]
            say("booked", id=message.id)
    """
    shop.first.declare_delay_queues()
    for event in ("paid", "cancelled"):
        publish_event(shop, event, {}, message_id=event)

    worker = shop.run(source)
    for event in ("paid", "cancelled"):
        worker.wait_for("dead_lettered", id=event)
    program.run("dead", "redrive", shop.first.queue, MQ_URL=shop.first.broker.url())
    for event in ("paid", "cancelled"):
        worker.wait_for("booked", id=event)

    routes = {line["route"] for line in worker.lines if line["event"] == "seen"}
    assert routes == {f"amq.topic {shop.first.queue}.{it} {it}" for it in ("paid", "cancelled")}


def test_message_sent_straight_to_the_queue_contradicts_no_key_nor_do_its_retry_and_redrive(
    shop: AppHarness,
) -> None:
    source = """
    app = App()

    @app.consumer(FIRST, exchange="amq.topic", routing_key="order.*", retries=1, backoff=0.05)
    def book(order: dict, message: Message) -> None:
        say("booked", redrives=message.headers["x-redrives"])
    """
    shop.first.declare_delay_queues()
    publish(shop, None, id=1)

    worker = shop.run(source)
    worker.wait_for("dead_lettered", handler="book", attempts=2)

    program.run("dead", "redrive", shop.first.queue, MQ_URL=shop.first.broker.url())
    worker.wait_for("booked")


def count_threads_and_connections(shop: AppHarness, kinds: int) -> tuple[int, int]:
    """Count a worker's threads and connections, once each of its `kinds` handlers has run."""
    worker = shop.run(KINDS % kinds)
    for number in range(kinds):
        publish(shop, f"Job{number}", user=number)
    lines = [worker.wait_for("got", number=n, kind=f"Job{n}") for n in range(kinds)]

    process = Path(f"/proc/{lines[0]['pid']}")
    threads = len(list((process / "task").iterdir()))
    files = set()
    for link in (process / "fd").iterdir():
        with suppress(FileNotFoundError):  # The worker has closed it.
            files.add(str(link.readlink()))
    sockets = [line.split() for line in (process / "net/tcp").read_text().splitlines()[1:]]
    broker_port = f":{urlsplit(shop.first.broker.url()).port:04X}"
    connections = sum(
        row[2].endswith(broker_port) and f"socket:[{row[9]}]" in files for row in sockets
    )

    assert worker.stop() == 0
    return threads, connections


def test_44_kinds_of_job_take_one_connection_and_no_more_threads_than_one_kind(
    shop: AppHarness,
) -> None:
    threads, _ = count_threads_and_connections(shop, kinds=1)
    assert count_threads_and_connections(shop, kinds=44) == (threads, 1)
