"""`workers produce`: its sources, its rate, and how it ends."""

from contextlib import closing
from math import inf
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from rabbitmq_workers.amqp.background import BackgroundPublisher
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.produce.rate import MAX_LAG, RateLimiter
from rabbitmq_workers.produce.reader import SourceReader
from rabbitmq_workers.produce.source import load_source
from rabbitmq_workers.runtime.shutdown import Drain
from rabbitmq_workers.settings import ProducerSettings, load_connection
from rabbitmq_workers.telemetry.metrics import ProducerMetrics
from tests.rabbitmq_workers.places import with_source_line
from tests.support.fault_proxy import FaultProxy
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until

pytestmark = pytest.mark.needs("broker")


def bodies(harness: WorkerHarness) -> list[bytes]:
    return [body for _, body in harness.fetch(harness.queue)]


def test_source_can_set_message_id_headers_and_content_type(harness: WorkerHarness) -> None:
    assert harness.start("produce", source="sources:rich", audit=False).exit_code() == 0
    [(properties, body)] = harness.fetch(harness.queue)
    assert body == b"{}"
    assert properties.message_id == "order-1"
    assert properties.headers == {"x-shop": "north", "x-try": 2}
    assert properties.content_type == "application/json"
    assert properties.delivery_mode == 2
    assert properties.app_id == "workers"


@pytest.mark.slow
def test_a_source_slower_than_two_heartbeats_keeps_the_connection_and_is_closed(
    harness: WorkerHarness, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    tidied = tmp_path / "tidied"
    monkeypatch.setenv("TRIAL_TIDIED", str(tidied))
    producer = harness.start("produce", source="sources:slow_and_tidy", heartbeat=1, count=2)
    assert producer.exit_code() == 0
    assert not producer.find("disconnected")
    assert bodies(harness) == [b"first", b"second"]
    assert tidied.exists()


def test_source_resumes_only_after_whole_batch_is_confirmed(
    harness: WorkerHarness, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    noted = tmp_path / "noted"
    monkeypatch.setenv("TRIAL_NOTED", str(noted))
    harness.broker.delete(harness.queue)
    harness.broker.declare(harness.queue, x_max_length=250, x_overflow="reject-publish")
    producer = harness.start("produce", source="sources:outbox", shutdown_timeout=1)
    producer.wait_for("held", reason="the broker refuses messages")
    assert noted.read_text() == "200"
    assert producer.stop() == 4
    assert noted.read_text() == "200"


def test_source_sees_all_confirms_before_producer_exits(
    harness: WorkerHarness, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    noted = tmp_path / "noted"
    monkeypatch.setenv("TRIAL_NOTED", str(noted))
    producer = harness.start("produce", source="sources:outbox", hint_kind="Deployment")
    producer.until(noted.exists, "first list")
    assert producer.stop() == 0
    assert len(bodies(harness)) == int(noted.read_text())


@pytest.mark.parametrize(
    ("source", "count", "detail"),
    [
        ("breaks_after_two_hundred", 200, "ValueError: row 201 is spoilt"),
        ("exits", 1, "The source raised SystemExit: row 2 is spoilt ("),
        ("yields_a_number", 1, "A message's body can't be of type int. Publish a pydantic model"),
        ("large", 1, "The body has 17000000 bytes, but MQ_MAX_BODY allows 16777216."),
    ],
)
def test_source_failure_exits_with_1_after_confirming_prior_messages(
    harness: WorkerHarness, source: str, count: int, detail: str
) -> None:
    producer = harness.start("produce", source=f"sources:{source}")
    assert producer.exit_code() == 1
    [line] = producer.find("source_failed")
    assert (line["level"], line["sequence"]) == ("error", count + 1)
    assert detail in line["detail"]
    assert len(producer.confirmed) == len(bodies(harness)) == count


def test_body_over_broker_limit_is_logged_with_sequence_number(
    harness: WorkerHarness,
) -> None:
    producer = harness.start("produce", source="sources:large", max_body=20_000_000)
    assert producer.exit_code() == 3
    [line] = producer.find("held")
    assert line["id"].endswith("-2")
    assert "17000000" in line["detail"]


@pytest.mark.parametrize("rate", [0, 199.5])
@pytest.mark.slow
def test_sample_publishes_each_greeting_once_and_in_order(
    harness: WorkerHarness, rate: float
) -> None:
    assert harness.start("produce", rate=rate, count=250, max_unconfirmed=10).exit_code() == 0
    assert bodies(harness) == [b"Hello World %d!" % number for number in range(1, 251)]


@pytest.mark.parametrize("source", ["blocks", "polls"])
@pytest.mark.slow
def test_idle_source_has_its_message_published_and_ends_on_sigterm(
    harness: WorkerHarness, source: str
) -> None:
    producer = harness.start("produce", source=f"sources:{source}", hint_kind="Deployment")
    producer.wait_for("confirmed")
    assert producer.stop() == 0
    assert bodies(harness) == [b"one"]


@pytest.mark.slow
def test_expected_count_grows_while_the_source_is_idle(harness: WorkerHarness) -> None:
    producer = harness.start("produce", source="sources:blocks", rate=100)
    producer.wait_for("confirmed")

    producer.until(lambda: producer.metric("expected_published_total") >= 50, "50 due")
    assert producer.metric("confirmed_total") == 1


def test_sigterm_publishes_the_rest_of_a_list_regardless_of_the_rate(
    harness: WorkerHarness,
) -> None:
    producer = harness.start(
        "produce", source="sources:three_at_once", rate=0.001, hint_kind="Deployment"
    )
    assert producer.wait_for("confirmed")["through"] == 1
    assert producer.stop() == 0
    assert bodies(harness) == [b"one", b"two", b"three"]


def test_outbox_stopped_before_it_has_a_broker_exits_with_4_and_marks_nothing(
    harness: WorkerHarness, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    noted = tmp_path / "noted"
    monkeypatch.setenv("TRIAL_NOTED", str(noted))
    producer = harness.start("produce", source="sources:outbox", url="amqp://u:p@127.0.0.1:1")
    producer.wait_for("disconnected")

    assert producer.stop() == 4
    assert not noted.exists()


def test_outbox_stopped_after_losing_the_broker_leaves_a_half_sent_list_unmarked(
    harness: WorkerHarness, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    noted = tmp_path / "noted"
    monkeypatch.setenv("TRIAL_NOTED", str(noted))
    with closing(FaultProxy(harness.broker.amqp_port)) as proxy:
        url = f"amqp://guest:guest@127.0.0.1:{proxy.port}"
        producer = harness.start("produce", source="sources:outbox", url=url, rate=0.001)
        producer.wait_for("confirmed")
    producer.wait_for("disconnected")

    assert producer.stop() == 4
    assert producer.find("unsent", count=99)
    assert producer.find("ended", exit="undrained")
    assert bodies(harness) == [b"1"]
    assert not noted.exists()


@pytest.mark.parametrize(("count", "marked"), [(199, "100"), (200, "200")])
def test_source_continues_after_its_last_list_unless_the_count_cut_it_short(
    harness: WorkerHarness, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, count: int, marked: str
) -> None:
    noted = tmp_path / "noted"
    monkeypatch.setenv("TRIAL_NOTED", str(noted))
    assert harness.start("produce", source="sources:outbox", count=count).exit_code() == 0
    assert len(bodies(harness)) == count
    assert noted.read_text() == marked


def test_refused_messages_arrive_once_with_their_ids_when_the_queue_has_room(
    harness: WorkerHarness,
) -> None:
    harness.replace_queue(x_max_length=20, x_overflow="reject-publish")
    producer = harness.start("produce", count=30)
    producer.wait_for("held")
    assert producer.metric("nacked_total") > 0

    fetched = harness.fetch(harness.queue)
    assert producer.exit_code() == 0
    fetched += harness.fetch(harness.queue)

    assert len(fetched) == 30
    assert {properties.message_id for properties, _ in fetched} == producer.confirmed


@pytest.mark.slow
def test_producer_sends_at_most_max_unconfirmed_to_a_silent_broker(harness: WorkerHarness) -> None:
    with closing(FaultProxy(harness.broker.amqp_port)) as proxy:
        url = f"amqp://guest:guest@127.0.0.1:{proxy.port}"
        producer = harness.start("produce", url=url, max_unconfirmed=7, confirm_timeout=1)
        producer.wait_for("confirmed")

        with proxy.black_hole(proxy.from_broker):
            producer.wait_for("disconnected", reason="confirm_timeout")
            assert 0 < producer.sent - producer.metric("confirmed_total") <= 7


def test_unknown_source_exits_with_2(harness: WorkerHarness) -> None:
    producer = harness.start("produce", source="conter")
    assert producer.exit_code() == 2
    assert producer.lines[-1]["line"].endswith("as module:function, such as shop:new_orders.")


def test_source_without_signature_is_called_without_arguments() -> None:
    assert list(load_source("builtins:set")()) == []


@pytest.mark.parametrize(
    ("spec", "problem"),
    [
        ("sources:thre", "The module 'sources' (sources.py) has no 'thre'. Did you mean 'three'?"),
        (
            "sources:needy",
            "The source (sources.py: def needy(start: int, table: str) -> Iterator[str]:) takes"
            " (start, table). Remove its parameters, or give them defaults.",
        ),
        (
            "sources:later",
            "The source (sources.py: async def later() -> list[str]:) is async, but has no yield."
            " Use yield for each message.",
        ),
        (
            "sources:text",
            "The source (sources.py: def text() -> str:) returned str."
            " Use yield for each message instead.",
        ),
        (
            "sources:number",
            "The source (sources.py: def number() -> int:) returned int."
            " Use yield for each message instead.",
        ),
        (
            "sources:nothing",
            "The source (sources.py: def nothing() -> None:) has already run, and returned None."
            " Each restart or retry runs it again, and repeats whatever it has published. If the"
            " function publishes by itself, add `yield from ()` at its end, and set the producer's"
            " kind to CronJob in the chart's values. Otherwise, use yield for each message.",
        ),
    ],
)
def test_invalid_source_spec_raises_descriptive_config_error(spec: str, problem: str) -> None:
    with pytest.raises(ConfigError) as caught:
        list(load_source(spec)())
    assert with_source_line(caught.value) == f"Can't load MQ_SOURCE={spec}. {problem}"


def send_all_due(limiter: RateLimiter, now: float) -> int:
    count = int(limiter.due(now))
    limiter.spend(count, now)
    return count


def test_zero_rate_never_waits() -> None:
    limiter = RateLimiter(0, now=0)
    limiter.spend(1000, 0)
    assert limiter.wait(0) == 0
    assert limiter.due(0) == inf


def test_the_first_message_is_due_at_once_and_the_next_one_an_interval_later() -> None:
    limiter = RateLimiter(4, now=10)
    assert send_all_due(limiter, 10) == 1
    assert limiter.wait(10) == pytest.approx(0.25)


@given(
    rate=st.floats(0.1, 1000),
    steps=st.lists(st.floats(0.001, MAX_LAG / 2), min_size=1, max_size=100),
)
def test_late_timers_do_not_cause_rate_drift(rate: float, steps: list[float]) -> None:
    limiter, now, sent = RateLimiter(rate, now=0), 0.0, 0
    for step in steps:
        now += step
        sent += send_all_due(limiter, now)
    assert sent == pytest.approx(now * rate + 1, abs=1.01)


def test_catch_up_burst_after_long_stall_is_capped() -> None:
    limiter = RateLimiter(100, now=0)
    assert send_all_due(limiter, 3600) <= 100 * MAX_LAG + 1


def test_late_timer_sends_missed_messages_in_one_batch() -> None:
    limiter = RateLimiter(20_000, now=0)
    assert send_all_due(limiter, 0.0) == 1
    assert send_all_due(limiter, 0.001) == pytest.approx(20, abs=1)


@given(rate=st.floats(0.1, 100_000), now=st.floats(0, 100))
def test_a_message_is_due_exactly_when_there_is_no_wait(rate: float, now: float) -> None:
    limiter = RateLimiter(rate, now=0)
    for _ in range(3):
        assert (limiter.due(now) > 0) == (limiter.wait(now) == 0)
        send_all_due(limiter, now)


@pytest.mark.parametrize("source", ["sample_workers.producer:greetings", "sources:numbers"])
def test_feed_publishes_at_the_configured_rate(
    harness: WorkerHarness, monkeypatch: pytest.MonkeyPatch, source: str
) -> None:
    pauses: list[float] = []
    monkeypatch.setattr("rabbitmq_workers.produce.reader.sleep", pauses.append)
    monkeypatch.setattr("rabbitmq_workers.produce.reader.monotonic", lambda: sum(pauses))
    settings = ProducerSettings(queue=harness.queue, source=source, rate=32, count=65)
    status = ProducerMetrics().status
    status.connected = True

    with closing(BackgroundPublisher(lambda: load_connection(harness.broker.url()))) as sender:
        SourceReader(load_source(source), settings, sender, Drain(1.0), status).run()

    assert harness.broker.depth(harness.queue) == 65
    assert sum(pauses) == pytest.approx(2.0)


@pytest.mark.slow
def test_producer_pauses_before_it_repeats_large_refused_messages(harness: WorkerHarness) -> None:
    harness.replace_queue(x_max_length=0, x_overflow="reject-publish")
    producer = harness.start("produce", source="sources:album")

    def has_paused() -> bool:
        return producer.metric("backpressure_seconds_total", reason="refused") > 2

    wait_until(has_paused, every_s=0.2)
    assert producer.metric("nacked_total") < 3 * 10  # Ten rounds, with pauses that double.
