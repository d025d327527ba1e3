"""`make drills`: an upgrade of the workers fails under traffic, and is left standing."""

import json
import re
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from chartproof import load_values
from devcluster.engines.node.cluster import NodeCluster
from devcluster.host.programs import Program
from devcluster.release.helm import Target
from devcluster.release.watch import Watch, name, pod_status
from tests.cluster.support.mistakes import TRAFFIC, Maintainer
from tests.cluster.support.reader import reader
from tests.cluster.support.release_client import WAIT_OPTIONS
from tests.cluster.support.releases import (
    create_target,
    delete_namespace,
    loses_nothing,
    rabbitmqctl,
    wait_for,
    worker_image_values,
)
from tests.support.commands import shell_lines
from tests.support.guide import read_page, section
from tests.support.tools import HELM3, HELM4

pytestmark = pytest.mark.needs("cluster", "helm3", "helm4")

CONSUMERS = "app.kubernetes.io/component=consumer"
SMALL = "broker.resources.requests.cpu=100m"
TYPO = "consumer.handler=sample_workers.consumer:handle_typo"
GIVE_UP_SOON = ("--wait", "--timeout=2m")
CODE = "def handle(body: bytes) -> None:\n    pass\n"
CONFLICT = 'conflict with "kubectl" with subresource "scale" using apps/v1: .spec.replicas'
NO_SECRET = r'no Secret with the name "demo-rabbitmq-workers-worker-code-\w+" found'
# The kubelet updates a ConfigMap's volume within about 90 seconds.
VOLUME_UPDATE_SECONDS = 180


@pytest.fixture(scope="module")
def maintainer(cluster: NodeCluster) -> Iterator[Maintainer]:
    target = create_target(cluster, "failed-upgrades")
    yield Maintainer(target)
    delete_namespace(target)


def with_code(text: str) -> str:
    return f"--set-json=workerDefaults.code.files={json.dumps({'shop.py': text})}"


def messages_and_consumers(target: Target, queue: str) -> tuple[int, int]:
    listed = rabbitmqctl(Watch(target), "list_queues", "name", "messages", "consumers")
    [(messages, consumers)] = re.findall(rf"^{queue}\t(\d+)\t(\d+)$", listed, re.M)
    return int(messages), int(consumers)


@pytest.mark.parametrize("repair", ["rollback", "upgrade"])
def test_replaced_old_pods_handle_messages_after_an_upgrade_with_a_wrong_handler(
    maintainer: Maintainer, repair: str
) -> None:
    maintainer.apply(SMALL, *WAIT_OPTIONS)

    with loses_nothing(maintainer.target) as ledger:
        with loses_nothing(maintainer.target):
            maintainer.apply(f"{SMALL},{TYPO}", *GIVE_UP_SOON, code=1)
            assert "handle_typo" in maintainer.kubectl("logs", f"--selector={CONSUMERS}")
            maintainer.delete_pods(f"--selector={CONSUMERS}")

        if repair == "rollback":
            maintainer.helm("rollback", *WAIT_OPTIONS)
        else:
            maintainer.apply(f"{SMALL},consumer.concurrency=2", *WAIT_OPTIONS)
    print(f"{ledger.confirmed()} confirmed")


def test_old_pod_keeps_its_files_and_restarts_after_an_upgrade_with_code_that_raises(
    maintainer: Maintainer,
) -> None:
    watch = Watch(maintainer.target)
    sets = f"{SMALL},consumer.handler=shop:handle"
    maintainer.apply(sets, with_code(CODE), *WAIT_OPTIONS)
    wait_for(lambda: len(watch.pods(CONSUMERS)) == 1)
    [old] = watch.pods(CONSUMERS)
    in_old_pod = ("exec", name(old), "--container=consumer", "--")

    with loses_nothing(maintainer.target):
        maintainer.apply(sets, with_code(f"{CODE}1 / 0\n"), *GIVE_UP_SOON, code=1)
        time.sleep(VOLUME_UPDATE_SECONDS)
        assert "ZeroDivisionError" in maintainer.kubectl("logs", f"--selector={CONSUMERS}")
        assert maintainer.kubectl(*in_old_pod, "cat", "/src/shop.py") == CODE

        maintainer.kubectl(*in_old_pod, "sh", "-c", "kill 1")
        wait_for(lambda: pod_status(watch.find(old) or old).restarts > pod_status(old).restarts)

    with loses_nothing(maintainer.target):
        maintainer.apply(sets, with_code(f"{CODE}# repaired\n"), *WAIT_OPTIONS)
    print(maintainer.kubectl("events", "--types=Warning"))


def test_replaced_pods_handle_messages_after_a_conflict_with_scaling_by_hand(
    cluster: NodeCluster, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    user = reader(cluster, "scaled-by-hand", tmp_path)
    request.addfinalizer(lambda: delete_namespace(user.target))
    maintainer = Maintainer(user.target)
    sets = f"{SMALL},consumer.handler=shop:handle"
    maintainer.apply(sets, with_code(CODE), *WAIT_OPTIONS)

    new_code = f"{CODE}# changed\n"
    values = load_values([worker_image_values(cluster)], sets=[TRAFFIC, sets])
    values["workerDefaults"]["code"] = {"files": {"shop.py": new_code}}
    (tmp_path / "my-values.yaml").write_text(json.dumps(values))
    page = read_page("operations/upgrade.md")
    upgrade, *_ = shell_lines(page)
    [repair] = shell_lines(section(page, "After a change by hand"))
    consumer = maintainer.resource("deployment", "consumer")
    read_code = ("exec", consumer, "--container=consumer", "--", "cat", "/src/shop.py")

    with loses_nothing(user.target) as ledger:
        with loses_nothing(user.target):
            maintainer.kubectl("scale", consumer, "--replicas=2")
            assert CONFLICT in user.run(upgrade, code=1)
            maintainer.delete_pods(f"--selector={CONSUMERS}")
        assert maintainer.kubectl(*read_code) == CODE

        user.run(repair)
        wait_for(lambda: len(user.watch.pods(CONSUMERS)) == 1)
        assert maintainer.kubectl(*read_code) == new_code

    assert CONFLICT in page
    assert maintainer.kubectl("get", "secrets").count("-worker-code-") == 1
    print(f"{ledger.confirmed()} confirmed")


@pytest.mark.parametrize("helm", [HELM3, HELM4], ids=["helm3", "helm4"])
def test_command_for_pipelines_undoes_a_failed_rename_and_keeps_the_new_queues_messages(
    cluster: NodeCluster,
    helm: Program,
    tmp_path: Path,
    request: pytest.FixtureRequest,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    # The command may take its 15 minutes twice: for the upgrade, and for the rollback.
    monkeypatch.setattr("tests.support.guide.COMMAND_TIMEOUT_SECONDS", 31 * 60)
    user = replace(reader(cluster, f"rename-{helm.version[0]}", tmp_path), helm=helm)
    request.addfinalizer(lambda: delete_namespace(user.target))
    maintainer = Maintainer(user.target, helm)
    maintainer.apply(SMALL, *WAIT_OPTIONS)

    sets = [TRAFFIC, SMALL, TYPO, "producer.queue=renamed,consumer.queues={renamed}"]
    values = load_values([worker_image_values(cluster)], sets=sets)
    (tmp_path / "my-values.yaml").write_text(json.dumps(values))
    [command] = shell_lines(section(read_page("operations/upgrade.md"), "In a pipeline"))
    if helm == HELM3:
        command = command.replace("--rollback-on-failure", "--atomic")

    with loses_nothing(user.target):
        assert "has been rolled back" in user.run(command, code=1)
        wait_for(lambda: messages_and_consumers(user.target, "test") == (0, 1))
        waiting, _ = messages_and_consumers(user.target, "renamed")
        assert waiting > 0

        maintainer.apply(f"{SMALL},consumer.queues={{test,renamed}}", *WAIT_OPTIONS)
    print(f"{waiting} messages waited in the new queue")


def test_runbook_repairs_an_atomic_upgrade_with_a_syntax_error_on_helm_3(
    cluster: NodeCluster, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    user = replace(reader(cluster, "syntax-error", tmp_path), helm=HELM3)
    request.addfinalizer(lambda: delete_namespace(user.target))
    maintainer = Maintainer(user.target, HELM3)
    sets = f"{SMALL},consumer.handler=shop:handle"
    maintainer.apply(sets, with_code(CODE), *WAIT_OPTIONS)

    values = load_values([worker_image_values(cluster)], sets=[TRAFFIC, sets])
    values["workerDefaults"]["code"] = {"files": {"shop.py": "def handle(:\n"}}
    (tmp_path / "my-values.yaml").write_text(json.dumps(values))
    pipeline = section(read_page("operations/upgrade.md"), "In a pipeline")
    [upgrade] = shell_lines(pipeline)
    runbooks = read_page("operations/runbooks.md")
    shortcuts = shell_lines(runbooks.partition("\n## ")[0])
    rollback = shell_lines(section(runbooks, "Rollback"))

    with loses_nothing(user.target) as ledger:
        error = user.run(upgrade.replace("--rollback-on-failure", "--atomic"), code=1)
        print(error)
        assert re.search(NO_SECRET, error)
        print(user.run("; ".join([*shortcuts, *rollback])))

    assert re.search(NO_SECRET, pipeline)
    assert "STATUS: deployed" in maintainer.helm("status")
    print(f"{ledger.confirmed()} confirmed")

    user.run_page(section(read_page("getting-started/install.md"), "Remove it"))
    everything = ("get", "all,configmaps,secrets,pvc", "--selector=app.kubernetes.io/instance=demo")
    wait_for(lambda: not maintainer.kubectl(*everything, "--output=name"))
