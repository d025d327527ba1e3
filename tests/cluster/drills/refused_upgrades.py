"""`make drills`: a forgotten values file and a changed queue argument, each with a backlog."""

import re
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from chartproof import load_values
from devcluster.engines.node.cluster import NodeCluster
from devcluster.host.programs import Program
from devcluster.progress import Progress
from devcluster.release.helm import Target
from devcluster.release.install import install
from devcluster.release.watch import Watch
from tests.cluster.support.own_images import FULLNAME, administrator_login, port_forward
from tests.cluster.support.reader import Reader, reader
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import (
    count_ready_pods,
    delete_namespace,
    wait_for,
    worker_image_values,
)
from tests.support.commands import inline_code
from tests.support.guide import read_page, section
from tests.support.tools import HELM3, HELM4

pytestmark = pytest.mark.needs("cluster", "helm3", "helm4")

APP = """
from rabbitmq_workers import App

app = App()


@app.consumer("{queue}", exchange="events", routing_key="order.*", single_active_consumer={single})
def book(order: int) -> None:
    print(f"booked order {{order}}.", flush=True)
"""
STEPS = section(read_page("guides/chart/queues.md"), "Keep the queue's name")
CONSUMERS = "--selector app.kubernetes.io/component=consumer"
STOPPED = "--set consumer.replicas=0"
RUNNING = "--set consumer.replicas=2"
PARKED = r"--set-json 'queues.hello\.parked={}'"
BATCH = 10
SECRETS = {
    "broker.auth": ("team", "password", "worker-password", "erlang-cookie"),
    "users.shop-app": ("app", "password"),
}
PASSWORD = "known0to0the0teams0own0clients"


class Shop:
    """A team that deploys an app with `workers values`, and counts the orders that it has sent."""

    def __init__(self, user: Reader) -> None:
        self.user = user
        self.sent = 0
        self.password = ""
        """The administrator's password, if the chart didn't generate it."""
        image = worker_image_values(user.target.cluster)
        self.upgrade = f"helm upgrade --install own ./chart -f {image} -f - --wait --timeout 10m"

    def deploy(
        self, options: str, *, single: bool = False, queue: str = "hello", code: int = 0
    ) -> str:
        (self.user.folder / "app").mkdir(exist_ok=True)
        (self.user.folder / "app/shop.py").write_text(APP.format(single=single, queue=queue))
        values = "(cd app && workers values shop:app)"
        return self.user.run(f"{values} | {self.upgrade} {options}", code)

    def run_connected(self, command: str) -> None:
        with port_forward(self.user):
            page = f"```console\n$ {command}\n```\n"
            login = {"MQ_URL": "amqp://admin@localhost:5673", "MQ_PASSWORD": self.password}
            self.user.run_page(
                page, 0, **(login if self.password else administrator_login(self.user))
            )

    def send_orders(self) -> None:
        numbers = " ".join(str(self.sent + number) for number in range(BATCH))
        publish = "workers publish --exchange events order.placed $n || exit 1"
        self.run_connected(f"for n in {numbers}; do {publish}; done")
        self.sent += BATCH

    def list_queues(self, column: str) -> dict[str, str]:
        listed = f"kubectl exec {FULLNAME}-broker-0 -- rabbitmqctl -s list_queues name {column}"
        return dict(line.split("\t") for line in self.user.run(listed).splitlines() if "\t" in line)

    def wait_for_backlog(self, queue: str, count: int) -> None:
        wait_for(lambda: self.list_queues("messages").get(queue) == str(count))

    def generations(self) -> str:
        """Return a text that changes whenever a Deployment does."""
        columns = "custom-columns=NAME:.metadata.name,GENERATION:.metadata.generation"
        return self.user.run(f"kubectl get deployments --output {columns}")

    def booked(self) -> list[tuple[str, str]]:
        """Return the pod and the number of each order in the consumers' logs."""
        log = self.user.run(f"kubectl logs --prefix --tail=-1 {CONSUMERS}")
        return re.findall(r"(?m)^(\S+) .*booked order (\d+)\.", log)


@pytest.fixture(params=[HELM3, HELM4], ids=["helm3", "helm4"])
def shop(cluster: NodeCluster, tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Shop]:
    helm: Program = request.param
    namespace = f"refused-{3 if helm == HELM3 else 4}"
    user = reader(cluster, namespace, tmp_path)
    yield Shop(replace(user, helm=helm, target=Target(cluster, namespace, "own")))
    delete_namespace(user.target)


def test_refused_upgrades_and_their_ways_back_lose_no_message(shop: Shop) -> None:
    shop.deploy(STOPPED)
    shop.send_orders()

    forget_the_values_and_roll_back(shop)
    change_an_argument_and_roll_back(shop)
    with_old_queue = ReleaseClient(shop.user.target, shop.user.helm).revision()
    replace_the_queue(shop)

    wait_for(lambda: {int(number) for _, number in shop.booked()} == set(range(shop.sent)))
    assert len({pod for pod, _ in shop.booked()}) == 1
    print(f"{shop.sent} orders confirmed, and all booked by one of two pods")

    # That revision's values lack the argument that the queue has now.
    shop.user.run(f"helm rollback own {with_old_queue} --wait")
    shop.deploy(STOPPED)
    shop.send_orders()
    shop.wait_for_backlog("hello", BATCH)


def test_existing_secrets_are_left_only_on_purpose(shop: Shop) -> None:
    named = {}
    for path, (name, *keys) in SECRETS.items():
        literals = " ".join(f"--from-literal={key}={PASSWORD}" for key in keys)
        shop.user.run(f"kubectl create secret generic {name} {literals}")
        named[path] = f"--set {path}.existingSecret={name}"
    shop.password = PASSWORD
    shop.deploy(" ".join([STOPPED, *named.values()]))
    shop.send_orders()
    before = shop.generations()

    advice = []
    for forgotten in SECRETS:
        others = [option for path, option in named.items() if path != forgotten]
        refusal = shop.deploy(" ".join([RUNNING, *others]), code=1)
        print(refusal)
        assert f"{forgotten}.existingSecret was" in refusal
        advice += re.findall(r"`(kubectl annotate .+?)`", refusal)

    assert shop.generations() == before
    shop.send_orders()
    shop.wait_for_backlog("hello", shop.sent)

    for command in advice:
        shop.user.run(command)
    shop.deploy(RUNNING)
    shop.password = ""
    shop.send_orders()
    wait_for(lambda: {int(number) for _, number in shop.booked()} == set(range(shop.sent)))
    print(f"{shop.sent} orders confirmed and booked")


def test_forgotten_second_file_is_refused_and_moved_ones_deliver_once(shop: Shop) -> None:
    def send_and_expect(**batches: int) -> None:
        shop.send_orders()
        expected = {queue: str(count * BATCH) for queue, count in batches.items()}
        wait_for(lambda: shop.list_queues("messages").items() >= expected.items())

    (shop.user.folder / "second.yaml").write_text("queues: {test: {bindings: {events: [order.*]}}}")
    shop.deploy(f"{STOPPED} -f second.yaml")
    send_and_expect(hello=1, test=1)

    output = shop.deploy(STOPPED, code=1)
    print(output)
    assert "set queues.test.bindings to {}" in output
    send_and_expect(hello=2, test=2)

    shop.deploy(f"{STOPPED} -f second.yaml", queue="moved")
    send_and_expect(hello=2, moved=1, test=3)

    shop.user.run("helm rollback own 1 --wait")
    send_and_expect(hello=3, moved=1, test=4)

    shop.deploy(f"{STOPPED} -f second.yaml")
    renaming = section(read_page("guides/chart/queues.md"), "Rename a queue")
    (unbind,) = (code for code in inline_code(renaming) if code.startswith("--set"))
    shop.user.run(f"helm upgrade own ./chart --reset-then-reuse-values --wait {unbind}")
    send_and_expect(hello=4, moved=1, test=4, orders=1)

    shop.user.run("helm rollback own --wait")
    send_and_expect(hello=5, moved=1, test=5, orders=1)


def test_make_up_goes_back_to_the_samples(
    cluster: NodeCluster, request: pytest.FixtureRequest
) -> None:
    target = Target(cluster, "back-to-samples", "demo")
    request.addfinalizer(lambda: delete_namespace(target))
    image = [worker_image_values(cluster)]
    others = "producer.enabled=false,consumer.handler=shop:app,consumer.replicas=0"
    install(target, load_values(image, [others]), Progress())

    install(target, load_values(image), Progress())

    assert count_ready_pods(Watch(target)).keys() >= {"producer", "consumer"}


def forget_the_values_and_roll_back(shop: Shop) -> None:
    before = shop.generations()

    mistyped = shop.user.run(f"workers values --mistyped | {shop.upgrade}", code=1)
    refusal = shop.user.run(f"true | {shop.upgrade}", code=1)

    print(refusal)
    assert "failed to parse" in mistyped
    assert "consumer runs shop:app" in refusal
    assert shop.generations() == before
    shop.send_orders()
    shop.wait_for_backlog("hello", shop.sent)

    on_purpose = " ".join(re.findall(r"on purpose, add `(.+?)`", refusal))
    assert "set appBindings.shop-app to {}" in refusal
    shop.user.run(f"true | {shop.upgrade} {on_purpose} --set-json 'appBindings.shop-app={{}}'")
    shop.user.run("helm rollback own 1 --wait")
    shop.send_orders()
    shop.wait_for_backlog("hello", shop.sent)


def change_an_argument_and_roll_back(shop: Shop) -> None:
    before = shop.generations()

    for _ in range(2):  # The failed revision must not count as the last one.
        refusal = shop.deploy(RUNNING, single=True, code=1)
        assert "its x-single-active-consumer is unset" in refusal
        assert "clients.md#if-the-queue-already-exists" in refusal

    print(refusal)
    assert shop.generations() == before

    # As the runbook says, Helm 3 needs a second rollback if the refused upgrade had other code.
    if shop.user.helm == HELM3:
        assert "no Secret with the name" in shop.user.run("helm rollback own 1 --wait", code=1)
    shop.user.run("helm rollback own 1 --wait")
    shop.wait_for_backlog("hello", shop.sent)


def replace_the_queue(shop: Shop) -> None:
    """Follow the steps in queues.md."""
    commands = [code for code in inline_code(STEPS) if code.startswith(("kubectl", "workers dead"))]
    park, pause, delete, resume, bring_back = commands

    shop.deploy(f"{STOPPED} {PARKED}")
    shop.run_connected(park)
    shop.wait_for_backlog("hello", 0)

    shop.user.run(pause)
    shop.user.run(delete)
    shop.deploy(f"{STOPPED} {PARKED}", single=True)
    shop.user.run(resume)
    wait_for(lambda: "x-single-active-consumer" in shop.list_queues("arguments").get("hello", ""))

    shop.deploy(f"{RUNNING} {PARKED}", single=True)
    shop.run_connected(bring_back)
    shop.deploy(RUNNING, single=True)
    shop.send_orders()
