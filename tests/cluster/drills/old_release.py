"""`make drills`: a release of an earlier version upgrades to today's, with all that it holds.

The workers have no image, so each revision runs the library and the Python of its own chart.
"""

import json
import os
import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.helm import Target
from tests.cluster.support import batches
from tests.cluster.support.own_images import FULLNAME, administrator_login, port_forward
from tests.cluster.support.reader import Reader, reader
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import delete_namespace, wait_for
from tests.support.old_release import (
    FORMAT_2,
    FORMAT_3,
    OLD,
    check_out,
    old_default_images,
    old_workers_command,
)

pytestmark = pytest.mark.needs("cluster", "helm4", "packages")

APP = """
from rabbitmq_workers import App, Message, Reject

app = App()
IS_FIXED = {is_fixed}


@app.consumer("orders", exchange="events", routing_key={keys}, backoff=180)
def book(order: int, message: Message) -> None:
    if not IS_FIXED:
        raise Reject("no such shop") if order < 10 else OSError("the database is down")
    shop, key = message.headers["shop"], message.original_routing_key
    print(f"booked {{order}} {{shop}} {{key}} attempt {{message.attempt}}.", flush=True)
"""
AUDIT = """
queues:
  audit: {bindings: {events: [order.*]}}
"""
"""Nobody consumes this queue, so it counts the events that the exchange has routed."""
ENTRIES = r"""
consumer: {replicas: 0}
policies:
  long-jobs:
    pattern: ^(orders|theirs)$
    priority: 2
    definition: {dead-letter-exchange: orders.dead, consumer-timeout: 7200000}
  retention: {pattern: \.dead$, priority: 1, definition: {message-ttl: 86400000}}
  cap: {pattern: .*, priority: 0, definition: {max-length: 99999, overflow: reject-publish}}
"""
LIMIT = """
policies:
  limit: {pattern: ^orders, priority: 5, definition: {max-length: 5}}
"""
"""The old chart applies this entry to the dead letters too, and today's chart doesn't."""
TTL_POLICY = """
policies:
  stale:
    pattern: ^orders
    priority: 5
    definition: {message-ttl: 60000, dead-letter-exchange: orders.dead}
"""
"""The old chart accepts this entry, and lets it expire dead letters and delayed messages."""
CLIENT = """
import os, sys, pika

parameters = pika.URLParameters(os.environ["MQ_URL"])
parameters.credentials.password = os.environ["MQ_PASSWORD"]
channel = pika.BlockingConnection(parameters).channel()
if sys.argv[1] == "send":
    channel.queue_declare("theirs", durable=True)
    channel.tx_select()
    for order in range(int(sys.argv[2])):
        expiry = pika.BasicProperties(expiration=str(order * 100))
        channel.basic_publish("", "orders", str(order), expiry)
    channel.tx_commit()
else:
    bodies = set()
    for queue in ("orders", "orders.dead"):
        for method, _, body in channel.consume(queue, auto_ack=True, inactivity_timeout=10):
            if method is None:
                break
            bodies.add(body)
        channel.cancel()
    print(f"found {len(bodies)}.")
"""
"""Ten orders expire each second, so that only the queue's policy keeps them."""
LEGACY = """

import time
from rabbitmq_workers import is_shutting_down


@app.consumer("legacy")
def bill(order: int, message: Message) -> None:
    while not IS_FIXED:
        if is_shutting_down():
            raise InterruptedError
        time.sleep(0.1)
    if message.headers["x-carried-delivery-count"]:
        book(order, message)
"""
"""Until it is fixed, this handler leaves the messages that its worker has renewed in the queue."""
FAILING_CLIENT = """
import os, pika

parameters = pika.URLParameters(os.environ["MQ_URL"])
parameters.credentials.password = os.environ["MQ_PASSWORD"]
channel = pika.BlockingConnection(parameters).channel()
channel.confirm_delivery()
channel.queue_declare("legacy", durable=True, arguments={"x-queue-type": "quorum"})
channel.queue_bind("legacy", "amq.topic", "order.*")
for order in range(40, 50):
    properties = pika.BasicProperties(headers={"shop": "north"})
    channel.basic_publish("amq.topic", "order.placed", str(order), properties)

for _ in range(2):
    tags = [channel.basic_get("legacy")[0].delivery_tag for _ in range(10)]
    for tag in tags:
        channel.basic_reject(tag)
    channel.connection.sleep(1)
"""
"""Each of its messages has two failed deliveries, for which a worker of 0.7.0 renews it."""
STALE = """
queues:
  legacy: {adopt: false}
policies:
  stale: {pattern: ^orders, priority: 5, definition: {message-ttl: 86400000, max-length: 5}}
"""
"""0.7.0 keeps this entry from the dead letters and the delayed messages, as today's chart does."""
ORDERS = 9000
DEAD, DELAYED, BACKLOG = range(10), range(10, 20), range(20, 30)
UPGRADED, ROLLED_BACK = range(30, 33), range(33, 36)
RENEWED = range(40, 50)


@pytest.fixture
def user(cluster: NodeCluster, tmp_path: Path) -> Iterator[Reader]:
    namespace = f"old-release-{os.getpid()}"  # These drills can run side by side.
    user = reader(cluster, namespace, tmp_path)
    yield replace(user, target=Target(cluster, namespace, "own"))
    delete_namespace(user.target)


def test_upgrade_and_rollback_keep_messages_bindings_and_passwords(user: Reader) -> None:
    old = check_out(user.folder / "old")
    user.target.cluster.load(old_default_images(old))
    old_workers = old_workers_command(old)
    broken = APP.format(is_fixed=False, keys=["order.*", "retired.*"])
    (user.folder / "audit.yaml").write_text(AUDIT)

    deploy(user, broken, old_workers, "old/chart -f audit.yaml")
    publish(user, old_workers, [*DEAD, *DELAYED])
    wait_for(lambda: count_messages(user, "orders.d") == 20)
    deploy(user, broken, old_workers, "old/chart -f audit.yaml --set consumer.replicas=0")
    publish(user, old_workers, [*BACKLOG])
    wait_for(lambda: count_messages(user, "orders") == 30)
    assert count_messages(user, "orders.dead") == 10
    secrets, bindings = read_secrets(user), event_bindings(user)

    deploy(user, APP.format(is_fixed=True, keys=["order.*"]), "workers", "./chart -f audit.yaml")

    assert read_secrets(user).items() >= secrets.items()
    assert "no such shop" in run_connected(user, "workers dead list orders")
    run_connected(user, "workers dead redrive orders")
    publish(user, "workers", [*UPGRADED])
    attempts = dict.fromkeys([*DEAD, *BACKLOG, *UPGRADED], 1) | dict.fromkeys(DELAYED, 2)
    wait_for(lambda: len(booked(user)) >= len(attempts))
    assert booked(user) == sorted(attempts.items())

    # The reconciler deletes only what has its mark, which the old one has written.
    assert ("orders", "retired.*") in bindings
    assert event_bindings(user) == [("audit", "order.*"), ("orders", "order.*")]
    user.run("helm test own")

    user.run("helm rollback own 2 --wait --timeout 10m")

    assert read_secrets(user) == secrets
    wait_for(lambda: event_bindings(user) == bindings)
    publish(user, old_workers, [*ROLLED_BACK])
    wait_for(lambda: count_messages(user, "orders") == len(ROLLED_BACK))
    wait_for(lambda: count_messages(user, "audit") == len(attempts) + len(ROLLED_BACK))


def test_release_with_policies_upgrades_and_rolls_back_while_messages_fail(user: Reader) -> None:
    def wait_for_more_failures() -> dict[str, str]:
        """Return the policy of each queue, once messages have failed under these policies."""
        before = count_messages(user, "orders.dead")
        wait_for(lambda: count_messages(user, "orders.dead") > before)
        rows = rabbitmqctl(user, "list_queues name policy")
        print(f"{before} dead letters:\n{rows}")
        return dict(re.findall(r"(?m)^(\S+)\t(.*)$", rows))

    old = check_out(user.folder / "old")
    user.target.cluster.load(old_default_images(old))
    (user.folder / "entries.yaml").write_text(ENTRIES)
    (user.folder / "client.py").write_text(CLIENT)
    app = APP.format(is_fixed=False, keys=["order.*"])
    deploy(user, app, old_workers_command(old), "old/chart -f entries.yaml")
    run_connected(user, f"python client.py send {ORDERS}")
    before = wait_for_more_failures()

    deploy(user, app, "workers", "./chart -f entries.yaml")
    upgraded = wait_for_more_failures()
    assert upgraded["orders"].startswith("chart:orders")
    assert upgraded["theirs"] == before["theirs"] == "chart:long-jobs"

    user.run("helm rollback own 1 --wait --timeout 10m")
    assert wait_for_more_failures() == before
    assert f"found {ORDERS}." in run_connected(user, "python client.py count")


def test_rollback_after_undoing_a_new_entry_keeps_the_dead_letters(user: Reader) -> None:
    old = check_out(user.folder / "old")
    user.target.cluster.load(old_default_images(old))
    (user.folder / "limit.yaml").write_text(LIMIT)
    broken = APP.format(is_fixed=False, keys=["order.*"])
    deploy(user, broken, old_workers_command(old), "old/chart")
    deploy(user, broken, "workers", "./chart -f limit.yaml")
    publish(user, "workers", [*DEAD])
    wait_for(lambda: count_messages(user, "orders.dead") == len(DEAD))

    deploy(user, broken, "workers", "./chart")
    user.run("helm rollback own 1 --wait --timeout 10m")

    publish(user, "workers", [0])
    wait_for(lambda: count_messages(user, "orders.dead") == len(DEAD) + 1)


def test_rollback_with_a_ttl_policy_loses_nothing_after_a_redrive(user: Reader) -> None:
    old = check_out(user.folder / "old")
    user.target.cluster.load(old_default_images(old))
    (user.folder / "ttl.yaml").write_text(TTL_POLICY)
    broken, fixed = (APP.format(is_fixed=each, keys=["order.*"]) for each in (False, True))
    deploy(user, fixed, old_workers_command(old), "old/chart -f ttl.yaml")
    deploy(user, broken, "workers", "./chart -f ttl.yaml")
    publish(user, "workers", [*DEAD, *DELAYED])
    wait_for(lambda: count_messages(user, "orders.d") == 20)

    deploy(user, fixed, "workers", "./chart -f ttl.yaml")
    run_connected(user, "workers dead redrive orders")
    user.run(f"kubectl exec deploy/{FULLNAME}-reconciler -- python3 -m admin wait-empty")
    assert booked(user) == sorted((dict.fromkeys(DEAD, 1) | dict.fromkeys(DELAYED, 2)).items())

    user.run("helm rollback own 1 --wait --timeout 10m")

    policy = "chart:orders.dead" if OLD == FORMAT_3 else "chart:stale"
    wait_for(lambda: f"orders.dead\t{policy}" in rabbitmqctl(user, "list_queues name policy"))
    publish(user, "workers", [*ROLLED_BACK])
    wait_for(lambda: booked(user) == [(order, 1) for order in ROLLED_BACK])


def test_marks_and_renewed_messages_of_format_3_are_taken_over(user: Reader) -> None:
    old = check_out(user.folder / "old", FORMAT_3)
    user.target.cluster.load(old_default_images(old))
    old_workers = old_workers_command(old)
    files = {"audit.yaml": AUDIT, "stale.yaml": STALE, "client.py": FAILING_CLIENT}
    for name, text in files.items():
        (user.folder / name).write_text(text)
    broken = APP.format(is_fixed=False, keys=["order.*", "retired.*"])
    fixed = APP.format(is_fixed=True, keys=["order.*"]) + LEGACY

    deploy(user, broken, old_workers, "old/chart -f audit.yaml")
    run_connected(user, "python client.py")
    values = "-f stale.yaml --set queues.audit.type=quorum"  # This forgets audit's binding.
    deploy(user, broken + LEGACY, old_workers, f"old/chart {values}")
    publish(user, old_workers, [*DEAD, *DELAYED])
    wait_for(lambda: count_messages(user, "orders.d") == 20)
    wait_for(lambda: read_log(user).count('"event": "renewed"') == len(RENEWED))
    deploy(user, broken + LEGACY, old_workers, f"old/chart {values} --set consumer.replicas=0")
    assert count_messages(user, "legacy") == len(RENEWED)

    deploy(user, fixed, "workers", f"./chart {values}")

    attempts = dict.fromkeys(DELAYED, 2) | dict.fromkeys(RENEWED, 1)
    wait_for(lambda: len(booked(user)) >= len(attempts))
    assert booked(user) == sorted(attempts.items())
    assert count_messages(user, "orders.dead") == len(DEAD)
    assert event_bindings(user) == [("audit", "order.*"), ("orders", "order.*")]

    # The kept binding still has its mark, or the reconciler wouldn't delete it.
    deploy(user, fixed, "workers", f"./chart {values} --set-json 'queues.audit.bindings={{}}'")
    assert event_bindings(user) == [("orders", "order.*")]

    user.run("helm rollback own 3 --wait --timeout 10m")

    wait_for(lambda: ("orders", "retired.*") in event_bindings(user))
    assert count_messages(user, "orders.dead") == len(DEAD)
    assert count_messages(user, "audit") == len(DEAD) + len(DELAYED)


def deploy(user: Reader, app: str, workers: str, chart: str) -> None:
    (user.folder / "app").mkdir(exist_ok=True)
    (user.folder / "app/shop.py").write_text(app)
    upgrade = f"helm upgrade --install own {chart} -f - --wait --timeout 10m"
    user.run(f"(cd app && {workers} values shop:app) | {upgrade}")


def run_connected(user: Reader, command: str) -> str:
    with port_forward(user):
        page = f"```console\n$ {command}\n```\n"
        [outcome] = user.run_page(page, 0, **administrator_login(user))
    return outcome.printed


def publish(user: Reader, workers: str, orders: list[int]) -> None:
    command = f"{workers} publish --exchange events --header shop=north order.placed $n"
    run_connected(user, f"for n in {' '.join(map(str, orders))}; do {command} || exit 1; done")


def rabbitmqctl(user: Reader, words: str) -> str:
    return user.run(f"kubectl exec {FULLNAME}-broker-0 -- rabbitmqctl -s {words}")


def count_messages(user: Reader, prefix: str) -> int:
    rows = re.findall(r"(?m)^(\S+)\t(\d+)$", rabbitmqctl(user, "list_queues name messages"))
    return sum(int(count) for name, count in rows if name.startswith(prefix))


def event_bindings(user: Reader) -> list[tuple[str, str]]:
    """Return the queue and the routing key of each binding to the exchange `events`."""
    rows = rabbitmqctl(user, "list_bindings source_name destination_name routing_key")
    return sorted(re.findall(r"(?m)^events\t(\S+)\t(\S+)$", rows))


def read_secrets(user: Reader) -> dict[str, str]:
    """Return every value of the release's Secrets, by the Secret's name and the key."""
    listed = user.run("kubectl get secrets --selector app.kubernetes.io/instance=own --output json")
    secrets = {
        f"{secret['metadata']['name']}/{key}": value
        for secret in json.loads(listed)["items"]
        for key, value in secret["data"].items()
    }
    assert any("password" in name for name in secrets)
    return secrets


def read_log(user: Reader) -> str:
    return user.run("kubectl logs --tail=-1 --selector app.kubernetes.io/component=consumer")


def booked(user: Reader) -> list[tuple[int, int]]:
    """Return each order that arrived with its header and routing key, and its attempt."""
    found = re.findall(r"booked (\d+) north order\.placed attempt (\d+)\.", read_log(user))
    return sorted((int(order), int(attempt)) for order, attempt in found)


def test_finished_job_follows_the_upgrade_step_and_publishes_nothing_again(user: Reader) -> None:
    commit = FORMAT_2 if OLD == FORMAT_3 else OLD  # 0.7.0 has no `kind: Job`.
    user.target.cluster.load(old_default_images(check_out(user.folder / "old", commit)))
    client = ReleaseClient(user.target)
    source = "def rows():\n    yield ['row'] * 100\n"
    values = {
        "workerDefaults": {"code": {"files": {"shop.py": source}}},
        "producer": {"kind": "Job", "source": "shop:rows", "queue": "rows", "rate": 0},
        "consumer": {"enabled": False},
    }
    (user.folder / "batch.json").write_text(json.dumps(values))
    upgrade = "helm upgrade --install own -f batch.json --wait --timeout 10m"

    user.run(f"{upgrade} old/chart --wait-for-jobs")
    wait_for(lambda: count_messages(user, "rows") == 100)
    assert "must be one of 'Deployment', 'CronJob'" in user.run(f"{upgrade} ./chart", code=1)

    user.run(f"{upgrade} ./chart --set producer.kind=CronJob")
    assert batches.runs(client, "producer") == []
    assert count_messages(user, "rows") == 100

    # As the upgrade steps warn, a revision that has the Job runs it again.
    user.run("helm rollback own --wait --wait-for-jobs --timeout 10m")
    wait_for(lambda: count_messages(user, "rows") == 200)

    # So the steps turn the Job off first, which leaves a revision to go back to.
    user.run(f"{upgrade} old/chart --set producer.enabled=false")
    user.run(f"{upgrade} ./chart --set producer.kind=CronJob")
    batches.start_run(client, "import-1", "producer")
    wait_for(lambda: count_messages(user, "rows") == 300)
    user.run("helm rollback own --wait --wait-for-jobs --timeout 10m")
    wait_for(lambda: batches.runs(client, "producer") == [])
    assert count_messages(user, "rows") == 300
