"""A producer's Job on the cluster: its pods, and the messages that it has published."""

import json
from collections import Counter

from devcluster.release.watch import Watch, name
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import wait_for

PODS = "app.kubernetes.io/component=batch"
GATE = "/tmp/open"  # noqa: S108 - in the pod
GATED_SOURCE = f"""\
import os, time
from rabbitmq_workers import Publishing

def rows():
    yield [Publishing("", id="first")]
    print("at the gate")
    while not os.path.exists({GATE!r}):
        time.sleep(0.1)
        yield []
    yield [Publishing("", id="last")]
"""
GATED_JOB = {
    "workerDefaults": {"code": {"files": {"gated.py": GATED_SOURCE}}},
    "workers": {
        "batch": {"role": "producer", "kind": "Job", "source": "gated:rows", "queue": "rows"}
    },
}
"""Values for a Job that waits half way, until a test opens the gate in its pod."""
TAKE_IDS = """
import json, os
from admin.common.management import log_in
from admin.common.settings import Settings
settings = Settings.from_environment(os.environ)
options = {"count": 100_000, "ackmode": "ack_requeue_false", "encoding": "auto"}
body = log_in(settings, settings.logins()).request("POST", "queues/%2F/rows/get", options)
print(json.dumps([each["properties"]["message_id"] for each in json.loads(body)]))
"""


def wait_for_line(client: ReleaseClient, text: str) -> str:
    """Wait until a running pod of the worker `batch` has logged a text, and return its name."""
    watch = Watch(client.target)
    found: list[str] = []

    def has_logged() -> bool:
        running = [pod for pod in watch.pods(PODS) if pod["status"]["phase"] == "Running"]
        found.extend(name(pod) for pod in running if text in "".join(watch.log(pod, "batch")))
        return bool(found)

    wait_for(has_logged)
    return found[0]


def wait_for_job(client: ReleaseClient, condition: str) -> None:
    """Wait until the Job of the worker `batch` is Complete or Failed."""
    job = client.resource("job", "batch")
    client.kubectl("wait", job, f"--for=condition={condition}", "--timeout=5m")


def take_ids(client: ReleaseClient) -> Counter[str]:
    """Empty the queue `rows`, and return how often it held each message id."""
    code, output = client.in_reconciler("-c", TAKE_IDS)
    assert code == 0, output
    return Counter(json.loads(output))
