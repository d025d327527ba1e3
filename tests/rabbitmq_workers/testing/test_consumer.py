"""MemoryBroker gives the same results as a real broker."""

import json
import logging
from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import partial, wraps
from threading import active_count
from typing import Any

import pytest

from rabbitmq_workers import Message, Publisher, Reject
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.message import Result
from rabbitmq_workers.testing import Consumed, MemoryBroker
from tests.rabbitmq_workers.fake_queue import consume
from tests.rabbitmq_workers.testing.one_handler import deliver
from tests.rabbitmq_workers.user_code import faithful
from tests.support.harness import DELIVERY_LIMIT, WorkerHarness
from tests.support.worker_process import WorkerProcess

DONE = ("ok", "fail once", "fail twice", "reject", "fail", "exit")
HANDLED, FAILED = Result.HANDLED, Result.FAILED


@dataclass(frozen=True)
class Scenario:
    """Messages and settings to run with both a real worker and the fake broker."""

    bodies: tuple[str, ...]
    handler: str = "single"
    settings: dict[str, Any] = field(default_factory=dict)
    retries: int = DELIVERY_LIMIT
    headers: dict[str, Any] = field(default_factory=dict)
    calls: str = ""
    """The numbers of the messages in each call of the handler `calls`."""

    @property
    def messages(self) -> list[Message]:
        """One message per body, with the ids a-1, a-2 and so on."""
        return [
            Message(
                body.encode(),
                f"a-{number}",
                content_type="text/x-test",
                headers=self.headers or None,
            )
            for number, body in enumerate(self.bodies, 1)
        ]


@dataclass
class History:
    """The outcome of a scenario, in a form that is comparable between real and fake brokers."""

    seen: dict[str, list[dict[str, Any]]]
    """The deliveries that the handler got, by message ID."""
    handled: dict[str, int]
    dead: dict[str, dict[str, Any]]
    failures: dict[str, int]
    calls: str


SCENARIOS = {
    "two retries": Scenario(DONE),
    "no retry at all": Scenario(DONE, retries=0),
    # Which retries share a batch depends on timing, so this batch has none.
    "a batch that fails": Scenario(DONE, "many", {"batch": 6, "batch_wait": 60}, retries=0),
    "a deadline": Scenario(("loop", "ok"), settings={"timeout": 0.3}),
    "one at a time": Scenario(DONE, settings={"prefetch": 1}),
    "several threads": Scenario(DONE * 3, settings={"concurrency": 4, "prefetch": 4}),
    "headers": Scenario(("fail twice", "reject"), headers={"kind": "x", "n": 7}),
    "an ordered batch with a bad message": Scenario(
        ("ok", "fail", "ok"),
        "calls",
        {"batch": 3, "batch_wait": 60, "single_active_consumer": True},
        retries=1,
        calls="123 1 2 3",
    ),
    "a batch whose first attempts fail": Scenario(
        ("fail first",) * 3,
        "calls",
        {"batch": 3, "batch_wait": 60},
        retries=1,
        calls="123 1 2 3 1 2 3",
    ),
}


@pytest.mark.needs("broker")
@pytest.mark.parametrize("scenario", SCENARIOS.values(), ids=list(SCENARIOS))
def test_memory_broker_and_fake_queue_match_real_broker(
    scenario: Scenario, harness: WorkerHarness, caplog: pytest.LogCaptureFixture
) -> None:
    expected = run_in_memory(deliver, scenario, caplog)
    assert expected.calls == scenario.calls
    on_fake_queue = run_in_memory(consume, scenario, caplog)
    on_broker = run_on_broker(scenario, harness, expected)

    for history in (expected, on_fake_queue, on_broker):
        if scenario.settings.get("single_active_consumer"):
            keep_only_attempts(history)
        else:  # A retry may arrive while the rest of its batch still runs one by one.
            history.calls = " ".join(sorted(history.calls.split()))
    assert on_fake_queue == expected
    assert on_broker == expected


def keep_only_attempts(history: History) -> None:
    """An ordered retry is a redelivery, with other headers and log lines than a copy."""
    history.seen = {
        id_: sorted((each["attempt"], each["repeated"]) for each in deliveries)
        for id_, deliveries in history.seen.items()
    }
    history.dead = {id_: each["x-attempts"] for id_, each in history.dead.items()}
    history.failures = {}


def run_in_memory(
    run: Callable[..., Consumed], scenario: Scenario, caplog: pytest.LogCaptureFixture
) -> History:
    caplog.clear()
    with caplog.at_level(logging.INFO, logger="rabbitmq_workers"):
        consumed = run(
            getattr(faithful, scenario.handler),
            scenario.messages,
            retries=scenario.retries,
            **scenario.settings,
        )
    lines = fields_of(caplog, "seen")
    calls = describe_calls(fields_of(caplog, "called"))
    course = History(by_id(lines), defaultdict(int), {}, defaultdict(int), calls)
    for history in consumed.results:
        id_ = str(history.message.id)
        course.handled[id_] += history.results.count(HANDLED)
        course.failures[id_] += sum(result.failed for result in history.results)
        if history.dead:
            course.dead[id_] = plain(history.dead.headers)
    return course


def describe_calls(lines: list[dict[str, Any]]) -> str:
    return " ".join("".join(line["ids"]).replace("a-", "") for line in lines)


def fields_of(caplog: pytest.LogCaptureFixture, event: str) -> list[dict[str, Any]]:
    return [vars(it)["fields"] for it in caplog.records if vars(it).get("event") == event]


def run_on_broker(scenario: Scenario, harness: WorkerHarness, expected: History) -> History:
    harness.redeclare(delivery_limit=scenario.retries + 5)
    publish(harness, scenario.messages)
    consumer = harness.start(
        "run",
        handler=f"faithful:{scenario.handler}",
        retries=scenario.retries,
        dead_letter_routing_key=harness.dead,
        **scenario.settings,
    )
    ends = len(scenario.bodies)
    consumer.until(lambda: acked(consumer) + harness.dead_letters == ends, f"{ends} ends")
    assert consumer.stop() == 0
    assert harness.broker.depth(harness.queue) == 0
    failed = consumer.find("failed") + consumer.find("timeout")
    handled = consumer.find("taken")
    seen = consumer.find("seen")
    dead = {str(each.message_id): plain(each.headers) for each, _ in harness.fetch(harness.dead)}
    return History(
        by_id(seen, harness.queue),
        {id_: sum(line["id"] == id_ for line in handled) for id_ in expected.handled},
        {id_: renamed(headers, harness.queue) for id_, headers in dead.items()},
        {id_: sum(line["id"] == id_ for line in failed) for id_ in expected.failures},
        describe_calls(consumer.find("called")),
    )


def acked(consumer: WorkerProcess) -> float:
    return consumer.metric("consumed_total", result="handled")


def by_id(lines: list[dict[str, Any]], queue: str = "queue") -> dict[str, list[dict[str, Any]]]:
    """Group a handler's log lines by message ID. Sort each group, because its order can vary."""
    found: defaultdict[str, list[dict[str, Any]]] = defaultdict(list)
    for line in lines:
        fields = {name: line[name] for name in line if name not in ("time", "level", "event", "id")}
        found[line["id"]].append(renamed(fields, queue))
    in_order = partial(json.dumps, sort_keys=True)
    return {id_: sorted(each, key=in_order) for id_, each in found.items()}


def plain(headers: Any) -> dict[str, Any]:
    """Return a dead letter's headers without what varies: times, traceback and line number."""
    # The line varies because a timeout can interrupt the handler's loop anywhere.
    fields = {name: value for name, value in headers.items() if name != "x-exception-stacktrace"}
    fields["x-exception-location"] = fields["x-exception-location"].partition(":")[0]
    text = json.dumps(fields, default=lambda _time: "a time")
    return json.loads(text)


def renamed(fields: dict[str, Any], queue: str) -> dict[str, Any]:
    return json.loads(json.dumps(fields).replace(queue, "queue"))


def publish(harness: WorkerHarness, messages: list[Message]) -> None:
    with harness.broker.channel() as channel:
        for each in messages:
            channel.basic_publish("", harness.queue, each.body, each.properties)


@pytest.mark.needs("broker", "rabbitmq-4.3")
def test_fake_queue_redelivers_after_lost_connection_like_real_broker(
    harness: WorkerHarness, caplog: pytest.LogCaptureFixture
) -> None:
    scenario = Scenario(("linger",))
    with caplog.at_level(logging.INFO, logger="rabbitmq_workers"):
        [history] = consume(faithful.single, scenario.messages, lose_connection_after=1).results
    expected = by_id(fields_of(caplog, "seen"))
    assert history.results == [HANDLED, HANDLED]
    publish(harness, scenario.messages)
    consumer = harness.start("run", handler="faithful:single")
    consumer.wait_for("seen")
    harness.broker.disconnect()
    consumer.until(lambda: len(consumer.find("taken")) == 2, "a second time")
    assert consumer.stop() == 0
    assert by_id(consumer.find("seen"), harness.queue) == expected


def handle(message: Message) -> None:
    if not message.body:
        raise Reject("empty")
    if message.body == b"bad":
        raise ValueError("bad order")


def test_deliver_returns_result_per_message_in_input_order() -> None:
    consumed = deliver(handle, ["good", b"", "bad", Message(b"good", "own")], retries=2)
    assert [history.acked for history in consumed.results] == [True, False, False, True]
    assert [history.reason for history in consumed.results] == [
        None,
        "rejected",
        "delivery_limit",
        None,
    ]
    assert [message.id for message in consumed.acked] == ["test-1", "own"]
    assert [message.body for message in consumed.dead] == [b"", b"bad"]
    assert [message.body for message in consumed.retried] == [b"bad"]
    assert consumed.results[2].results == [FAILED] * 3
    assert str(consumed.results[2].attempts[0].error) == "bad order"
    assert [attempt.message.attempt for attempt in consumed.results[2].attempts] == [1, 2, 3]


def test_unannotated_second_parameter_gets_the_message_by_its_name() -> None:
    ids = []

    def note(_body: str, message) -> None:
        ids.append(message.id)

    deliver(note, ["one"])
    assert ids == ["test-1"]


def test_failure_of_a_standard_library_function_is_located_there() -> None:
    annotated = wraps(handle)(partial(json.loads))  # It adds no frame of this file.
    with MemoryBroker({"orders": annotated}, raise_errors=False) as broker:
        [history] = broker.deliver("orders", ["one"]).results
    assert history.dead is not None
    assert history.dead.headers["x-exception-location"].startswith("__init__.py:")


@pytest.mark.parametrize("run", [deliver, consume])
def test_batches_are_filled_to_batch_size(run: Callable[..., Consumed]) -> None:
    sizes: list[int] = []

    def store(messages: list[Message]) -> None:
        sizes.append(len(messages))

    consumed = run(store, [str(n) for n in range(7)], batch=3)
    assert sizes == [3, 3, 1]
    assert len(consumed.acked) == 7


@pytest.mark.parametrize("run", [deliver, consume])
def test_rest_of_a_rejected_batch_waits_for_a_retry_to_keep_its_order(
    run: Callable[..., Consumed],
) -> None:
    stored: list[str] = []

    def store(bodies: list[str], messages: list[Message]) -> None:
        if "reject" in bodies:
            raise Reject("no")
        if "flaky" in bodies and messages[0].attempt == 1:
            raise ConnectionError
        stored.extend(bodies)

    run(store, ["reject", "flaky", "third", "fourth"], batch=4, single_active_consumer=True)
    assert stored == ["flaky", "third", "fourth"]


@dataclass
class Price:
    cents: int


@pytest.mark.parametrize("run", [deliver, consume])
@pytest.mark.parametrize(("concurrency", "calls"), [(1, [[1], [3]]), (2, [[1, 3]])])
def test_wrong_field_costs_the_rest_of_a_single_active_batch_no_retry(
    run: Callable[..., Consumed], concurrency: int, calls: list[list[int]]
) -> None:
    stored = []

    def store(prices: list[Price]) -> None:
        stored.append([price.cents for price in prices])

    bodies = [{"cents": 1}, {"euros": 2}, {"cents": 3}]
    options = {"batch": 3, "retries": 2, "concurrency": concurrency}
    consumed = run(store, bodies, single_active_consumer=True, **options)

    assert stored == calls
    assert [len(history.attempts) for history in consumed.results] == [1, 3, 1]


@pytest.mark.parametrize("prefetch", [1, 2])  # At 1, "a" is acked before "b" is delivered.
def test_lost_connection_redelivers_every_message_handled_before_it(prefetch: int) -> None:
    consumed = consume(handle, ["a", "b"], lose_connection_after=2, prefetch=prefetch)
    assert [history.results for history in consumed.results] == [[HANDLED, HANDLED]] * 2


def test_memory_broker_ignores_environment_variables(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MQ_RETRIES", "nonsense")
    monkeypatch.setenv("MQ_TIMEOUT", "0.001")
    assert deliver(handle, ["good"]).acked


def test_memory_broker_does_not_leak_threads() -> None:
    before = active_count()
    for _ in range(5):
        deliver(handle, ["good"] * 10, concurrency=4)
    assert active_count() < before + 4 * 5


def test_invalid_function_raises_config_error() -> None:
    with pytest.raises(ConfigError, match=r"^The handler 'breaks' .* is a generator"):
        MemoryBroker({"orders": breaks})


@pytest.mark.parametrize("app", [handle, {"orders": "orders:handle"}, {}])
def test_memory_broker_without_functions_by_queue_shows_what_it_expects(app: Any) -> None:
    with pytest.raises(ConfigError, match=r'Pass an App, or a handler for each queue.*{"orders": '):
        MemoryBroker(app)


def test_plain_functions_consume_their_queues_with_the_default_retries() -> None:
    def forward(message: Message) -> None:
        Publisher().publish(message, "second")

    with MemoryBroker({"first": forward, "second": handle}, raise_errors=False) as broker:
        assert broker.deliver("first", ["bad"]).acked

    [history] = broker.consumed("second").results
    assert (history.reason, len(history.attempts)) == ("delivery_limit", 11)


def test_hanging_handler_raises_timeout_error() -> None:
    functions = {"queue": lambda _message: faithful.act(Message(b"linger"))}
    with (
        MemoryBroker(functions, timeout=0.2) as broker,
        pytest.raises(TimeoutError, match=r"didn't return within 0\.2 s"),
    ):
        broker.deliver("queue", ["x"])


def breaks() -> Iterator[object]:
    yield "one"
