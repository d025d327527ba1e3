"""One release's upgrades: from the chart before this one, to one broker, and some that are refused.

test_everything.py upgrades a single broker from that chart.
"""

from __future__ import annotations

import json
import re
import shlex
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from devcluster.helm import Target
from devcluster.node.cluster import NodeCluster
from devcluster.watch import Watch, name
from tests.cluster.conftest import REPOSITORY
from tests.cluster.releases import (
    BROKERS,
    GENTLE_RATE,
    NO_OLD_NAMES,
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
FLOWING = ("--set", f"audit=true,producer.rate={GENTLE_RATE}")
FOR_EXTERNAL_WORKERS = {
    "users": {
        "remote": {"password": "remote", "permissions": {"/": {"read": ".*", "write": ".*"}}}
    },
    "queues": {"remote": {"deadLetter": {"enabled": True}}, "remote.helm-test": {}},
}
# As docs/chart/guide.md has it for brokers that run without TLS.
TLS_BESIDE = ("broker.tls.enabled=true", "broker.tls.interNode=false")
BOTH_PORTS = "broker.tls.plainListeners=true"
TLS_ALONE = "broker.tls.plainListeners=false"
# The previous chart lacks the new values: keep what was set, and take the new defaults.
UPGRADE = ("--reset-then-reuse-values", "--wait", "--timeout", "15m")


def install_previous(target: Target, *words: str | Path) -> None:
    """Install the previous chart with the image that the cluster has, and messages flowing."""
    image = worker_image(target.cluster)
    values = ("-f", image, *FLOWING, "--set-json", json.dumps(NO_OLD_NAMES), *words)
    all_words = ("install", target.release, PREVIOUS, *values, "--wait")
    helm(HELM4, target.cluster, target.namespace, *all_words)


def upgrade(target: Target, *words: str | Path) -> None:
    """Upgrade a release to the chart as it is."""
    all_words = ("upgrade", target.release, CHART, *UPGRADE, *words)
    helm(HELM4, target.cluster, target.namespace, *all_words)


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
    """Return what kubectl shows of the upgrade guard, as docs/chart/guide.md says."""
    page = (REPOSITORY / "docs/chart/guide.md").read_text("utf-8")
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


@pytest.fixture(scope="module")
def production(cluster: NodeCluster) -> Iterator[Target]:
    """Install the chart before this one with three brokers."""
    target = create_target(cluster, "production")
    install_previous(target, "--set=broker.replicas=3,consumer.replicas=2,users.app.password=kept")
    yield target
    end(target)


@pytest.fixture(scope="module")
def upgraded(production: Target) -> Target:
    """Upgrade that release to this chart and to TLS, and check that no message is lost."""
    tls = ",".join((*TLS_BESIDE, BOTH_PORTS))
    with loses_nothing(production):
        upgrade(production, "--set", tls, "--set-json", json.dumps(FOR_EXTERNAL_WORKERS))
    return production


@pytest.fixture
def external(cluster: NodeCluster, upgraded: Target) -> Iterator[Target]:
    """Install its workers alone, on their own queue of the upgraded release's brokers."""
    target = create_target(cluster, "external")
    host = f"production-rabbitmq-workers-broker.{upgraded.namespace}.svc.cluster.local"
    url = f"externalBroker.url=amqp://remote:remote@{host}:5672/"
    install_previous(target, f"--set=broker.enabled=false,queue.name=remote,{url}")
    yield target
    end(target)


def test_an_upgrade_of_three_brokers_to_tls_loses_nothing(upgraded: Target) -> None:
    watch = Watch(upgraded)
    assert sizes(watch) == {"broker": 3, "reconciler": 1, "producer": 1, "consumer": 2}
    assert "Success" in rabbitmqctl(watch, "authenticate_user", "app", "kept")
    report = helm_test(upgraded)
    assert report.count(" days left") == 3
    assert report.count("Succeeded") >= 2, "doctor's pod, and the one that publishes and consumes"
    assert "The release is healthy" in report


def test_an_upgrade_of_the_workers_of_an_external_broker_loses_nothing(external: Target) -> None:
    with loses_nothing(external):
        upgrade(external)
    assert ".helm-test" in helm_test(external)


def test_one_upgrade_to_one_broker_and_tls_alone_loses_nothing(
    upgraded: Target,
) -> None:
    old, authority = certificate(upgraded, "tls"), certificate(upgraded, "ca")
    another_name = "broker.tls.extraNames[0]=rabbit.example.com"
    with loses_nothing(upgraded):
        upgrade(upgraded, "--set", f"broker.replicas=1,{TLS_ALONE},{another_name}")
    assert certificate(upgraded, "tls") != old
    assert certificate(upgraded, "ca") == authority
    assert re.search(r"-broker-0 +4\.3\.6 +1/1 +none +\d+ days left", helm_test(upgraded))
    wait_for(lambda: len(Watch(upgraded).pods(BROKERS)) == 1)


def test_an_older_rabbitmq_is_refused_before_a_broker_is_touched(upgraded: Target) -> None:
    watch = Watch(upgraded)
    before = [(name(pod), pod["metadata"]["uid"]) for pod in watch.pods(BROKERS)]
    output = refused(upgraded, "broker.image.tag=4.2.10-management")
    assert "4.2.10 is older than the running 4.3.6: RabbitMQ can't be downgraded" in output
    assert [(name(pod), pod["metadata"]["uid"]) for pod in watch.pods(BROKERS)] == before
    assert "RabbitMQ can't be downgraded" in logs_of_the_guard(upgraded)


def test_a_claim_grows_by_the_steps_in_the_refusal_without_a_restart(upgraded: Target) -> None:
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
