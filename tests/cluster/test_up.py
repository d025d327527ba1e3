"""`make up` on a machine without Docker, in a cluster of one node that these tests break."""

import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest
import yaml
from kr8s.objects import ConfigMap

from devcluster.engines.images import build_worker_image, image_values
from devcluster.engines.node.cluster import NodeCluster
from devcluster.engines.node.layout import ClusterLayout
from devcluster.engines.node.machine import init_pid
from devcluster.progress import Progress
from devcluster.release.helm import Target
from devcluster.release.ledger import auditing
from devcluster.release.watch import COMPONENT, Watch
from tests.cluster.conftest import CLUSTER_NAME, REPOSITORY, find_leftovers
from tests.cluster.support.nodes import select_cluster
from tests.cluster.support.releases import (
    GENTLE_RATE,
    count_ready_pods,
    kill_pod,
    loses_nothing,
    wait_for,
)
from tests.support.bad_input import assert_up_without_root_is_refused
from tests.support.clones import clone_project
from tests.support.commands import shell_lines
from tests.support.guide import read_page
from tests.support.make import make
from tests.support.shell import Shell

pytestmark = pytest.mark.needs("node-engine")

EXTENDED = """
FROM rabbitmq-workers
USER root
RUN pip install --no-cache-dir six
USER 10001
COPY orders.py /app/
"""
GENTLE = ("--set", f"producer.rate={GENTLE_RATE}")
ANOTHER_CLUSTER = "https://127.0.0.1:9"
Done = subprocess.CompletedProcess[str]


def devcluster(*words: str | Path) -> Done:
    """Run devcluster as make does."""
    command = [sys.executable, "-m", "devcluster", *words]
    return subprocess.run(command, cwd=REPOSITORY, capture_output=True, text=True, check=False)


def output(done: Done) -> str:
    """Assert that a command succeeded, and return its output."""
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.fixture(scope="module")
def layout() -> Iterator[ClusterLayout]:
    """Select a separate cluster. Afterwards, check that `make down` leaves nothing behind."""
    with select_cluster(f"{CLUSTER_NAME}-up") as layout:
        output(make("down"))  # Remove any cluster that a killed run left behind.
        try:
            yield layout
        finally:
            output(make("down"))
        assert find_leftovers(layout.name) == []
        assert not (REPOSITORY / "build" / layout.name).exists()


@pytest.fixture(scope="module")
def up_output(layout: ClusterLayout) -> str:
    """Bring the chart up on one node, and return the output."""
    assert not layout.folder.exists()
    return output(make("up", "ARGS=--engine node", HELM_KUBEAPISERVER=ANOTHER_CLUSTER))


@pytest.fixture
def hello(layout: ClusterLayout, up_output: str) -> Target:
    """Provide the release that `make up` installed."""
    assert up_output
    return Target(NodeCluster(layout), "rabbitmq-workers", "hello")


def test_up_ends_in_messages_flowing_and_none_lost(up_output: str) -> None:
    assert re.search(r"^Messages: ([1-9][\d,]*) confirmed, \1 handled, .* 0 lost$", up_output, re.M)


def test_up_output_fits_one_screen(up_output: str) -> None:
    # Ignore the status lines that a slow step prints once a minute when there is no terminal.
    lines = [line for line in up_output.splitlines() if not re.match(r"  [\w ]+: ", line)]
    assert len(lines) <= 24
    assert max(map(len, lines)) <= 80


def test_next_commands_work_as_printed(up_output: str, tmp_path: Path) -> None:
    export, logs, status, down = up_output.partition("Try next:\n")[2].splitlines()
    without_clients = {
        "PATH": os.devnull,
        "HOME": str(tmp_path),
        "HELM_KUBEAPISERVER": ANOTHER_CLUSTER,
    }
    for command, expected in ((logs, "Hello World"), (status, "STATUS: deployed")):
        shell = ["/bin/sh", "-c", f"{export}; {command}"]
        assert expected in subprocess.check_output(
            shell, cwd=REPOSITORY, env=without_clients, text=True
        )
    assert down.startswith(f"  make down DEVCLUSTER_NAME={CLUSTER_NAME}-up ")


@pytest.mark.usefixtures("up_output")
def test_up_without_root_beside_a_running_cluster_says_what_would_help(
    layout: ClusterLayout,
) -> None:
    assert_up_without_root_is_refused(layout.name)


def test_status_shows_every_pod_ready(hello: Target) -> None:
    status = output(make("status"))
    for pod in Watch(hello).statuses():
        assert pod.ready
        assert pod.name in status


@pytest.mark.extended
def test_second_make_up_upgrades_the_release(hello: Target) -> None:
    assert rates(hello) == {"10"}
    again = output(make("up", f"ARGS={shlex.join(GENTLE)}"))
    for step in ("upgrade the release", "run helm test", ", 0 lost"):
        assert step in again
    assert rates(hello) == {str(GENTLE_RATE)}


def test_readme_works_as_typed_in_one_shell(
    hello: Target, layout: ClusterLayout, tmp_path: Path
) -> None:
    # Copy the repository, and add the .venv and the build/ files that `make up` creates.
    clone = clone_project(tmp_path / "clone")
    (clone / ".venv").symlink_to(sys.prefix)
    shutil.copytree(REPOSITORY / "build" / layout.name, clone / "build/devcluster")

    with closing(Shell(clone)) as shell:
        printed = shell.run_page((REPOSITORY / "README.md").read_text("utf-8"))
        shop = Watch(replace(hello, release="shop"))
        wait_for(lambda: count_ready_pods(shop) == {"broker": 1, "reconciler": 1, "consumer": 3})
        logs = "kubectl logs deploy/shop-rabbitmq-workers-consumer --all-pods"
        wait_for(lambda: "booked a cup: 450 cents" in shell.run(logs))

        shell.run("cd my-shop")
        printed += move_passwords_to_own_secrets(shell)
        secret = "kubectl get secret shop-app -o 'go-template={{ .data.password | base64decode }}'"
        login = "kubectl exec shop-rabbitmq-workers-broker-0 -- rabbitmqctl authenticate_user"
        assert "Success" in shell.run(f"{login} shop-app $({secret})")
        shell.run("helm uninstall shop")

    assert len(set(re.findall(r"^\[pod/(\S+)\] .*Hello World", printed, re.M))) == 3
    assert "snapshots unchanged" in printed
    assert "roll back" not in printed
    assert "generated password" not in printed
    assert "WARNING: users." not in printed


def move_passwords_to_own_secrets(shell: Shell) -> str:
    """Give the README's release the Secrets of the guide that it links to. Return Helm's output."""
    for command in shell_lines(read_page("guides/chart/secrets.md")):
        if command.startswith("kubectl create secret"):
            shell.run(command)

    return shell.run(
        "workers values shop:app | helm upgrade shop ../chart -f my-values.yaml -f - --wait"
        " --set broker.auth.existingSecret=broker-credentials"
        " --set users.shop-app.existingSecret=shop-app"
    )


@pytest.mark.extended
def test_a_consumer_and_a_broker_that_are_killed_lose_no_message(hello: Target) -> None:
    watch = Watch(hello)
    with loses_nothing(hello, auditing):  # Through the kubelet, as `make up` reads the logs.
        for component in ("consumer", "broker"):
            kill_pod(hello, watch.pods(f"{COMPONENT}={component}")[-1])
            wait_for(lambda component=component: count_ready_pods(watch)[component] == 1)


def rates(target: Target) -> set[str]:
    """Return the rates that the producers are set to."""
    settings = ConfigMap.list(namespace=target.namespace, api=Watch(target).api)
    return {each.data["MQ_RATE"] for each in settings if "MQ_RATE" in each.data}


@pytest.mark.extended
def test_up_restarts_a_killed_cluster_and_explains_and_repairs_a_failed_rollout(
    hello: Target, layout: ClusterLayout, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    for node in layout.nodes():  # As if the machine was switched off.
        if process := init_pid(node):
            os.kill(process, signal.SIGKILL)
    failed = devcluster("up", *GENTLE, "--set", "consumer.handler=no_such_module:handle")
    assert failed.returncode == 1
    assert "on 1 node" in failed.stdout
    assert "no_such_module" in failed.stdout + failed.stderr
    assert "consumer" in failed.stdout + failed.stderr
    assert "✗ upgrade the release" in failed.stdout
    assert "Traceback" not in failed.stdout + failed.stderr

    config = hello.cluster.kubeconfig
    monkeypatch.setenv("KUBECONFIG", str(config))
    context = yaml.safe_load(config.read_text())["current-context"]
    image = tmp_path / "image.yaml"
    built = build_worker_image(Progress())
    image.write_text(yaml.safe_dump(image_values(built)))
    up = output(devcluster("up", "--context", context, "-f", image, *GENTLE))
    assert ", 0 lost" in up


@pytest.mark.extended
def test_extended_image_runs_in_a_release_without_producer_and_down_removes_only_that(
    hello: Target, tmp_path: Path
) -> None:
    (tmp_path / "Dockerfile").write_text(EXTENDED)
    (tmp_path / "orders.py").write_text("import six\ndef handle(message): ...\n")
    where = ("--release=shop", "--namespace=shop")
    values = "producer.enabled=false,consumer.handler=orders:handle,tests.enabled=false"
    up = output(devcluster("up", "--build", tmp_path, "--set", values, *where))
    assert "The release has no producer, so no messages were checked." in up
    output(devcluster("down", *where))
    assert devcluster("status", *where).stdout == "no release shop in namespace shop\n"
    assert rates(hello)
