"""`make drills ONLY=under_argo_cd`: changes, mistakes and their reverts under a real Argo CD."""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from pathlib import Path

import pytest
import yaml

from devcluster.engines.node.cluster import NodeCluster
from devcluster.release.watch import Watch
from tests.cluster.support import batches
from tests.cluster.support.application import Application, application
from tests.cluster.support.releases import (
    GENTLE_RATE,
    count_ready_pods,
    loses_nothing,
    rabbitmqctl,
    wait_for,
    worker_image_values,
)
from tests.support.certificates import Authority

pytestmark = pytest.mark.needs("cluster", "helm3", "helm4", "argocd")

TRAFFIC = {"audit": True, "producer": {"rate": GENTLE_RATE}}
TYPO = {"extraConfig": "management.tcp.idle_timout = 1"}
BAD_POLICY = {"policies": {"bad": {"pattern": "^x", "definition": {"bogus": 1}}}}
# The first step that docs/guides/chart/broker.md gives for adding TLS to running brokers.
ADD_TLS = {"enabled": True, "interNode": False, "plainListeners": True}
CERTIFICATE_LIFE = timedelta(days=365)
BROKER = "demo-rabbitmq-workers-broker"
SEND_20_EVENTS = """
import os
from admin.common.login import connect
from admin.common.settings import Settings

settings = Settings.from_environment(os.environ)
api = connect(settings, settings.release())
event = dict(routing_key="order.placed", payload="", payload_encoding="string", properties={})
for _ in range(20):
    api.request("POST", "exchanges/%2F/events/publish", event)
"""


@contextmanager
def step(app: Application, title: str) -> Iterator[None]:
    """Check that the block ends with a healthy release and loses no message. Print the result."""
    with loses_nothing(app.reader.target):
        started = time.monotonic()
        yield
        state = app.wait_until_healthy()
        seconds = time.monotonic() - started

    assert "DeadlineExceeded" not in app.client.kubectl("get", "events"), "a hook hung"
    app.client.doctor()
    print(f"{title}: {state} after {seconds:.0f} s; doctor passes; lost 0", flush=True)


def test_changes_and_reverted_mistakes_under_argo_cd_lose_no_message(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    with application(cluster, "argo-changes", tmp_path) as app:
        app.commit(yaml.safe_load(worker_image_values(cluster).read_text()) | TRAFFIC)
        app.apply()
        print(f"\nthe defaults: refused; {app.wait_until_refused()}")
        app.follow_section("Create the Secrets")
        print(f"the page's commands and values: {app.wait_until_healthy()}")

        commit_something_unrelated(app)
        revert_a_typo(app)
        revert_a_typo_that_stopped_the_broker(app)
        revert_a_refused_definition(app)
        turn_on_tls(app)
        scale(app, 3)
        revert_a_forgotten_size(app)
        scale(app, 1)


def commit_something_unrelated(app: Application) -> None:
    before = app.secrets(), app.client.broker_pods()
    with step(app, "an unrelated commit"):
        app.commit_file("README.md", "Our values.\n")
    assert (app.secrets(), app.client.broker_pods()) == before


def revert_a_typo(app: Application) -> None:
    before = app.client.broker_pods()
    with step(app, "its revert"):
        app.commit({"broker": TYPO})
        print(f"a typo: refused; {app.wait_until_refused()}")
        app.revert()
    assert app.client.broker_pods() == before


def revert_a_typo_that_stopped_the_broker(app: Application) -> None:
    with step(app, "its revert"):
        app.commit({"broker": TYPO | {"preflight": {"enabled": False}}})
        wait_for(lambda: any(restarts for _, restarts in app.client.broker_pods().values()))
        state = app.wait_until(lambda state: state.phase == "Succeeded")
        print(f"a typo without the preflight: the broker crashes; {state}")
        app.revert()


def revert_a_refused_definition(app: Application) -> None:
    with step(app, "its revert"):
        app.commit(BAD_POLICY | {"reconciler": {"timeoutSeconds": 30}})
        print(f"a refused definition: {app.wait_until(lambda state: state.health == 'Degraded')}")
        reconciler = app.client.resource("deployment", "reconciler")
        assert "policy chart:bad: the broker refuses" in app.client.kubectl("logs", reconciler)
        app.revert()


def turn_on_tls(app: Application) -> None:
    with step(app, "TLS with an existing Secret"):
        app.commit({"broker": {"tls": ADD_TLS}})
        print(f"TLS with generated certificates: refused; {app.wait_until_refused()}")

        authority = Authority(app.reader.folder / "authority", CERTIFICATE_LIFE)
        certificate, key = authority.issue(BROKER, valid=CERTIFICATE_LIFE)
        files = {"ca.crt": authority.ca, "tls.crt": certificate, "tls.key": key}
        options = (f"--from-file={name}={file}" for name, file in files.items())
        app.client.kubectl("create", "secret", "generic", "tls", *options)
        app.commit({"broker": {"tls": {"source": "existingSecret", "existingSecret": "tls"}}})

    with step(app, "only TLS"):
        app.commit({"broker": {"tls": {"plainListeners": False}}})


def revert_a_forgotten_size(app: Application) -> None:
    before = app.client.broker_pods()
    with step(app, "its revert"):
        app.commit({"broker": {"replicas": None}})
        print(f"broker.replicas unset: refused; {app.wait_until_refused()}")
        app.revert()
    assert app.client.broker_pods() == before


def scale(app: Application, size: int) -> None:
    with step(app, f"broker.replicas {size}"):
        app.commit({"broker": {"replicas": size}})
    assert [len(broker["members"]) for broker in app.client.doctor()["brokers"]] == [size] * size


def test_advice_for_a_running_release_under_argo_cd_keeps_its_generated_credentials(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    with application(cluster, "argo-upgrade", tmp_path) as app:
        app.commit({"producer": {"enabled": False}, "consumer": {"enabled": False}})
        app.commit({"broker": {"tls": {"enabled": True}}, "users": {"app": {"tags": []}}})
        app.apply("unguarded")
        app.wait_until_healthy()
        live = {name: data for name, data in app.secrets().items() if name.startswith(BROKER)}
        assert len(live) == 4

        app.apply("current")
        app.wait_until_refused()
        app.follow_section("Keep the Secrets of a running release")
        print(f"\nthe upgrade: {app.wait_until_healthy()}")
        app.client.doctor()
        assert app.secrets().items() >= live.items()


def test_forgotten_values_under_argo_cd_keep_their_bindings(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    def send_and_expect(**counts: int) -> None:
        assert app.client.in_reconciler("-c", SEND_20_EVENTS) == (0, "")
        rows = {f"{queue}\t{count}" for queue, count in counts.items()}
        command = ("list_queues", "name", "messages")
        wait_for(lambda: rows <= set(rabbitmqctl(Watch(app.reader.target), *command).splitlines()))

    bound = {"events": ["order.*"]}
    with application(cluster, "argo-forgotten", tmp_path) as app:
        app.commit({"producer": {"enabled": False}, "consumer": {"enabled": False}})
        app.follow_section("Create the Secrets")
        app.commit(
            {
                "exchanges": {"events": {"type": "topic"}},
                "queues": {"orders": {"bindings": bound}, "mails": {}},
                "appBindings": {"shop-app": {"mails": bound}},
            }
        )
        everything = app.values
        app.apply()
        app.wait_until_healthy()
        send_and_expect(orders=20, mails=20)

        app.revert()
        app.wait_until_healthy()
        send_and_expect(orders=40, mails=40)
        findings = app.client.in_reconciler("-m", "admin", "doctor")[1]
        assert findings.count("still bound to events") == 2, findings

        app.commit({**everything, "appBindings": {"shop-app": {"orders": bound}}})
        app.wait_until_healthy()
        send_and_expect(orders=60, mails=40)


def test_sync_without_hooks_under_argo_cd_succeeds_despite_a_full_quota(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    with application(cluster, "argo-quota", tmp_path) as app:
        app.commit(yaml.safe_load(worker_image_values(cluster).read_text()))
        app.apply()
        app.follow_section("Create the Secrets")
        app.wait_until_healthy()

        app.client.kubectl("create", "quota", "full", "--hard=count/jobs.batch=0")
        app.commit({"producer": {"enabled": False}})
        # Wait in two steps, because Argo CD's five retries outlast the limit of one wait.
        app.wait_until(lambda state: "attempt #4" in state.message)
        print(f"\na full quota: {app.wait_until(lambda state: state.phase == 'Failed')}")
        app.run_section("Sync without hooks")
        print(f"a sync without hooks: {app.wait_until_healthy()}")

        wait_for(lambda: count_ready_pods(Watch(app.reader.target))["producer"] == 0)


def test_sync_under_argo_cd_neither_starts_nor_prunes_a_run(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    code = {"shop.py": "def rows():\n    yield 'row'\ndef spoilt():\n    yield 1 / 0\n"}
    batch = {"role": "producer", "kind": "CronJob", "source": "shop:rows", "backoffLimit": 0}

    with application(cluster, "argo-runs", tmp_path) as app:
        app.commit(yaml.safe_load(worker_image_values(cluster).read_text()))
        app.commit({"producer": {"enabled": False}, "consumer": {"enabled": False}})
        app.commit({"workerDefaults": {"code": {"files": code}}, "workers": {"batch": batch}})
        app.follow_section("Create the Secrets")
        app.apply()
        app.wait_until_healthy()
        assert batches.runs(app.client) == []

        batches.start_run(app.client, "complete")
        batches.wait_for_run(app.client, "complete", "Complete")
        app.commit({"workers": {"batch": {"source": "shop:spoilt"}}})
        app.wait_until_healthy()
        batches.start_run(app.client, "failed")
        batches.wait_for_run(app.client, "failed", "Failed")

        app.commit({"workers": {"batch": {"logLevel": "debug"}}})
        print(f"\na failed run by hand, and a sync: {app.wait_until_healthy()}")
        assert batches.runs(app.client) == ["complete", "failed"]

        app.commit({"workers": {"batch": {"schedule": "* * * * *"}}})
        state = app.wait_until(lambda state: state.health == "Degraded")
        print(f"a failed run of a schedule: {state}")
