"""What `doctor` says when something is broken, and whether its advice repairs that."""

import json
import ssl
from base64 import b64encode
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import replace
from datetime import timedelta
from http.client import HTTPConnection
from http.server import HTTPServer, SimpleHTTPRequestHandler
from pathlib import Path
from threading import Thread
from time import sleep, time
from unittest.mock import Mock

import pytest

from admin.commands.doctor import Report, show_report
from admin.commands.queues import leaderless_findings, read_queues
from admin.common.errors import ApiError
from admin.common.findings import Finding
from admin.common.management import Management
from admin.common.settings import Login, Release, Settings
from admin.reconciler import server
from admin.reconciler.health import DAY_SECONDS, Broker, broker_findings, read_brokers
from admin.reconciler.loop import Loop
from tests.support.certificates import Authority
from tests.support.deployment import OPERATOR, Deployment, Values
from tests.support.doctor import doctor
from tests.support.waiting import wait_until

needs_broker = pytest.mark.needs("broker")
TTL = {"message-ttl": 60_000}


def await_overrides(deployment: Deployment, *expected: tuple[str, str]) -> list[Finding]:
    """Wait until `doctor` reports an overriding policy for these queues, with these severities."""
    found: list[Finding] = []

    def is_reported() -> bool:
        report = doctor(deployment)
        found[:] = [finding for finding in report.findings if finding.code == "override"]
        has_statistics = all(queue.ready is not None for queue in report.queues)
        return has_statistics and [(it.subject, it.severity) for it in found] == list(expected)

    wait_until(is_reported, every_s=0.3)
    return found


@needs_broker
@pytest.mark.slow
@pytest.mark.parametrize(
    ("queue", "harmful", "harmless", "effect"),
    [
        ("test.dead", {"delivery-limit": 0}, {"delivery-limit": -1}, "can delete it"),
        ("test.delay.5s", {"overflow": "drop-head"}, {"overflow": "reject-publish"}, "be lost"),
        ("test.delay.5s", {"overflow": "drop-head"}, {"max-length": 1000}, "be lost"),
    ],
)
def test_operator_policy_that_endangers_dead_letters_or_retries_is_an_error_until_it_is_corrected(
    deployment: Deployment,
    queue: str,
    harmful: dict[str, object],
    harmless: dict[str, object],
    effect: str,
) -> None:
    policy = ("operator-policies", "/", "mine")
    deployment.send("PUT", *policy, pattern=f"^{queue}$", definition=harmful)
    try:
        (finding,) = await_overrides(deployment, (f"queue {queue}", "error"))
        assert finding.message.startswith("the operator policy mine ")
        assert effect in finding.next_step

        deployment.send("PUT", *policy, pattern=f"^{queue}$", definition=harmless)
        await_overrides(deployment)
    finally:
        deployment.send("DELETE", *policy)


@needs_broker
@pytest.mark.slow
def test_operator_policy_that_changes_a_queue_is_reported(deployment: Deployment) -> None:
    policy = ("operator-policies", "/", "cap")
    deployment.send("PUT", *policy, pattern=r"^test\.dead$", definition={"max-length": 3})
    try:
        (finding,) = await_overrides(deployment, ("queue test.dead", "warning"))
    finally:
        deployment.send("DELETE", *policy)
    assert finding.message == "the operator policy cap applies, so max-length is 3 instead of unset"


@needs_broker
@pytest.mark.slow
def test_only_dead_letters_that_cannot_leave_are_reported_with_their_route(
    deployment: Deployment,
) -> None:
    def expiring(routing_key: str) -> Values:
        dead_letter = {"exchange": "expired", "routingKey": routing_key}
        return {"messageTtlSeconds": 0.05, "maxLength": 3, "deadLetter": dead_letter}

    def findings(queue: str) -> dict[str, str]:
        found = doctor(deployment).findings
        return {it.code: it.message for it in found if it.subject == f"queue {queue}"}

    archive = {"bindings": {"expired": ["offer"]}}
    queues = {"right": expiring("offer"), "typo": expiring("ofer"), "archive": archive}
    deployment.upgrade({"exchanges": {"expired": {"type": "direct"}}, "queues": queues})
    for queue in ("right", "typo"):
        deployment.publish(queue, 3)
    wait_until(lambda: {"stuck", "full"} <= findings("typo").keys(), every_s=0.5)
    wait_until(lambda: findings("right").keys() == {"dead-letters"}, every_s=0.5)

    route = "the exchange expired with the routing key ofer"
    assert findings("typo")["stuck"] == f"3 messages can't leave for {route}"
    deployment.pod.reconcile()
    metrics = server.metrics(Loop(deployment.pod.reconciler))
    assert [line for line in metrics if line.startswith("rabbitmq_reconciler_stuck")] == [
        f'rabbitmq_reconciler_stuck_messages{{vhost="/",queue="typo",route="{route}"}} 3\n'
    ]


@needs_broker
@pytest.mark.slow
def test_backlog_is_a_warning_only_in_a_producers_queue_that_nobody_consumes(
    deployment: Deployment,
) -> None:
    produced = ("orders", "events", "paused", "foreign", "empty")
    workers = {name: {"role": "producer", "queue": name} for name in produced}
    consumer = {"queues": ["order", "paused"], "replicas": 0}
    queues = {"events": {"type": "stream"}, "parked": {}}
    deployment.upgrade({"workers": workers, "consumer": consumer, "queues": queues})
    filled = {"orders", "events", "paused", "foreign", "parked"}
    for name in filled:
        deployment.publish(name, 2)

    def current_report() -> Report | None:
        report = doctor(deployment)
        is_filled = filled <= {queue.name for queue in report.queues if queue.ready}
        is_consumed = any(queue.consumers for queue in report.queues)
        return report if is_filled and is_consumed else None

    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.basic_qos(prefetch_count=1)
        channel.basic_consume("foreign", Mock())
        report = wait_until(current_report, every_s=0.5)

    (finding,) = (finding for finding in report.findings if finding.code == "unconsumed")
    assert (finding.severity, finding.subject) == ("warning", "queue orders")


@needs_broker
def test_without_a_reconciler_the_queues_are_checked_even_one_with_odd_arguments(
    deployment: Deployment,
) -> None:
    arguments = {"dead-letter-exchange": ["a"]}
    deployment.send("PUT", "queues", "/", "odd", durable=True, arguments=arguments)
    report = doctor(deployment)
    assert "odd" in [queue.name for queue in report.queues]
    assert "whether the broker matches the values" in report.unchecked
    assert not report.healthy


@needs_broker
def test_with_nothing_answering_every_check_is_named_as_not_run(
    deployment: Deployment, capsys: pytest.CaptureFixture[str]
) -> None:
    show_report(doctor(deployment, host="127.0.0.2"))
    output = capsys.readouterr().out
    for check in ("whether the broker matches", "the members, alarms", "the queues"):
        assert f"not checked: {check}" in output
    assert output.endswith("runbooks.md#silent-broker\nThe release is not healthy.\n")


@needs_broker
def test_missing_secret_gets_advice_about_the_secret_instead_of_the_pod(
    deployment: Deployment,
) -> None:
    files = {"release.json": deployment.pod.settings.read("release.json").decode()}
    deployment.pod.mount(files)
    finding = doctor(deployment).findings[-1]
    assert finding.code == "login"
    assert "Secret of broker.auth" in finding.next_step


@needs_broker
def test_exchange_of_another_type_is_declared_again_after_its_advised_deletion(
    deployment: Deployment,
) -> None:
    queues = {"test": {"bindings": {"events": ["a.*"]}}}
    deployment.upgrade({"exchanges": {"events": {}}, "queues": queues})
    values = {"exchanges": {"events": {"type": "topic"}}, "queues": queues}
    assert "delete it" in deployment.attempt(values)[-1].next_step

    deployment.send("DELETE", "exchanges", "/", "events")
    assert deployment.upgrade(values) == []
    assert deployment.bindings("events") == {("test", "a.*")}


@needs_broker
@pytest.mark.slow
def test_queue_of_another_type_is_declared_again_after_its_printed_command(
    deployment: Deployment,
) -> None:
    queue = {"bindings": {"amq.topic": ["a"]}}
    deployment.upgrade({"queues": {"jobs": queue | {"type": "classic"}}})
    (finding,) = deployment.upgrade({"queues": {"jobs": queue}})
    assert "stop its producers, and its consumers once it is empty" in finding.next_step
    assert "clients.md#if-the-queue-already-exists" in finding.next_step

    deployment.broker.ctl(*finding.next_step.partition(" rabbitmqctl ")[2].split())
    assert deployment.pod.reconcile() == []
    assert deployment.get("queues", "/", "jobs")["type"] == "quorum"
    assert deployment.bindings("amq.topic") == {("jobs", "a")}


def declare_and_hang_up(deployment: Deployment, queue: str, seconds: float) -> None:
    login = b64encode(f"{OPERATOR}:{OPERATOR}".encode()).decode()
    body = json.dumps({"durable": True, "arguments": {"x-queue-type": "quorum"}})
    with closing(HTTPConnection("127.0.0.1", deployment.broker.management_port)) as connection:
        connection.request(
            "PUT", f"/api/queues/%2F/{queue}", body, {"Authorization": f"Basic {login}"}
        )
        sleep(seconds)


def break_declaration(deployment: Deployment, queue: str) -> None:
    """Hang up at different moments, until that leaves the queue without a leader."""
    for attempt in range(100):
        declare_and_hang_up(deployment, queue, 0.001 * 1.5 ** (attempt % 12))
        sleep(1)  # Nothing tells when RabbitMQ has given up.
        rows = deployment.get("queues", "quorum", "/", queue, "status")
        if rows and not rows[0]["Term"]:
            return
        if rows:
            deployment.send("DELETE", "queues", "/", queue)
    raise AssertionError("RabbitMQ finished or dropped every declaration")


@needs_broker
@pytest.mark.slow
def test_queue_without_a_leader_is_an_error_until_its_advised_deletion_but_a_new_one_is_not(
    deployment: Deployment, monkeypatch: pytest.MonkeyPatch
) -> None:
    def leaderless() -> list[Finding]:
        return [finding for finding in doctor(deployment).findings if finding.code == "leader"]

    monkeypatch.setattr("admin.commands.queues.FIRST_ELECTION_SECONDS", 1)
    break_declaration(deployment, "cut")
    deployment.upgrade({"queues": {"cut": {"adopt": True}, "new": {}}})

    (finding,) = leaderless()
    assert (finding.severity, finding.subject) == ("error", "queue cut")

    deployment.follow(finding)
    assert deployment.pod.reconcile() == []
    assert leaderless() == []
    deployment.publish("cut")


@pytest.mark.parametrize(
    "readings",
    [
        [[("noproc", "")], [("follower", 0)], [("leader", 1)]],
        [[("noproc", ""), ("candidate", 4), ("pre_vote", 3)]],
        [[("timeout", "")]],
    ],
    ids=["first election", "later election", "no answer"],
)
def test_queue_that_may_be_electing_its_leader_is_no_error(
    monkeypatch: pytest.MonkeyPatch, readings: list[list[tuple[str, object]]]
) -> None:
    """A real election is too short to catch, so this replays the states of the replicas."""
    monkeypatch.setattr("admin.commands.queues.sleep", lambda _: None)
    api = Mock(Management)
    api.get.side_effect = [[{"vhost": "/", "name": "a", "type": "quorum", "arguments": {}}], [], []]
    api.find.side_effect = [
        [{"Raft State": state, "Term": term} for state, term in rows] for rows in readings
    ]
    release = Release("shop", "mq-broker", ["a"])

    assert list(leaderless_findings(api, read_queues(api, release), release)) == []
    assert api.find.call_count == len(readings)


def test_report_with_181_equal_errors_names_five_and_keeps_the_others(
    capsys: pytest.CaptureFixture[str],
) -> None:
    equal = [Finding("error", "replicas", f"q{number}", "2 of 3") for number in range(181)]
    show_report(Report(False, [], [], [*equal, replace(equal[0], message="1 of 3")], []))

    errors = [line for line in capsys.readouterr().out.splitlines() if line.startswith("error")]
    assert errors == ["error: q0, q1, q2, q3, q4, and 176 more: 2 of 3", "error: q0: 1 of 3"]


def test_report_without_errors_but_with_a_check_that_did_not_run_never_says_healthy(
    capsys: pytest.CaptureFixture[str],
) -> None:
    show_report(Report(False, [], [], [], ["the alarms"]))
    assert "healthy" not in capsys.readouterr().out


@pytest.mark.parametrize(("size", "down", "before"), [(1, [1, 2], 3), (1, [1], 3), (3, [3, 4], 5)])
def test_scale_down_without_the_hook_gets_only_the_advice_to_restore_replicas(
    size: int, down: list[int], before: int
) -> None:
    nodes = [f"rabbit@mq-broker-{number}.mq-broker-nodes" for number in range(down[-1] + 1)]
    broker = Broker("b", "b", members=nodes, members_down=[nodes[number] for number in down])
    (finding,) = broker_findings(broker, Release("shop", "mq-broker", ["a"] * size))
    assert finding.next_step.startswith(f"Set broker.replicas back to {before}")


@contextmanager
def tls_server(folder: Path, ca_valid: timedelta) -> Iterator[Settings]:
    """Serve HTTPS with a certificate for a year, and yield settings that trust its CA."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*Authority(folder, ca_valid).issue("mq", valid=timedelta(days=365)))
    with HTTPServer(("127.0.0.1", 0), SimpleHTTPRequestHandler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        thread = Thread(target=server.handle_request, daemon=True)
        thread.start()
        yield Settings(folder, f"https://127.0.0.1:{server.server_port}", server_name="mq")
        thread.join()


def test_certificate_expires_with_its_ca_if_that_is_earlier(tmp_path: Path) -> None:
    with (
        tls_server(tmp_path, timedelta(days=10)) as settings,
        closing(Management(settings, Login("a", "b"))) as api,
        pytest.raises(ApiError),
    ):
        api.get("overview")
    assert round(((api.certificate_expiry or 0) - time()) / DAY_SECONDS) == 10


def test_expired_ca_gets_the_renewal_command_only_if_the_chart_generated_it(tmp_path: Path) -> None:
    release = Release("shop", "mq-broker", ["127.0.0.1"])
    with tls_server(tmp_path, timedelta(minutes=-1)) as settings:
        (broker,) = read_brokers(settings, release)

    (theirs,) = broker_findings(broker, release)
    (ours,) = broker_findings(broker, replace(release, has_generated_certificate=True))
    assert (theirs.code, "delete" in theirs.next_step) == ("certificate", False)
    assert "`kubectl delete --namespace shop secret mq-broker-tls`" in ours.next_step


@needs_broker
def test_weak_cookie_is_reported_by_doctor_but_not_in_the_public_status(
    deployment: Deployment,
) -> None:
    assert deployment.upgrade({"broker": {"auth": {"erlangCookie": "secretcookie"}}}) == []
    assert "cookie" in [finding.code for finding in doctor(deployment).findings]
