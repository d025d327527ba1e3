"""`make drills`: docs/guides/chart/shared-broker.md, with a failing handler and with KEDA."""

import json
import re
import shlex
import time
from collections import defaultdict
from collections.abc import Iterator
from contextlib import ExitStack
from itertools import pairwise
from pathlib import Path

import pytest

from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.helm import Target
from devcluster.release.logs import Line
from devcluster.release.watch import Watch
from tests.cluster.support import addons
from tests.cluster.support.node_logs import following
from tests.cluster.support.reader import Reader
from tests.cluster.support.releases import GENTLE_RATE, count_ready_pods, loses_nothing, wait_for
from tests.cluster.support.shared_broker import platform_reader, read_guide
from tests.support.guide import section

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

TRAFFIC = (
    f"--set producer.enabled=true,producer.queue=shop-orders,producer.rate={GENTLE_RATE},audit=true"
)
SCALING = (
    "externalBroker.url=amqps://mq-rabbitmq-workers-broker.platform.svc/apps",
    "consumer.autoscaling.type=keda",
    "consumer.autoscaling.minReplicas=0",
    "consumer.autoscaling.keda.pollingInterval=2",
    "consumer.autoscaling.keda.cooldownPeriod=5",
)
HANDLER = "def invoice(event: dict[str, str]) -> None:\n"
FAILURE = '    if sum(event["order"].encode()) % 4 == 0:\n        raise ValueError("no address")\n'
INVOICES = "queue billing-invoices in vhost apps"
EVENT = re.compile(r"\b(placed|billed) (\S+)")
PEEK = """
import json, os
from admin.common.management import log_in
from admin.common.settings import Settings
settings = Settings.from_environment(os.environ)
api = log_in(settings, settings.logins())
options = {"count": 10000, "ackmode": "ack_requeue_true", "encoding": "auto"}
for queue in ("billing-invoices.delay.5s", "billing-invoices", "billing-invoices.dead"):
    for message in json.loads(api.request("POST", f"queues/apps/{queue}/get", options)):
        print(queue, json.loads(message["payload"])["order"])
"""


class Timeline:
    """The Unix time at which each order was first logged as placed, and as billed."""

    def __init__(self) -> None:
        self.events: dict[str, dict[str, float]] = defaultdict(dict)

    def record(self, when: float, line: Line) -> None:
        """Record the event in a log line, if it has one."""
        if match := EVENT.search(line.text):
            self.events[match[1]].setdefault(match[2].rstrip('",'), when)

    def wait_for_more(self, event: str, count: int) -> None:
        """Wait until `count` more orders have logged this event."""
        before = len(self.events[event])
        wait_for(lambda: len(self.events[event]) >= before + count)


@pytest.fixture
def user(cluster: NodeCluster, tmp_path: Path) -> Iterator[Reader]:
    with platform_reader(cluster, tmp_path) as reader:
        yield reader


def doctor(user: Reader, namespace: str) -> dict[str, str]:
    """Run doctor in a service's namespace, and map each finding's subject to its code."""
    pod = f"--namespace {namespace} deploy/{namespace}-rabbitmq-workers-reconciler"
    report = json.loads(user.run(f"kubectl exec {pod} -- python3 -m admin doctor --json"))
    return {finding["subject"]: finding["code"] for finding in report["findings"]}


def peek(user: Reader) -> dict[str, set[str]]:
    """Return the orders in each of billing's queues."""
    script = shlex.quote(f"exec({PEEK!r})")
    printed = user.run(f"kubectl exec deploy/mq-rabbitmq-workers-reconciler -- python3 -c {script}")
    orders = defaultdict(set)
    for queue, order in map(str.split, printed.splitlines()):
        orders[queue].add(order)
    return orders


def test_two_services_share_a_broker_and_one_fails_and_leaves_without_a_loss(
    cluster: NodeCluster, user: Reader
) -> None:
    page = read_guide(cluster)
    page = page.replace("-f - --wait", f"-f - {TRAFFIC} --wait")
    # The default retries would take 53 minutes to make a dead letter.
    page = page.replace(f")\n{HANDLER}", f", retries=1)\n{HANDLER}{FAILURE}")
    uninstalling, deleting = section(page, "Retire a service").split("So `billing-invoices`")
    timeline = Timeline()

    user.run_page(section(page, "1. Install the broker") + section(page, "2. Copy the credentials"))
    with ExitStack() as stack:
        stack.enter_context(following(cluster.layout, "shop", ["*"], timeline.record))
        user.run_page(section(page, "3. Install a service"))
        stack.enter_context(loses_nothing(Target(cluster, "shop", "shop")))
        start = time.time()

        *_, dropping = user.run_page(section(page, "4. Take over an existing queue"))
        assert "billing-invoices" not in dropping.printed, "nothing is wrong, so no warning"
        timeline.wait_for_more("placed", 4)  # These may predate billing's binding.
        unbound = set(timeline.events["placed"])
        timeline.wait_for_more("billed", 15)
        wait_for(lambda: "dead-letters" in doctor(user, "billing").values())

        user.run_page(uninstalling)
        wait_for(lambda: doctor(user, "shop").get(INVOICES) == "abandoned")
        placed = set(timeline.events["placed"]) - unbound
        waiting = peek(user)
        lost = placed.difference(timeline.events["billed"], *waiting.values())

        user.run_page(deleting)
        wait_for(lambda: "abandoned" not in doctor(user, "shop").values())
        broker = "kubectl exec mq-rabbitmq-workers-broker-0 --"
        assert "billing" not in user.run(f"{broker} rabbitmqctl list_policies --vhost apps")

    assert lost == set()
    assert waiting["billing-invoices"]
    assert waiting["billing-invoices.dead"]

    times = sorted(when for when in timeline.events["placed"].values() if when > start)
    stall = max(later - earlier for earlier, later in pairwise(times))
    print(f"{len(placed)} orders for billing, lost 0; shop's longest stall was {stall:.1f} s")


def test_keda_scales_from_zero_with_the_management_login(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    addons.keda(cluster)
    page = read_guide(cluster).replace("values: [shop, billing]", "values: [shop, keda]")
    page = page.replace("-f - --wait", f"-f - --set {','.join(SCALING)} --wait")

    with platform_reader(cluster, tmp_path) as user:
        for heading in ("1. Install the broker", "2. Copy the credentials", "3. Install a service"):
            user.run_page(section(page, heading))

        shop = Watch(Target(cluster, "shop", "shop"))
        wait_for(lambda: count_ready_pods(shop)["consumer"] == 0)

        traffic = "--set producer.enabled=true,producer.queue=shop-orders"
        user.run(f"helm upgrade shop ./chart --namespace shop --reuse-values {traffic}")
        wait_for(lambda: count_ready_pods(shop)["consumer"] > 0)
