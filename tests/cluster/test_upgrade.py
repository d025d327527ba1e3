"""One release's upgrades: from the previous chart, to one broker, and some that are refused.

test_everything.py upgrades a single broker from that chart.
"""

from __future__ import annotations

import json
import re
import shlex
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from devcluster.helm import Target
from devcluster.node.cluster import NodeCluster
from devcluster.watch import Watch, name
from rabbitmq_workers.delays import delay_queues
from tests.cluster.conftest import REPOSITORY
from tests.cluster.package_index import package_index
from tests.cluster.releases import (
    BROKERS,
    GENTLE_RATE,
    PREVIOUS,
    certificate,
    create_target,
    end,
    helm,
    loses_nothing,
    rabbitmqctl,
    sizes,
    wait_for,
    worker_image,
)
from tests.support.tools import HELM4, KUBECTL
from tests.support.words import Words

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

CHART = REPOSITORY / "chart"
TRAFFIC = ("--set", f"audit=true,producer.rate={GENTLE_RATE}")
WAIT = ("--wait", "--timeout", "15m")

# The same release before and after the steps of docs/chart/upgrading.md.
UNCHANGED_VALUES: dict[str, Any] = {
    "broker": {"replicas": 3},
    "users": {
        "app": {"password": "kept"},
        "remote": {"password": "remote", "permissions": {"/": {"read": ".*", "write": ".*"}}},
    },
}
QUEUES_FOR_EXTERNAL_WORKERS = {"remote": {"deadLetter": {"enabled": True}}, "remote.helm-test": {}}
OLD_VALUES = UNCHANGED_VALUES | {
    "queue": {"name": "orders", "deliveryLimit": 5},
    "queues": {"events": {"messageTtl": 600_000}, **QUEUES_FOR_EXTERNAL_WORKERS},
    "bindings": [{"source": "amq.topic", "destination": "events", "routingKey": "order.*"}],
    "consumer": {"replicas": 2},
}
CONVERTED_VALUES = UNCHANGED_VALUES | {
    "workerDefaults": {"retries": 5},
    "queues": {
        "events": {"messageTtlSeconds": 600, "bindings": {"amq.topic": ["order.*"]}},
        **QUEUES_FOR_EXTERNAL_WORKERS,
    },
    "producer": {"queue": "orders"},
    "consumer": {"replicas": 2, "queues": ["orders"]},
    "tests": {"queue": "orders.helm-test"},
}
ADDED_QUEUES = {"events.dead", "remote.helm-test.dead", *delay_queues("orders")}

# As docs/chart/broker.md has it for brokers that run without TLS.
ADD_TLS = "broker.tls.enabled=true,broker.tls.interNode=false,broker.tls.plainListeners=true"
ONLY_TLS = "broker.tls.plainListeners=false"


def install_previous(target: Target, *options: str) -> None:
    """Install the previous chart. It has no image here, so its pods install its own workers."""
    assert isinstance(target.cluster, NodeCluster)
    index = f"--set=worker.packageIndex.url={package_index(target.cluster)}"
    arguments: Words = ["install", target.release, PREVIOUS, index, *TRAFFIC, *options, *WAIT]
    helm(HELM4, target.cluster, target.namespace, *arguments)


def upgrade_from_previous(target: Target, *options: str) -> None:
    """Upgrade to this chart and its worker image. The old values can't be reused."""
    image = worker_image(target.cluster)
    arguments: Words = ["upgrade", target.release, CHART, "-f", image, *TRAFFIC, *options, *WAIT]
    helm(HELM4, target.cluster, target.namespace, *arguments)


def upgrade(target: Target, *options: str | Path) -> None:
    """Change some values of a release of this chart."""
    arguments: Words = ["upgrade", target.release, CHART, "--reuse-values", *options, *WAIT]
    helm(HELM4, target.cluster, target.namespace, *arguments)


def refused(target: Target, *sets: str) -> str:
    """Try an upgrade that must fail, and return what Helm said."""
    words: Words = ["upgrade", target.release, CHART, "--reuse-values", "--set", ",".join(sets)]
    where: Words = ["--kubeconfig", target.cluster.kubeconfig, "--namespace", target.namespace]
    run = subprocess.run(
        [HELM4.path(), *words, *where], capture_output=True, text=True, check=False
    )
    assert run.returncode != 0, run.stdout
    return run.stdout + run.stderr


def logs_of_the_guard(target: Target) -> str:
    """Return what kubectl shows of the upgrade guard, as docs/chart/operating.md says."""
    page = (REPOSITORY / "docs/chart/operating.md").read_text("utf-8")
    (typed,) = re.findall(r"`kubectl (logs .*?upgrade-guard)`", page)
    return run_kubectl(target, typed)


def run_kubectl(target: Target, arguments: str) -> str:
    """Run kubectl in the release's namespace and return its output."""
    words = shlex.split(arguments)
    where: Words = ["--kubeconfig", target.cluster.kubeconfig, "--namespace", target.namespace]
    return str(subprocess.check_output([KUBECTL.path(), *words, *where], text=True))


def helm_test(target: Target) -> str:
    """Run `helm test` with its logs."""
    return helm(HELM4, target.cluster, target.namespace, "test", target.release, "--logs")


def read_topology(target: Target) -> list[set[str]]:
    """Return the broker's queues, bindings and policies, each as a set of rows."""
    watch = Watch(target)
    commands = (["list_queues", "name", "type"], ["list_bindings"], ["list_policies"])
    return [set(rabbitmqctl(watch, *command).splitlines()) for command in commands]


def routes(rows: set[str]) -> set[str]:
    """Cut the arguments, with their marks, off the rows of bindings."""
    return {row.rpartition("\t")[0] for row in rows}


def policy_names(rows: set[str]) -> set[str]:
    return {row.split("\t")[1] for row in rows if row.startswith("/\t")}


@pytest.fixture(scope="module")
def production(cluster: NodeCluster) -> Iterator[Target]:
    """Install the previous chart with three brokers."""
    target = create_target(cluster, "production")
    install_previous(target, "--set-json", json.dumps(OLD_VALUES))
    yield target
    end(target)


@pytest.fixture(scope="module")
def upgraded(production: Target) -> Target:
    """Upgrade that release to this chart and to TLS, and check that no message is lost."""
    old_queues, old_bindings, old_policies = read_topology(production)
    with loses_nothing(production):
        values = json.dumps(CONVERTED_VALUES)
        upgrade_from_previous(production, "--set-json", values, "--set", ADD_TLS)

    queues, bindings, policies = read_topology(production)
    assert queues == old_queues | {f"{queue}\tquorum" for queue in ADDED_QUEUES}
    assert routes(bindings) >= routes(old_bindings)
    assert policy_names(policies) >= {f"chart:{name}" for name in policy_names(old_policies)}
    assert policy_names(policies).isdisjoint(policy_names(old_policies))
    assert any("^events$" in row and '"message-ttl":600000' in row for row in policies)
    assert not any("delayed-retry" in row for row in policies)
    return production


@pytest.fixture
def external(cluster: NodeCluster) -> Iterator[Target]:
    """Provide a namespace for workers without a broker."""
    target = create_target(cluster, "external")
    yield target
    end(target)


def test_upgrade_of_three_brokers_to_tls_loses_nothing(upgraded: Target) -> None:
    watch = Watch(upgraded)
    assert sizes(watch) == {"broker": 3, "reconciler": 1, "producer": 1, "consumer": 2}
    assert "Success" in rabbitmqctl(watch, "authenticate_user", "app", "kept")
    report = helm_test(upgraded)
    assert report.count(" days left") == 3
    assert report.count("Succeeded") >= 2, "doctor's pod, and the one that publishes and consumes"
    assert "The release is healthy" in report


def test_workers_of_an_external_broker_upgrade_and_roll_back_without_loss(
    upgraded: Target, external: Target
) -> None:
    host = f"production-rabbitmq-workers-broker.{upgraded.namespace}.svc.cluster.local"
    broker = f"--set=broker.enabled=false,externalBroker.url=amqp://remote:remote@{host}:5672/"
    converted = "--set=producer.queue=remote,consumer.queues={remote},tests.queue=remote.helm-test"
    install_previous(external, broker, "--set=queue.name=remote")

    with loses_nothing(external):
        upgrade_from_previous(external, broker, converted)
        assert ".helm-test" in helm_test(external)
        helm(HELM4, external.cluster, external.namespace, "rollback", external.release, "1", *WAIT)


def test_upgrade_to_one_broker_and_only_tls_loses_nothing(
    upgraded: Target,
) -> None:
    old, authority = certificate(upgraded, "tls"), certificate(upgraded, "ca")
    another_name = "broker.tls.extraNames[0]=rabbit.example.com"
    with loses_nothing(upgraded):
        upgrade(upgraded, "--set", f"broker.replicas=1,{ONLY_TLS},{another_name}")
    assert certificate(upgraded, "tls") != old
    assert certificate(upgraded, "ca") == authority
    assert re.search(r"-broker-0 +4\.3\.6 +1/1 +none +\d+ days left", helm_test(upgraded))
    wait_for(lambda: len(Watch(upgraded).pods(BROKERS)) == 1)


def test_older_rabbitmq_is_refused_before_a_broker_is_touched(upgraded: Target) -> None:
    watch = Watch(upgraded)
    before = [(name(pod), pod["metadata"]["uid"]) for pod in watch.pods(BROKERS)]
    # The nodes lack that image, so the preflight would refuse it before the guard could.
    output = refused(upgraded, "broker.image.tag=4.2.10-management,broker.preflight.enabled=false")
    assert "4.2.10 is older than the running 4.3.6: RabbitMQ can't be downgraded" in output
    assert [(name(pod), pod["metadata"]["uid"]) for pod in watch.pods(BROKERS)] == before
    assert "RabbitMQ can't be downgraded" in logs_of_the_guard(upgraded)


def test_claim_grows_by_the_steps_in_the_refusal_without_a_restart(upgraded: Target) -> None:
    # Volumes are folders here, so only the claim's size can change.
    storage = run_kubectl(upgraded, "get pvc -o jsonpath={.items[0].spec.storageClassName}")
    run_kubectl(upgraded, f"patch storageclass {storage} --patch 'allowVolumeExpansion: true'")
    brokers = f"get pods --selector {BROKERS} -o jsonpath={{.items[*].metadata.uid}}"
    before = run_kubectl(upgraded, brokers)
    larger = "broker.persistence.size=16Gi"
    for step in re.findall(r"`kubectl ([^`]+)`", refused(upgraded, larger)):
        run_kubectl(upgraded, step)
    upgrade(upgraded, "--set", larger)
    size = run_kubectl(upgraded, "get pvc -o jsonpath={.items[0].spec.resources.requests.storage}")
    assert size == "16Gi"
    assert run_kubectl(upgraded, brokers) == before
