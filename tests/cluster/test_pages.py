"""Runs the commands of chart/README.md and docs/ against a real cluster."""

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from kr8s.objects import PersistentVolumeClaim, Pod

from devcluster.engine import Cluster
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support.reader import FULLNAME, RELEASE, Reader, reader
from tests.cluster.support.releases import delete_namespace, wait_for, worker_image_values
from tests.support.certificates import Authority
from tests.support.commands import inline_code, shell_lines
from tests.support.guide import read_page, section
from tests.support.servers import registry

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

BROKER, CONSUMER = f"{FULLNAME}-broker-0", f"deploy/{FULLNAME}-consumer"
# A broken handler that rejects every message. The test later replaces it with FIXED_HANDLER.
REJECTING_HANDLER = """\
from rabbitmq_workers import Message, Reject


def handle(message: Message) -> None:
    raise Reject("this is no order")
"""
FIXED_HANDLER = "sample_workers.consumer:handle"


@pytest.fixture(scope="module")
def demo(cluster: Cluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Reader]:
    """Provide a reader with the release that the guides start from.

    The tests below restart its pods often, which is quicker with the cluster's worker image.
    """
    user = reader(cluster, "pages", tmp_path_factory.mktemp("pages"))
    user.run(f"helm install {RELEASE} chart --wait -f {worker_image_values(cluster)}")
    wait_for(lambda: "Hello World" in user.run(f"kubectl logs {CONSUMER}"))
    yield user
    delete_namespace(user.target)


def test_a_worker_starts_without_compiling_anything(demo: Reader) -> None:
    output = demo.run(f"kubectl exec {CONSUMER} -- python -v -c 'import rabbitmq_workers.cli.main'")
    loaded = re.findall(r"^# code object from '?([^'\n]+)", output, re.M)
    assert {Path(file).suffix for file in loaded} == {".pyc"}


def test_the_notes_show_commands_that_work(demo: Reader) -> None:
    notes = demo.run(f"helm get notes {RELEASE}")
    typed = [line.strip() for line in notes.splitlines() if re.match(r"  (kubectl|helm) ", line)]
    assert [line.split()[1] for line in typed] == ["logs", "get", "port-forward", "exec", "test"]
    logs, secret, _, doctor, test = typed
    assert "The brokers and queues are healthy" in demo.run(doctor)
    assert "Hello World" in demo.run(logs.replace(" --follow", ""))
    assert len(demo.run(secret)) > 10
    assert test == f"helm test --namespace {demo.target.namespace} {RELEASE}"


def test_the_reconcilers_log_and_doctor_show_a_healthy_release(demo: Reader) -> None:
    text = read_page("operations/doctor.md")
    doctor, log = demo.run_page(text)
    assert "created queue test" in log.printed
    (sample,) = re.findall(r"^```text\n(.*?)^```$", text, re.M | re.S)
    printed = [line.split() for line in doctor.printed.splitlines()]
    without_figures = [line.split() for line in sample.splitlines() if not line.startswith("/")]
    assert [line for line in without_figures if line not in printed] == []


def test_the_commands_of_the_alerts_work_in_and_around_a_brokers_pod(demo: Reader) -> None:
    typed = set(inline_code(read_page("operations/alerts.md")))
    (within,) = (it for it in typed if it.startswith("kubectl exec"))
    for command in sorted(it for it in typed if it.startswith("rabbitmq")):
        assert demo.run(within.replace("rabbitmqctl ...", command)), command
    filled = {"kubectl logs --previous": f"kubectl logs --previous {CONSUMER} -c consumer"}
    errors = broker_errors(demo)
    restart_consumer(demo)
    demo.run(f"helm test {RELEASE}")
    assert broker_errors(demo) == errors

    # This release has neither of these kinds. test_tutorial.py and test_cert_manager.py cover them.
    typed = {it for it in typed if "cronjob" not in it and "certificate" not in it}
    for command in sorted(it for it in typed if it.startswith("kubectl") and it != within):
        assert demo.run(filled.get(command, command)), command


def broker_errors(demo: Reader) -> list[str]:
    return re.findall(r"\[error\].*", demo.run(f"kubectl logs {BROKER}"))


def restart_consumer(demo: Reader) -> None:
    """Restart the consumer's container, so that `kubectl logs --previous` has a log to show.

    The kubelet's garbage collector keeps only one container that isn't running. If it runs while
    the new container is created but not yet started, it removes the old container. In that case,
    restart again.
    """
    (pod,) = demo.watch.pods("app.kubernetes.io/component=consumer")
    stop = "import os, signal; os.kill(1, signal.SIGTERM)"

    def restart_keeps_previous_container() -> bool:
        restarts = consumer_status(demo)["restartCount"]
        Pod(dict(pod), api=demo.watch.api).exec(["python", "-c", stop], container="consumer")
        wait_for(lambda: consumer_status(demo)["restartCount"] > restarts)
        wait_for(lambda: consumer_status(demo)["ready"])
        return "terminated" in consumer_status(demo)["lastState"]

    wait_for(restart_keeps_previous_container)


def consumer_status(demo: Reader) -> Any:
    """Return the status of the consumer's container."""
    (pod,) = demo.watch.pods("app.kubernetes.io/component=consumer")
    return pod["status"]["containerStatuses"][0]


def test_dead_letters_are_redriven_once_the_handler_is_fixed(demo: Reader) -> None:
    (demo.folder / "orders.py").write_text(REJECTING_HANDLER)
    guide = read_page("guides/chart/code.md")
    (given,) = re.findall(r"^\| in the values \| `(.*)` \|$", guide, re.M)
    upgrade = f"helm upgrade {RELEASE} chart --reset-then-reuse-values --wait"
    demo.run(f"{upgrade} {given}")
    wait_for(lambda: depth(demo, "test.dead") > 0)
    fixed = f"--set consumer.handler={FIXED_HANDLER}"
    demo.run(f"{upgrade} {fixed} --set producer.enabled=false")
    wait_for(lambda: depth(demo, "test") == 0)
    waiting = depth(demo, "test.dead")
    seen, moved = demo.run_page(section(read_page("guides/workers/retries.md"), "Dead letters"))
    (cause,) = (line for line in seen.printed.splitlines() if "Reject" in line)
    assert str(waiting) in cause.split()
    assert f"moved {waiting} from test.dead: {waiting} to test\n" in moved.printed
    wait_for(lambda: depth(demo, "test.dead") == depth(demo, "test") == 0)
    handled = demo.run(f"kubectl logs {CONSUMER}")
    assert handled.count('"Hello World') >= waiting


def depth(demo: Reader, queue: str) -> int:
    """Count the messages in a queue."""
    listed = demo.run(f"kubectl exec {BROKER} -- rabbitmqctl --quiet list_queues name messages")
    found: dict[str, str] = dict(re.findall(r"^(\S+)\t(\d+)$", listed, re.M))
    return int(found[queue])


def test_a_running_release_is_scaled_its_queue_renamed_and_its_password_rotated(
    demo: Reader,
) -> None:
    demo.run(f"kubectl rollout restart {CONSUMER}")
    demo.run_page(section(read_page("guides/chart/resources.md"), "Scale the consumers"))
    demo.run_page(section(read_page("guides/chart/queues.md"), "Rename a queue"))
    *_, tested = demo.run_page(section(read_page("guides/chart/secrets.md"), "Change a password"))
    assert "Succeeded" in tested.printed
    assert "successfully rolled out" in demo.run(f"kubectl rollout status {CONSUMER}")
    listed = demo.run(f"kubectl exec {BROKER} -- rabbitmqctl --quiet list_queues name consumers")
    assert "\norders\t2\n" in listed
    assert re.findall(r"^test(?:\.dead|\.delay\S+)?\t", listed, re.M) == []


@pytest.mark.extended
def test_first_release_gets_its_replicas_and_its_own_secret_and_is_removed(
    cluster: Cluster, tmp_path: Path
) -> None:
    user = reader(cluster, "first-steps", tmp_path)
    install = read_page("getting-started/install.md")
    secrets = read_page("guides/chart/secrets.md")
    login = f"kubectl exec {BROKER} -- rabbitmqctl authenticate_user admin"

    user.run_page(section(install, "Install with the defaults"))
    read_password, *_ = shell_lines(secrets)
    generated = user.run(read_password)
    assert "Success" in user.run(f"{login} {generated}")

    user.run_page(section(read_page("guides/chart/resources.md"), "Size a release"))
    user.run_page(section(secrets, "Bring your own Secret"))
    own = user.run(read_password.replace(f"{FULLNAME}-broker", "broker-credentials"))
    assert "Success" in user.run(f"{login} {own}")

    user.run_page(section(install, "Remove it"))
    assert list(PersistentVolumeClaim.list(namespace="first-steps", api=user.watch.api)) == []


@pytest.mark.needs("registry")
@pytest.mark.extended
def test_chart_readme_installs_from_a_registry_and_uninstalls_everything(
    cluster: Cluster, tmp_path: Path
) -> None:
    user = reader(cluster, "chart-page", tmp_path)
    authority = Authority(tmp_path / "authority")
    with registry(tmp_path / "registry", certificate=authority.issue("localhost")) as host:
        publish = f"chartproof publish dist/*.tgz --to oci://{host}/charts --apply"
        packed = f"```console\n$ chartproof package chart -d dist --allow-dirty\n$ {publish}\n```\n"
        user.run_page(packed, SSL_CERT_FILE=str(authority.ca))
        text = (REPOSITORY / "chart/README.md").read_text("utf-8").replace("REGISTRY", host)
        outcomes = user.run_page(text, SSL_CERT_FILE=str(authority.ca))
    assert [outcome.command.words.split()[1] for outcome in outcomes] == [
        *("install", "test", "upgrade", "uninstall", "delete")
    ]
    assert "Succeeded" in outcomes[1].printed
    assert list(PersistentVolumeClaim.list(namespace="chart-page", api=user.watch.api)) == []
