"""The runs of a batch on the cluster: their pods, and the messages that they have published."""

import json
import os
import subprocess
from collections import Counter

from devcluster.release.watch import Watch, name
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import wait_for
from tests.support.guide import read_files
from tests.support.tools import KUBECTL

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
GATED_BATCH = {
    "workerDefaults": {"code": {"files": {"gated.py": GATED_SOURCE}}},
    "workers": {
        "batch": {"role": "producer", "kind": "CronJob", "source": "gated:rows", "queue": "rows"}
    },
}
"""Values for a batch that waits half way, until a test opens the gate in its pod."""
TAKE_IDS = """
import json, os
from admin.common.management import log_in
from admin.common.settings import Settings
settings = Settings.from_environment(os.environ)
options = {"count": 100_000, "ackmode": "ack_requeue_false", "encoding": "auto"}
body = log_in(settings, settings.logins()).request("POST", "queues/%2F/rows/get", options)
print(json.dumps([each["properties"]["message_id"] for each in json.loads(body)]))
"""


def start_run(client: ReleaseClient, run: str, worker: str = "batch") -> None:
    """Start a run of a worker's CronJob."""
    client.kubectl("create", "job", run, f"--from={client.resource('cronjob', worker)}")


def start_script(client: ReleaseClient, queue: str) -> subprocess.Popen[bytes]:
    """Start a run of the worker `batch` with the script in the guide."""
    script = read_files("guides/workers/batches.md")["run-batch.sh"]
    cron_job = client.resource("cronjob", "batch").partition("/")[2]
    variables = {
        "PATH": f"{KUBECTL.path().parent}:{os.environ['PATH']}",
        "KUBECONFIG": str(client.target.cluster.kubeconfig),
        "NAMESPACE": client.target.namespace,
    }
    command = ["sh", "-c", script, "run-batch.sh", cron_job, queue]
    return subprocess.Popen(command, env=os.environ | variables)


def runs(client: ReleaseClient, worker: str = "batch") -> list[str]:
    """Return the names of a worker's Jobs."""
    selector = f"--selector=app.kubernetes.io/component={worker}"
    return client.kubectl("get", "jobs", selector, "-o=jsonpath={.items[*].metadata.name}").split()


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


def wait_for_run(client: ReleaseClient, run: str, condition: str) -> None:
    """Wait until a run is Complete or Failed."""
    client.kubectl("wait", f"job/{run}", f"--for=condition={condition}", "--timeout=5m")


def take_ids(client: ReleaseClient) -> Counter[str]:
    """Empty the queue `rows`, and return how often it held each message id."""
    code, output = client.in_reconciler("-c", TAKE_IDS)
    assert code == 0, output
    return Counter(json.loads(output))
