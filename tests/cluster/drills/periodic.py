"""`make drills ONLY=periodic`: schedules and migrations on a real Kubernetes."""

import json
import shlex
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from chartproof.chart.values import merge
from devcluster.engines.node.cluster import NodeCluster
from tests.cluster.support.reader import FULLNAME, Reader, reader
from tests.cluster.support.releases import delete_namespace, wait_for, worker_image_values
from tests.support.cron import ACCEPTED, REFUSED, USELESS
from tests.support.guide import read_files

pytestmark = pytest.mark.needs("cluster", "helm4")

SHOP = """\
from rabbitmq_workers import App

app = App()

@app.periodic("* * * * *", queue="mails", time_zone="Asia/Kathmandu")
def digest(message) -> None:
    print("ran", message.id)
"""
RUNS_WITHOUT_WORKERS = 4


@pytest.fixture(scope="module")
def user(cluster: NodeCluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Reader]:
    user = reader(cluster, "periodic", tmp_path_factory.mktemp("periodic"))
    (user.folder / "shop.py").write_text(SHOP)
    (user.folder / "image.yaml").write_text(worker_image_values(cluster).read_text())
    user.run("workers values shop:app > values.yaml")
    yield user
    delete_namespace(user.target)


def upgrade(user: Reader, options: str, code: int = 0) -> None:
    files = "-f values.yaml -f image.yaml --set broker.resources.requests.cpu=100m"
    user.run(f"helm upgrade --install demo ./chart {files} --wait {options}", code)


def find(user: Reader, kind: str, component: str) -> list[Any]:
    selector = f"app.kubernetes.io/component={component}"
    return list(json.loads(user.run(f"kubectl get {kind} -l {selector} -o json"))["items"])


def test_api_server_judges_schedules_as_the_decorator_does(user: Reader) -> None:
    for schedule in (*ACCEPTED, *USELESS, *REFUSED):
        spec = {"containers": [{"name": "a", "image": "a"}], "restartPolicy": "Never"}
        cron_job = {
            "apiVersion": "batch/v1",
            "kind": "CronJob",
            "metadata": {"name": "a"},
            "spec": {"schedule": schedule, "jobTemplate": {"spec": {"template": {"spec": spec}}}},
        }
        command = f"echo {shlex.quote(json.dumps(cron_job))} | kubectl create --dry-run=server -f -"
        user.run(command, code=int(schedule in REFUSED))


def test_three_minutes_without_workers_leave_one_run(user: Reader) -> None:
    upgrade(user, "--set consumer.replicas=0")
    published: set[str] = set()

    def has_published_enough() -> bool:
        jobs = find(user, "jobs", "schedule")
        assert len(jobs) <= 3  # The last success, the current one, and one that is being deleted.
        published.update(job["metadata"]["name"] for job in jobs if job["status"].get("succeeded"))
        return len(published) >= RUNS_WITHOUT_WORKERS

    wait_for(has_published_enough)
    user.run(f"kubectl scale deploy/{FULLNAME}-consumer --replicas=1")
    user.run(f"kubectl rollout status deploy/{FULLNAME}-consumer")

    logs = f"kubectl logs deploy/{FULLNAME}-consumer -c consumer"
    wait_for(lambda: "\nran " in user.run(logs))
    lines = user.run(logs).splitlines()
    print(*lines, sep="\n")

    ran = {line.split()[1] for line in lines if line.startswith("ran ")}
    skipped = {json.loads(line)["id"] for line in lines if '"skipped"' in line}
    stale = set(sorted(published)[:-1])
    assert stale <= skipped
    assert not ran & stale

    dead = user.run(f"kubectl exec deploy/{FULLNAME}-consumer -- workers dead list mails")
    assert "0 dead letters" in dead


def test_failed_migration_leaves_the_old_worker_and_the_fixed_one_rolls_out(user: Reader) -> None:
    def migrate(script: str, options: str = "", code: int = 0) -> None:
        values = yaml.safe_load(read_files("guides/workers/databases.md")["values-migrate.yaml"])
        values["workerDefaults"]["extraInitContainers"][0]["command"] = ["python3", "-c", script]
        (user.folder / "migrate.yaml").write_text(yaml.safe_dump(values))
        upgrade(user, f"-f migrate.yaml --force-conflicts {options}", code)

    def ready_pods() -> set[str]:
        return {
            pod["metadata"]["name"]
            for pod in find(user, "pods", "consumer")
            if all(status["ready"] for status in pod["status"].get("containerStatuses", []))
            and pod["status"]["phase"] == "Running"
        }

    upgrade(user, "--force-conflicts")
    user.run("kubectl create secret generic shop --from-literal=DATABASE_URL=postgresql://db")
    old = ready_pods()

    migrate("raise SystemExit(1)", "--timeout 40s", code=1)
    assert ready_pods() == old

    migrate("import os; os.environ['DATABASE_URL']")
    assert ready_pods() - old


EXPORT = """\
import os, pika
channel = pika.BlockingConnection(pika.URLParameters(os.environ["MQ_URL"])).channel()
channel.confirm_delivery()
channel.basic_publish("", os.environ["MQ_QUEUE"], b"exported", mandatory=True)
"""


def test_custom_image_runs_on_a_schedule(cluster: NodeCluster, tmp_path: Path) -> None:
    user = reader(cluster, "own-schedule", tmp_path)
    files = read_files("getting-started/own-images.md") | read_files("guides/workers/batches.md")
    values = merge(yaml.safe_load(files["own.yaml"]), yaml.safe_load(files["export.yaml"]))
    # The worker image has pika, so it stands in for the reader's image.
    image = yaml.safe_load(worker_image_values(cluster).read_text())["workerDefaults"]["image"]
    export = {"image": image, "command": ["python3", "-c", EXPORT], "schedule": "* * * * *"}
    off = {"producer": {"enabled": False}, "consumer": {"enabled": False}}
    values = merge(values, off | {"workers": {"export": export}})
    (tmp_path / "values.yaml").write_text(yaml.safe_dump(values))

    try:
        user.run("helm install own ./chart -f values.yaml --wait --timeout 10m")
        wait_for(
            lambda: any(job["status"].get("succeeded") for job in find(user, "jobs", "export"))
        )
        user.run("kubectl create job first-run --from=cronjob/own-rabbitmq-workers-export")
        user.run("kubectl wait job/first-run --for=condition=Complete --timeout=5m")
    finally:
        delete_namespace(user.target)
