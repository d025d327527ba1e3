"""Passwords that change and what an earlier broker left, under the chart's start script."""

from __future__ import annotations

import json
import signal
import time
from collections.abc import Iterator

import pytest

from chartproof.chart import Chart
from chartproof.cluster import standin
from chartproof.render import render
from tests.chart.running import ChartBroker
from tests.support.broker import REGISTERED_S, SETTINGS
from tests.support.waiting import wait_until

pytestmark = pytest.mark.needs("broker")

PASSWORDS = {
    "password": "admin 1",
    "workerPassword": 'worker " \\ # 1',
    "scalerPassword": "scaler 1",
    "erlangCookie": "COOKIE1",
}
KEDA = {"autoscaling": {"type": "keda"}}
EXPORTED = {
    "vhosts": [{"name": "/"}, {"name": "theirs"}],
    "users": [
        {"name": "old", "password": "old-password", "tags": ["monitoring"]},
        {"name": "admin", "password": "taken-over", "tags": []},
    ],
    "permissions": [{"user": "old", "vhost": "theirs", "configure": "", "write": "", "read": ".*"}],
    "queues": [
        {
            "name": "letters",
            "vhost": "theirs",
            "durable": True,
            "auto_delete": False,
            "arguments": {"x-queue-type": "quorum"},
        }
    ],
}

# As rabbitmqctl ends where a busy broker takes longer than it waits.
OUT_OF_REACH_ONCE = """\
#!/bin/bash
if [[ $* == *import_definitions* && ! -e $HOME/tried ]]; then
  touch "$HOME/tried"
  echo "Error: unable to perform an operation on node 'rabbit@busy'."
  exit 69
fi
exec /usr/lib/rabbitmq/bin/rabbitmqctl "$@"
"""


class BusyBroker(ChartBroker):
    """A broker that cannot be reached the first time that something is to be imported.

    Its node can get another name between two starts, as that of another release.
    """

    host = "localhost"

    def end(self) -> None:
        """Take leave of a process that has ended by itself."""
        self._end(signal.SIGTERM)

    def _prepare(self) -> None:
        super()._prepare()
        program = self._path / "settings/bin/rabbitmqctl"
        program.parent.mkdir()
        program.write_text(OUT_OF_REACH_ONCE)
        program.chmod(0o755)

    def _environment(self) -> dict[str, str]:
        return {
            **super()._environment(),
            "PATH": f"{SETTINGS}/bin:{standin.PATH}",
            "RABBITMQ_NODENAME": f"rabbit{self.amqp_port}@{self.host}",
        }


@pytest.fixture(scope="module")
def broker(chart: Chart) -> Iterator[BusyBroker]:
    """Give a broker with definitions from elsewhere, and a consumer that KEDA scales."""
    own = {"existingSecret": "theirs", "secretKey": "exported.json"}
    values = {"broker": {"auth": PASSWORDS, "definitions": own}, "consumer": KEDA}
    with BusyBroker(
        render(chart, values), {"theirs": {"exported.json": json.dumps(EXPORTED)}}
    ) as running:
        yield running


def test_definitions_from_elsewhere_join_the_charts_and_take_nothing_from_them(
    broker: ChartBroker,
) -> None:
    found = json.loads(broker.ctl("--formatter=json", "list_queues", "--vhost=theirs", "name"))
    assert [queue["name"] for queue in found] == ["letters"]
    assert broker.answer_to("old", "old-password", "overview")[0] == 200
    # The chart's own administrator keeps its password and every right.
    assert broker.answer_to("admin", broker.password("administrator"), "users")[0] == 200
    assert not broker.accepts("admin", "taken-over")
    assert "test.dead" in broker.ctl("list_queues", "name")


def test_a_running_broker_takes_up_changed_passwords_and_keeps_its_connections(
    broker: ChartBroker,
) -> None:
    old = broker.password("worker")
    with broker.connection("worker", old) as connection:
        broker.change(worker="worker 2", administrator="admin 2", scaler="scaler 2")
        wait_until(lambda: broker.accepts("worker", "worker 2"), 30, every_s=0.2)
        connection.process_data_events(0)
        assert connection.is_open
    wait_until(lambda: broker.accepts("admin", "admin 2"), 30, every_s=0.2)
    assert not broker.accepts("worker", old)
    assert broker.answer_to("scaler", "scaler 2", "queues/%2F/test")[0] == 200
    assert broker.answer_to("scaler", "scaler 1", "queues/%2F/test")[0] == 401


def test_passwords_and_queues_changed_in_turn_all_reach_the_broker(broker: ChartBroker) -> None:
    def add_queue(name: str) -> None:
        queue = {"name": name, "vhost": "/", "durable": True, "auto_delete": False, "arguments": {}}
        broker.mount({"definitions.json": json.dumps({"queues": [queue]})})
        login = ("admin", broker.password("administrator"))
        wait_until(lambda: broker.answer_to(*login, f"queues/%2F/{name}")[0] == 200, 30, 0.2)

    def change_password(password: str) -> None:
        broker.change(worker=password)
        wait_until(lambda: broker.accepts("worker", password), 30, every_s=0.2)

    for name in ("first", "second"):
        add_queue(name)
        change_password(name)


def test_the_worker_may_publish_and_consume_and_declare_nothing(broker: ChartBroker) -> None:
    login = ("worker", broker.password("worker"))
    with broker.connection(*login) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish("", "test", b"message")
        assert channel.basic_get("test", auto_ack=True)[2] == b"message"
        with pytest.raises(Exception, match="ACCESS_REFUSED"):
            connection.channel().queue_declare("mine", durable=True)
    assert broker.answer_to(*login, "overview")[0] == 401


def test_kedas_user_sees_the_length_of_queues_and_can_do_nothing_to_them(
    broker: ChartBroker,
) -> None:
    login = ("scaler", broker.password("scaler"))
    status, queue = broker.answer_to(*login, "queues/%2F/test")
    assert status == 200
    assert isinstance(queue, dict)
    assert queue["name"] == "test"
    assert broker.answer_to(*login, "queues/%2F/test", "DELETE")[0] == 401
    with (
        pytest.raises(Exception, match="ACCESS_REFUSED"),
        broker.connection(*login) as connection,
    ):
        connection.channel().basic_get("test")


def test_a_release_that_comes_again_has_its_messages_under_the_old_name_alone(
    broker: BusyBroker,
) -> None:
    with broker.connection("worker", broker.password("worker")) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish("", "test", b"kept")
    time.sleep(REGISTERED_S)
    broker.stop()
    broker.host = "elsewhere"
    with pytest.raises(AssertionError, match=rf"the node rabbit{broker.amqp_port}@localhost"):
        broker.start()
    broker.end()
    broker.host = "localhost"
    # Uninstalled and installed: other random text wherever a Secret had some.
    broker.mount({"erlang-cookie": "COOKIE3"})
    broker.change(administrator="a3", worker="w3", scaler="s3")
    broker.start()
    with broker.connection("worker", "w3") as connection:
        assert connection.channel().basic_get("test", auto_ack=True)[2] == b"kept"
    assert broker.accepts("admin", "a3")
    assert broker.answer_to("scaler", "s3", "queues/%2F/test")[0] == 200
    assert "worker" in broker.ctl("list_users")
