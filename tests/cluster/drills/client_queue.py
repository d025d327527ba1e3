"""`make drills`: a client's queue loses no message in an alarm, or on an external broker."""

import re
from collections import Counter
from dataclasses import replace

import pytest
import yaml

from devcluster.engines.images import image_values
from devcluster.release.helm import Target
from tests.cluster.support.own_images import FULLNAME, administrator_login, port_forward
from tests.cluster.support.reader import reader
from tests.cluster.support.releases import delete_namespace, wait_for, worker_image_values
from tests.support.old_release import (
    FORMAT_2,
    check_out,
    old_default_images,
    old_worker_image,
    old_workers_command,
)

pytestmark = pytest.mark.needs("cluster", "helm4", "packages", "node-engine")

APP = """
import logging

from rabbitmq_workers import App, Message, Reject

app = App()


@app.consumer("owned")
@app.consumer("orders")
@app.consumer("unadopted")
def book(order: int, message: Message) -> None:
    logging.warning("rejecting", extra={"queue": message.routing_key})
    raise Reject("no such shop")
"""
CLIENT = """
import os, sys, pika

parameters = pika.URLParameters(os.environ["MQ_URL"])
parameters.credentials.password = os.environ["MQ_PASSWORD"]
channel = pika.BlockingConnection(parameters).channel()
channel.confirm_delivery()
for queue in sys.argv[2:]:
    channel.queue_declare(queue, durable=True, arguments={"x-queue-type": "quorum"})
    for order in range(int(sys.argv[1])):
        channel.basic_publish("", queue, str(order))
"""
EXTERNAL = f"""
broker: {{ enabled: false }}
externalBroker:
  existingSecret: &login {FULLNAME}-broker-user-service
  secretKeys: {{ url: connection_string }}
  management: {{ existingSecret: *login }}
"""
PLATFORM = """
producer: { enabled: false }
consumer: { enabled: false }
users:
  service:
    tags: [policymaker]
    permissions: { /: { configure: .*, write: .*, read: .* } }
"""
QUEUES = ("owned", "orders", "unadopted")
COUNT = 20


@pytest.fixture
def user(cluster, tmp_path):
    user = reader(cluster, "client-queue", tmp_path)
    (user.folder / "client.py").write_text(CLIENT)
    (user.folder / "app").mkdir()
    (user.folder / "app/shop.py").write_text(APP)
    yield replace(user, target=Target(cluster, "client-queue", "own"))
    delete_namespace(user.target)


def test_alarm_loses_no_message_of_a_clients_queue_after_an_upgrade(user):
    cluster = user.target.cluster
    old = check_out(user.folder / "old", FORMAT_2)
    old_image = old_worker_image(old)
    cluster.load([*old_default_images(old), old_image])
    (user.folder / "old-image.yaml").write_text(yaml.safe_dump(image_values(old_image)))
    user.run(f"(cd app && {old_workers_command(old)} values shop:app) > app.yaml")

    upgrade(user, "old/chart -f old-image.yaml --set consumer.enabled=false,producer.enabled=false")
    run_client(user, 0, "orders", "unadopted")
    app = "-f app.yaml --set queues.unadopted.adopt=false"
    upgrade(user, f"old/chart -f old-image.yaml {app}")
    assert "orders.dead" in rabbitmqctl(user, "list_exchanges name")

    upgrade(user, f"./chart -f {worker_image_values(cluster)} {app}")
    assert "orders.dead" not in rabbitmqctl(user, "list_exchanges name")
    user.run("helm test own")
    rejected = reject_during_an_alarm(user, until=lambda given_up: given_up["owned"] == COUNT)
    assert rejected == {"owned": COUNT}
    wait_for(lambda: all(count_failed(user, queue) >= COUNT for queue in QUEUES))


def test_worker_on_an_external_broker_loses_nothing_if_it_starts_before_the_reconciler(user):
    (user.folder / "platform.yaml").write_text(PLATFORM)
    (user.folder / "external.yaml").write_text(EXTERNAL)
    user.run("(cd app && workers values shop:app) > app.yaml")
    upgrade(user, "./chart -f platform.yaml")
    run_client(user, COUNT, "orders", "unadopted")

    image = worker_image_values(user.target.cluster)
    service = (
        f"helm upgrade --install service ./chart -f {image} -f app.yaml -f external.yaml"
        " --set queues.unadopted.adopt=false"
    )
    user.run(f"{service} --no-hooks --set reconciler.nodeSelector.node=none")
    logs = "kubectl logs deployment/service-rabbitmq-workers-consumer || true"
    wait_for(lambda: user.run(logs).count('"event": "kept"') >= COUNT)
    assert '"reason": "no_queue"' in user.run(logs)

    user.run(f"{service} --wait --timeout 10m")
    user.run("helm test service")
    run_client(user, COUNT, "owned")
    wait_for(lambda: all(count_failed(user, queue) >= COUNT for queue in QUEUES))


def upgrade(user, words):
    user.run(f"helm upgrade --install own {words} --wait --timeout 10m")


def run_client(user, count, *queues):
    with port_forward(user):
        page = f"```console\n$ python client.py {count} {' '.join(queues)}\n```\n"
        user.run_page(page, 0, **administrator_login(user))


def rabbitmqctl(user, words):
    return user.run(f"kubectl exec {FULLNAME}-broker-0 -- rabbitmqctl -s {words}")


def reject_during_an_alarm(user, until):
    """Have every message fail during an alarm. Returns the worker's plain rejects, by queue."""
    consumer = f"deployment/{FULLNAME}-consumer"
    pods = "--selector app.kubernetes.io/component=consumer"

    def count(event):
        lines = user.run(f"kubectl logs --tail=-1 {pods} || true").splitlines()
        found = (line for line in lines if f'"event": "{event}"' in line)
        return Counter(re.findall(r'"queue": "(\w+)"', line)[0] for line in found)

    user.run(f"kubectl scale {consumer} --replicas 0")
    wait_for(lambda: "pod/" not in user.run(f"kubectl get pods {pods} --output name"))
    run_client(user, COUNT, *QUEUES)
    rabbitmqctl(user, "set_vm_memory_high_watermark 0")
    user.run(f"kubectl scale {consumer} --replicas 1")

    wait_for(
        lambda: count("rejecting") == dict.fromkeys(QUEUES, COUNT) and until(count("given_up"))
    )
    given_up = count("given_up")
    rabbitmqctl(user, "set_vm_memory_high_watermark 0.6")
    return given_up


def count_failed(user, queue):
    """Count the messages in a queue's dead-letter and delay queues."""
    rows = re.findall(r"(?m)^(\S+)\t(\d+)$", rabbitmqctl(user, "list_queues name messages"))
    return sum(int(count) for name, count in rows if name.startswith(f"{queue}.d"))
