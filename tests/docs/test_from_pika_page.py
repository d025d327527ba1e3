"""The old and the new code of docs/guides/workers/from-pika.md work together on a real broker."""

import copy
import runpy
import signal
import subprocess
import sys
import threading
from contextlib import suppress
from pathlib import Path
from uuid import uuid4

import pytest
import yaml
from pika.exceptions import AMQPConnectionError, ChannelClosedByBroker

from chartproof import merge
from rabbitmq_workers import Publisher
from rabbitmq_workers.cli.values.generate import chart_values
from rabbitmq_workers.testing import MemoryBroker
from tests.chart.support.rendering import Render
from tests.chart.support.running import ChartBroker
from tests.support.broker import Broker
from tests.support.dev_terminal import declare_like_old_services, dev
from tests.support.guide import File, check_page, read_files, read_page, section
from tests.support.tools import installed
from tests.support.waiting import wait_until

PAGE = "guides/workers/from-pika.md"
# Without a cluster, each render would generate other passwords.
PASSWORDS = {"broker": {"auth": {"password": "admin"}}, "users": {"shop-app": {"password": "shop"}}}


@pytest.fixture
def project(tmp_path: Path) -> Path:
    for name, text in read_files(PAGE).items():
        File(name, text).write(tmp_path)
    return tmp_path


@pytest.mark.slow
@pytest.mark.needs("broker")
def test_both_producers_reach_both_consumers_on_the_broker_of_workers_dev(
    project: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    commands = section(read_page(PAGE), "Run the old and the new code together")
    with dev(project) as terminal:
        url = terminal.expect(r"export MQ_URL=(\S+)")[1]
        monkeypatch.setenv("MQ_URL", url)
        terminal.expect("connected")
        declare_like_old_services(url)

        assert check_page(commands, project) == [0, 0]
        terminal.expect("(?s)booked order 1.*booked order 2")

        # End the new consumer but keep its broker, so that the old consumer gets every message.
        (project / "shop.py").write_text("")
        terminal.expect("Waiting for the next save")
        assert check_page(commands, project) == [0, 0]
        assert run_old_consumer(project, lines=2) == ["booked order 1", "booked order 2"]
        terminal.end(signal.SIGINT, whole_group=True)


@pytest.mark.slow
@pytest.mark.needs("broker")
def test_worker_handles_and_dead_letters_on_a_broker_with_only_the_old_queue(
    project: Path, broker: Broker, monkeypatch: pytest.MonkeyPatch
) -> None:
    installed("curl", "curl")
    shop = copy.copy(broker)
    shop.vhost = uuid4().hex
    broker.add_vhost(shop.vhost)
    monkeypatch.setenv("MQ_URL", shop.url())
    monkeypatch.setenv("IMPORT_URL", shop.import_url(shop.vhost))
    monkeypatch.setenv("MQ_HEALTH_PORT", "0")

    with subprocess.Popen([sys.executable, "old_consumer.py"], cwd=project) as consumer:
        try:
            wait_until(lambda: "placed" in shop.ask(f"/api/bindings/{shop.vhost}")[1])
        finally:
            consumer.kill()

    linked = read_page("guides/workers/without-the-chart.md")
    commands = section(linked, "Use a queue that already exists")
    commands += section(read_page(PAGE), "Run it on your own broker")
    assert check_page(commands, project) == [0] * 5
    assert (shop.depth("orders"), shop.depth("orders.dead")) == (0, 1)
    broker.delete_vhost(shop.vhost)


def run_old_consumer(project: Path, lines: int) -> list[str]:
    """Return what the old consumer prints, once it has printed this many lines or has ended."""
    log = project / "old.log"
    command = [sys.executable, "old_consumer.py"]
    with log.open("w") as output, subprocess.Popen(command, cwd=project, stdout=output) as consumer:
        try:
            wait_until(lambda: consumer.poll() or log.read_text().count("\n") >= lines)
        finally:
            consumer.kill()
    return log.read_text().splitlines()


def test_root_model_reads_a_json_array_from_one_message(
    project: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    app = runpy.run_path(str(project / "imports.py"))["app"]

    with MemoryBroker(app) as broker:
        broker.publish(b'[{"id": 1}, {"id": 2}]', "imports")

    assert capsys.readouterr().out.splitlines() == ["booked order 1", "booked order 2"]


@pytest.mark.slow
@pytest.mark.needs("broker")
def test_permissions_let_the_cache_listen_and_the_app_still_publish(
    project: Path, render: Render, monkeypatch: pytest.MonkeyPatch
) -> None:
    app = runpy.run_path(str(project / "shop.py"))["app"]
    cache = runpy.run_path(str(project / "cache.py"))
    generated = merge(chart_values(app, "shop:app"), PASSWORDS)
    permissions = yaml.safe_load((project / "values-pika.yaml").read_text())

    def listen_until_the_broker_stops() -> None:
        with suppress(AMQPConnectionError):
            cache["listen"]()

    with ChartBroker(render(generated)) as broker:
        monkeypatch.setenv("MQ_URL", broker.url("shop-app", "shop"))
        with pytest.raises(ChannelClosedByBroker, match="ACCESS_REFUSED"):
            cache["listen"]()

        broker.upgrade(render(merge(generated, permissions)))
        cache["prices"]["cup"] = 450
        threading.Thread(target=listen_until_the_broker_stops, daemon=True).start()
        wait_until(lambda: not cache["prices"])

        cache["prices"]["cup"] = 450
        with Publisher() as publisher:
            publisher.publish({"id": 1, "amount": 30}, "placed", exchange="shop")
            publisher.publish({}, "", exchange="cache")
        wait_until(lambda: not cache["prices"])
