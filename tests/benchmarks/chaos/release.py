"""The release under test: the `ha` profile, our workers, and a plain client."""

import json
from dataclasses import dataclass, field
from pathlib import Path

from devcluster import CHART
from devcluster.engines.node.cluster import NodeCluster
from tests.cluster.support.probe_pods import RESTRICTED
from tests.cluster.support.release_client import WAIT_OPTIONS, ReleaseClient
from tests.cluster.support.releases import wait_for, worker_image_name, worker_image_values

BROKERS = 3
PRODUCERS = 2
EVERY_REVISION = "--history-max=0"
HANDLERS = """
def good(message):
    pass


def failing(message):
    if message.id.endswith("0"):
        raise RuntimeError("a bad deploy")
"""
# Publish in bursts. Evenly spaced messages would each get their own disk write, which would leave
# a two-core machine no CPU time for the faults.
SOURCE = """
import os, time


def bursts():
    while True:
        yield [b"order"] * int(os.environ["BURST"])
        time.sleep(0.2 - time.time() % 0.2)
"""
BURSTS_A_SECOND = 5
HAVE_CAUGHT_UP = f"""
import os
from admin.common.management import log_in
from admin.brokers.replicas import Replicas, read_placements
from admin.common.settings import Settings
settings = Settings.from_environment(os.environ)
api = log_in(settings, settings.logins())
for queue in read_placements(api):
    assert len(queue.nodes) == {BROKERS}
    assert Replicas(api, settings.tools_folder, queue.nodes[0]).have_caught_up(queue)
"""


@dataclass
class Release:
    """Changes the release, and waits for it to recover."""

    cluster: NodeCluster
    client: ReleaseClient
    good_revisions: list[int] = field(default_factory=list)

    def install(self, rate: int) -> None:
        """Install or upgrade the release, with producers that send `rate` messages a second."""
        plain_client = {
            "name": "plain",
            "image": worker_image_name(self.cluster),
            "command": ["python", "-u", "-Wignore", "-c", _plain_client()],
            "env": [{"name": "URL", "value": self._plain_url()}],
            "volumeMounts": [{"name": "broker-tls", "mountPath": "/tls"}],
            "securityContext": RESTRICTED,
        }
        values = {
            "audit": True,
            "users": {"plain": {"password": "plain", "permissions": {"/": {"write": ".*"}}}},
            "workerDefaults": {"code": {"files": {"orders.py": SOURCE, "shop.py": HANDLERS}}},
            "producer": {
                "source": "orders:bursts",
                "rate": 0,
                "env": {"BURST": str(rate // PRODUCERS // BURSTS_A_SECOND)},
                "extraContainers": [plain_client],
            },
            "consumer": {"handler": "shop:good", "prefetch": 100},
        }
        files = [CHART / "profiles/ha.yaml", worker_image_values(self.cluster)]
        options = [f"--values={file}" for file in files]
        self.upgrade("--install", *options, f"--set-json={json.dumps(values)}")
        self.recover()

    def upgrade(self, *options: str) -> None:
        """Upgrade the release with these options, and keep its other values."""
        self.client.helm(
            "upgrade", CHART, "--reuse-values", EVERY_REVISION, *WAIT_OPTIONS, *options
        )

    def roll_back(self, revision: int) -> None:
        """Go back to a revision."""
        self.client.helm("rollback", str(revision), EVERY_REVISION, *WAIT_OPTIONS)

    def recover(self) -> None:
        """Wait until all pods are ready, doctor passes, and every replica has caught up."""
        wait_for(self._is_rolled_out)
        self.client.doctor()
        wait_for(lambda: self.client.in_reconciler("-c", HAVE_CAUGHT_UP)[0] == 0)
        if (revision := self.client.revision()) not in self.good_revisions:
            self.good_revisions.append(revision)

    def _is_rolled_out(self) -> bool:
        listing = self.client.kubectl("get", "statefulsets,deployments", "--output=json")
        return all(
            each["status"].get("readyReplicas", 0) == each["spec"]["replicas"]
            for each in json.loads(listing)["items"]
        )

    def _plain_url(self) -> str:
        host = f"{self.client.target.release}-rabbitmq-workers-broker"
        return f"amqps://plain:plain@{host}/%2F?heartbeat=10"


def _plain_client() -> str:
    return Path(__file__).with_name("plain_client.py").read_text()
