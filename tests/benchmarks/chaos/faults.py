"""The failures and maintenance operations that `make chaos` injects.

Each ends with three brokers and a working handler. Before a broker fails, it is made the queue's
leader, because losing a follower would interrupt nothing.
"""

import time
from collections.abc import Callable, Iterator
from random import Random

from chartproof.shell import run
from devcluster.engines.node import machine
from devcluster.engines.node.layout import NodeLayout
from devcluster.release.watch import COMPONENT, Object, Watch, name
from tests.benchmarks.chaos.release import BROKERS, Release
from tests.cluster.support.nodes import start_nodes
from tests.cluster.support.releases import kill_pod
from tests.support.tools import KUBECTL

# Kubernetes notices a lost node after 50 s, so some outages end before that, and some after.
OUTAGE_S = (20, 70)
BAD_DEPLOY_S = 10
LOG_FLUSH_S = 0.5


def kill_broker(release: Release, random: Random) -> None:
    """Kill a broker without warning."""
    broker = random.choice(_pods(release, "broker"))
    _make_leader(release, broker)
    kill_pod(release.client.target, broker)


def kill_workers(release: Release, random: Random) -> None:
    """Kill a consumer and a producer without warning."""
    for component in ("consumer", "producer"):
        kill_pod(release.client.target, random.choice(_pods(release, component)))


def cut_off_node(release: Release, random: Random) -> None:
    """Disconnect a node from the network, and reconnect it after a while."""
    node = _leaders_node(release, random)
    _set_link(release, node, "down")
    time.sleep(random.uniform(*OUTAGE_S))
    _set_link(release, node, "up")


def stop_node(release: Release, random: Random) -> None:
    """Power a node off and on again. Unlike in a real power cut, unsynced writes survive."""
    node = _leaders_node(release, random)
    _set_link(release, node, "down")  # A machine without power closes no connection.
    time.sleep(LOG_FLUSH_S)  # Whatever was acknowledged until now must reach the log files.
    machine.stop_node(node)
    time.sleep(random.uniform(*OUTAGE_S))
    start_nodes()


def delete_volume(release: Release, random: Random) -> None:
    """Kill a broker, and delete its data."""
    broker = random.choice(_pods(release, "broker"))
    _make_leader(release, broker)
    release.client.kubectl("delete", "pvc", f"data-{name(broker)}", "--wait=false")
    kill_pod(release.client.target, broker)


def restart_everything(release: Release, _random: Random) -> None:
    """Delete all pods at once, with a second's notice."""
    selector = f"--selector=app.kubernetes.io/instance={release.client.target.release}"
    release.client.delete_pods(selector, "--now")


def upgrade(release: Release, random: Random) -> None:
    """Replace every broker and worker by a rolling upgrade."""
    build = random.randrange(10**6)
    components = ("broker", "producer", "consumer")
    release.upgrade(*(f"--set={each}.podAnnotations.build=b{build}" for each in components))


def roll_back(release: Release, random: Random) -> None:
    """Go back to any earlier good revision. If there is none, make one first."""
    if len(release.good_revisions) == 1:
        release.upgrade("--set=consumer.podAnnotations.build=second")
    release.roll_back(random.choice(release.good_revisions[:-1] or release.good_revisions))


def rotate_passwords(release: Release, random: Random) -> None:
    """Change the admin's and the workers' passwords, and make the workers log in again."""
    password = f"p{random.randrange(10**12)}"
    release.upgrade(f"--set=broker.auth.workerPassword={password},broker.auth.password={password}")
    close = ("rabbitmqctl", "close_all_user_connections", "worker", "rotation")
    release.client.kubectl("exec", name(_pods(release, "broker")[0]), "--", *close)


def scale_brokers(release: Release, _random: Random) -> None:
    """Scale to one broker and back. More than three won't fit: the profile allows one per node."""
    for size in (1, BROKERS):
        release.upgrade(f"--set=broker.replicas={size}")


def scale_consumers(release: Release, random: Random) -> None:
    """Change the number of consumers."""
    sizes = sorted({1, 2, 3, 4, 5} - {len(_pods(release, "consumer"))})
    release.upgrade(f"--set=consumer.replicas={random.choice(sizes)}")


def failing_handler(release: Release, _random: Random) -> None:
    """Deploy a handler that fails on every tenth message, and then roll back."""
    release.upgrade("--set=consumer.handler=shop:failing")
    time.sleep(BAD_DEPLOY_S)
    release.roll_back(release.good_revisions[-1])


FAULTS: dict[str, Callable[[Release, Random], None]] = {
    fault.__name__.replace("_", "-"): fault
    for fault in (
        kill_broker,
        kill_workers,
        cut_off_node,
        stop_node,
        delete_volume,
        restart_everything,
        upgrade,
        roll_back,
        rotate_passwords,
        scale_brokers,
        scale_consumers,
        failing_handler,
    )
}


def draw_faults(random: Random) -> Iterator[str]:
    """Yield fault names forever, in shuffled rounds that contain each fault once."""
    while True:
        yield from random.sample(list(FAULTS), len(FAULTS))


def _pods(release: Release, component: str) -> list[Object]:
    pods = Watch(release.client.target).pods(f"{COMPONENT}={component}")
    return sorted((pod for pod in pods if "deletionTimestamp" not in pod["metadata"]), key=name)


def _make_leader(release: Release, broker: Object) -> None:
    transfer = 'rabbitmq-queues transfer_leadership test "$RABBITMQ_NODENAME"'
    code, output = release.client.run(KUBECTL, "exec", name(broker), "--", "bash", "-c", transfer)
    assert code == 0 or "already the leader" in output, output


def _leaders_node(release: Release, random: Random) -> NodeLayout:
    """Choose a node, and make its broker the queue's leader.

    Never choose the first node, which runs the only control plane and DNS server.
    """
    node = random.choice([it for it in release.cluster.layout.nodes() if not it.control_plane])
    (broker,) = (pod for pod in _pods(release, "broker") if pod["spec"]["nodeName"] == node.name)
    _make_leader(release, broker)

    for component in ("producer", "consumer"):
        if {pod["spec"]["nodeName"] for pod in _pods(release, component)} == {node.name}:
            print(f"{'':10}Every {component} is on that node, so the stall lasts the whole outage.")
    return node


def _set_link(release: Release, node: NodeLayout, state: str) -> None:
    run(["ip", "-n", release.cluster.layout.switch, "link", "set", f"port{node.number}", state])
