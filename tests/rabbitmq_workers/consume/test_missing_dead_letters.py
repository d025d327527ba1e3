"""A message whose dead letter can't be published is rejected only if that loses nothing."""

import re
from pathlib import Path
from typing import Any

import pytest
from pika import BasicProperties

from rabbitmq_workers.consume.retry_scheduler import MAX_FAILED_DELIVERIES
from tests.support import program
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until
from tests.support.worker_process import WorkerProcess

pytestmark = pytest.mark.needs("broker")

HUGE_HEADERS = BasicProperties(headers={"padding": "x" * 129_000})
"""No room is left in the frame for a dead letter's headers."""
SHOP = """\
from rabbitmq_workers import App, Reject

app = App()

@app.consumer({queue!r})
def book(order: bytes) -> None:
    raise Reject("no such shop")
"""


def declare_like_pika(harness: WorkerHarness, **arguments: Any) -> None:
    """Leave only the queue itself, with these arguments."""
    harness.broker.delete(harness.queue)
    harness.broker.delete(harness.dead)
    harness.broker.declare(harness.queue, **arguments)


def start(harness: WorkerHarness, **variables: Any) -> WorkerProcess:
    """Start a consumer whose handler does what each body says."""
    return harness.start("run", **{"handler": "scripted:handle", **variables})


def left_after(consumer: WorkerProcess, harness: WorkerHarness) -> list[bytes]:
    """Stop the consumer, and return the bodies that are back in its queue."""
    assert consumer.stop() == 0
    wait_until(lambda: harness.broker.depth(harness.queue))
    return [body for _, body in harness.fetch(harness.queue)]


@pytest.mark.parametrize(
    "variables",
    [
        pytest.param({}, id="without the chart"),
        pytest.param({"inspect_queue": False}, id="an old chart"),
        pytest.param({"inspect_queue": False, "hint_dead_letters": "broker"}, id="a wrong hint"),
        pytest.param({"hint_dead_letters": "future"}, id="an unknown hint"),
        pytest.param({"hint_dead_letters": "off", "dead_letters": "worker"}, id="overridden hint"),
        pytest.param({"single_active_consumer": True}, id="ordered"),
    ],
)
def test_failed_message_stays_in_a_queue_without_a_dead_letter_queue(
    harness: WorkerHarness, variables: dict[str, Any]
) -> None:
    declare_like_pika(harness)
    harness.publish(b"bad")
    consumer = start(harness, **variables)
    consumer.until(lambda: consumer.find("kept") or consumer.find("given_up"), "its end")

    assert not consumer.find("given_up")
    assert left_after(consumer, harness) == [b"bad"]


def test_kept_message_is_counted_for_the_alert(harness: WorkerHarness) -> None:
    declare_like_pika(harness)
    harness.publish(b"reject", b"good")
    consumer = start(harness)
    consumer.wait_for("kept")

    assert consumer.metric("kept_total") == 1


def test_kept_messages_do_not_hold_up_the_queue(harness: WorkerHarness) -> None:
    declare_like_pika(harness)
    harness.publish(*[b"reject"] * 12, b"good")
    consumer = start(harness)

    consumer.until(lambda: consumer.find("finished", handled=True), "the good message")
    assert left_after(consumer, harness) == [b"reject"] * 12


def test_messages_that_an_earlier_worker_kept_do_not_hold_up_the_queue(
    harness: WorkerHarness,
) -> None:
    """A new worker starts their retries over, and each retry waits in that worker."""
    declare_like_pika(harness)
    harness.publish(*[b"bad"] * 12, b"good")
    consumer = start(harness, backoff=600)

    consumer.until(lambda: consumer.find("finished", handled=True), "the good message")
    assert left_after(consumer, harness) == [b"bad"] * 12


def test_message_that_waits_in_the_worker_sheds_its_failed_deliveries(
    harness: WorkerHarness,
) -> None:
    """Before RabbitMQ 4.3, each requeue would bring it closer to the queue's delivery limit."""
    declare_like_pika(harness, x_queue_type="quorum")
    harness.publish(b"bad")
    with harness.broker.channel() as channel:
        for tag in range(1, MAX_FAILED_DELIVERIES + 1):
            wait_until(lambda: channel.basic_get(harness.queue)[0])
            channel.basic_reject(tag, requeue=True)

    consumer = start(harness, retries=1, backoff=1)
    consumer.wait_for("kept")
    assert consumer.stop() == 0

    wait_until(lambda: harness.broker.depth(harness.queue))
    [(properties, _)] = harness.fetch(harness.queue)
    assert (properties.headers or {})["x-retries"] == 1, "only a copy has this header"


def test_logged_command_creates_the_dead_letter_queue(
    harness: WorkerHarness, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "shop.py").write_text(SHOP.format(queue=harness.queue))
    monkeypatch.setenv("PYTHONPATH", str(tmp_path))
    declare_like_pika(harness)
    harness.publish(b"order")
    first = start(harness, handler="shop:app")
    reason = first.wait_for("kept")["reason"]
    assert first.stop() == 0

    [words] = re.findall(r"`workers ([^`]*) \| rabbitmqctl import_definitions`", reason)
    (tmp_path / "shop.json").write_text(program.run(*words.split()).stdout)
    harness.declare_delay_queues()  # So that the harness deletes them.
    harness.broker.ctl("import_definitions", str(tmp_path / "shop.json"))

    start(harness, handler="shop:app").wait_for("dead_lettered")
    assert [body for _, body in harness.fetch(harness.dead)] == [b"order"]


@pytest.mark.parametrize("variable", ["dead_letters", "hint_dead_letters"])
def test_failed_message_is_dropped_if_dead_letters_are_off(
    harness: WorkerHarness, variable: str
) -> None:
    declare_like_pika(harness)
    harness.publish(b"bad")
    consumer = start(harness, **{variable: "off"})

    consumer.wait_for("given_up")
    assert consumer.stop() == 0
    assert harness.broker.depth(harness.queue) == 0
    assert not consumer.find("no_dead_letters")


@pytest.mark.parametrize("key", ["its own", "the message's", "unbound"])
def test_dead_letter_takes_the_route_in_the_queues_arguments_if_that_reaches_a_queue(
    harness: WorkerHarness, key: str
) -> None:
    failed = f"{harness.queue}.failed"
    arguments = {} if key == "the message's" else {"x_dead_letter_routing_key": failed}
    declare_like_pika(harness, x_dead_letter_exchange="amq.direct", **arguments)
    harness.broker.declare(failed)
    if key != "unbound":
        with harness.broker.channel() as channel:
            channel.queue_bind(failed, "amq.direct", failed if arguments else harness.queue)
    harness.publish(b"reject")

    consumer = start(harness)
    if key == "unbound":
        consumer.wait_for("kept")
        assert left_after(consumer, harness) == [b"reject"]
    else:
        consumer.wait_for("dead_lettered")
        assert [body for _, body in harness.fetch(failed)] == [b"reject"]
    harness.broker.delete(failed)


@pytest.mark.parametrize(
    "arguments",
    [
        {"x_message_ttl": 600_000},
        {"x_expires": 600_000, "x_message_ttl": 2**32},
        {"x_message_ttl": 600_000, "x_queue_type": "quorum"},
        {"x_max_length": 9, "x_max_priority": 5},
    ],
)
def test_first_message_finds_the_route_of_a_queue_with_other_arguments(
    harness: WorkerHarness, arguments: dict[str, Any]
) -> None:
    failed = f"{harness.queue}.failed"
    route = {"x_dead_letter_exchange": "", "x_dead_letter_routing_key": failed}
    declare_like_pika(harness, **route, **arguments)
    harness.broker.declare(failed)
    harness.publish(b"reject")

    consumer = start(harness)
    consumer.until(lambda: consumer.find("kept") or consumer.find("dead_lettered"), "its end")

    assert [body for _, body in harness.fetch(failed)] == [b"reject"]
    harness.broker.delete(failed)


def test_worker_that_may_not_publish_names_the_setting_that_leaves_it_to_the_broker(
    harness: WorkerHarness,
) -> None:
    harness.publish(b"reject")
    reader = f"reader-{harness.queue}"
    harness.broker.add_user(reader, "secret")
    harness.broker.ctl("set_permissions", reader, "^$", "^$", ".*")
    url = harness.broker.url(reader, "secret")

    first = start(harness, url=url)
    assert "MQ_DEAD_LETTERS=broker" in first.wait_for("kept")["reason"]
    assert first.stop() == 0

    start(harness, url=url, dead_letters="broker")
    wait_until(lambda: harness.dead_letters)
    harness.broker.delete_user(reader)


@pytest.mark.parametrize("exists", [True, False])
def test_message_without_room_for_a_copy_is_rejected_only_if_the_hinted_queue_exists(
    harness: WorkerHarness, exists: bool
) -> None:
    if not exists:
        declare_like_pika(harness)
    harness.publish(b"bad", properties=HUGE_HEADERS)
    consumer = start(harness, inspect_queue=False, hint_dead_letters="broker", backoff=0.2)

    if exists:
        wait_until(lambda: harness.dead_letters)
    else:
        consumer.wait_for("kept")
        assert left_after(consumer, harness) == [b"bad"]
