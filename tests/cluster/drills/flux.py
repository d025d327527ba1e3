"""`make drills ONLY=flux`: the HelmRelease of the GitOps guide, under Flux's helm-controller."""

import json
import re
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from chartproof import load_values
from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.ledger import format_result
from devcluster.release.watch import name, pod_status
from tests.cluster.support.batches import start_run
from tests.cluster.support.flux import helm_controller, serving_chart
from tests.cluster.support.mistakes import MISTAKES, TRAFFIC
from tests.cluster.support.reader import Reader, reader
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import (
    TIMEOUT_SECONDS,
    auditing_on_nodes,
    delete_namespace,
    loses_nothing,
    wait_for,
    worker_image_values,
)
from tests.support.commands import shell_lines
from tests.support.guide import read_files, read_page, section

pytestmark = pytest.mark.needs("cluster", "helm4")

PAGE = "guides/chart/gitops.md"
PRODUCERS = "app.kubernetes.io/component=producer"
CONSUMERS = "app.kubernetes.io/component=consumer"
IMPORT = "producer.kind=CronJob,producer.source=shop:rows,broker.resources.requests.cpu=100m"
# The import runs until the test ends it, so it outlasts any timeout.
CODE = """\
from pathlib import Path

def rows():
    while not Path("/tmp/done").exists():
        yield "row"
"""
# Flux's timeout applies to each hook, and again to the rollout.
RECONCILE_SECONDS = 900
# Flux has two messages for its timeout, and the guide explains both. The second comes if Flux polls
# just before the deadline: see WaitForSetWithContext in github.com/fluxcd/pkg/ssa.
CONSUMER_TIMEOUT = re.compile(
    r"timeout waiting for.*demo-rabbitmq-workers-consumer"
    r"|client rate limiter Wait returned an error.*context deadline"
)
UNREADY_CONSUMER = re.compile(r"demo-rabbitmq-workers-consumer-\S+ +0/1")


@pytest.fixture
def user(cluster: NodeCluster, tmp_path: Path) -> Iterator[Reader]:
    """Provide a reader in the guide's namespace, with Flux and the guide's OCIRepository."""
    user = reader(cluster, "shop", tmp_path)
    client = ReleaseClient(user.target)
    source, _ = yaml.safe_load_all(read_files(PAGE)["helmrelease.yaml"])

    with helm_controller(client, tmp_path):
        client.kubectl("apply", "--filename=-", text=json.dumps(source))
        with serving_chart(client, source["metadata"]["name"], tmp_path):
            yield user
        # Only a running controller can remove the HelmRelease's finalizer.
        client.kubectl("delete", "helmreleases", "--all")
    delete_namespace(user.target)


def deploy(client: ReleaseClient, *sets: str) -> str:
    """Apply the guide's HelmRelease with values. Return Flux's result, such as UpgradeFailed."""
    image = worker_image_values(client.target.cluster)
    values = load_values([image], sets=[TRAFFIC, IMPORT, *sets])
    values["workerDefaults"]["code"] = {"files": {"shop.py": CODE}}
    _, release = yaml.safe_load_all(read_files(PAGE)["helmrelease.yaml"])
    release["spec"]["values"] = values
    client.kubectl("apply", "--filename=-", text=json.dumps(release))

    deadline = time.monotonic() + RECONCILE_SECONDS
    while not (result := latest_result(client)):
        assert time.monotonic() < deadline, client.kubectl("get", "helmreleases,pods")
        time.sleep(5)
    print(client.kubectl("get", "helmreleases"))
    return result


def latest_result(client: ReleaseClient) -> str | None:
    """Return the result for the HelmRelease's current values, or None if there is none yet."""
    release = json.loads(client.kubectl("get", "helmrelease/demo", "--output=json"))
    for condition in release["status"].get("conditions", []):
        is_current = condition["observedGeneration"] == release["metadata"]["generation"]
        if condition["type"] == "Released" and is_current:
            return str(condition["reason"])
    return None


def test_long_import_runs_once_through_failed_upgrades_that_the_guide_explains(
    user: Reader,
) -> None:
    client = ReleaseClient(user.target)
    commands = section(read_page(PAGE), "Find out why an upgrade failed")
    status, pods, worker_logs, hook_logs, events = shell_lines(commands)

    with auditing_on_nodes(user.target) as ledger:
        assert deploy(client) == "InstallSucceeded"
        start_run(client, "import-1", "producer")
        wait_for(lambda: bool(user.watch.pods(PRODUCERS)))
        [importer] = user.watch.pods(PRODUCERS)

        assert deploy(client, "consumer.handler=shop:missing_handler") == "UpgradeFailed"
        assert CONSUMER_TIMEOUT.search(user.run(status))
        assert UNREADY_CONSUMER.search(user.run(pods))
        assert "missing_handler" in user.run(worker_logs)
        with loses_nothing(user.target):
            client.delete_pods(f"--selector={CONSUMERS}")

        assert deploy(client, MISTAKES["typo"].sets) == "UpgradeFailed"
        assert "preflight" in user.run(status)
        assert MISTAKES["typo"].message in user.run(hook_logs)

        assert deploy(client, MISTAKES["missing image"].sets) == "UpgradeFailed"
        assert "rabbitmq:4.3.66-management" in user.run(events)

        assert deploy(client, "consumer.concurrency=2") == "UpgradeSucceeded"
        client.kubectl("exec", name(importer), "--", "sh", "-c", "touch /tmp/done")
        wait_for(lambda: user.watch.pods(PRODUCERS)[0]["status"]["phase"] == "Succeeded")
        result = ledger.settle(TIMEOUT_SECONDS)

    print(format_result(result), client.kubectl("get", "jobs"), client.helm("history"), sep="\n")
    [finished] = user.watch.pods(PRODUCERS)
    assert (name(finished), pod_status(finished).restarts) == (name(importer), 0)
    assert result.handled == result.confirmed > 0
    assert result.unmarked_duplicates == 0
