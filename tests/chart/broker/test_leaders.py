"""Queue leaders spread evenly over three real brokers."""

import re
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pytest

from chartproof import Release
from devcluster.engines.pods import Body, read_variables, write_volumes
from devcluster.host.standin import is_broker
from tests.chart.support.rendering import Render
from tests.support.container import Container, Mount, start
from tests.support.images import broker_image, local_image
from tests.support.network_namespaces import NetworkNamespaces
from tests.support.reconciler_pod import pod_spec
from tests.support.waiting import wait_until

WITHIN_S = 180
PODS = {"0": "broker", "1": "broker", "2": "broker", "r": "reconciler", "p": "producer"}
"""The workload of each pod, by the end of the pod's name."""
DOMAIN = "default.svc.cluster.local"
COUNT_LEADERS = """
import collections, http.client, json, ssl, time
while True:
    api = http.client.HTTPSConnection("mq-broker", 15671, context=ssl._create_unverified_context())
    api.request("GET", "/api/queues", headers={"Authorization": "Basic YWRtaW46cHc="})  # admin:pw
    queues = [queue for queue in json.load(api.getresponse()) if queue["type"] == "quorum"]
    print(sorted(collections.Counter(queue["leader"] for queue in queues).values()), flush=True)
    time.sleep(2)
"""


@contextmanager
def on_ipv6(release: Release, folder: Path) -> Iterator[None]:
    """Run PODS on a network with only IPv6 addresses, which the tests' Kubernetes lacks."""
    with NetworkNamespaces(list(PODS)) as network, ExitStack() as running:
        addresses = {pod: network.add_ipv6_address(pod) for pod in PODS}
        hosts = ["::1 localhost"]
        for pod in "012":
            names = f"mq-broker-{pod}.mq-broker-nodes.{DOMAIN} mq-broker-{pod} mq-broker"
            hosts.append(f"{addresses[pod]} {names}")
        (folder / "hosts").write_text("\n".join(hosts))

        for pod, workload in PODS.items():
            spec = pod_spec(release, workload)
            name = f"mq-{workload}-{pod}"
            fields = {"POD_NAME": name, "POD_NAMESPACE": "default", "POD_IPS": addresses[pod]}
            for body in spec.get("initContainers", []) + spec["containers"]:
                write_volumes(release, spec, body, folder / name)
                wanted = container(release, body, fields, folder, network.namespace(pod))
                with (folder / f"{body['name']}.log").open("ab") as log:
                    process = running.enter_context(start(wanted, log))
                if body not in spec["containers"]:
                    assert process.wait(WITHIN_S) == 0
        yield


def container(
    release: Release, body: Body, fields: dict[str, str], folder: Path, network: Path
) -> Container:
    """Return a rendered container, with the variables that come from its pod's `fields`."""
    image = broker_image() if is_broker(body["image"]) else local_image()
    mounts = [*image.mounts, Mount(str(folder / "hosts"), "/etc/hosts")]
    for mount in body.get("volumeMounts", []):
        path = mount["mountPath"]
        mounts.append(Mount(f"{folder}/{fields['POD_NAME']}{path}", path, read_only=False))

    variables = {**image.env, **fields}
    for name, text in read_variables(release, body).items():
        variables[name] = re.sub(r"\$\((\w+)\)", lambda found: fields[found[1]], text)
    user = image.user
    return Container(
        body["command"], mounts, variables, user, user, fields["POD_NAME"], str(network)
    )


def last_line(log: Path) -> str:
    return log.read_text().strip().rpartition("\n")[2]


@pytest.mark.needs("namespaces", "debian")
@pytest.mark.extended
def test_three_brokers_on_ipv6_alone_lead_as_many_queues_each_and_copy_streams_over_tls(
    render: Render, tmp_path: Path
) -> None:
    sidecar = {"name": "leaders", "image": "python", "command": ["python3", "-c", COUNT_LEADERS]}
    values = {
        "audit": True,
        "fullnameOverride": "mq",
        "workerDefaults": {"image": {"pullPolicy": "Never"}},  # as `make up` sets it
        "broker": {"replicas": 3, "tls": {"enabled": True}, "auth": {"password": "pw"}},
        "producer": {"queue": "stream", "extraContainers": [sidecar]},
        "consumer": {"enabled": False},
        # Nine quorum queues: four, their dead-letter queues, and that of `helm test`.
        "queues": {"stream": {"type": "stream"}, **{name: {} for name in "abcd"}},
    }
    with on_ipv6(render(values), tmp_path):
        # A message in a stream is confirmed once most brokers have it.
        wait_until(lambda: "confirmed" in last_line(tmp_path / "producer.log"), WITHIN_S, 0.5)
        wait_until(lambda: last_line(tmp_path / "leaders.log") == "[3, 3, 3]", WITHIN_S, 0.5)
        assert "error: " not in (tmp_path / "reconciler.log").read_text().rpartition("matches")[2]
