"""`make drills`: a publisher sends a new message type before the workers can handle it."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from kr8s.objects import Pod

from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.helm import Target
from devcluster.release.watch import Watch
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support.releases import (
    GENTLE_RATE,
    create_target,
    delete_namespace,
    helm,
    loses_nothing,
    wait_for,
    worker_image_values,
)
from tests.support.tools import HELM4

pytestmark = pytest.mark.needs("cluster", "helm4")

CONSUMERS = "app.kubernetes.io/component=consumer"
OLD = """
import itertools, logging
from dataclasses import dataclass
from rabbitmq_workers import App, Message

app = App()

@dataclass
class Welcome:
    user: int

KINDS = [Welcome]

def feed():
    for user in itertools.count():
        yield KINDS[user % len(KINDS)](user)

def log(message):
    logging.getLogger("mail").info("got", extra={"id": message.id, "type": message.type})

@app.consumer("mail", retries=0)
def welcome(job: Welcome, message: Message) -> None:
    assert message.type == "Welcome"
    log(message)
"""
NEW = f"""{OLD}
@dataclass
class Remind:
    user: int

KINDS.append(Remind)

@app.consumer("mail")
def remind(job: Remind, message: Message) -> None:
    log(message)
"""


@pytest.fixture
def target(cluster: NodeCluster) -> Iterator[Target]:
    target = create_target(cluster, "rollout")
    yield target
    delete_namespace(target)


def deploy(target: Target, file: Path, *, publisher: str, workers: str) -> None:
    """Install or upgrade the release, with the version that each side runs."""
    values = {
        "audit": True,
        "tests": {"enabled": False},
        "broker": {"resources": {"requests": {"cpu": "100m"}}},
        "workerDefaults": {"code": {"files": {"old.py": OLD, "new.py": NEW}}},
        "producer": {"queue": "mail", "source": f"{publisher}:feed", "rate": GENTLE_RATE},
        "consumer": {"replicas": 2, "handler": f"{workers}:app", "queues": ["mail"]},
    }
    file.write_text(yaml.safe_dump(values))

    options = ("--install", "--wait", "-f", worker_image_values(target.cluster), "-f", file)
    chart = REPOSITORY / "chart"
    helm(HELM4, target.cluster, target.namespace, "upgrade", target.release, chart, *options)


def find(watch: Watch, event: str) -> list[dict[str, Any]]:
    """Return the log lines with this event from the consumers that aren't terminating."""
    lines = [
        json.loads(line)
        for pod in watch.pods(CONSUMERS)
        if "deletionTimestamp" not in pod["metadata"]
        for line in watch.log(pod, pod["spec"]["containers"][0]["name"])
        if line.startswith("{")
    ]
    return [line for line in lines if line["event"] == event]


def test_type_that_is_published_before_its_handler_is_deployed_makes_no_dead_letter(
    target: Target, tmp_path: Path
) -> None:
    file = tmp_path / "values.yaml"
    watch = Watch(target)
    deploy(target, file, publisher="old", workers="old")

    with loses_nothing(target):
        deploy(target, file, publisher="new", workers="old")
        wait_for(lambda: any(line["attempt"] == 4 for line in find(watch, "failed")))
        failures = find(watch, "failed")
        early = {line["id"] for line in failures}
        assert {line["detail"].partition(":")[0] for line in failures} == {"UnknownTypeError"}

        deploy(target, file, publisher="new", workers="new")
        wait_for(lambda: early <= {line["id"] for line in find(watch, "got")})

    pod = watch.pods(CONSUMERS)[0]
    command = ["workers", "dead", "list", "mail", "--json"]
    container = pod["spec"]["containers"][0]["name"]
    listed = Pod(dict(pod), api=watch.api).exec(command, container=container)
    assert json.loads(listed.stdout)["count"] == 0
    print(f"{len(early)} messages came early, failed {len(failures)} times, and were all handled")
