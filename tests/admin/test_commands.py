"""`reconcile`, `wait` and `doctor` as processes of the pod, on a real broker."""

import json
import re
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

import pytest

from admin.commands import wait
from admin.commands.doctor import Report, examine, show_report
from admin.commands.queues import Queue, queue_findings
from admin.commands.wait import wait_for_match
from admin.common.settings import Release
from admin.reconciler.health import Broker, broker_findings
from tests.support.deployment import AUTH, OPERATOR, Deployment, Values, deploy, metric
from tests.support.guide import headings_by_anchor, read_page
from tests.support.reconciler_pod import described
from tests.support.waiting import wait_until
from tests.support.worker_process import ask

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

BAD_POLICY = {"policies": {"bad": {"pattern": "^x", "definition": {"bogus": 1}}}}


@pytest.fixture
def running(deployment: Deployment) -> Iterator[Deployment]:
    """Provide the default release with its reconciler's process."""
    deployment.pod.start()
    yield deployment
    deployment.pod.stop()


def doctor(running: Deployment, monkeypatch: pytest.MonkeyPatch, **release: Any) -> Report:
    """Examine a release whose one broker is on loopback."""
    settings = running.pod.settings
    release.setdefault("hosts", ["127.0.0.1"])
    local = replace(settings.release(), **release)
    with monkeypatch.context() as patch:
        patch.setattr(type(settings), "release", lambda _: local)
        return examine(settings)


def codes(report: Report) -> list[str]:
    return [finding.code for finding in report.findings if finding.severity == "error"]


def test_wait_passes_once_the_broker_matches_and_lists_leftovers(running: Deployment) -> None:
    deploy(running, {"queues": {"au\x1bdit": {}}})
    assert running.pod.run("wait") == (0, "The broker matches the values.\n")
    running.publish("au\x1bdit")
    deploy(running, {})
    wait_until(lambda: "holds 1 message" in running.pod.status().findings[0].message, 30)
    code, output = running.pod.run("wait")
    assert code == 0
    assert output.startswith("warning: queue au\\x1bdit: no longer in the values, and ")
    assert "created queue au\\x1bdit\n" in running.pod.log.read_text()


def test_empty_leftover_is_listed_by_doctor_but_not_by_wait(
    deployment: Deployment, monkeypatch: pytest.MonkeyPatch
) -> None:
    deployment.upgrade({"consumer": {"queues": ["test", "jobs"]}})
    deploy(deployment, {})
    deployment.pod.start()
    wait_until(lambda: "empty" in deployment.pod.status().findings[0].message, 30)

    assert deployment.pod.run("wait") == (0, "The broker matches the values.\n")
    steps = {each.lines()[0]: each.lines()[-1] for each in doctor(deployment, monkeypatch).findings}
    step = steps["note: queue jobs: no longer in the values, and empty"]
    assert "If it is still in use, add it to the values again. Otherwise, delete it: " in step


def test_wait_prints_deletions_first_abbreviates_each_kind_and_doctor_lists_all(
    deployment: Deployment, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Many warnings appear after a reinstall with default values on a larger release's volume."""
    users = {f"app{number}": {"password": "pw"} for number in range(15)}
    deployment.upgrade({"users": users, "queues": {"bound": {"bindings": {"amq.topic": ["a"]}}}})
    foreign = {f"new{number}": {} for number in range(4)}
    for name in foreign:
        deployment.send("PUT", "queues", "/", name, durable=True)
    deploy(deployment, {"queues": foreign})
    deployment.pod.start()

    code, output = deployment.pod.run("wait")
    assert code == 0
    shown = re.findall(r"(?m)^warning: (user|queue bound|queue new)", output)
    assert shown == ["user"] * 10 + ["queue bound"] + ["queue new"] * 3
    assert "Those are 10 of 15 deletions. To see all: kubectl exec deploy/" in output
    assert "Those are 3 of 4 warnings. To see all: kubectl exec deploy/" in output
    assert "by mistake, such as through a forgotten values file, roll back" in output
    assert "upgrade again" not in output
    _, after_a_rollback = deployment.pod.run("wait", "--report-only")
    assert ("10 of 15 deletions" in after_a_rollback, "mistake" in after_a_rollback) == (
        True,
        False,
    )
    findings = doctor(deployment, monkeypatch).findings
    assert sum(finding.code == "deleted" for finding in findings) == 15


def test_wait_abbreviates_many_errors(deployment: Deployment) -> None:
    policies = {f"p{n}": {"pattern": "^a$", "definition": {f"typo-{n}": 1}} for n in range(12)}
    deploy(deployment, {"policies": policies})
    deployment.pod.start()

    code, output = deployment.pod.run("wait")
    assert (code, output.count("error: ")) == (1, 10)
    assert "Those are 10 of 12 errors. To see all: kubectl exec deploy/" in output


def test_refusal_fails_wait_and_shows_in_log_and_metrics_of_a_ready_pod(
    running: Deployment,
) -> None:
    deploy(running, BAD_POLICY | {"users": {"app": {"password": "s3cret"}}})
    code, output = running.pod.run("wait")
    assert code == 1
    assert "error: policy chart:bad: the broker refuses to create it: Validation failed" in output
    log = running.pod.log.read_text()
    assert log.count("policy chart:bad") == 1, "several passes met it"
    assert "s3cret" not in log + output
    assert metric(running, "rabbitmq_reconciler_drift", reason="refused") == 1
    assert metric(running, "rabbitmq_reconciler_changes_total") == 1
    assert ask(running.pod.port, "/readyz")[0] == 200
    assert ask(running.pod.port, "/matched")[0] == 503

    deploy(running, {})
    assert running.pod.run("wait")[0] == 0
    assert ask(running.pod.port, "/matched")[0] == 200


def test_wait_ignores_the_reconciler_of_another_revision(
    running: Deployment, capsys: pytest.CaptureFixture[str]
) -> None:
    assert not wait_for_match(replace(running.pod.settings, checksum="next"), timeout=0)
    assert "it still runs with other values" in capsys.readouterr().out


def test_wait_without_a_reconciler_fails_after_its_timeout(
    deployment: Deployment, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(wait, "POLL_INTERVAL", 0.01)
    assert not wait_for_match(deployment.pod.settings, timeout=0.05)
    output = capsys.readouterr().out
    assert "does not answer" in output
    assert "after 0.05 s (reconciler.timeoutSeconds)" in output


def test_broker_restarts_without_the_reconciler_and_is_refilled_when_emptied(
    deployment: Deployment,
) -> None:
    broker, pod = deployment.broker, deployment.pod
    deployment.publish("test")
    broker.stop()
    pod.start()
    assert pod.status().drift[0].subject == "brokers"
    assert ask(pod.port, "/readyz")[0] == 503
    assert metric(deployment, "rabbitmq_reconciler_failed_passes_total") > 0
    pod.stop()
    broker.start()
    with broker.connection("worker", AUTH["workerPassword"]) as connection:
        assert connection.channel().basic_get("test", auto_ack=True)[2] == b"0"

    pod.start()
    logged = len(pod.log.read_text())
    broker.wipe()
    wait_until(lambda: broker.accepts("worker", AUTH["workerPassword"]))
    deployment.add_operator()
    kinds = [
        line.split()[1] for line in pod.log.read_text()[logged:].splitlines() if "created" in line
    ]
    assert max(kinds.index("binding"), kinds.index("policy")) < kinds.index("user")
    assert kinds.count("queue") == 7


def test_doctor_names_a_queue_that_is_full(
    running: Deployment, monkeypatch: pytest.MonkeyPatch
) -> None:
    running.pod.status()
    running.send("PUT", "policies", "/", "cap", pattern="^capped", definition={"max-length": 2})
    for name, count in (("capped-half", 1), ("capped-full", 2)):
        running.send("PUT", "queues", "/", name, durable=True)
        running.publish(name, count)

    def full_queues() -> list[str]:
        report = doctor(running, monkeypatch, consumed_queues=[])
        return [finding.subject for finding in report.findings if finding.code == "full"]

    assert wait_until(full_queues, every_s=0.5) == ["queue capped-full"]


def test_doctor_counts_delay_queues_as_delayed_and_reports_a_policy_that_deletes_them(
    running: Deployment, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    running.pod.status()
    running.publish("test.delay.10m", 2)
    running.publish("test.delay.6h")
    running.publish("test")
    policy = ("operator-policies", "/", "tidy")
    running.send("PUT", *policy, pattern=".*6h", definition={"expires": 600_000})

    def settled_report() -> Report | None:
        report = doctor(running, monkeypatch, consumed_queues=[])
        queue = next(it for it in report.queues if it.name == "test")
        return report if (queue.ready, queue.delayed) == (1, 3) and codes(report) else None

    report = wait_until(settled_report, every_s=0.5)
    running.send("DELETE", *policy)
    running.send("DELETE", "queues", "/", "test", "contents")
    for name in ("test.delay.10m", "test.delay.6h"):
        running.send("DELETE", "queues", "/", name, "contents")

    assert codes(report) == ["expires"]
    assert not any(queue.dead for queue in report.queues if queue.delays_for)
    show_report(report)
    (line,) = (line for line in capsys.readouterr().out.splitlines() if ".delay." in line)
    assert line.startswith("error: queue test.delay.6h: a policy has `expires`")


def test_doctor_reports_brokers_queues_and_warnings_without_a_secret(
    running: Deployment, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    retry = {"x-delayed-retry-type": "failed", "x-delayed-retry-min": 600_000}
    deploy(running, {"queues": {"jobs": {"arguments": retry}}})
    running.pod.status()
    running.publish("jobs", 7)
    with running.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        for _ in range(4):
            channel.basic_get("jobs")
        channel.basic_reject(1, requeue=False)
        channel.basic_reject(2, requeue=True)
        channel.basic_reject(3, requeue=True)

        def figures() -> tuple[int | None, ...]:
            jobs = next(it for it in doctor(running, monkeypatch).queues if it.name == "jobs")
            return jobs.ready, jobs.unacknowledged, jobs.delayed, jobs.dead

        wait_until(lambda: figures() == (3, 1, 2, 1))
        wait_until(lambda: doctor(running, monkeypatch).healthy, every_s=0.5)
        report = doctor(running, monkeypatch)
    show_report(report)
    output = capsys.readouterr().out
    assert report.healthy
    version = running.get("overview")["rabbitmq_version"]
    assert f"-broker-0 {version} 1/1 none no TLS" in " ".join(output.split())
    assert "warning: values: broker.replicas is 1" in output
    assert "workers dead list jobs" in output
    assert not [secret for secret in AUTH.values() if secret in output + repr(report)]


@pytest.mark.parametrize(
    ("release", "expected"),
    [
        (
            {"hosts": ["127.0.0.1", "127.0.0.2", "127.0.0.3"]},
            ["members", "unreachable", "unreachable"],
        ),
        ({"plugins": ["rabbitmq_mqtt"]}, ["plugin"]),
    ],
)
def test_doctor_fails_for_missing_brokers_or_plugins_and_gives_next_steps(
    running: Deployment, monkeypatch: pytest.MonkeyPatch, release: Values, expected: list[str]
) -> None:
    # `alarms` is None until the broker has statistics, which the check of plugins needs.
    wait_until(lambda: doctor(running, monkeypatch).brokers[0].alarms is not None)
    report = doctor(running, monkeypatch, **release)
    assert (report.healthy, codes(report)) == (False, expected)
    assert all(finding.next_step for finding in report.findings if finding.severity == "error")


def test_doctor_names_a_dead_letter_queue_of_another_name_exactly() -> None:
    queue = Queue("/", "pay", "quorum", "running", 0, 0, 0, 5, 1, 0.0, 0.0, 1, 1, ("failed",))
    (finding,) = queue_findings(queue, Release("shop", "mq-broker", ["a"]))
    assert "workers dead list failed --exact" in repr(finding)


@pytest.mark.parametrize(
    ("stuck", "publish_rate", "expected"),
    [(5, 450.0, []), (5, 0.0, ["stuck"]), (900, 450.0, ["stuck"])],
)
def test_doctor_tells_stuck_retries_from_those_that_are_leaving_a_busy_delay_queue(
    stuck: int, publish_rate: float, expected: list[str]
) -> None:
    queue = Queue("/", "pay.delay.5s", "quorum", "running", 0, 0, 0, 0, 0, publish_rate, 0.0, 1, 1)
    queue = replace(queue, delays_for="pay", stuck=stuck)

    findings = queue_findings(queue, Release("shop", "mq-broker", ["a"]))

    assert [finding.code for finding in findings] == expected


def test_doctor_fails_for_a_queue_with_a_replica_offline() -> None:
    stream = Queue("/", "events", "stream", "running", 0, 0, 0, 0, 0, 0.0, 0.0, 3, 1)
    (finding,) = queue_findings(stream, Release("shop", "mq-broker", ["a", "b", "c"]))
    assert (finding.severity, finding.message) == ("error", "only 1 of its 3 replicas are online")


@pytest.mark.parametrize(
    ("broker", "section"),
    [
        (Broker("b", "b", error="no answer"), "Silent broker"),
        (Broker("b", "b", members=list("abc"), members_down=["a"], alarms=[]), "Silent broker"),
        (Broker("b", "b", members=list("abc"), members_down=["a", "c"]), "Silent broker"),
        (Broker("b", "b", members=list("abc"), alarms=["disk"]), "Full disk"),
    ],
)
def test_doctor_points_to_a_runbook_that_exists(broker: Broker, section: str) -> None:
    (finding,) = broker_findings(broker, Release("shop", "mq-broker", ["a", "b", "c"]))
    page, _, anchor = finding.lines()[-1].partition("#")
    assert page == "  Runbook: docs/operations/runbooks.md"
    assert headings_by_anchor(read_page("operations/runbooks.md"))[anchor] == section


def test_doctor_finds_drift_an_open_port_and_a_backlog_without_consumer(
    running: Deployment, monkeypatch: pytest.MonkeyPatch
) -> None:
    deploy(running, BAD_POLICY | {"consumer": {"queues": ["jobs"]}})
    running.pod.status()
    running.publish("jobs")
    ports = [running.broker.amqp_port]
    expected = ["refused", "plaintext", "consumers"]
    wait_until(lambda: codes(doctor(running, monkeypatch, closed_ports=ports)) == expected)


def test_doctor_finds_an_alarm(running: Deployment, monkeypatch: pytest.MonkeyPatch) -> None:
    running.broker.ctl("set_disk_free_limit", "900000GB")
    try:
        wait_until(lambda: codes(doctor(running, monkeypatch)) == ["alarm"])
    finally:
        running.broker.ctl("set_disk_free_limit", "50MB")


def test_doctor_json_exits_with_1_if_a_broker_cannot_be_asked(running: Deployment) -> None:
    code, output = running.pod.run("doctor", "--json")
    report = json.loads(output)
    assert (code, report["healthy"]) == (1, False)
    assert report["brokers"][0]["host"] == described(running.render({}))["hosts"][0]
    assert report["findings"][-1]["code"] == "unreachable"
    assert report["unchecked"][-1] == "the queues and their policies"
