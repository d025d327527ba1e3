"""`workers values` describes an app, and the chart runs what it describes."""

import json
from pathlib import Path
from typing import Any

import pytest
import yaml

from chartproof import Chart, load_values, render
from chartproof.errors import ChartproofError
from rabbitmq_workers import App
from rabbitmq_workers.cli.values.generate import chart_values
from rabbitmq_workers.settings import (
    ConsumerSettings,
    load_settings,
)
from tests.chart.support.workers import settings
from tests.support import program


def shop(**options: Any) -> App:
    """Return an app whose queue `orders` has these options."""
    app = App()
    app.consumer("orders", **options)(print)
    app.consumer("Mail.out", exchange="shop")(print)
    app.declare_queue("receipts")
    return app


def variables(chart: Chart, values: dict[str, Any], worker: str = "consumer") -> dict[str, str]:
    return settings(render(chart, values), worker)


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
    _, settings = load_settings(ConsumerSettings, given)

    orders, mails = (spec.resolve(settings) for spec in app.consumers.values())

    assert options.items() <= {*orders.options.items(), *orders.handlers[0].options.items()}
    assert (mails.handlers[0].options["retries"], settings.handler) == (10, "shop:app")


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


def test_values_never_copy_a_decorators_option_into_an_override() -> None:
    app = shop(concurrency=2, prefetch=9, pool="processes", timeout=5, retries=3, backoff=[1])
    assert chart_values(app, "shop:app") == chart_values(shop(), "shop:app")


def test_long_timeout_gets_a_longer_consumer_timeout_that_grows_with_the_prefetch() -> None:
    alone, behind_nine = (
        chart_values(app, "shop:app")["queues"]["orders"]["consumerTimeoutSeconds"]
        for app in (shop(timeout=7200), shop(timeout=7200, prefetch=10))
    )
    assert 7200 < alone < 10 * 7200 < behind_nine


def test_shared_queue_gets_its_longest_timeout() -> None:
    def quick() -> None: ...
    def slow() -> None: ...

    app = App()
    app.consumer("jobs", type="quick", timeout=5)(quick)
    app.consumer("jobs", type="slow", timeout=7200)(slow)

    values = chart_values(app, "shop:app")

    assert values["queues"] == {"jobs": {"consumerTimeoutSeconds": 14_700}}


def test_values_without_code_hold_nothing_that_the_app_prints(tmp_path: Path) -> None:
    (tmp_path / "shop.py").write_text(
        "from rabbitmq_workers import App\nprint('noise')\napp = App()\napp.consumer('a')(print)\n"
    )

    printed = program.run("values", "shop:app", "--no-code", "--per-queue", PYTHONPATH=tmp_path)

    assert printed.stdout.startswith("# From: workers values shop:app --per-queue --no-code\n")
    assert yaml.safe_load(printed.stdout)["workerDefaults"] == {"code": {"files": None}}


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


@pytest.mark.parametrize(
    ("earlier", "per_queue", "worker"),
    [("consumer", False, "consumer"), ("workerDefaults", True, "on-orders")],
)
def test_values_over_a_file_without_workers_deploy_the_app(
    chart: Chart, tmp_path: Path, earlier: str, per_queue: bool, worker: str
) -> None:
    first, second = tmp_path / "broker.yaml", tmp_path / "shop.yaml"
    first.write_text(yaml.safe_dump({earlier: {"enabled": False}}))
    second.write_text(yaml.safe_dump(chart_values(shop(), "shop:app", per_queue=per_queue)))

    release = render(chart, load_values([first, second]))

    assert worker in [each.short_name for each in release.of_kind("Deployment")]
