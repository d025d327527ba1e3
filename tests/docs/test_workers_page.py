"""docs/workers/guide.md is followed to the letter, on a real broker, and its lists are complete."""

from __future__ import annotations

import asyncio
import re
import sqlite3
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import TYPE_CHECKING, Any

import httpx
import pytest

from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.telemetry.metrics import ConsumerMetrics, ProcessMetrics, ProducerMetrics
from rabbitmq_workers.testing import produce
from tests.docs.guide import File, follow, steps

if TYPE_CHECKING:
    from tests.support.broker import Broker

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs/workers/guide.md").read_text("utf-8")
QUEUES = ("orders", "orders.dead")
GAUGES = {"workers_unconfirmed", "workers_in_flight", "workers_concurrency", "workers_throttled"}
"""Those that a producer and a consumer add themselves."""


@pytest.fixture
def queues(broker: Broker) -> Iterator[Broker]:
    yield broker
    for queue in QUEUES:
        broker.delete(queue)


@pytest.mark.needs("broker")
def test_the_page_leads_from_a_function_to_its_dead_letters(
    queues: Broker, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, text in exports():
        monkeypatch.setenv(name, text.replace("localhost:5672", f"127.0.0.1:{queues.amqp_port}"))
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setenv("MYPYPATH", str(ROOT / "apps"))
    (tmp_path / "mypy.ini").write_text("[mypy]\nfollow_imports = silent\n")
    for outcome in follow(PAGE, tmp_path, ""):
        assert not outcome.missing, f"$ {outcome.command.words}\n{outcome.printed}"


@pytest.mark.needs("broker")
def test_its_web_apps_publish_an_order(queues: Broker, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MQ_URL", queues.url())
    queues.declare("orders")
    flask, fastapi = (run(written()[name]) for name in ("shop.py", "shop_async.py"))
    assert flask["app"].test_client().post("/orders", data=b"one").status_code == 202
    assert asyncio.run(post(fastapi["app"], "/orders", b"two")) == 202
    assert queues.depth("orders") == 2


def test_its_outbox_marks_what_is_confirmed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    feed = run(written()["outbox.py"])["feed"]
    with closing(sqlite3.connect("shop.db", isolation_level=None)) as shop:
        shop.execute("create table outbox (id integer primary key, body text, sent default false)")
        shop.executemany("insert into outbox (body) values (?)", [["{}"]] * 700)
        assert len(produce(feed, count=600).confirmed) == 600
        assert shop.execute("select count(*) from outbox where sent").fetchone() == (500,)
        assert produce(feed).confirmed[0].id == "order-501"
        assert shop.execute("select count(*) from outbox where sent").fetchone() == (700,)


def written() -> dict[str, str]:
    """Return the files that the page has its reader write."""
    return {step.name: step.text for step in steps(PAGE) if isinstance(step, File)}


async def post(app: Any, path: str, body: bytes) -> int:
    """Post to an ASGI app, and return the status of its answer."""
    transport = httpx.ASGITransport(app)
    async with httpx.AsyncClient(transport=transport, base_url="http://shop") as client:
        return (await client.post(path, content=body)).status_code


def run(module: str) -> dict[str, Any]:
    """Return what a module of the page has."""
    found: dict[str, Any] = {"__name__": "shop"}
    exec(module, found)  # noqa: S102
    return found


def exports() -> list[tuple[str, str]]:
    """Return the variables of workers that the page has its reader set."""
    found = [
        (name, text)
        for line in re.findall(r"^export (.*)$", PAGE, re.M)
        for name, text in re.findall(r"(MQ_\w+)=(\S+)", line)
    ]
    assert len(found) == 7
    return found


def test_every_metric_is_on_the_page_and_no_other() -> None:
    told = {name for line in rows("metric") for name in re.findall(r"`(workers_\w+)`", line)}
    registry = ProcessMetrics({"out": ProducerMetrics(), "in": ConsumerMetrics()}).registry
    names = {
        f"{family.name}_total" if family.type == "counter" else family.name
        for family in registry.collect()
        if family.name.startswith("workers_")
    }
    assert told == names | GAUGES


def test_every_exit_code_is_on_the_page() -> None:
    told = [tuple(line.split(" | ")[:2]) for line in rows("exit code")]
    assert told == [(f"| {code.value}", code.name.lower()) for code in Exit]


def rows(heading: str) -> list[str]:
    """Return the rows of the table whose first column has this heading."""
    _, _, table = PAGE.partition(f"| {heading} |")
    return [line for line in table.split("\n\n")[0].splitlines()[2:] if line.startswith("|")]
