"""`make drills`: an earlier release, whose pods run Python 3.13, upgrades with a backlog."""

import re
from dataclasses import replace

import pytest

from devcluster.release.helm import Target
from tests.cluster.support.own_images import FULLNAME
from tests.cluster.support.package_index import package_index
from tests.cluster.support.reader import reader
from tests.cluster.support.releases import delete_namespace, wait_for
from tests.support.default_images import default_tag
from tests.support.old_release import (
    OLD_PYTHON,
    check_out,
    old_python_image,
    old_worker_image,
    old_workers_command,
)

pytestmark = pytest.mark.needs("cluster", "helm4", "packages", "node-engine")

APP = """
import os
import platform
import time

from rabbitmq_workers import App

app = App()


@app.consumer("orders")
def book(order: int) -> None:
    while order >= int(os.environ["BOOK_BELOW"]):
        time.sleep(1)
    print(f"booked {order} on {platform.python_version()}", flush=True)
"""
ORDERS = range(20)
WITHOUT_WHEEL = "markupsafe==3.0.2"
"""This release has a wheel for Python 3.13, but none for 3.15."""
BACKLOG = "--set-string consumer.env.BOOK_BELOW=0 --set consumer.terminationGracePeriodSeconds=10"
NO_BACKLOG = f"--set-string consumer.env.BOOK_BELOW={len(ORDERS)}"


@pytest.fixture(scope="module")
def old(cluster, tmp_path_factory):
    """Return the old release's folder, with its Python image on the cluster."""
    folder = check_out(tmp_path_factory.mktemp("release") / "old")
    cluster.load([old_python_image(folder, WITHOUT_WHEEL)])
    return folder


@pytest.fixture
def user(cluster, tmp_path):
    user = reader(cluster, "old-python", tmp_path)
    (tmp_path / "app").mkdir()
    (tmp_path / "app/shop.py").write_text(APP)
    yield replace(user, target=Target(cluster, "old-python", "own"))
    delete_namespace(user.target)


def test_old_image_keeps_working_and_an_old_reconciler_image_is_refused(user, old):
    image = old_worker_image(old)
    user.target.cluster.load([image])
    own_image = f"--set workerDefaults.image.repository={image.repository}"
    own_image += f",workerDefaults.image.tag={image.tag},workerDefaults.image.pullPolicy=Never"
    old_tag = f"--set reconciler.image.tag={OLD_PYTHON.version}-slim"
    install_with_backlog(user, old, f"{own_image} {old_tag}")
    pods = running_pods(user)

    refusal = upgrade(user, f"{own_image} {old_tag} {NO_BACKLOG}", code=1)

    assert "The image has Python 3.13, but this chart needs Python 3.15." in refusal
    assert running_pods(user) == pods

    upgrade(user, f"{own_image} {NO_BACKLOG}")

    wait_for(lambda: booked(user, "3.13") == set(ORDERS))
    assert running_pods(user)[f"{FULLNAME}-broker-0"] == pods[f"{FULLNAME}-broker-0"]
    user.run("helm test own")


def test_pin_without_a_wheel_is_named_and_loses_nothing(user, old):
    requirements = user.folder / "app/requirements.txt"
    requirements.write_text(f"{WITHOUT_WHEEL}\n")
    index = package_index(user.target.cluster, "markupsafe")
    with_index = f"--set workerDefaults.packageIndex.url={index}"
    install_with_backlog(user, old, with_index)
    pods = running_pods(user)

    upgrade(user, f"{with_index} {NO_BACKLOG} --timeout 1m", code=1)

    error = f"has no wheel of {WITHOUT_WHEEL} for Python 3.15"
    wait_for(lambda: error in user.run("kubectl describe pods"))
    (consumer,) = (name for name in pods if "consumer" in name)
    assert running_pods(user)[consumer] == pods[consumer]

    requirements.write_text("markupsafe\n")
    upgrade(user, f"{with_index} {NO_BACKLOG}")

    wait_for(lambda: booked(user, "3.15") == set(ORDERS))
    assert running_pods(user)[f"{FULLNAME}-broker-0"] == pods[f"{FULLNAME}-broker-0"]


def install_with_backlog(user, old, options):
    values = f"(cd app && {old_workers_command(old)} values shop:app)"
    # With today's RabbitMQ, the upgrade has no reason to restart the broker.
    options += f" --set broker.image.tag={default_tag('rabbitmq')}"
    user.run(
        f"{values} | helm install own {old}/chart -f - --wait --timeout 10m {BACKLOG} {options}"
    )

    orders = " ".join(map(str, ORDERS))
    publish = f"for n in {orders}; do workers publish orders $n || exit 1; done"
    user.run(f"kubectl exec deploy/{FULLNAME}-consumer -- sh -c '{publish}'")


def upgrade(user, options, code=0):
    helm = f"helm upgrade own ./chart -f - --wait --timeout 10m {options}"
    return user.run(f"(cd app && workers values shop:app) | {helm}", code)


def running_pods(user):
    """Return the uid and the containers' restarts of each running pod, by its name."""
    return {
        pod["metadata"]["name"]: (
            pod["metadata"]["uid"],
            [each["restartCount"] for each in pod["status"]["containerStatuses"]],
        )
        for pod in user.watch.pods()
        if pod["status"]["phase"] == "Running"
    }


def booked(user, python):
    log = user.run("kubectl logs --tail=-1 --selector app.kubernetes.io/component=consumer")
    return {int(order) for order in re.findall(rf"booked (\d+) on {python}\.", log)}
