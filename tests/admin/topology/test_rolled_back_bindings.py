"""A rollback removes the bindings of the revision that it leaves, and no others."""

import subprocess

import pytest

from admin.common.findings import KEPT
from chartproof.chart.values import merge
from tests.admin.services import consuming
from tests.support.deployment import OPERATOR
from tests.support.reconciler_pod import (
    PYTHON,
    mounted,
    mounted_code,
    pod_spec,
    variables,
    write_files,
)

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

BOUND = {"bindings": {"amq.topic": ["order.*"]}}
BEFORE_RENAME = {"queues": {"orders": BOUND}}
AFTER_RENAME = {"queues": {"orders": {"bindings": {}}, "sales": BOUND}}


@pytest.fixture
def run_hook(tmp_path):
    """Provide a function that runs a rollback's first hook, with the chart's command and files."""

    def run(target, live, secrets=None, url=None):
        files = mounted(target, secrets, "rollback-guard", live)
        files.pop("management-url", None)  # It names a Service.
        write_files(tmp_path / "secrets", files)
        write_files(tmp_path / "code/admin", mounted_code(target, "rollback-guard"))

        pod = pod_spec(target, "rollback-guard")
        folders = {"SECRETS_DIR": str(tmp_path / "secrets"), "PYTHONPATH": str(tmp_path / "code")}
        environment = variables(pod) | folders | ({"MANAGEMENT_URL": url} if url else {})
        words = [word for word in pod["containers"][0]["command"][1:] if "-host=" not in word]
        if url:
            words.append("--first-leaving-host=nothing.invalid.")
        return subprocess.check_output([*PYTHON, *words], env=environment, text=True)

    return run


@pytest.fixture
def prepare(deployment, run_hook):
    """Provide a function that runs that hook for a release with its own broker."""

    def run(live, target):
        url = deployment.pod.settings.management_url
        return run_hook(deployment.render(target), deployment.render(live), url=url)

    return run


def send_event(deployment):
    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish("amq.topic", "order.placed", b"{}", mandatory=True)


def test_rollback_of_a_rename_binds_only_the_old_queue_and_misses_no_event(deployment, prepare):
    deployment.upgrade(BEFORE_RENAME)
    deployment.upgrade(AFTER_RENAME)

    prepare(AFTER_RENAME, BEFORE_RENAME)
    deployment.pod.reconcile()  # The reconciler of the old revision runs until Helm replaces it.
    send_event(deployment)
    findings = deployment.upgrade(BEFORE_RENAME)
    send_event(deployment)

    assert (deployment.depth("sales"), deployment.depth("orders")) == (1, 1)
    assert KEPT not in {finding.code for finding in findings}
    assert {key for _, key in deployment.bindings("owner:chart")} == {"claim"}
    deleted = [finding.subject for finding in deployment.pod.reconciler.deletions.findings()]
    assert deleted == ["binding from amq.topic to sales with key 'order.*'"]


def test_rollback_unbinds_exchanges_apps_and_virtual_hosts_but_leaves_kept_bindings(
    deployment, prepare
):
    deployment.upgrade({"queues": {"kept": BOUND}})
    headers = {"amq.headers": [{"arguments": {"x-match": "all", "region": 7}}]}
    live = {
        "vhosts": ["shop"],
        "exchanges": {"audit": BOUND},
        "queues": {"mails": {"bindings": headers}, "jobs": BOUND | {"vhost": "shop"}},
        "appBindings": {"shop-app": {"test": BOUND["bindings"]}},
    }
    deployment.upgrade(live)

    prepare(live, {})
    findings = deployment.upgrade({})

    assert deployment.bindings("amq.topic") == {("kept", "order.*")}
    assert deployment.bindings("amq.headers") == set()
    assert deployment.get("exchanges", "shop", "amq.topic", "bindings", "source") == []
    assert [finding.subject for finding in findings if finding.code == KEPT] == ["queue kept"]


def test_rollback_of_a_service_removes_its_first_binding(deployment, add_service, run_hook):
    shop = add_service("shop")
    target, live = consuming("orders"), consuming("orders", orders=BOUND)
    shop.upgrade(live)

    run_hook(shop.render(target), shop.render(live), shop.secrets)

    assert shop.attempt(target) == []
    assert deployment.get("exchanges", "apps", "amq.topic", "bindings", "source") == []


def test_rollback_of_a_service_goes_on_if_the_broker_refuses_the_hook(add_service, run_hook):
    shop = add_service("shop")
    secrets = merge(shop.secrets, {"rabbitmq-management": {"password": "wrong"}})
    target, live = consuming("orders"), consuming("orders", orders=BOUND)

    assert "bindings stay" in run_hook(shop.render(target), shop.render(live), secrets)
    assert "bindings stay" not in run_hook(shop.render(target), shop.render(target), secrets)
