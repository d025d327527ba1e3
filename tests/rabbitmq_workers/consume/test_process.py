"""Several consumers in one process, on a real broker."""

import json

import pytest

from rabbitmq_workers.runtime.shutdown import Exit
from tests.rabbitmq_workers.consume.conftest import AppHarness

pytestmark = pytest.mark.needs("broker")

TWO = """
    app = App()

    @app.consumer(FIRST, concurrency=2, retries=1)
    def first(body: str) -> None:
        if body == "hang":
            time.sleep(600)
        if body == "fail":
            raise KeyError(body)
        say("first", body=body)

    @app.consumer(SECOND, batch=3, batch_wait=0.5)
    async def second(bodies: list[dict]) -> None:
        say("second", bodies=bodies)
"""


def test_each_queue_has_its_own_handler_options_and_metrics(shop: AppHarness) -> None:
    shop.first.publish(b"one", b"fail")
    shop.second.publish(b'{"n": 1}', b"junk", b'{"n": 2}')
    worker = shop.run(TWO)
    worker.wait_for("second", bodies=[{"n": 1}, {"n": 2}])
    worker.wait_for("dead_lettered", queue=shop.first.queue, attempts=2)
    worker.wait_for("dead_lettered", queue=shop.second.queue, attempts=1)
    assert worker.metric("concurrency", queue=shop.first.queue) == 2
    assert worker.metric("concurrency", queue=shop.second.queue) == 1
    assert worker.metric("consumed_total", queue=shop.second.queue, result="handled") == 2
    assert worker.ask("/metrics")[1].count("# TYPE workers_consumed_total") == 1
    assert worker.stop() == 0
    assert (shop.first.dead_letters, shop.second.dead_letters) == (1, 1)


def test_blocked_queue_does_not_starve_the_other(shop: AppHarness) -> None:
    shop.first.publish(*[b"hang"] * 20)
    worker = shop.run(TWO)
    worker.until(lambda: worker.find("connected", queue=shop.first.queue), "connection")
    shop.second.publish(b"{}")
    worker.wait_for("second")
    assert not worker.find("first")


def test_missing_queue_is_unready_while_others_flow_and_recovers_twice(shop: AppHarness) -> None:
    worker = shop.run(TWO, reconnect_wait=0.2)
    reason = f"queue {shop.second.queue!r}: not connected\n"
    for round_number in (1, 2):
        worker.until(lambda: worker.ask("/readyz")[0] == 200, "readiness")
        shop.first.broker.delete(shop.second.queue)
        worker.until(lambda: worker.ask("/readyz") == (503, reason), "the missing queue")
        line = worker.wait_for("disconnected", reason="no_queue", queue=shop.second.queue)
        assert "add a new queue to the chart's values" in line["detail"]
        shop.first.publish(b"%d" % round_number)
        worker.wait_for("first", body=str(round_number))
        assert (worker.ask("/livez")[0], worker.metric("ready")) == (200, 0)
        shop.second.declare()
    assert not worker.find("disconnected", queue=shop.first.queue)


def test_named_queue_is_the_only_one_consumed(shop: AppHarness) -> None:
    shop.first.publish(b"one")
    shop.second.publish(b"{}")
    assert shop.run(TWO, shop.first.queue, count=1).exit_code() == 0
    depth = shop.first.broker.depth
    assert (depth(shop.first.queue), depth(shop.second.queue)) == (0, 1)


@pytest.mark.parametrize("waiting", [0, 20])
def test_count_ends_the_process_after_that_many_messages_of_all_queues(
    shop: AppHarness, waiting: int
) -> None:
    shop.first.publish(*[b"one"] * 20)
    if waiting:
        shop.second.publish(*[b"two"] * waiting)

    queues = f"{shop.first.queue} {shop.second.queue}"
    worker = shop.run("def app(body: str): say('got')", queues, count=10, concurrency=4)
    assert worker.exit_code() == 0
    assert len(worker.find("got")) == 10


def test_idle_exit_keeps_an_idle_queue_while_another_is_busy(shop: AppHarness) -> None:
    shop.first.publish(b"1.5")
    source = """
    def app(body: str):
        for _ in range(2):
            time.sleep(float(body) / 2)
            say("half", body=body)
    """
    worker = shop.run(source, f"{shop.first.queue} {shop.second.queue}", idle_exit=0.5)
    worker.wait_for("half")
    shop.second.publish(b"0")
    assert worker.exit_code() == 0
    assert worker.find("half", body="0")


def test_mq_queues_entry_sets_retries_and_leaves_out_other_queues(shop: AppHarness) -> None:
    shop.first.publish(b"fail")
    own = {"MQ_RETRIES": 0, "MQ_DEAD_LETTER_ROUTING_KEY": shop.first.dead}
    worker = shop.run(TWO, queues=json.dumps({shop.first.queue: own}), concurrency=7)
    worker.wait_for("dead_lettered", attempts=1)
    assert worker.metric("concurrency") == 2
    assert not worker.find("connected", queue=shop.second.queue)


@pytest.mark.parametrize(("entry", "concurrency"), [({}, 2), ({"MQ_CONCURRENCY": 3}, 3)])
def test_queue_entry_overrides_decorator_which_overrides_worker_wide_variable(
    shop: AppHarness, entry: dict[str, int], concurrency: int
) -> None:
    queues = {shop.first.queue: entry, shop.second.queue: {}}
    worker = shop.run(TWO, queues=json.dumps(queues), concurrency=7, retries=1)
    worker.wait_for("connected")

    assert worker.metric("concurrency", queue=shop.first.queue) == concurrency
    assert worker.metric("concurrency", queue=shop.second.queue) == 7
    logged = [(line["queue"], line["detail"]) for line in worker.find("setting_overridden")]
    detail = "MQ_CONCURRENCY=7 doesn't apply, because the decorator sets 2."
    assert logged == ([] if entry else [(shop.first.queue, detail)])


def test_mq_queue_may_repeat_the_only_queue_of_mq_queues(shop: AppHarness) -> None:
    shop.first.publish(b"one")
    queue = shop.first.queue
    assert shop.run(TWO, queue=queue, queues=json.dumps({queue: {}}), count=1).exit_code() == 0


def test_refused_queue_drains_the_others_and_exits_with_3(shop: AppHarness) -> None:
    broker, user = shop.first.broker, shop.first.queue
    broker.add_user(user, "secret", read_write=f"^({shop.first.queue}|amq.default)")
    try:
        worker = shop.run(TWO, url=broker.url(user, "secret"), refusal_grace=0.1)
        assert worker.exit_code() == Exit.REFUSED
    finally:
        broker.delete_user(user)
    assert [line["queue"] for line in worker.find("refused")] == [shop.second.queue]


@pytest.mark.parametrize(
    ("arguments", "variables", "error"),
    [
        ("nope", {}, "The app has no handler for the queue 'nope'. Choose from "),
        ("", {"queues": "a,b"}, "MQ_QUEUES is not valid JSON"),
        ("", {"queues": '{"a": {}}', "queue": "b"}, "MQ_QUEUE=b and MQ_QUEUES name different"),
    ],
)
def test_invalid_selection_is_one_line_and_exits_with_2(
    shop: AppHarness, arguments: str, variables: dict[str, str], error: str
) -> None:
    worker = shop.run(TWO, arguments, **variables)
    assert worker.exit_code() == Exit.MISCONFIGURED
    [line] = worker.lines
    assert line["line"].startswith(error)


OWN_PACKAGE = """
import logging
from rabbitmq_workers import App

app = App()

@app.consumer({queue!r})
def handle(body: str) -> None:
    logging.getLogger(__name__).info("got", extra=dict(body=body))
"""


def test_app_in_users_own_workers_package_runs(shop: AppHarness) -> None:
    package = shop.folder / "workers"
    package.mkdir()
    # The user's logger is named `workers`. Its filter must not see the worker's own records.
    (package / "__init__.py").write_text(
        "import logging\nlogging.getLogger(__name__).addFilter(lambda record: print('filtered'))"
    )
    (package / "app.py").write_text(OWN_PACKAGE.format(queue=shop.first.queue))
    shop.first.publish(b"one")

    worker = shop.run("from workers.app import app", count=1)

    assert worker.exit_code() == 0
    assert worker.find("got", body="one", logger="workers.app")
    assert not worker.find("not JSON")
