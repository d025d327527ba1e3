"""`make drills`: a company's certificate lacks the pods' names, and its user follows the advice."""

import re
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from devcluster.engines.node.cluster import NodeCluster
from tests.cluster.support.mistakes import GIVE_UP_SOON, NOT_READY, TRAFFIC
from tests.cluster.support.reader import FULLNAME, Reader, reader
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import (
    delete_namespace,
    loses_nothing,
    wait_for,
    worker_image_values,
)
from tests.support.certificates import Authority
from tests.support.commands import inline_code, shell_lines
from tests.support.guide import read_page, section

pytestmark = pytest.mark.needs("cluster", "helm4")

OUTSIDE = "mq.example.com"
GUIDE = section(read_page("guides/chart/broker.md"), "Use your own certificate")
WITH_CERTIFICATE, WITHOUT_INTER_NODE = re.findall(r"(?s)```yaml\n(.*?)```", GUIDE)
WAIT = "--wait --timeout=15m"


@pytest.fixture
def user(cluster: NodeCluster, tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Reader]:
    namespace = f"certificate-{request.node.callspec.id}"
    user = reader(cluster, namespace, tmp_path)
    yield user
    delete_namespace(user.target)


def create_secret(user: Reader, *names: str) -> None:
    """Issue a certificate for OUTSIDE and `names`, and store it with the guide's command."""
    certificate, key = Authority(user.folder).issue(OUTSIDE, *names)
    shutil.move(certificate, user.folder / "tls.crt")
    shutil.move(key, user.folder / "tls.key")
    [command] = shell_lines(GUIDE)
    user.run(command)


def upgrade(user: Reader, values: str, brokers: int, options: str, code: int = 0) -> str:
    (user.folder / "tls.yaml").write_text(values)
    files = f"-f {worker_image_values(user.target.cluster)} -f tls.yaml"
    sets = f"--set {TRAFFIC},broker.replicas={brokers}"
    return user.run(f"helm upgrade --install demo ./chart {files} {sets} {options}", code)


def install_in_a_hurry(user: Reader, brokers: int) -> str:
    """Install with a certificate for OUTSIDE only, and return the log that Helm's error names."""
    create_secret(user)
    error = upgrade(user, WITH_CERTIFICATE, brokers, f"--set {GIVE_UP_SOON}", code=1)
    assert NOT_READY in error

    show_log = re.findall(r"`(kubectl [^`]* logs [^`]+)`", error)[0]
    wait_for(lambda: "#use-your-own-certificate" in user.run(f"{show_log} || true"))
    log = user.run(show_log)
    print(error, log)
    return log


def assert_messages_flow(user: Reader) -> None:
    with loses_nothing(user.target) as ledger:
        ReleaseClient(user.target).doctor()
    print(f"{ledger.confirmed()} confirmed")


@pytest.mark.parametrize("brokers", [1, 3], ids=["one", "three"])
def test_messages_flow_after_turning_off_inter_node_tls_as_advised(
    user: Reader, brokers: int
) -> None:
    log = install_in_a_hurry(user, brokers)
    assert "broker.tls.interNode to false" in log

    if brokers > 1:
        assert "#stop-all-brokers" in log
        runbooks = read_page("operations/runbooks.md")
        shortcuts = shell_lines(runbooks.partition("\n## ")[0])
        user.run("; ".join([*shortcuts, *shell_lines(section(runbooks, "Stop all brokers"))]))
    upgrade(user, WITHOUT_INTER_NODE, brokers, WAIT)

    assert_messages_flow(user)


@pytest.mark.parametrize("brokers", [3], ids=["names"])
def test_messages_flow_after_a_new_certificate_with_the_guides_names(
    user: Reader, brokers: int
) -> None:
    log = install_in_a_hurry(user, brokers)
    in_table = "\n".join(line for line in GUIDE.splitlines() if line.startswith("|"))
    names = [name for name in inline_code(in_table) if FULLNAME in name]
    names = [name.replace(".shop.", f".{user.target.namespace}.") for name in names]
    assert names[0] in log

    user.run("kubectl delete secret broker-certificate")
    create_secret(user, *names)
    upgrade(user, WITH_CERTIFICATE, brokers, f"{WAIT} --set reconciler.timeoutSeconds=840")

    assert_messages_flow(user)
