"""start.sh explains a certificate that doesn't work between brokers."""

import os
import shutil
import subprocess
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path

import pytest

from devcluster.host.broker import install_newest
from tests.chart.support.rendering import Render
from tests.support.certificates import VALID, Authority

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

DOMAIN = "demo-broker-nodes.shop.svc.cluster.local"
NODE = f"rabbit@demo-broker-0.{DOMAIN}"
OUTSIDE = "mq.bank.internal"
STARTED = "RabbitMQ starts"


@dataclass(frozen=True)
class Pod:
    """The files of a broker's pod, in `folder`."""

    render: Render
    folder: Path

    def mount_certificate(
        self, name: str, for_servers_only: bool = False, valid: timedelta = VALID
    ) -> None:
        authority = Authority(self.folder / "secrets-tls")
        certificate, key = authority.issue(
            OUTSIDE, name, valid=valid, for_servers_only=for_servers_only
        )
        shutil.copy(certificate, authority.folder / "tls.crt")
        shutil.copy(key, authority.folder / "tls.key")

    def add_data(self) -> None:
        (self.folder / "mnesia" / NODE / "msg_stores/vhosts/default").mkdir(parents=True)

    def start(self, replicas: int = 1, **tls: object) -> subprocess.CompletedProcess[str]:
        """Run start.sh with the real Erlang, up to the point where it would start RabbitMQ."""
        tls |= {"enabled": True, "source": "existingSecret", "existingSecret": "company"}
        release = self.render({"broker": {"replicas": replicas, "tls": tls}})
        secrets = self.folder / "secrets"
        for name, text in release.get("ConfigMap", "broker").body["data"].items():
            (self.folder / name).write_text(text.replace("/run/secrets/rabbitmq", str(secrets)))

        secrets.mkdir()
        (secrets / "erlang-cookie").write_text("cookie")
        (self.folder / "rabbitmq-server").write_text(f"#!/bin/sh\necho {STARTED}\n")
        (self.folder / "rabbitmq-server").chmod(0o700)

        env = {"HOME": str(self.folder), "RABBITMQ_NODENAME": NODE, "POD_NAME": "demo-broker-0"}
        env["PATH"] = f"{self.folder}:{install_newest().erlang}/bin:{os.environ['PATH']}"
        command = ["bash", str(self.folder / "start.sh")]
        return subprocess.run(command, env=env, capture_output=True, text=True, check=False)


@pytest.fixture
def pod(render: Render, tmp_path: Path) -> Pod:
    return Pod(render, tmp_path)


@pytest.mark.parametrize(
    ("name", "for_servers_only", "reason"),
    [(OUTSIDE, False, "hostname_check_failed"), (f"*.{DOMAIN}", True, "invalid_ext_key")],
    ids=["outside name", "servers only"],
)
def test_new_broker_with_an_unfit_certificate_stops_and_says_what_to_do(
    pod: Pod, name: str, for_servers_only: bool, reason: str
) -> None:
    pod.mount_certificate(name, for_servers_only)

    run = pod.start()

    assert (run.returncode, run.stdout) == (1, "")
    assert reason in run.stderr
    assert run.stderr.index(f"*.{DOMAIN}") < run.stderr.index("broker.tls.interNode to false")
    assert "unencrypted" in run.stderr
    assert "runbooks.md#stop-all-brokers" in run.stderr


def test_new_broker_with_an_expired_certificate_stops_and_advises_only_renewal(pod: Pod) -> None:
    pod.mount_certificate(f"*.{DOMAIN}", valid=timedelta(minutes=-1))

    run = pod.start()

    assert (run.returncode, run.stdout) == (1, "")
    assert "Renew the certificate" in run.stderr
    assert "interNode" not in run.stderr


@pytest.mark.parametrize(
    ("name", "inter_node"), [(f"*.{DOMAIN}", True), (OUTSIDE, False)], ids=["names", "interNode"]
)
def test_broker_starts_silently_after_either_cure(pod: Pod, name: str, inter_node: bool) -> None:
    pod.mount_certificate(name)

    run = pod.start(interNode=inter_node)

    assert (run.stdout.strip(), run.stderr) == (STARTED, "")


@pytest.mark.parametrize(("replicas", "starts"), [(1, True), (3, False)])
def test_broker_with_data_and_an_unfit_certificate_starts_only_if_it_has_no_peers(
    pod: Pod, replicas: int, starts: bool
) -> None:
    pod.mount_certificate(OUTSIDE)
    pod.add_data()

    run = pod.start(replicas)

    assert (STARTED in run.stdout) == starts
    assert "hostname_check_failed" in run.stderr
