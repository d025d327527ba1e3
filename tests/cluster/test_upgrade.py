"""Upgrades and rollbacks between two chart versions, a scale-down, and refused upgrades."""

import json
import re
import shlex
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from devcluster.engine import Cluster
from devcluster.release.helm import Target
from devcluster.release.watch import Watch, name
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support.reader import reader
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import (
    BROKERS,
    GENTLE_RATE,
    broker_version,
    certificate,
    count_ready_pods,
    create_target,
    delete_namespace,
    helm,
    loses_nothing,
    rabbitmqctl,
    wait_for,
    worker_image_values,
)
from tests.support.guide import read_page, section
from tests.support.tools import HELM4, KUBECTL
from tests.support.words import Words

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

CHART = REPOSITORY / "chart"
TRAFFIC = ("--set", f"audit=true,producer.rate={GENTLE_RATE}")
WAIT = ("--wait", "--timeout", "15m")

VALUES: dict[str, Any] = {
    "broker": {"replicas": 3},
    "users": {
        "app": {"password": "kept"},
        "remote": {"password": "remote", "permissions": {"/": {"read": ".*", "write": ".*"}}},
    },
    "queues": {
        "events": {"messageTtlSeconds": 600, "bindings": {"amq.topic": ["order.*"]}},
        "remote": {},
        "remote.helm-test": {},
    },
    "workerDefaults": {"env": {"MQ_HINT_OF_A_NEWER_CHART": "true"}},
    "producer": {"queue": "orders"},
    "consumer": {"replicas": 2, "queues": ["orders"]},
}

# The first step that docs/guides/chart/broker.md gives for adding TLS to running brokers.
ADD_TLS = "broker.tls.enabled=true,broker.tls.interNode=false,broker.tls.plainListeners=true"
ONLY_TLS = "broker.tls.plainListeners=false"


def install(target: Target, chart: Path, *options: str) -> None:
    """Install a chart with the worker image and audited traffic."""
    image = worker_image_values(target.cluster)
    arguments: Words = ["install", target.release, chart, "-f", image, *TRAFFIC, *options, *WAIT]
    helm(HELM4, target.cluster, target.namespace, *arguments)


def upgrade(target: Target, *options: str | Path) -> None:
    """Upgrade to this chart, and keep the values that `options` don't change."""
    arguments: Words = ["upgrade", target.release, CHART, "--reset-then-reuse-values", *options]
    helm(HELM4, target.cluster, target.namespace, *arguments, *WAIT)


def roll_back(target: Target) -> None:
    """Go back to the first revision."""
    helm(HELM4, target.cluster, target.namespace, "rollback", target.release, "1", *WAIT)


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
    """Return the upgrade guard's log, using the command in docs/operations/upgrade.md."""
    page = read_page("operations/upgrade.md")
    (typed,) = re.findall(r"`kubectl (logs .*?guard)`", page)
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


def earlier_components(target: Target) -> set[str]:
    """Return the components that run a pod of the earlier chart."""
    pods = Watch(target).pods("chart=earlier")
    running = (pod for pod in pods if pod["status"]["phase"] == "Running")
    return {pod["metadata"]["labels"]["app.kubernetes.io/component"] for pod in running}


def edit_yaml(path: Path, **changes: object) -> None:
    path.write_text(yaml.safe_dump(yaml.safe_load(path.read_text("utf-8")) | changes))


@pytest.fixture(scope="module")
def earlier_chart(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Copy the chart with a lower version, and a label that makes an upgrade replace every pod."""
    chart = tmp_path_factory.mktemp("earlier") / "chart"
    shutil.copytree(CHART, chart)
    edit_yaml(chart / "Chart.yaml", version="0.0.1")
    edit_yaml(chart / "values.yaml", commonLabels={"chart": "earlier"})
    return chart


@pytest.fixture(scope="module")
def production(cluster: Cluster, earlier_chart: Path) -> Iterator[Target]:
    """Install the earlier chart with three brokers."""
    target = create_target(cluster, "production")
    install(target, earlier_chart, "--set-json", json.dumps(VALUES))
    yield target
    delete_namespace(target)


@pytest.fixture(scope="module")
def upgraded(production: Target) -> Target:
    """Upgrade `production` to this chart and to TLS, and check that no message is lost."""
    before = read_topology(production)
    with loses_nothing(production):
        upgrade(production, "--set", ADD_TLS)

    assert read_topology(production) == before
    return production


@pytest.fixture
def single(cluster: Cluster) -> Iterator[Target]:
    """Provide a namespace for a release with one broker."""
    target = create_target(cluster, "rolled-back")
    yield target
    delete_namespace(target)


@pytest.fixture
def external(cluster: Cluster) -> Iterator[Target]:
    """Provide a namespace for workers without a broker."""
    target = create_target(cluster, "external")
    yield target
    delete_namespace(target)


def test_upgrade_wrong_handler_and_rollback_that_replace_every_pod_lose_nothing(
    single: Target, earlier_chart: Path
) -> None:
    install(single, earlier_chart)

    with loses_nothing(single):
        upgrade(single)
        wait_for(lambda: not earlier_components(single))

        with loses_nothing(single):
            client = ReleaseClient(single)
            typo = "--set=consumer.handler=shop:tpyo"
            client.helm("upgrade", CHART, "--reuse-values", "--no-hooks", typo)
            client.delete_pods("--selector=app.kubernetes.io/component=consumer")

        roll_back(single)
        assert earlier_components(single) >= {"broker", "reconciler", "producer", "consumer"}


def test_upgrade_of_three_brokers_to_tls_loses_nothing(upgraded: Target) -> None:
    watch = Watch(upgraded)
    assert count_ready_pods(watch) == {"broker": 3, "reconciler": 1, "producer": 1, "consumer": 2}
    assert "Success" in rabbitmqctl(watch, "authenticate_user", "app", "kept")
    report = helm_test(upgraded)
    assert report.count(" days left") == 3
    assert report.count("Succeeded") >= 2, "doctor's pod, and the one that publishes and consumes"
    assert "The brokers and queues are healthy" in report


@pytest.mark.extended
def test_workers_of_an_external_broker_upgrade_and_roll_back_without_loss(
    upgraded: Target, external: Target, earlier_chart: Path
) -> None:
    host = f"production-rabbitmq-workers-broker.{upgraded.namespace}.svc.cluster.local"
    broker = f"--set=broker.enabled=false,externalBroker.url=amqp://remote:remote@{host}:5672/"
    queues = "--set=producer.queue=remote,consumer.queues={remote},tests.queue=remote.helm-test"
    install(external, earlier_chart, broker, queues)

    with loses_nothing(external):
        upgrade(external)
        assert ".helm-test" in helm_test(external)
        roll_back(external)


def test_upgrade_to_one_broker_and_only_tls_loses_nothing(
    upgraded: Target,
) -> None:
    old, authority = certificate(upgraded, "tls"), certificate(upgraded, "ca")
    another_name = "broker.tls.extraNames[0]=rabbit.example.com"
    with loses_nothing(upgraded):
        upgrade(upgraded, "--set", f"broker.replicas=1,{ONLY_TLS},{another_name}")
    assert certificate(upgraded, "tls") != old
    assert certificate(upgraded, "ca") == authority
    report = helm_test(upgraded)
    wait_for(lambda: len(Watch(upgraded).pods(BROKERS)) == 1)
    version = re.escape(broker_version(upgraded))
    assert re.search(rf"-broker-0 +{version} +1/1 +none +\d+ days left", report)


def test_older_rabbitmq_is_refused_before_a_broker_is_touched(upgraded: Target) -> None:
    watch = Watch(upgraded)
    before = [(name(pod), pod["metadata"]["uid"]) for pod in watch.pods(BROKERS)]
    # Turn the preflight off: the nodes lack this image, so it would fail before the guard runs.
    output = refused(upgraded, "broker.image.tag=4.2.10-management,broker.preflight.enabled=false")
    running = broker_version(upgraded)
    assert f"4.2.10 is older than the running {running}: RabbitMQ can't be downgraded" in output
    assert [(name(pod), pod["metadata"]["uid"]) for pod in watch.pods(BROKERS)] == before
    assert "RabbitMQ can't be downgraded" in logs_of_the_guard(upgraded)


def test_claim_grows_by_the_runbook_without_a_restart(
    cluster: Cluster, upgraded: Target, tmp_path: Path
) -> None:
    # Volumes are plain folders here, so the test can only check the size that the claim requests.
    storage = run_kubectl(upgraded, "get pvc -o jsonpath={.items[0].spec.storageClassName}")
    brokers = f"get pods --selector {BROKERS} -o jsonpath={{.items[*].metadata.uid}}"
    before = run_kubectl(upgraded, brokers)
    larger = "broker.persistence.size=40Gi"
    assert "runbooks.md#grow-the-volumes" in refused(upgraded, larger)

    runbook = section(read_page("operations/runbooks.md"), "Grow the volumes")
    statefulset = f"{upgraded.release}-rabbitmq-workers-broker"
    user = reader(cluster, upgraded.namespace, tmp_path)
    # The class can't expand yet, so the runbook must stop before it deletes the StatefulSet.
    user.run_page(runbook, code=1, B=statefulset, BROKERS=BROKERS)
    assert statefulset in run_kubectl(upgraded, "get statefulsets")

    run_kubectl(upgraded, f"patch storageclass {storage} --patch 'allowVolumeExpansion: true'")
    user.run_page(runbook, B=statefulset, BROKERS=BROKERS)
    upgrade(upgraded, "--set", larger)
    size = run_kubectl(upgraded, "get pvc -o jsonpath={.items[0].spec.resources.requests.storage}")
    assert size == "40Gi"
    assert run_kubectl(upgraded, brokers) == before
