"""`make drills`: follows the runbooks and the backup guide, and interrupts scale-downs.

These drills take too long for `make test-all`. Run them after changing those pages or the brokers.
"""

import json
import re
import tarfile
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import yaml

from chartproof.shell import run
from devcluster import CHART
from devcluster.engine import Cluster, Image
from devcluster.engines import oci
from devcluster.engines.node.cluster import NodeCluster
from devcluster.engines.node.files import VOLUMES
from devcluster.engines.node.images import BROKER_ROOT
from devcluster.engines.node.machine import inside
from devcluster.engines.node.volumes import SELECTED_NODE
from devcluster.host import standin
from devcluster.host.programs import Program
from devcluster.release.watch import COMPONENT, name
from tests.cluster.support.nodes import private_cluster
from tests.cluster.support.probe_pods import start_probe_pod
from tests.cluster.support.reader import FULLNAME, Reader, reader
from tests.cluster.support.release_client import WAIT_OPTIONS, ReleaseClient
from tests.cluster.support.releases import (
    BROKERS,
    TIMEOUT_SECONDS,
    count_ready_pods,
    delete_namespace,
    kill_pod,
    loses_nothing,
    wait_for,
    worker_image_values,
)
from tests.support.default_images import default_tag
from tests.support.guide import Command, headings_by_anchor, read_page, section, steps
from tests.support.tools import KUBECTL

pytestmark = pytest.mark.needs("cluster", "helm4")

BROKER = f"{FULLNAME}-broker"
FLOWING = "audit=true,producer.rate=5"
BACKLOG = (
    "consumer.enabled=false,producer.rate=20,queues.events.type=stream,"
    "workers.streamer.role=producer,workers.streamer.queue=events,workers.streamer.rate=20"
)
SCALE_DOWN = (CHART, "--reuse-values", "--set=broker.replicas=1", *WAIT_OPTIONS)
READ_PASSWORD = ("get", "secret", BROKER, "--template={{.data.password | base64decode}}")
OLD_RABBITMQ = Program("rabbitmq-server", "rabbitmq-server", "4.2.5")
THIEF = f"""
import contextlib, time, pika
while True:
    time.sleep(0.5)
    with contextlib.suppress(pika.exceptions.AMQPError):
        url = pika.URLParameters("amqp://worker:leaked@{BROKER}")
        channel = pika.BlockingConnection(url).channel()
        channel.basic_consume("test.dead", print, consumer_tag="thief")
        channel.start_consuming()
"""


class OnCall:
    """Acts as an on-call engineer: runs the pages of docs/operations/ on the release `demo`."""

    def __init__(self, cluster: Cluster, namespace: str, folder: Path) -> None:
        self.cluster = cluster
        self.reader: Reader = reader(cluster, namespace, folder)
        self.target = self.reader.target
        self.client = ReleaseClient(self.target)
        self.kubectl = self.client.kubectl

    def install(self, brokers: int, sets: str, *options: str) -> None:
        """Install the chart."""
        values = (
            f"--values={worker_image_values(self.cluster)}",
            f"--set=broker.replicas={brokers}",
        )
        chart = self.reader.folder / "chart"
        self.client.helm("install", chart, *values, f"--set={sets}", *options, *WAIT_OPTIONS)

    def run_section(self, page: str, heading: str, skip: int = 0) -> Iterator[str]:
        """Run a section's commands, each after the definitions at the top of its page.

        Yields each command before it runs, so that a test can act between two commands.
        """
        text = read_page(f"operations/{page}")
        definitions = steps(text.partition("\n## ")[0])
        prelude = "".join(f"{step.words}; " for step in definitions if isinstance(step, Command))
        for step in list(steps(section(text, heading)))[skip:]:
            if not isinstance(step, Command):
                (self.reader.folder / step.name).write_text(step.text)
                continue
            yield step.words
            printed = self.reader.run(prelude + step.words)
            print(f"$ {step.words}\n{printed}")
            assert all(line in printed for line in step.shows)

    def run_runbook(self, heading: str, skip: int = 0) -> None:
        """Run the commands under a heading of runbooks.md, except the first `skip`."""
        list(self.run_section("runbooks.md", heading, skip))

    def upgrade(self, sets: str, *options: str, code: int = 0) -> str:
        """Change some values, and return what Helm printed."""
        words = (self.reader.folder / "chart", "--reset-then-reuse-values", f"--set={sets}")
        return self.client.helm("upgrade", *words, *options, code=code)

    def run_advised_commands(self, advice: str) -> None:
        """Run the kubectl annotate, delete and patch commands that a message quotes."""
        commands = re.findall(r"`(kubectl (?:annotate|delete|patch) [^`]+)`", advice)
        assert commands, advice
        for command in dict.fromkeys(commands):
            self.reader.run(command)

    def run_linked_runbook(self, error: str) -> None:
        """Run the runbook that an error message links to."""
        (anchor,) = set(re.findall(r"runbooks\.md#([-\w]+)", error))
        headings = headings_by_anchor(read_page("operations/runbooks.md"))
        self.run_runbook(headings[anchor])

    def upgrade_as_advised(self, sets: str) -> None:
        """Expect an upgrade to be refused, run the runbook that the error links to, and retry."""
        self.run_linked_runbook(self.upgrade(sets, code=1))
        self.upgrade(sets, *WAIT_OPTIONS)

    def diagnosis(self) -> str:
        """Return what doctor says right now."""
        return self.client.in_reconciler("-m", "admin", "doctor", "--timeout=0")[1]

    def log(self, ordinal: int) -> str:
        """Return a broker's log, or kubectl's error."""
        return self.client.run(KUBECTL, "logs", f"{BROKER}-{ordinal}")[1]

    def rabbitmqctl(self, *words: str) -> str:
        """Run rabbitmqctl on the first broker."""
        return self.kubectl("exec", f"{BROKER}-0", "--", "rabbitmqctl", *words)

    def depths(self) -> dict[str, int]:
        """Return the number of messages in the workers' queue and in the stream."""
        queues = json.loads(self.rabbitmqctl("list_queues", "name", "messages", "--formatter=json"))
        return {it["name"]: it["messages"] for it in queues if it["name"] in ("test", "events")}

    def build_backlog(self) -> dict[str, int]:
        """Install three brokers, fill a quorum queue and a stream, and return their depths."""
        self.install(3, BACKLOG)
        wait_for(lambda: min(self.depths().values()) > 100)
        no_producers = "--set=producer.enabled=false,workers.streamer.enabled=false"
        chart = self.reader.folder / "chart"
        self.client.helm("upgrade", chart, "--reuse-values", no_producers, *WAIT_OPTIONS)
        wait_for(lambda: self.depths() == self.depths() == self.depths())
        return self.depths()

    def volume(self, claim: str) -> str:
        """Return the name of a claim's volume, which is also the name of its folder."""
        return self.kubectl("get", "pvc", claim, "--output=jsonpath={.spec.volumeName}")

    def create_claim(self, name: str) -> Path:
        """Create a claim that no pod uses, and return its folder."""
        claim = {
            "apiVersion": "v1",
            "kind": "PersistentVolumeClaim",
            "metadata": {"name": name, "annotations": {SELECTED_NODE: "node1"}},
            "spec": {
                "accessModes": ["ReadWriteOnce"],
                "resources": {"requests": {"storage": "8Gi"}},
            },
        }
        self.kubectl("apply", "--filename=-", text=yaml.safe_dump(claim))
        self.kubectl("wait", "--for=jsonpath={.status.phase}=Bound", f"pvc/{name}", "--timeout=5m")
        assert isinstance(self.cluster, NodeCluster)
        return self.cluster.layout.volumes / self.volume(name)


@pytest.fixture
def on_call(cluster: NodeCluster, tmp_path: Path) -> Iterator[OnCall]:
    on_call = OnCall(cluster, f"drill-{uuid.uuid4().hex[:4]}", tmp_path)
    yield on_call
    delete_namespace(on_call.target)


def test_lost_volume_is_replaced_under_traffic(on_call: OnCall) -> None:
    on_call.install(3, FLOWING)
    with loses_nothing(on_call.target):
        on_call.kubectl("exec", f"{BROKER}-1", "--", "rabbitmqctl", "stop_app")
        assert "runbooks.md#silent-broker" in on_call.diagnosis()
        on_call.run_runbook("Silent broker")
        on_call.run_runbook("Lost volume")


@pytest.mark.parametrize("survivor", ["running", "restarted"])
def test_lost_majority_is_recovered_from_the_last_broker(on_call: OnCall, survivor: str) -> None:
    depths = on_call.build_backlog()
    on_call.kubectl("delete", "pvc", f"data-{BROKER}-0", f"data-{BROKER}-1", "--wait=false")
    victims = range(3 if survivor == "restarted" else 2)
    on_call.client.delete_pods(*(f"{BROKER}-{ordinal}" for ordinal in victims), "--now")
    wait_for(lambda: all("#lost-majority" in on_call.log(ordinal) for ordinal in (0, 1)))
    assert count_ready_pods(on_call.reader.watch)["broker"] <= 1
    on_call.run_runbook("Lost majority")
    wait_for(lambda: on_call.depths() == depths)
    assert_fully_replicated(on_call, 3)


def test_full_disk_gets_room_and_is_grown_under_traffic(on_call: OnCall) -> None:
    on_call.install(1, f"{FLOWING},broker.resources.limits.memory=1Gi")
    claim = f"pvc/data-{BROKER}-0"
    storage = on_call.kubectl("get", claim, "--output=jsonpath={.spec.storageClassName}")
    on_call.kubectl("patch", "storageclass", storage, "--patch=allowVolumeExpansion: true")
    node = on_call.kubectl("get", "pod", f"{BROKER}-0", "--output=jsonpath={.spec.nodeName}")
    assert isinstance(on_call.cluster, NodeCluster)
    in_node = inside(on_call.cluster.layout.node(int(node.removeprefix("node"))))
    # The test cluster's volumes are plain folders. Mount a tmpfs on this one to limit its size.
    disk = f"{VOLUMES}/{on_call.volume(f'data-{BROKER}-0')}"
    on_call.kubectl("scale", f"statefulset/{BROKER}", "--replicas=0")
    on_call.kubectl("wait", "--for=delete", f"pod/{BROKER}-0", "--timeout=5m")
    run([*in_node, "mount", "--types=tmpfs", "--options=size=700m", "tmpfs", disk])
    on_call.kubectl("scale", f"statefulset/{BROKER}", "--replicas=1")
    on_call.client.doctor()

    with loses_nothing(on_call.target):
        run([*in_node, "fallocate", "--length=200m", f"{disk}/other"])
        wait_for(lambda: "runbooks.md#full-disk" in on_call.diagnosis())
        on_call.run_runbook("Make room on a disk")

        run([*in_node, "fallocate", "--length=450m", f"{disk}/other"])
        wait_for(lambda: "runbooks.md#full-disk" in on_call.diagnosis())
        for command in on_call.run_section("runbooks.md", "Full disk"):
            if command.startswith("doctor"):  # Grow the disk, as a storage provider would.
                run([*in_node, "mount", "--options=remount,size=2g", disk])
        on_call.run_runbook("Grow the volumes")
        on_call.upgrade("broker.persistence.size=40Gi", *WAIT_OPTIONS)
    run([*in_node, "umount", "--lazy", disk])


@pytest.mark.parametrize("source", ["values", "secret"])
def test_leaked_password_is_replaced_under_traffic_and_its_thief_cut_off(
    on_call: OnCall, source: str
) -> None:
    def store(password: str) -> None:
        data = {"password": "admin", "worker-password": password, "erlang-cookie": "C" * 32}
        secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "mine"}}
        on_call.kubectl("apply", "--filename=-", text=json.dumps({**secret, "stringData": data}))

    def thief_consumes() -> bool:
        return "thief" in on_call.kubectl(
            "exec", f"{BROKER}-0", "--", "rabbitmqctl", "list_consumers"
        )

    store("leaked")
    auth = "workerPassword=leaked" if source == "values" else "existingSecret=mine"
    on_call.install(1, f"{FLOWING},broker.auth.{auth}")
    thief = start_probe_pod(on_call.cluster, on_call.target.namespace, "thief")
    thief.exec(["sh", "-c", 'python -c "$0" > /dev/null 2>&1 &', THIEF])
    wait_for(thief_consumes)

    with loses_nothing(on_call.target):
        if source == "secret":
            store("new")
        on_call.run_runbook("Leaked password", skip=int(source == "secret"))

    assert not thief_consumes()
    wait_for(lambda: "invalid credentials" in on_call.kubectl("logs", f"{BROKER}-0", "--since=2s"))


def test_rollback_ends_an_interrupted_upgrade_that_broke_a_broker(on_call: OnCall) -> None:
    on_call.install(3, FLOWING)
    mistake = "broker.env.RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=+bogus"
    upgrade = f"helm upgrade demo ./chart --reuse-values --set {mistake} --wait"
    await_crash = f"until kubectl logs --previous {BROKER}-2 || ! kill -0 $!; do sleep 1; done"
    with loses_nothing(on_call.target):
        on_call.reader.run(f"{upgrade} & {await_crash}; kill -KILL $!")
        assert "pending-upgrade" in on_call.client.helm("history")
        on_call.run_runbook("Rollback")


def test_scale_down_without_hooks_is_undone_as_doctor_and_the_hook_advise(on_call: OnCall) -> None:
    # Shorten the grace period to save time. A stopping broker spends up to half of it waiting for
    # its queues to have a quorum without it, which can't happen here.
    on_call.install(3, f"{FLOWING},broker.terminationGracePeriodSeconds=60")
    advice = "Set broker.replicas back to 3"
    with loses_nothing(on_call.target):
        on_call.upgrade("broker.replicas=1", "--no-hooks")
        wait_for(lambda: len(on_call.client.broker_pods()) == 1)
        wait_for(lambda: advice in on_call.diagnosis())
        assert advice in on_call.client.in_reconciler("-m", "admin", "wait", "--timeout=5")[1]
        on_call.upgrade("broker.replicas=3", *WAIT_OPTIONS)
    assert_fully_replicated(on_call, 3)


def test_doctor_runs_while_the_brokers_image_cannot_be_pulled(on_call: OnCall) -> None:
    values = (f"--values={worker_image_values(on_call.cluster)}", "--no-hooks")
    mistake = "--set=broker.replicas=3,broker.image.tag=4.3.6-typo"
    on_call.client.helm("install", CHART, *values, mistake)
    wait_for(lambda: on_call.diagnosis().count("no answer") == 3)
    assert "runbooks.md#silent-broker" in on_call.diagnosis()
    on_call.run_runbook("Silent broker")


def test_certificates_are_renewed_and_all_brokers_stopped_as_advised(on_call: OnCall) -> None:
    risky = "broker.persistence.retentionPolicy.whenScaled=Delete"
    tls = "broker.tls.enabled=true,broker.tls.validityDays=10"
    on_call.install(3, f"{FLOWING},{risky},{tls},broker.terminationGracePeriodSeconds=60")
    claims = [f"data-{BROKER}-{ordinal}" for ordinal in range(3)]
    volumes = list(map(on_call.volume, claims))

    with loses_nothing(on_call.target):
        on_call.run_advised_commands(on_call.diagnosis())
        on_call.upgrade("broker.tls.validityDays=365", *WAIT_OPTIONS)
        on_call.client.delete_pods(f"{BROKER}-2")  # Its peers may still have the old CA.
        wait_for(lambda: on_call.diagnosis().count("364 days left") == 3)
        on_call.client.doctor()

        on_call.upgrade_as_advised("broker.tls.interNode=false")
    assert list(map(on_call.volume, claims)) == volumes
    assert_fully_replicated(on_call, 3)


def test_immutable_settings_of_one_broker_are_changed_as_advised(on_call: OnCall) -> None:
    values = (f"--values={worker_image_values(on_call.cluster)}", "--no-hooks")
    mistake = f"--set={FLOWING},broker.persistence.storageClass=typo,broker.service.type=NodePort"
    on_call.client.helm("install", CHART, *values, mistake)
    wait_for(lambda: len(on_call.client.broker_pods()) == 1)
    on_call.upgrade_as_advised("broker.persistence.storageClass=")

    with loses_nothing(on_call.target):
        on_call.upgrade_as_advised("broker.service.ports={amqp}")
        on_call.upgrade_as_advised(f"broker.persistence.existingClaim=data-{BROKER}-0")


def test_generated_secret_is_kept_and_the_cookie_changed_as_advised(on_call: OnCall) -> None:
    on_call.install(3, f"{FLOWING},broker.terminationGracePeriodSeconds=60")
    with loses_nothing(on_call.target):
        assert "no such Secret" in on_call.upgrade("broker.auth.existingSecret=typo", code=1)
        on_call.upgrade_as_advised(f"broker.auth.existingSecret={BROKER}")
        on_call.client.doctor()
        on_call.upgrade_as_advised("broker.auth.existingSecret=,broker.auth.erlangCookie=another")
    assert_fully_replicated(on_call, 3)


def test_upgrade_from_a_version_that_never_ran_passes_with_the_guard_off_as_advised(
    on_call: OnCall,
) -> None:
    values = (f"--values={worker_image_values(on_call.cluster)}", "--no-hooks")
    on_call.client.helm("install", CHART, *values, f"--set={FLOWING},broker.image.tag=4.1.66")

    corrected = f"broker.image.tag={default_tag('rabbitmq')}"
    assert "set broker.upgradeGuard.enabled to false" in on_call.upgrade(corrected, code=1)
    on_call.upgrade(f"{corrected},broker.upgradeGuard.enabled=false", *WAIT_OPTIONS)
    with loses_nothing(on_call.target):
        on_call.client.doctor()


def test_reinstall_over_three_old_claims_shrinks_to_one_broker_as_advised(on_call: OnCall) -> None:
    depths = on_call.build_backlog()
    on_call.client.helm("uninstall", "--cascade=foreground")
    wait_for(lambda: not on_call.kubectl("get", "statefulsets,deployments", "--output=name"))

    values = f"--values={worker_image_values(on_call.cluster)}"
    assert "Set broker.replicas to 3" in on_call.client.helm("install", CHART, values, code=1)
    on_call.install(3, "consumer.enabled=false,producer.enabled=false")
    on_call.upgrade("broker.replicas=1", *WAIT_OPTIONS)
    wait_for(lambda: on_call.depths() == depths)


def kill_scale_down(on_call: OnCall, ordinal: int) -> str:
    """Start a scale-down to one broker, and kill its hook while it stops broker `ordinal`.

    Returns that broker's node name.
    """
    watch = on_call.reader.watch
    leaving = sorted(watch.pods(BROKERS), key=name)[ordinal]
    with ThreadPoolExecutor() as pool:
        upgrade = pool.submit(on_call.client.helm, "upgrade", *SCALE_DOWN, code=1)
        log = watch.log(leaving, "rabbitmq", follow=True, tail_lines=0, timeout=TIMEOUT_SECONDS)
        assert any("RabbitMQ is asked to stop" in line for line in log), upgrade.result()
        (hook,) = watch.pods(f"{COMPONENT}=guard")
        kill_pod(on_call.target, hook)
        upgrade.result()
    members = on_call.rabbitmqctl("eval", "rabbit_nodes:list_members().")
    node = re.search(rf"rabbit@{name(leaving)}[^']+", members)
    assert node, "the kill came too late"
    return node[0]


def assert_fully_replicated(on_call: OnCall, size: int) -> None:
    """Wait until the cluster has `size` brokers, and every queue has a replica on each."""
    doctor = on_call.client.doctor
    wait_for(lambda: {queue["replicas_online"] for queue in doctor()["queues"]} == {size})
    assert [len(broker["members"]) for broker in doctor()["brokers"]] == [size] * size


@pytest.mark.parametrize("ordinal", [2, 1], ids=["majority", "no-majority"])
def test_killed_scale_down_is_finished_by_a_second_run(on_call: OnCall, ordinal: int) -> None:
    on_call.install(3, f"{FLOWING},queues.events.type=stream")
    with loses_nothing(on_call.target):
        kill_scale_down(on_call, ordinal)
        on_call.client.helm("upgrade", *SCALE_DOWN)
    assert_fully_replicated(on_call, 1)


@pytest.mark.parametrize("state", ["stopped", "forgotten"])
def test_killed_scale_down_is_undone_by_the_runbook(on_call: OnCall, state: str) -> None:
    on_call.install(3, f"{FLOWING},queues.events.type=stream")
    with loses_nothing(on_call.target):
        node = kill_scale_down(on_call, 1)
        if state == "forgotten":  # As if the hook had been killed one step later.
            on_call.rabbitmqctl("forget_cluster_node", node)
        on_call.run_runbook("Undo a scale-down")
    assert_fully_replicated(on_call, 3)


def test_rabbitmq_4_2_with_mnesia_is_upgraded_under_traffic(
    on_call: OnCall, tmp_path: Path
) -> None:
    old = old_broker_image(tmp_path)
    on_call.cluster.load([old])
    with_mnesia = "--set=broker.env.RABBITMQ_FEATURE_FLAGS=-khepri_db"
    on_call.install(3, f"{FLOWING},broker.image.tag={old.tag}", with_mnesia)
    too_early = ("--reuse-values", f"--set=broker.image.tag={default_tag('rabbitmq')}")
    refusal = on_call.client.helm("upgrade", tmp_path / "chart", *too_early, code=1)
    assert "khepri_db" in refusal
    assert "runbooks.md#upgrade-rabbitmq" in refusal
    on_call.client.helm("rollback", "1", *WAIT_OPTIONS)
    with loses_nothing(on_call.target):
        on_call.run_runbook("Upgrade from RabbitMQ 4.2")
    (version,) = {broker["version"] for broker in on_call.client.doctor()["brokers"]}
    assert version.startswith("4.3.")


def old_broker_image(folder: Path) -> Image:
    """Build a RabbitMQ 4.2 image, by adding conda-forge's build to the stand-in broker image."""
    OLD_RABBITMQ.path()
    with tarfile.open(folder / "layer.tar", "w") as layer:
        layer.add(OLD_RABBITMQ.prefix, "opt/old")
    environment = {
        **standin.ENVIRONMENT,
        "PATH": f"/opt/old/lib/rabbitmq/sbin:/opt/old/bin:{standin.PATH}",
        # conda-forge's build looks for these files under its install prefix, so set the usual
        # paths.
        "RABBITMQ_ADVANCED_CONFIG_FILE": "/etc/rabbitmq/advanced.config",
        "ERL_ROOTDIR": "/opt/old/lib/erlang",
        "RABBITMQ_CONFIG_FILE": "/etc/rabbitmq/rabbitmq.conf",
        "RABBITMQ_CONFIG_FILES": "/etc/rabbitmq/conf.d/*.conf",
        "RABBITMQ_MNESIA_BASE": "/var/lib/rabbitmq/mnesia",
        "RABBITMQ_LOG_BASE": "/tmp",  # noqa: S108 - in the pod
        "RABBITMQ_LOGS": "-",
    }
    tag = f"{OLD_RABBITMQ.version}-management"
    image = Image("docker.io/library/rabbitmq", tag, folder / "image.tar")
    config = {"Env": [f"{name}={value}" for name, value in environment.items()]}
    layers = [BROKER_ROOT.archive(), folder / "layer.tar"]
    oci.write_archive(image.archive, image.reference, layers, config)
    return image


def follow_backup_page(on_call: OnCall, *headings: str) -> None:
    """Run the commands under these headings of backup.md."""
    for heading in headings:
        list(on_call.run_section("backup.md", heading))


def test_backup_of_definitions_restores_a_queue_and_a_user_made_by_hand(on_call: OnCall) -> None:
    on_call.install(1, "consumer.enabled=false,producer.enabled=false")
    on_call.rabbitmqctl("add_user", "alice", "her-password")
    queue = {"name": "by-hand", "vhost": "/", "durable": True, "auto_delete": False}
    declare = ("exec", "--stdin", f"{BROKER}-0", "--", "rabbitmqctl", "import_definitions")
    on_call.kubectl(*declare, text=json.dumps({"queues": [queue]}))
    wait_for(lambda: "by-hand" in on_call.rabbitmqctl("list_queues", "name"))
    follow_backup_page(on_call, "Export the definitions", "Save the values and Secrets")

    list(on_call.run_section("upgrade.md", "Uninstall"))
    on_call.kubectl("delete", "pvc", "--all")
    follow_backup_page(on_call, "Restore the definitions")

    assert "by-hand" in on_call.rabbitmqctl("list_queues", "name")
    on_call.rabbitmqctl("authenticate_user", "alice", "her-password")
    on_call.client.doctor()


def test_backup_of_volumes_is_restored_in_place(on_call: OnCall) -> None:
    depths = on_call.build_backlog()
    password = on_call.kubectl(*READ_PASSWORD)
    follow_backup_page(on_call, "Save the values and Secrets", "Back up the brokers")
    on_call.client.doctor()
    on_call.rabbitmqctl("purge_queue", "test")

    follow_backup_page(on_call, "Restore the brokers")

    wait_for(lambda: on_call.depths() == depths)
    on_call.rabbitmqctl("authenticate_user", "admin", password)


def test_backup_is_restored_into_a_new_cluster(on_call: OnCall, tmp_path: Path) -> None:
    depths = on_call.build_backlog()
    password = on_call.kubectl(*READ_PASSWORD)
    follow_backup_page(on_call, "Save the values and Secrets", "Back up the brokers")
    on_call.client.doctor()

    assert isinstance(on_call.cluster, NodeCluster)
    with private_cluster("restored") as cluster:
        elsewhere = OnCall(cluster, on_call.target.namespace, tmp_path)
        # Move the clones to the other cluster, as a tool such as Velero would.
        for claim in ("monday-0", "monday-1", "monday-2"):
            clone = on_call.cluster.layout.volumes / on_call.volume(claim)
            run(["cp", "--archive", "--no-target-directory", clone, elsewhere.create_claim(claim)])

        follow_backup_page(elsewhere, "Install from the copies")

        wait_for(lambda: elsewhere.depths() == depths)
        elsewhere.rabbitmqctl("authenticate_user", "admin", password)
