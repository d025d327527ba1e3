"""`make drills ONLY=batches`: a run starts only when asked, and a stopped one isn't done."""

import json
import re
import shlex
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
import yaml

from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.watch import Watch, container_statuses, name
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support import batches, database
from tests.cluster.support.package_index import package_index
from tests.cluster.support.reader import FULLNAME, Reader, reader
from tests.cluster.support.release_client import WAIT_OPTIONS, ReleaseClient
from tests.cluster.support.releases import (
    create_target,
    delete_namespace,
    wait_for,
    worker_image_values,
)
from tests.support.commands import shell_lines
from tests.support.guide import read_files, read_page, section

pytestmark = pytest.mark.needs("cluster", "helm4")

PAGE = read_page("guides/workers/batches.md")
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
    job = {"role": "producer", "kind": "CronJob", "source": "shop:rows", "queue": "rows"}
    values = {
        "workerDefaults": {"code": {"files": files}, "packageIndex": {"url": index}},
        "producer": {"enabled": False},
        "consumer": {"enabled": False},
        "workers": {"batch": {**job, "rate": 150, "env": {"DATABASE_URL": database.URL}}},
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
def test_run_whose_pod_is_stopped_half_way_publishes_every_row(
    shop: Shop, batch_values: str, interruption: str, run: int
) -> None:
    shop.upgrade(batch_values)
    batches.start_run(shop, f"{interruption}-{run}")

    pod = batches.wait_for_line(shop, '"event": "progress"')
    if interruption == "eviction":
        shop.evict(pod)
    else:
        shop.delete_pods(pod)
    batches.wait_for_run(shop, f"{interruption}-{run}", "Complete")

    ids = batches.take_ids(shop)
    print(f"{interruption} {run}: {len(ids)} rows in {ids.total()} messages")
    assert ids.keys() == IDS
    assert ROWS < ids.total() < 2 * ROWS


def test_source_that_raises_fails_its_run_and_the_log_shows_why(
    shop: Shop, batch_values: str
) -> None:
    failing = "workers.batch.source=shop:spoilt,workers.batch.rate=0,workerDefaults.backoffLimit=1"
    shop.upgrade(batch_values, f"--set={failing}")

    batches.start_run(shop, "import-2")

    batches.wait_for_run(shop, "import-2", "Failed")
    logs, delete = shell_lines(section(PAGE, "When a run fails"))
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


HANDLER = """\
from rabbitmq_workers import App

app = App()

@app.consumer("orders")
def book(order: dict) -> None:
    print(f"booked {order['id']}.", flush=True)
"""


@pytest.fixture
def user(cluster: NodeCluster, tmp_path: Path) -> Iterator[Reader]:
    user = reader(cluster, f"runs-{uuid4().hex[:8]}", tmp_path)
    yield user
    delete_namespace(user.target)


def scripts(heading: str) -> list[str]:
    """Return each shell block of a section of the guide as one command line."""
    blocks = re.findall(r"(?s)```sh\n(.*?)\n```", section(PAGE, heading))
    return [block.replace("\n  ", " ").replace("\n", " && ") for block in blocks]


def test_guide_runs_a_batch_by_hand_with_a_parameter_and_on_a_schedule_and_never_else(
    user: Reader,
) -> None:
    client = ReleaseClient(user.target)
    files = read_files("guides/workers/batches.md")
    for file in ("backfill.py", "batch.yaml", "nightly.yaml", "run-batch.sh"):
        (user.folder / file).write_text(files[file])
    (user.folder / "shop.py").write_text(HANDLER)
    # Code can't ship a database, so the source creates the guide's in its pod.
    rows = "create table orders as select value as id, 'teapot' as item from json_each('{}')"
    create = f"sqlite3.connect('/tmp/shop.db').execute({rows.format([*range(910, 1010)])!r})"
    source = files["backfill.py"].replace('"shop.db"', '"/tmp/shop.db"')
    (user.folder / "backfill.py").write_text(f"{source}\nif 'MQ_SOURCE' in os.environ: {create}\n")

    [deploy] = scripts("Deploy it")
    deploy += f" -f {worker_image_values(user.target.cluster)}"
    with_parameter = scripts("Start a run")[1]

    def booked() -> Counter[int]:
        log = user.run(f"kubectl logs deploy/{FULLNAME}-consumer")
        return Counter(map(int, re.findall(r"booked (\d+)\.", log)))

    user.run(deploy)
    assert batches.runs(client, "producer") == []
    assert '"confirmed": 100' in user.run(with_parameter.removesuffix(" FIRST_ID=1000"))
    assert booked() == Counter(range(910, 1010))

    user.run(f"{deploy} --set producer.logLevel=debug")
    user.run("helm rollback demo --wait")
    assert len(batches.runs(client, "producer")) == 1
    assert booked().total() == 100

    assert "Usage:" in user.run(with_parameter.replace(" orders", ""), code=2)
    user.run(with_parameter)
    assert booked() == Counter(range(910, 1010)) + Counter(range(1000, 1010))

    due = datetime.now(UTC) + timedelta(minutes=1)
    schedule = f"--set 'producer.schedule={due.minute} {due.hour} * * *,producer.timeZone=Etc/UTC'"
    user.run(f"{deploy} -f nightly.yaml {schedule}")
    wait_for(lambda: booked().total() >= 210)
    assert len(batches.runs(client, "producer")) == 3
    assert booked().total() == 210


def test_schedule_that_is_added_later_makes_up_only_for_the_last_hour(user: Reader) -> None:
    client = ReleaseClient(user.target)
    now = datetime.now(UTC)
    late = {"old": now - timedelta(hours=2), "recent": now - timedelta(minutes=20)}
    batch = {"role": "producer", "kind": "CronJob", "source": "shop:rows"}

    def deploy(workers: dict[str, Any]) -> None:
        values = {
            "workers": workers,
            "consumer": {"enabled": False},
            "producer": {"enabled": False},
        }
        values |= {"broker": {"enabled": False}, "externalBroker": {"existingSecret": "login"}}
        client.helm("upgrade", REPOSITORY / "chart", "-i", f"--set-json={json.dumps(values)}")

    client.kubectl("create", "secret", "generic", "login", "--from-literal=MQ_URL=amqp://localhost")
    deploy(dict.fromkeys(late, batch))
    # Age the CronJobs. Kubernetes makes up for the runs that were due since this time.
    status = json.dumps({"status": {"lastScheduleTime": f"{now - timedelta(days=3):%FT%TZ}"}})
    for worker in late:
        cron_job = client.resource("cronjob", worker)
        client.kubectl("patch", cron_job, "--subresource=status", f"--patch={status}")

    deploy({key: batch | {"schedule": f"{at.minute} {at.hour} * * *"} for key, at in late.items()})
    # Kubernetes looks for such runs at a CronJob's next change.
    client.kubectl("annotate", "cronjobs", "--all", "example.com/changed=now")

    wait_for(lambda: bool(batches.runs(client, "recent")))
    assert batches.runs(client, "old") == []


def test_run_that_spans_an_upgrade_of_the_code_finishes_unless_its_pod_is_replaced(
    user: Reader,
) -> None:
    client = ReleaseClient(user.target)
    off = {"producer": {"enabled": False}, "consumer": {"enabled": False}}
    # The source imports a module after the gate, so it needs its files until the end.
    source = batches.GATED_SOURCE + "    import later\n"

    def deploy(later: str) -> None:
        defaults = {"code": {"files": {"gated.py": source, "later.py": later}}, "backoffLimit": 1}
        client.deploy(batches.GATED_BATCH | off | {"workerDefaults": defaults})

    def logs(run: str) -> str:
        return client.kubectl("logs", f"--selector=job-name={run}", "--ignore-errors")

    deploy("print('the old code')")
    for run in ("kept", "import-2"):
        batches.start_run(client, run)
    wait_for(lambda: all("at the gate" in logs(run) for run in ("kept", "import-2")))

    deploy("print('the new code')")
    client.delete_pods("--selector=job-name=import-2")

    batches.wait_for_run(client, "import-2", "Failed")
    why = user.run(scripts("When a run fails")[0])
    print(why)
    assert "An upgrade or a rollback has replaced the code of this run" in why

    # An edit of the pod makes the kubelet update its volumes now.
    client.kubectl("annotate", "pods", "--selector=job-name=kept", "example.com/refresh=now")
    client.kubectl("exec", "job/kept", "--", "sh", "-c", f"sleep 5 && touch {batches.GATE}")
    batches.wait_for_run(client, "kept", "Complete")
    assert "the old code" in logs("kept")
