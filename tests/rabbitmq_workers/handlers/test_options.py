"""The options of queues and handlers: their defaults, precedence and conflicts."""

import json
import os
from typing import Any

import pytest

from rabbitmq_workers import App, ConfigError, Message
from rabbitmq_workers.cli.run import resolve_consumers
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.settings import ConsumerSettings, load_settings, variable

ORDERED: dict[str, Any] = {"single_active_consumer": True}


def plain(_message: Message) -> None: ...
async def awaited(_message: Message) -> None: ...
def batched(_messages: list[Message]) -> None: ...


def resolved(handler: Any, decorator: dict[str, Any] | None = None, **given: Any) -> ConsumerSpec:
    """Resolve a handler's queue as `workers run` does, with these variables."""
    app = App()
    app.consumer("jobs", **decorator or {})(handler)
    variables = {variable(name): str(value) for name, value in given.items()}
    _, settings = load_settings(ConsumerSettings, {"MQ_URL": "amqp://u:p@h", **variables})

    [spec] = resolve_consumers(settings, [app.consumers["jobs"]])
    return spec


def entry(**variables: Any) -> str:
    return json.dumps({"jobs": variables})


@pytest.mark.parametrize(
    ("handler", "given", "expected"),
    [
        (plain, {}, (1, 1, 4)),
        (plain, {"concurrency": 8}, (8, 1, 32)),
        (plain, {"prefetch": 100}, (1, 1, 100)),
        (awaited, {}, (100, 1, 400)),
        (awaited, {"pool": "processes"}, (1, 1, 4)),
        (awaited, {"single_active_consumer": True}, (1, 1, 1)),
        (batched, {"concurrency": 2}, (2, 50, 200)),
        (batched, {"prefetch": 10}, (1, 5, 10)),
        (batched, {"concurrency": 1000}, (1000, 50, 65535)),
    ],
)
def test_prefetch_follows_concurrency_unless_set(
    handler: Any, given: dict[str, Any], expected: tuple[int, int, int]
) -> None:
    options = resolved(handler, **given).options
    assert (options["concurrency"], options["batch"], options["prefetch"]) == expected


@pytest.mark.parametrize(
    ("handler", "given", "prefetch", "consumer_timeout"),
    [
        (plain, {}, 4, None),
        (plain, {"timeout": 300}, 4, None),
        (plain, {"timeout": 500}, 2, None),
        (plain, {"timeout": 7200}, 1, 14_700),
        (plain, {"timeout": 7200, "concurrency": 8}, 8, 14_700),
        (plain, {"timeout": 60, "prefetch": 100}, 100, 6360),
        (batched, {"timeout": 10}, 100, None),
        (batched, {"timeout": 60}, 100, 6480),
    ],
)
def test_long_timeout_lowers_the_default_prefetch_and_raises_the_consumer_timeout(
    handler: Any, given: dict[str, Any], prefetch: int, consumer_timeout: int | None
) -> None:
    spec = resolved(handler, **given)
    assert (spec.options["prefetch"], spec.consumer_timeout) == (prefetch, consumer_timeout)


@pytest.mark.parametrize(
    ("decorator", "given", "expected"),
    [
        ({}, {}, (1, 10)),
        ({}, {"concurrency": 2, "retries": 2}, (2, 2)),
        ({"concurrency": 3, "retries": 0}, {"concurrency": 2, "retries": 2}, (3, 0)),
        (
            {"concurrency": 3, "retries": 3},
            {"queues": entry(MQ_CONCURRENCY=4, MQ_RETRIES=4)},
            (4, 4),
        ),
        ({"single_active_consumer": True}, {"concurrency": 2}, (1, 10)),
    ],
)
def test_more_specific_option_wins(
    decorator: dict[str, Any], given: dict[str, Any], expected: tuple[int, int]
) -> None:
    spec = resolved(plain, decorator, **given)

    assert (spec.options["concurrency"], spec.handlers[0].options["retries"]) == expected


@pytest.mark.parametrize(
    ("handler", "decorator", "given"),
    [
        (plain, ORDERED | {"prefetch": 10}, {}),
        (awaited, ORDERED | {"prefetch": 10, "concurrency": 9}, {}),
        (batched, ORDERED | {"prefetch": 10, "batch": 5}, {}),
        (plain, ORDERED, {"queues": entry(MQ_PREFETCH=10)}),
        (plain, {"prefetch": 10}, {"queues": entry(MQ_SINGLE_ACTIVE_CONSUMER=True)}),
        (plain, {"prefetch": 10}, ORDERED | {"concurrency": 10}),
    ],
)
def test_prefetch_that_would_reorder_a_single_active_queue_is_refused(
    handler: Any, decorator: dict[str, Any], given: dict[str, Any]
) -> None:
    with pytest.raises(ConfigError, match=r"'jobs' .* prefetch=10, .* overtake .* Remove prefetch"):
        resolved(handler, decorator, **given)


@pytest.mark.parametrize(
    ("handler", "decorator", "given", "prefetch"),
    [
        (plain, {}, {"prefetch": 10}, 1),
        (plain, {"prefetch": 1}, {}, 1),
        (plain, {"concurrency": 4}, {}, 4),
        (plain, {"concurrency": 4, "prefetch": 4}, {}, 4),
        (batched, {}, {}, 50),
        (batched, {"batch": 5, "concurrency": 2, "prefetch": 10}, {}, 10),
    ],
)
def test_single_active_queue_that_fetches_nothing_ahead_is_accepted(
    handler: Any, decorator: dict[str, Any], given: dict[str, Any], prefetch: int
) -> None:
    assert resolved(handler, ORDERED | decorator, **given).options["prefetch"] == prefetch


def test_periodic_handlers_get_a_slot_each_and_a_consumer_timeout_that_outlasts_them() -> None:
    app = App()
    for name in ("digest", "clean_up", "report"):
        app.periodic("@daily", queue="schedules", name=name)(plain)

    spec = app.consumers["schedules"].resolve()

    assert (spec.options["concurrency"], spec.options["prefetch"]) == (3, 3)
    assert (spec.longest_timeout, spec.consumer_timeout) == (1500, 3300)


@pytest.mark.parametrize(
    ("handler", "given", "error"),
    [
        (plain, {"batch": 5}, "^MQ_BATCH=5 is set, but"),
        (plain, {"queues": entry(MQ_BATCH=5)}, "^MQ_BATCH=5 is set for the queue 'jobs', but"),
        (batched, {"batch": 11, "prefetch": 10}, "batch=11, .* never fill with prefetch=10"),
        (plain, {"dead_letter_routing_key": "jobs"}, "^MQ_DEAD_LETTER_ROUTING_KEY=jobs would "),
        (plain, {"queues": entry(MQ_PREFETCH=0)}, "^MQ_PREFETCH=0 is invalid for .* 'jobs'"),
        (plain, {"queues": entry(MQ_RETRYS=1)}, "^MQ_QUEUES .* Did you mean MQ_RETRIES"),
        (plain, {"queues": '["jobs"]'}, '^MQ_QUEUES must map .* like {"orders"'),
        (plain, {"decorator": {"retrys": 1}}, "no option 'retrys'. Did you mean retries"),
    ],
)
def test_option_that_cannot_work_is_refused(
    handler: Any, given: dict[str, Any], error: str
) -> None:
    with pytest.raises(ConfigError, match=error):
        resolved(handler, **given)


def test_unknown_hints_of_a_newer_chart_are_ignored() -> None:
    spec = resolved(plain, hint_future="1", queues=entry(MQ_HINT_FUTURE=True, MQ_PREFETCH=7))

    assert spec.options["prefetch"] == 7


def test_process_pool_is_refused_on_windows(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr(os, "fork")

    with pytest.raises(ConfigError, match="which Windows doesn't support"):
        resolved(plain, pool="processes")


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({}, "jobs.dead"),
        ({"MQ_DEAD_LETTER_EXCHANGE": "failures"}, "failures"),
        ({"MQ_DEAD_LETTER_ROUTING_KEY": "failures"}, ""),
    ],
)
def test_handler_bound_to_the_dead_letter_exchange_leaves_the_users_own_target_alone(
    variables: dict[str, str], expected: str
) -> None:
    app = App()
    app.consumer("jobs")(plain)
    app.consumer("audit", exchange="jobs.dead")(plain)
    _, settings = load_settings(ConsumerSettings, {"MQ_URL": "amqp://u:p@h", **variables})

    [spec] = resolve_consumers(settings, [app.consumers["jobs"]])

    assert spec.options["dead_letter_exchange"] == expected
