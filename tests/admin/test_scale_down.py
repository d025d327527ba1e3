"""The guard finishes an interrupted scale-down of two real brokers, without Kubernetes."""

import os
import socket
import sys
from collections.abc import Iterator
from contextlib import closing
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from admin.brokers import tools
from admin.common.settings import ADMINISTRATOR, Settings
from admin.guard.shrink import LEAVE_AND_STOP, shrink
from devcluster.host.process_group import ProcessGroup
from tests.support.broker import LOGIN, NO_BUSY_WAIT
from tests.support.broker_cluster import BrokerCluster, Member, running
from tests.support.network_namespaces import inside

pytestmark = [pytest.mark.needs("broker", "namespaces"), pytest.mark.slow]

DOMAIN = "nodes.invalid"


class Pod(Member):
    """A member whose node is named after its pod, because the guard reads the pod's number."""

    def _prepare(self) -> None:
        super()._prepare()
        hosts = self._node.home / "hosts"
        hosts.write_text(
            "".join(
                f"{self._namespaces.address(pod, 'cluster')} {pod}.{DOMAIN}\n"
                for pod in self._namespaces.members
            )
        )
        resolver = self._node.home / "inetrc"
        resolver.write_text(f'{{file, hosts, "{hosts}"}}.\n{{lookup, [file]}}.\n')
        self._node.environment["ERL_INETRC"] = str(resolver)

    def _node_name(self, member: str) -> str:
        return f"rabbit@{member}.{DOMAIN}"


@pytest.fixture
def brokers(monkeypatch: pytest.MonkeyPatch) -> Iterator[BrokerCluster]:
    """Provide a cluster of two brokers, whose host names this process can resolve."""
    with running(("mq-0", "mq-1"), Pod) as brokers:
        addresses = {f"{pod.name}.{DOMAIN}": pod.address for pod in brokers.members}
        getaddrinfo = socket.getaddrinfo

        def resolve(host: str, *arguments: Any, **options: Any) -> object:
            return getaddrinfo(addresses.get(host.removesuffix("."), host), *arguments, **options)

        monkeypatch.setattr(socket, "getaddrinfo", resolve)
        yield brokers


@pytest.fixture
def sidecar(brokers: BrokerCluster, tmp_path: Path) -> Iterator[Path]:
    """Run tools.sh beside the first broker, with that broker's cookie, and return its home."""
    first = brokers.members[0]
    environment = first._node.environment | {
        "HOME": str(tmp_path),
        "SECRETS_DIR": str(first._node.home),
        "RABBITMQ_CTL_ERL_ARGS": f"-start_epmd false {NO_BUSY_WAIT}",
    }
    os.link(first._node.home / ".erlang.cookie", first._node.home / "erlang-cookie")
    command = ["bash", str(Path(tools.__file__).with_suffix(".sh"))]

    with closing(ProcessGroup()) as group:
        start = partial(group.start, command, environment, tmp_path, sys.stdout.buffer)
        inside(brokers.namespaces.namespace(first.name), start)
        yield tmp_path


def test_interrupted_scale_down_is_finished_although_the_service_leads_to_the_stopped_broker(
    brokers: BrokerCluster, sidecar: Path, tmp_path: Path, capfd: pytest.CaptureFixture[str]
) -> None:
    staying, leaving = brokers.members
    staying.declare("orders", x_queue_type="quorum")
    with staying.channel() as channel:
        channel.confirm_delivery()
        for number in range(100):
            channel.basic_publish("", "orders", str(number), mandatory=True)

    # The first run was killed after this step, which leaves the other broker without a majority.
    tools.run_tool(sidecar, leaving.node, "rabbitmqctl", "eval", LEAVE_AND_STOP)

    (tmp_path / "users" / ADMINISTRATOR).mkdir(parents=True)
    (tmp_path / "users" / ADMINISTRATOR / "password").write_text(LOGIN)
    # Until the stopped broker's probe has failed three times, the Service may choose that broker.
    service = f"http://{leaving.address}:{staying.management_port}"
    settings = Settings(tmp_path, service, administrator=LOGIN, tools_folder=sidecar)

    is_done = inside(brokers.network, partial(shrink, settings, 1, f"mq-1.{DOMAIN}."))

    output = capfd.readouterr().out
    assert is_done, output
    assert f"removed {leaving.node}" in output
    assert leaving.node not in staying.ask("/api/nodes?columns=name")[1]
    assert staying.depth("orders") == 100
