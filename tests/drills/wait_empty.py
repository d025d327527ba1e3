"""`make drills`: `wait-empty` never ends before the last message has been handled."""

import json
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from functools import partial

import pika
import pytest

from tests.admin.services import Service, add_deployer, consuming
from tests.support import broker_cluster
from tests.support.broker import Broker, OldBroker
from tests.support.deployment import OPERATOR, Deployment
from tests.support.frozen import frozen
from tests.support.network_namespaces import joined
from tests.support.worker_process import WorkerProcess

pytestmark = [pytest.mark.needs("broker"), pytest.mark.timeout(900)]

MESSAGES = 3
NO_DEAD_LETTERS = {"type": "classic", "deadLetter": {"enabled": False}}
HANDLER = '''
import os, random, time
from rabbitmq_workers import Message, publish

def handle(message: Message):
    """Be slow and fail at first, in each of two queues."""
    retries = message.headers.get("x-retries", 0)
    chance = random.Random(f"{message.routing_key} {message.body} {retries}")
    time.sleep(chance.choice([0, 0, 1, 4, 18]))
    if retries < 2 and chance.random() < 0.6:
        raise ValueError("not yet")

    if message.routing_key.endswith("-first"):
        publish(message.body, message.routing_key.replace("-first", "-second"))
    else:
        open(os.path.join(os.environ["DONE"], message.body.decode()), "w").close()
'''


@pytest.fixture
def deployment(chart):
    deployment = Deployment(chart)
    with closing(deployment.broker):
        yield deployment


def stages(run):
    return [f"{run}-first", f"{run}-second"]


def run_batch(pod, url, folder, run):
    """Publish a batch, wait for it, and return how many messages were handled by then."""
    done = folder / run
    done.mkdir()
    (done / "stages.py").write_text(HANDLER)
    settings = {
        "url": url,
        "queues": json.dumps({name: {} for name in stages(run)}),
        "health_port": 0,
    }
    settings |= {"handler": "stages:handle", "backoff": 5, "concurrency": MESSAGES}

    with ExitStack() as stack:
        worker = WorkerProcess("run", settings, PYTHONPATH=str(done), DONE=str(done))
        stack.callback(worker.end)
        worker.wait_for("connected")
        with pika.BlockingConnection(pika.URLParameters(url)) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for number in range(MESSAGES):
                persistent = pika.BasicProperties(delivery_mode=2)
                channel.basic_publish("", stages(run)[0], f"{number}.done", persistent)

        code, output = pod.run("wait-empty", *stages(run), "--timeout=400")
        handled = len(list(done.glob("*.done")))

    print(f"{run}: {handled} handled\n{output}")
    assert code == 0, output
    return handled


@pytest.mark.parametrize("kind", ["quorum", "classic"])
def test_none_of_twelve_waits_ends_early(deployment, tmp_path, kind):
    runs = [f"run{number}" for number in range(12)]
    queues = {name: {"type": kind} for run in runs for name in stages(run)}
    deployment.upgrade({"consumer": {"queues": list(queues)}, "queues": queues})
    batch = partial(run_batch, deployment.pod, deployment.broker.url(OPERATOR, OPERATOR), tmp_path)

    with ThreadPoolExecutor(len(runs)) as pool:
        assert list(pool.map(batch, runs)) == [MESSAGES] * len(runs)
    assert deployment.pod.run("wait-empty")[0] == 0


class BrokerWithoutStatistics(Broker):
    def _configuration(self):
        return f"{super()._configuration()}management_agent.disable_metrics_collector = true\n"


@pytest.mark.parametrize("start_broker", [Broker, OldBroker, BrokerWithoutStatistics])
def test_wait_on_a_shared_broker_ignores_other_queues(chart, tmp_path, start_broker):
    with start_broker() as broker:
        add_deployer(broker, "guest:guest", "/")
        shop = Service(chart, broker, "/", "shop")
        with closing(shop.pod):
            shop.upgrade(consuming(*stages("run"), "dropping", dropping=NO_DEAD_LETTERS))
            broker.declare("foreign")
            with broker.channel() as channel:
                channel.basic_publish("", "foreign", b"")

            assert run_batch(shop.pod, shop.url, tmp_path, "run") == MESSAGES
            assert shop.pod.run("wait-empty", "--timeout=0")[0] == 0


def test_wait_outlasts_a_broker_that_hangs_is_killed_and_restarts(deployment):
    broker = deployment.broker
    deployment.upgrade({"queues": {"classic": {"type": "classic"}}})
    for queue in ("test", "classic"):
        with broker.connection(OPERATOR, OPERATOR) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            channel.basic_publish("", queue, b"", pika.BasicProperties(delivery_mode=2))

    with ThreadPoolExecutor() as pool:
        wait = partial(pool.submit, deployment.pod.run, "wait-empty", "--timeout=300")
        waits = [wait("test"), wait("classic")]
        time.sleep(1)
        with frozen(broker.pid):
            time.sleep(20)
        for end in (broker.kill, broker.stop):
            end()
            time.sleep(20)
            broker.start()
            time.sleep(25)
        ended_early = [wait.done() for wait in waits]

        for queue in ("test", "classic"):
            deployment.send("DELETE", "queues", "/", queue, "contents")

    assert ended_early == [False, False]
    for code, output in (wait.result() for wait in waits):
        print(output)
        assert (code, "can't count the messages" in output) == (0, True), output


@pytest.mark.needs("namespaces")
def test_broker_that_is_cut_off_from_the_others_does_not_end_the_wait(chart):
    with broker_cluster.running() as cluster, ExitStack() as stack:
        asked, *others = cluster.members
        add_deployer(asked, "guest:guest", "/")
        shop = Service(chart, asked, "/", "shop")
        stack.callback(shop.pod.close)
        url = f"http://{asked.address}:{asked.management_port}"
        shop.secrets["rabbitmq-management"]["management_url"] = url
        # The reconciler works only in the main thread, so `inside` doesn't suit it.
        with joined(cluster.network):
            shop.upgrade(consuming("orders"))
        cluster.settle()
        assert cluster.leader("orders") is asked

        def wait(seconds):
            with joined(cluster.network):
                code, output = shop.pod.run("wait-empty", f"--timeout={seconds}")
            print(output)
            return code

        assert wait(60) == 0
        with cluster.namespaces.pulled(asked.name, "cluster"):
            with others[0].channel() as channel:
                channel.confirm_delivery()
                channel.basic_publish("", "orders", b"")
            assert wait(40) == 1
        assert wait(40) == 1

        with others[0].channel() as channel:
            channel.queue_purge("orders")
        asked_again = wait(120)
        others[1].stop()
        assert (asked_again, wait(120)) == (0, 0)
