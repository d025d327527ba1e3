"""`make drills`: a platform and a service of 0.7.0 upgrade and roll back while messages fail."""

import re
from dataclasses import replace

import pytest

from devcluster.release.helm import Target
from tests.cluster.support.own_images import FULLNAME, administrator_login, port_forward
from tests.cluster.support.reader import reader
from tests.cluster.support.releases import delete_namespace, wait_for
from tests.support.old_release import FORMAT_3, check_out, old_default_images

pytestmark = pytest.mark.needs("cluster", "helm4", "packages")

PLATFORM = r"""
producer: {enabled: false}
consumer: {replicas: 0, queues: [orders]}
users:
  shop:
    password: shop
    tags: [policymaker]
    permissions: {/: {configure: .*, write: .*, read: .*}}
policies:
  stale: {pattern: .*, priority: 200, definition: {message-ttl: 86400000, expires: 86400000}}
  retention: {pattern: \.dead$, priority: 1, definition: {max-length: 5}}
"""
"""Without a shield, `stale` takes a service's route away. It also keeps `retention` asleep."""
SERVICE = f"""
producer: {{enabled: false}}
consumer: {{replicas: 0, queues: [invoices]}}
broker: {{enabled: false}}
externalBroker:
  url: amqp://shop:shop@{FULLNAME}-broker/
  management: {{url: "http://{FULLNAME}-broker:15672", existingSecret: {FULLNAME}-broker-user-shop}}
"""
CLIENT = """
import os, sys, pika

parameters = pika.URLParameters(os.environ["MQ_URL"])
parameters.credentials.password = os.environ["MQ_PASSWORD"]
channel = pika.BlockingConnection(parameters).channel()
for queue in ("orders", "invoices"):
    if sys.argv[1] == "send":
        channel.tx_select()
        for number in range(int(sys.argv[2])):
            expiry = pika.BasicProperties(expiration=str(number * 200))
            channel.basic_publish("", queue, str(number), expiry)
        channel.tx_commit()
        continue

    bodies = set()
    for name in (queue, f"{queue}.dead"):
        for method, _, body in channel.consume(name, auto_ack=True, inactivity_timeout=10):
            if method is None:
                break
            bodies.add(body)
        channel.cancel()
    print(f"{queue}: {len(bodies)}.")
"""
"""Five messages of each queue expire each second, so that only its policy keeps them."""
MESSAGES = 9000


@pytest.fixture
def user(cluster, tmp_path):
    user = reader(cluster, "old-shields", tmp_path)
    yield replace(user, target=Target(cluster, "old-shields", "own"))
    delete_namespace(user.target)


def test_platform_upgrades_after_its_service_and_no_failing_message_is_lost(user):
    def deploy(release, chart, code=0):
        options = f"-f {release}.yaml --wait --timeout 10m"
        return user.run(f"helm upgrade --install {release} {chart} {options}", code)

    def run_client(words):
        with port_forward(user):
            page = f"```console\n$ python client.py {words}\n```\n"
            return user.run_page(page, 0, **administrator_login(user))[0].printed

    def list_queues(column):
        command = f"kubectl exec {FULLNAME}-broker-0 -- rabbitmqctl -s list_queues name {column}"
        return dict(re.findall(r"(?m)^(\S+)\t(.*)$", user.run(command)))

    def wait_for_more_failures():
        before = list_queues("messages")
        for name in ("orders.dead", "invoices.dead"):
            wait_for(lambda name=name: int(list_queues("messages")[name]) > int(before[name]))
        print(before["orders.dead"], "and", before["invoices.dead"], "dead letters")

    user.target.cluster.load(old_default_images(check_out(user.folder / "old", FORMAT_3)))
    for name, text in {"own.yaml": PLATFORM, "shop.yaml": SERVICE, "client.py": CLIENT}.items():
        (user.folder / name).write_text(text)
    deploy("own", "old/chart --set policies.stale.priority=2")  # Otherwise 0.7.0 refuses shop.
    deploy("shop", "old/chart")
    deploy("own", "old/chart")
    wait_for(lambda: "amq.shield" in list_queues("policy")["invoices"])
    run_client(f"send {MESSAGES}")
    wait_for_more_failures()

    assert "Upgrade that release first" in deploy("own", "./chart", code=1)
    wait_for_more_failures()

    deploy("shop", "./chart")
    assert "it doesn't reach orders.dead" in deploy("own", "./chart")
    wait_for_more_failures()
    assert not [name for name in list_queues("policy").values() if "amq.shield" in name]

    user.run("helm rollback own 2 --wait --timeout 10m")
    deploy("shop", "old/chart --set externalBroker.management.policyPriority=1000")
    wait_for_more_failures()

    found = run_client("count")
    print(found)
    assert f"orders: {MESSAGES}." in found
    assert f"invoices: {MESSAGES}." in found
