"""`make drills ONLY=batches`: on a real Kubernetes, nothing that is stopped counts as done."""

import json
import shlex
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
import yaml

from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.watch import Watch, container_statuses, name
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support import batches, database
from tests.cluster.support.package_index import package_index
from tests.cluster.support.release_client import WAIT_OPTIONS, ReleaseClient
from tests.cluster.support.releases import (
    create_target,
    delete_namespace,
    wait_for,
    worker_image_values,
)
from tests.support.commands import shell_lines
from tests.support.guide import read_page, section

pytestmark = pytest.mark.needs("cluster", "helm4")

ROWS = 3000
SHOP = """\
import os, psycopg
from rabbitmq_workers import Publishing

def rows():
    with psycopg.connect(os.environ["DATABASE_URL"]) as shop:
        cursor = shop.execute("select id from orders order by id")
        while rows := cursor.fetchmany(100):
            yield [Publishing({"id": row}, id=f"order-{row}") for row, in rows]

def spoilt():
    yield from rows()
    raise ValueError("the last row is spoilt")
"""
IDS = {f"order-{row}" for row in range(1, ROWS + 1)}
KEEP = "example.com/keep"
"""A finalizer, which keeps a deleted pod's exit codes readable."""


class Shop(ReleaseClient):
    """A release whose worker `batch` reads a database."""

    def upgrade(self, *words: str | Path, code: int = 0) -> str:
        """Install or upgrade, keeping the earlier values."""
        image = f"--values={worker_image_values(self.target.cluster)}"
        usual = ("--install", "--reset-then-reuse-values", *WAIT_OPTIONS, image)
        return self.helm("upgrade", REPOSITORY / "chart", *usual, *words, code=code)

    def evict(self, pod: str) -> None:
        """Evict a pod, as `kubectl drain` does."""
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}
        path = f"/api/v1/namespaces/{self.target.namespace}/pods/{pod}/eviction"
        self.kubectl("create", f"--raw={path}", "--filename=-", text=json.dumps(eviction))


@pytest.fixture(scope="module")
def shop(cluster: NodeCluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    """Install the default release."""
    shop = Shop(create_target(cluster, "batches"))
    shop.upgrade()
    database.start_database(shop, tmp_path_factory.mktemp("database"))
    database.execute(shop, f"create table orders as select generate_series(1, {ROWS}) as id")
    yield shop
    delete_namespace(shop.target)


@pytest.fixture
def batch_values(shop: Shop, tmp_path: Path) -> str:
    """Return Helm's option that adds the worker `batch`, in place of the samples."""
    files = {"shop.py": SHOP, "requirements.txt": "psycopg[binary]"}
    index = package_index(shop.target.cluster, "psycopg[binary]")
    job = {"role": "producer", "kind": "Job", "source": "shop:rows", "queue": "rows", "rate": 150}
    values = {
        "workerDefaults": {"code": {"files": files}, "packageIndex": {"url": index}},
        "producer": {"enabled": False},
        "consumer": {"enabled": False},
        "workers": {"batch": {**job, "env": {"DATABASE_URL": database.URL}}},
    }
    (tmp_path / "batch.yaml").write_text(yaml.safe_dump(values))
    return f"--values={tmp_path / 'batch.yaml'}"


def test_rollout_of_the_default_release_ends_every_worker_with_exit_code_0(shop: Shop) -> None:
    watch = Watch(shop.target)
    pods = watch.pods("app.kubernetes.io/component in (producer, consumer, reconciler)")
    for pod in pods:
        set_finalizers(shop, name(pod), [KEEP])

    shop.kubectl("rollout", "restart", "deployment")
    wait_for(lambda: all(exit_code(watch, pod) is not None for pod in pods))

    assert [exit_code(watch, pod) for pod in pods] == [0, 0, 0]
    for pod in pods:
        set_finalizers(shop, name(pod), [])


def set_finalizers(shop: Shop, pod: str, finalizers: list[str]) -> None:
    patch = json.dumps({"metadata": {"finalizers": finalizers}})
    shop.kubectl("patch", f"pod/{pod}", "--type=merge", f"--patch={patch}")


def exit_code(watch: Watch, pod: Any) -> int | None:
    """Return the highest exit code of a pod's containers, or None while one of them runs."""
    states = [status["state"] for status in container_statuses(watch.find(pod) or {})]
    if not all("terminated" in state for state in states):
        return None
    return max(int(state["terminated"]["exitCode"]) for state in states)


@pytest.mark.parametrize(
    ("action", "hook"), [("upgrade", "preflight"), ("upgrade", "await"), ("rollback", "await")]
)
def test_evicted_hook_is_replaced_and_helm_succeeds(shop: Shop, action: str, hook: str) -> None:
    watch = Watch(shop.target)
    selector = f"app.kubernetes.io/component={hook}"
    # A change that restarts the broker. Without --wait, the hook `await` runs during the restart.
    change = f"--set=broker.extraConfig=heartbeat = {20 + shop.revision()}"
    upgrade = (REPOSITORY / "chart", "--reset-then-reuse-values", change)
    words = upgrade if action == "upgrade" else ()
    running: list[str] = []

    def is_running() -> bool:
        pods = watch.pods(selector)
        running.extend(name(pod) for pod in pods if pod["status"]["phase"] == "Running")
        return bool(running)

    with ThreadPoolExecutor(1) as pool:
        helm = pool.submit(shop.helm, action, *words, "--timeout=10m")
        wait_for(is_running)
        shop.evict(running[0])
        helm.result()

    assert json.loads(shop.helm("status", "--output=json"))["info"]["status"] == "deployed"


@pytest.mark.parametrize("run", range(4))
@pytest.mark.parametrize("interruption", ["eviction", "deletion"])
def test_job_whose_pod_is_stopped_half_way_publishes_every_row(
    shop: Shop, batch_values: str, interruption: str, run: int
) -> None:
    shop.kubectl("delete", "job", f"--selector={batches.PODS}", "--cascade=foreground")
    shop.upgrade(batch_values)

    pod = batches.wait_for_line(shop, '"event": "progress"')
    if interruption == "eviction":
        shop.evict(pod)
    else:
        shop.delete_pods(pod)
    batches.wait_for_job(shop, "Complete")

    ids = batches.take_ids(shop)
    print(f"{interruption} {run}: {len(ids)} rows in {ids.total()} messages")
    assert ids.keys() == IDS
    assert ROWS < ids.total() < 2 * ROWS


def test_source_that_raises_fails_helm_and_its_log_shows_why(shop: Shop, batch_values: str) -> None:
    failing = "workers.batch.source=shop:spoilt,workers.batch.rate=0,workerDefaults.backoffLimit=1"

    shop.upgrade(batch_values, f"--set={failing}", "--wait-for-jobs", code=1)

    batches.wait_for_job(shop, "Failed")
    guide = section(read_page("guides/workers/batches.md"), "When a Job fails")
    guide = guide.replace("instance=demo", f"instance={shop.target.release}")
    logs, delete = shell_lines(guide.replace("component=producer", "component=batch"))
    output = shop.kubectl(*shlex.split(logs)[1:])
    assert output.count(r"raise ValueError(\"the last row is spoilt\")") == 2
    assert batches.take_ids(shop).total() == 2 * ROWS
    assert "deleted" in shop.kubectl(*shlex.split(delete)[1:])


def test_source_that_ends_in_a_deployment_is_published_once(shop: Shop, batch_values: str) -> None:
    own = "workers.batch.kind=Deployment,workers.batch.rate=0"

    shop.upgrade(batch_values, f"--set={own}")

    pod = batches.wait_for_line(shop, '"event": "source_ended"')
    exec_words = ("exec", pod, "--container=batch", "--", "workers", "produce", "shop:rows", "rows")
    assert f'"confirmed": {ROWS}' in shop.kubectl(*exec_words)
    assert set(batches.take_ids(shop).values()) == {2}
    (status,) = (each for each in Watch(shop.target).statuses() if each.name == pod)
    assert (status.ready, status.restarts) == (True, 0)
