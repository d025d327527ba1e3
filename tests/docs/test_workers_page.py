"""The guides to the workers work as written."""

import copy
import json
import re
import runpy
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack, closing
from pathlib import Path
from time import monotonic
from typing import TYPE_CHECKING
from uuid import uuid4

import pytest
from pika import BasicProperties
from prometheus_client import REGISTRY

from devcluster.host.forward import free_ports
from rabbitmq_workers import ConfigError, Publisher, Publishing
from rabbitmq_workers.cli.values.bundle import collect
from rabbitmq_workers.cli.values.pyproject import find_index_url
from rabbitmq_workers.telemetry.metrics import ConsumerMetrics, ProcessMetrics, ProducerMetrics
from rabbitmq_workers.testing import MemoryBroker
from scripts.vendor import POETRY_CONSTRAINTS
from tests.docs.conftest import REPOSITORY
from tests.support import program
from tests.support.commands import inline_code, shell_lines
from tests.support.environments import python_with
from tests.support.guide import check_page, follow, read_files, read_page, section
from tests.support.servers import running
from tests.support.tools import installed
from tests.support.waiting import wait_until
from tests.support.wheels import write_wheel
from tests.support.words import Words
from tests.support.worker_process import WorkerProcess

if TYPE_CHECKING:
    from tests.support.broker import Broker

RETRIES = read_page("guides/workers/retries.md")
CODE = read_page("guides/chart/code.md")
MONITORING = read_page("operations/monitoring.md")
SAVING = section(CODE, "Keep the values in git")
PYPROJECT = """\
[project]
name = "shop"
version = "1"
requires-python = ">=3.15"
"""
NEEDS_LIBRARY = 'dependencies = ["own-library"]\n'
# Each project needs own-library, which is only at {url}.
EXPORTED_PROJECTS = {
    "uv source": NEEDS_LIBRARY + '[tool.uv.sources]\nown-library.url = "{wheel}"',
    "uv index": NEEDS_LIBRARY
    + """
        [tool.uv]
        index = [{{name = "own", url = "{url}"}}]
        sources.own-library.index = "own"
    """,
    "uv own extra": """
        dependencies = ["shop[all]"]
        optional-dependencies.all = ["own-library @ {wheel}"]
    """,
    "uv dynamic": """
        dynamic = ["dependencies"]
        [tool.setuptools]
        packages = []
        dynamic.dependencies.file = "packages.txt"
    """,
    "poetry table": NEEDS_LIBRARY + '[tool.poetry.dependencies]\nown-library.url = "{wheel}"',
    "poetry index": NEEDS_LIBRARY
    + """
        [tool.poetry]
        source = [{{name = "own", url = "{url}"}}]
        dependencies.own-library.source = "own"
    """,
}
# The gauges that are registered only when a producer or a consumer starts.
LATE_GAUGES = {
    "workers_unconfirmed",
    "workers_in_flight",
    "workers_concurrency",
}


@pytest.fixture
def shop_broker(broker: Broker, monkeypatch: pytest.MonkeyPatch) -> Iterator[Broker]:
    """Provide an empty virtual host at MQ_URL."""
    shop = copy.copy(broker)
    shop.vhost = uuid4().hex
    broker.add_vhost(shop.vhost)
    monkeypatch.setenv("MQ_URL", shop.url())
    monkeypatch.setenv("IMPORT_URL", shop.import_url(shop.vhost))
    monkeypatch.setenv("MQ_HEALTH_PORT", "0")
    yield shop
    broker.delete_vhost(shop.vhost)


def test_guide_examples_run_without_a_broker(tmp_path: Path) -> None:
    names = ("tasks", "handlers", "publishing", "testing")
    pages = "".join(read_page(f"guides/workers/{name}.md") for name in names)
    assert check_page(pages, tmp_path) == [0, 0]


def test_diff_passes_saved_values_until_the_app_changes(tmp_path: Path) -> None:
    source = read_files("getting-started/first-worker.md")["shop.py"]
    (tmp_path / "shop.py").write_text(source)
    assert check_page(SAVING, tmp_path) == [0, 0]

    (tmp_path / "shop.py").write_text(source.replace("timeout=30", "timeout=7200"))
    _, comparing = shell_lines(SAVING)
    (outcome,) = follow(f"```console\n$ {comparing}\n```\n", tmp_path)

    assert outcome.code == 1
    assert "consumerTimeoutSeconds" in outcome.printed


@pytest.mark.slow
@pytest.mark.needs("broker")
def test_two_workers_together_keep_to_the_rate_limit(shop_broker: Broker, tmp_path: Path) -> None:
    check_page(section(RETRIES, "Keep to a rate limit"), tmp_path)
    words = ("definitions", "geocoder:app", "--vhost", shop_broker.vhost, "--rabbitmq", "4.2")
    definitions = json.loads(program.run(*words, PYTHONPATH=tmp_path).stdout)
    shop_broker.ask("/api/definitions", "POST", definitions)
    settings = {"url": shop_broker.url(), "health_port": 0}

    with ExitStack() as stack, Publisher(shop_broker.url()) as publisher:
        workers = []
        for _ in range(2):
            worker = WorkerProcess("run geocoder:app", settings, PYTHONPATH=str(tmp_path))
            stack.callback(worker.end)
            worker.wait_for("connected")
            workers.append(worker)

        def count_calls() -> list[float]:
            return sorted(each.metric("consumed_total", result="handled") for each in workers)

        started_at = monotonic()
        publisher.publish_many(["Main Street"] * 4, "addresses")
        wait_until(lambda: sum(count_calls()) == 4)

        assert monotonic() - started_at >= 2  # A slow machine can't break a lower bound.
        assert count_calls() == [0, 4]


def test_unique_key_credits_a_redelivered_payment_once_and_forgets_a_failed_one(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    page = section(RETRIES, "Duplicates")
    check_page(page, tmp_path)
    (create_table,) = re.findall(r"```sql\n(.*)", page)
    app = runpy.run_path("payments.py")["app"]
    payment = Publishing({"account": 1, "cents": 450}, id="payment-1")

    with (
        closing(sqlite3.connect("shop.db")) as shop,
        MemoryBroker(app, raise_errors=False) as broker,
    ):
        shop.execute(create_table)
        assert broker.deliver("payments", [payment]).dead  # There are no accounts yet.

        shop.execute("create table accounts as select 1 as id, 0 as cents")
        assert len(broker.deliver("payments", [payment, payment]).acked) == 2
        assert shop.execute("select cents from accounts").fetchone() == (450,)


@pytest.mark.needs("broker")
def test_dead_letter_that_was_set_aside_returns_to_its_queue(shop_broker: Broker) -> None:
    for queue in ("orders", "orders.dead", "orders.parked"):
        shop_broker.declare(queue, x_queue_type="quorum")
    with Publisher(shop_broker.url()) as publisher:
        publisher.publish("an order", "orders.dead", headers={"x-exception-type": "KeyError"})

    aside, back = (
        program.run(*command.split()[1:], MQ_URL=shop_broker.url()).stdout
        for command in shell_lines(section(RETRIES, "Set some dead letters aside"))
    )

    assert aside == "moved 1 from orders.dead: 1 to orders.parked\n"
    assert back == "moved 1 from orders.parked: 1 to orders\n"


@pytest.mark.needs("broker")
def test_rpc_recipe_answers_both_kinds_of_client_and_retries_for_none_that_has_left(
    shop_broker: Broker, tmp_path: Path
) -> None:
    check_page(section(read_page("guides/workers/publishing.md"), "Answer an RPC client"), tmp_path)
    shop_broker.declare("prices")
    shop_broker.declare("prices.dead")
    settings = {"url": shop_broker.url(), "health_port": 0, "count": 4}
    replies: dict[object, bytes] = {}

    def on_reply(_channel: object, _method: object, reply: BasicProperties, body: bytes) -> None:
        replies[reply.correlation_id] = body

    def has_both_replies() -> bool:
        channel.connection.process_data_events(0.05)
        return len(replies) == 2

    with shop_broker.channel() as channel, ExitStack() as stack:
        own = str(channel.queue_declare("", exclusive=True).method.queue)
        direct = "amq.rabbitmq.reply-to"
        for queue in (own, direct):
            channel.basic_consume(queue, on_reply, auto_ack=True)
        for reply_to in ("amq.gen-left", None, own, direct):
            request = BasicProperties(reply_to=reply_to, correlation_id=reply_to)
            channel.basic_publish("", "prices", b"teapot", request)

        worker = WorkerProcess("run prices:app", settings, PYTHONPATH=str(tmp_path))
        stack.callback(worker.end)
        wait_until(has_both_replies)
        assert not worker.find("failed")
        assert worker.exit_code() == 0

    assert replies == dict.fromkeys([own, direct], b'{"cents":1999}')


@pytest.mark.slow
@pytest.mark.needs("broker")
@pytest.mark.usefixtures("shop_broker")
def test_app_without_the_chart_records_the_cause_of_a_dead_letter(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    page = read_page("guides/workers/without-the-chart.md")
    installed("curl", "curl")
    (export,) = (line for line in shell_lines(page) if line.startswith("export MQ_"))
    for name, value in re.findall(r"(\w+)=(\S+)", export):
        if name != "MQ_URL":
            monkeypatch.setenv(name, value)

    assert check_page(page, tmp_path) == [0] * 6


@pytest.mark.slow
@pytest.mark.needs("broker", "packages")
def test_installed_workers_record_spans_under_opentelemetry(
    shop_broker: Broker, venv: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    shop_broker.declare("orders", x_queue_type="quorum")
    shop_broker.declare("orders.dead")
    with shop_broker.channel() as channel:
        channel.basic_publish("", "orders", b"Hello World 1!")  # The sample consumer runs.
    environment = {
        "MQ_QUEUE": "orders",
        "MQ_TRACE": "true",
        "MQ_COUNT": "1",
        "OTEL_TRACES_EXPORTER": "console",
        "OTEL_METRICS_EXPORTER": "none",
        "OTEL_LOGS_EXPORTER": "none",
    }
    for name, value in environment.items():
        monkeypatch.setenv(name, value)
    (venv.parent / "apps").symlink_to(REPOSITORY / "apps")

    script = " && ".join(["pip install ./apps", *shell_lines(section(MONITORING, "Traces"))])
    (outcome,) = follow(f"```console\n$ {script}\n```\n", venv.parent, venv=venv)

    assert outcome.code == 0, outcome.printed
    assert '"name": "process orders"' in outcome.printed


@pytest.mark.slow
@pytest.mark.needs("packages")
@pytest.mark.timeout(600)
@pytest.mark.parametrize("project", EXPORTED_PROJECTS)
def test_refused_project_ships_its_library_after_the_export_that_the_error_names(
    tmp_path: Path, project: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    for variable in ("UV_CACHE_DIR", "POETRY_CACHE_DIR"):
        monkeypatch.setenv(variable, str(tmp_path / ".cache"))

    index = tmp_path / ".index"
    index.mkdir()
    write_wheel(index / "own-library", "own-library", "1.0")
    (port,) = free_ports(1)
    url = f"http://127.0.0.1:{port}"
    wheel = f"{url}/own-library/own_library-1.0-py3-none-any.whl"
    settings = EXPORTED_PROJECTS[project].format(url=url, wheel=wheel)
    (tmp_path / "pyproject.toml").write_text(PYPROJECT + settings)
    (tmp_path / "packages.txt").write_text(f"own-library @ {wheel}")

    with pytest.raises(ConfigError) as refusal:
        collect(tmp_path)
    export = str(refusal.value).split("`")[-2]
    assert export in shell_lines(section(CODE, "Export from uv, Poetry, PDM or Pipenv"))

    server: Words = [sys.executable, "-m", "http.server", "-b127.0.0.1", "-d", index, f"{port}"]
    if export.startswith("poetry"):
        python = python_with("poetry-plugin-export", pins=POETRY_CONSTRAINTS)
    else:
        python = python_with("uv")
    command: Words = [python, "-m", *export.split()]
    with running(server, port, tmp_path / "server.log"):
        done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)

    assert done.returncode == 0, done.stderr
    if project == "poetry index":
        # Poetry also exports the index. Both the error and the guide say to delete that line.
        with pytest.raises(ConfigError, match="names an index"):
            collect(tmp_path)
        exported = tmp_path / "requirements.txt"
        exported.write_text(re.sub(r"(?m)^--index-url .*\n", "", exported.read_text()))

    line = "own-library==1.0" if project.endswith("index") else f"own-library @ {wheel}"
    assert line in collect(tmp_path).files["requirements.txt"]
    assert find_index_url(tmp_path) == (url if project.endswith("index") else "")


def test_documented_metrics_are_the_exported_ones() -> None:
    code = inline_code(section(MONITORING, "Metrics"))
    documented = {name for name in code if name.startswith("workers_")}

    registry = ProcessMetrics({"out": ProducerMetrics(), "in": ConsumerMetrics()}).registry
    exported = {
        f"{family.name}_total" if family.type == "counter" else family.name
        for family in (*registry.collect(), *REGISTRY.collect())
        if family.name.startswith("workers_")
    }

    assert documented == exported | LATE_GAUGES
