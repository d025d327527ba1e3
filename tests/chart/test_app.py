"""`workers values` describes an app, and the chart runs what it describes."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
import yaml

from chartproof import Chart, render
from chartproof.errors import ChartproofError
from rabbitmq_workers import App
from rabbitmq_workers.cli.values.compare import drift, find_overridden
from rabbitmq_workers.cli.values.generate import chart_values
from rabbitmq_workers.settings import for_handler, for_queue, load_settings
from tests.rabbitmq_workers import program


def shop(exchange: str | None = "shop", **options: Any) -> App:
    """Return an app whose queue `orders` has these options."""
    app = App()
    app.consumer("orders", **options)(print)
    app.consumer("Mail.out", exchange=exchange)(print)
    app.declare_queue("receipts")
    return app


def variables(chart: Chart, values: dict[str, Any], worker: str = "consumer") -> dict[str, str]:
    return dict(render(chart, values).get("ConfigMap", worker).body["data"])


@pytest.mark.parametrize(
    "options",
    [
        {"retries": 0},
        {"retries": -1},
        {"retries": 7, "backoff": (0.5, 2)},
        {"single_active_consumer": True},
    ],
)
def test_decorator_options_survive_the_way_through_the_chart(
    chart: Chart, options: dict[str, Any]
) -> None:
    app = shop(**options)
    given = variables(chart, chart_values(app, "shop:app"))
    given |= {"MQ_URL": "amqp://u:p@h", "MQ_SECRETS_DIR": ""}
    settings = load_settings(given, needs_queue=False)

    orders, mails = (
        for_handler(for_queue(settings, spec.queue, spec.options), spec.handlers[0].options)
        for spec in app.consumers.values()
    )

    assert {name: getattr(orders, name) for name in options} == options
    assert (mails.retries, mails.handler) == (10, "shop:app")


@pytest.mark.parametrize(
    ("per_queue", "expected"),
    [
        (False, {"consumer": ["orders", "Mail.out"]}),
        (True, {"on-orders": ["orders"], "on-mail-out": ["Mail.out"]}),
    ],
)
def test_keda_scales_each_deployment_by_its_queues(
    chart: Chart, per_queue: bool, expected: dict[str, list[str]]
) -> None:
    values = chart_values(shop(), "shop:app", per_queue=per_queue)
    values["workerDefaults"] = {"autoscaling": {"type": "keda"}}
    release = render(chart, values)
    for worker, queues in expected.items():
        triggers = release.get("ScaledObject", worker).body["spec"]["triggers"]
        assert [each["metadata"]["queueName"] for each in triggers] == queues
        assert set(json.loads(variables(chart, values, worker)["MQ_QUEUES"])) == set(queues)
        assert variables(chart, values, worker)["MQ_HANDLER"] == "shop:app"


@pytest.mark.parametrize(
    ("values", "error"),
    [
        ({"consumer": {"queues": ["a", "amq.b"]}}, "consumer.queues has amq.b: names that begin"),
        (
            {"consumer": {"queues": ["a", "b"]}, "queues": {"b": {"type": "stream"}}},
            "consumer.queues has b, but queues.b.type is stream",
        ),
        (
            {"consumer": {"queues": ["a", "b"]}, "queues": {"b": {"vhost": "v"}}, "vhosts": ["v"]},
            "its queue b is in the virtual host v",
        ),
    ],
)
def test_invalid_queues_fail_the_render(chart: Chart, values: dict[str, Any], error: str) -> None:
    with pytest.raises(ChartproofError) as caught:
        render(chart, values)
    assert error in str(caught.value)


def test_worker_with_its_own_queue_does_not_inherit_the_consumers(chart: Chart) -> None:
    values = {
        "consumer": {"queues": ["a", "b"]},
        "workers": {"c": {"role": "consumer", "queues": ["c"]}},
    }
    own = variables(chart, values, "c")
    assert list(json.loads(own["MQ_QUEUES"])) == ["c"]


@pytest.mark.parametrize(
    ("before", "after", "line"),
    [
        (
            shop(single_active_consumer=True),
            shop(),
            "queues.orders.arguments.x-single-active-consumer is true; the app has none",
        ),
        (
            shop(),
            shop(exchange=None),
            "queues.Mail.out.bindings.shop has '#'; the app doesn't",
        ),
        (shop(exchange=None), shop(), "queues.Mail.out.bindings.shop lacks '#'"),
    ],
)
def test_check_finds_added_changed_and_removed_options(before: App, after: App, line: str) -> None:
    assert line in drift(after, chart_values(after, "shop:app"), chart_values(before, "shop:app"))


def test_values_never_copy_a_decorators_option_into_an_override() -> None:
    app = shop(concurrency=2, prefetch=9, pool="processes", timeout=5, retries=3, backoff=[1])
    assert chart_values(app, "shop:app") == chart_values(shop(), "shop:app")


def test_long_timeout_gets_a_longer_consumer_timeout_that_grows_with_the_prefetch() -> None:
    alone, behind_nine = (
        chart_values(app, "shop:app")["queues"]["orders"]["consumerTimeoutSeconds"]
        for app in (shop(timeout=7200), shop(timeout=7200, prefetch=10))
    )
    assert 7200 < alone < 10 * 7200 < behind_nine


@pytest.mark.parametrize(
    ("timeout", "orders", "defaults", "is_too_short"),
    [
        (7200, {}, {}, True),
        (7200, {"consumerTimeoutSeconds": 7200}, {}, True),
        (7200, {"consumerTimeoutSeconds": 50_000}, {}, False),
        (7200, {"consumerTimeoutSeconds": 50_000, "prefetch": 10}, {}, True),
        (7200, {"consumerTimeoutSeconds": 50_000}, {"prefetch": 10}, True),
        (7200, {"handlerTimeoutSeconds": 60}, {}, False),
        (None, {}, {"handlerTimeoutSeconds": 7200}, True),
        (60, {}, {"handlerTimeoutSeconds": 7200}, False),
    ],
)
def test_check_finds_a_consumer_timeout_too_short_for_the_saved_values(
    timeout: int | None, orders: dict[str, int], defaults: dict[str, int], is_too_short: bool
) -> None:
    app = shop(timeout=timeout)
    saved: dict[str, Any] = chart_values(app, "shop:app") | {"workerDefaults": defaults}
    saved["queues"]["orders"] = orders

    paths = [line.split()[0] for line in drift(app, chart_values(app, "shop:app"), saved)]

    assert ("queues.orders.consumerTimeoutSeconds" in paths) == is_too_short


@pytest.mark.parametrize(
    ("added", "path"),
    [
        ({"consumer": {"concurrency": 8}}, "consumer.concurrency"),
        ({"workerDefaults": {"concurrency": 8}}, "workerDefaults.concurrency"),
        ({"workerDefaults": {"concurrency": 8}, "consumer": {"concurrency": 2}}, None),
        ({"consumer": {"concurrency": 8}, "queues": {"orders": {"concurrency": 4}}}, None),
        ({"consumer": {"concurrency": 0, "prefetch": 8}}, None),
        ({"consumer": {"retries": 0}}, "consumer.retries"),
        ({"consumer": {"retries": 5}, "queues": {"orders": {"retries": 0}}}, None),
        ({"workerDefaults": {"backoffSeconds": [9]}}, "workerDefaults.backoffSeconds"),
        ({"workerDefaults": {"backoffSeconds": [1, 60]}}, None),
        ({"workerDefaults": {"backoffSeconds": [], "retries": None}}, None),
        ({"consumer": {"maxMessagesPerProcess": 9}}, "consumer.maxMessagesPerProcess"),
    ],
)
def test_check_reports_a_worker_wide_value_that_a_decorator_overrides(
    added: dict[str, Any], path: str | None
) -> None:
    app = shop(
        concurrency=2, retries=3, backoff=[1, 60], pool="processes", max_messages_per_process=5
    )
    lines = find_overridden(app, chart_values(app, "shop:app"), added)
    assert [line.split()[0] for line in lines] == ([path] if path else [])


def test_shared_queue_gets_its_longest_timeout_and_check_names_each_overriding_handler() -> None:
    def quick() -> None: ...
    def slow() -> None: ...

    app = App()
    app.consumer("jobs", type="quick", timeout=5)(quick)
    app.consumer("jobs", type="slow", timeout=7200)(slow)

    values = chart_values(app, "shop:app")
    lines = find_overridden(app, values, {"consumer": {"handlerTimeoutSeconds": 5}})

    assert values["queues"] == {"jobs": {"consumerTimeoutSeconds": 14_700}}
    assert [line.split(", ")[1] for line in lines] == ["but the decorator of slow sets 7200"]


@pytest.mark.parametrize("per_queue", [False, True])
def test_check_finds_a_removed_consumer(per_queue: bool) -> None:
    app = shop()
    before = chart_values(app, "shop:app", per_queue=per_queue)
    del app.consumers["orders"]
    [line] = drift(app, chart_values(app, "shop:app", per_queue=per_queue), before)
    assert "orders" in line


def test_printed_values_pass_their_check_with_additions_until_the_app_changes(
    tmp_path: Path,
) -> None:
    source = (
        "from rabbitmq_workers import App\nprint('noise')\napp = App()\napp.consumer('a')(print)\n"
    )
    (tmp_path / "shop.py").write_text(source)
    printed = program.run("values", "shop:app", "--no-code", PYTHONPATH=tmp_path)
    values = yaml.safe_load(printed.stdout)
    values["consumer"]["replicas"] = 3
    values["queues"] = {"a": {"maxLength": 10, "concurrency": 4}}
    file = tmp_path / "values.yaml"
    file.write_text(yaml.safe_dump(values))

    def check() -> int:
        return program.run("values", "shop:app", "--check", file, PYTHONPATH=tmp_path).returncode

    assert check() == 0
    (tmp_path / "shop.py").write_text(source.replace("'a'", "'a', timeout=7200"))
    assert check() == 1
    file.write_text("a: [")
    assert check() == 2


@pytest.mark.parametrize("per_queue", [False, True])
def test_chart_takes_awkward_queue_names_and_adds_no_default_queue(
    chart: Chart, per_queue: bool
) -> None:
    app = App()
    for queue in ("orders", "orders.dead", "broker", "notifications.customer.email.high-priority"):
        app.consumer(queue)(print)
    values = chart_values(app, "worker:app", per_queue=per_queue) | {"tests": {"enabled": False}}
    assert "test.dead" not in str([each.body for each in render(chart, values).manifests])
    app.consumer("test", retries=1)(print)
    render(chart, chart_values(app, "worker:app", per_queue=per_queue))


def test_check_finds_switches_that_stop_the_app_or_drop_its_messages() -> None:
    found = chart_values(shop(), "shop:app")
    found["consumer"]["enabled"] = False
    found["queues"]["orders"] = {"deadLetter": {"enabled": False}}
    del found["producer"]
    lines = drift(shop(), chart_values(shop(), "shop:app"), found)
    paths = ["consumer.enabled", "queues.orders.deadLetter.enabled", "producer.enabled"]
    assert [line.split()[0] for line in lines] == paths
