"""The queues of workers with `framework: none`, and queues that a client declared first."""

import re
from typing import Any

import pytest
import yaml

from admin.commands.queues import Queue, queue_findings
from admin.common.findings import CLASSIC_QUEUE, DEAD_LETTERS, FOREIGN, Finding
from admin.common.settings import Release
from tests.support.deployment import OPERATOR, Deployment, Values
from tests.support.doctor import doctor, loss_warnings
from tests.support.reconciler_pod import described
from tests.support.waiting import wait_until

pytestmark = pytest.mark.needs("broker")

WORKER = {"framework": "none", "user": "app", "image": {"repository": "mine", "tag": "1"}}
USERS = {"users": {"app": {"password": "app"}}}
CONSUMER = USERS | {"workers": {"own": {**WORKER, "role": "consumer", "queues": ["jobs"]}}}
PRODUCER = USERS | {"workers": {"own": {**WORKER, "role": "producer", "queue": "jobs"}}}


def declare_classic_queue(deployment: Deployment) -> None:
    deployment.send("PUT", "queues", "/", "jobs", durable=True)
    deployment.publish("jobs", 3)


def declare_and_reject(deployment: Deployment, **declaration: Any) -> None:
    with deployment.broker.connection("app", "app") as connection:
        channel = connection.channel()
        channel.queue_declare("jobs", **declaration)
        assert channel.basic_get("jobs")[0]
        channel.basic_reject(1, requeue=False)


@pytest.mark.parametrize(
    "declaration",
    [
        {"durable": True},
        {"durable": False},
        {"durable": True, "arguments": {"x-queue-type": "classic"}},
        {"durable": True, "arguments": {"x-queue-type": "quorum"}},
    ],
)
def test_client_that_declares_its_queue_gets_a_quorum_queue_with_dead_letters(
    deployment: Deployment, declaration: Values
) -> None:
    assert deployment.upgrade(CONSUMER) == []
    deployment.publish("jobs")

    declare_and_reject(deployment, **declaration)

    assert deployment.get("queues", "/", "jobs")["type"] == "quorum"
    wait_until(lambda: deployment.depth("jobs.dead") == 1)


@pytest.mark.needs("rabbitmq-4.3")
def test_listed_queue_pauses_a_reject_but_no_nack_and_can_opt_out_later(
    deployment: Deployment,
) -> None:
    deployment.upgrade({"queues": {"jobs": {}}})
    deployment.publish("jobs", 3)

    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        assert [channel.basic_get("jobs")[2] for _ in range(2)] == [b"0", b"1"]
        channel.basic_reject(1)
        channel.basic_nack(2)  # As our workers do when they drain.
        assert channel.basic_get("jobs")[2] == b"1"

        opt_out = {"arguments": {"x-delayed-retry-type": "disabled"}}
        assert deployment.upgrade({"queues": {"jobs": opt_out}}) == []
        assert (deployment.policy("jobs") or {})["delayed-retry-type"] == "disabled"


def test_own_image_consumer_claims_its_queue(deployment: Deployment) -> None:
    deployment.upgrade(CONSUMER)
    assert ("jobs", "claim") in deployment.bindings("owner:chart")


@pytest.mark.parametrize("values", [CONSUMER, PRODUCER, {"queues": {"jobs": {}}}])
def test_existing_classic_queue_keeps_its_messages_and_clients_and_gets_a_warning(
    deployment: Deployment, values: Values
) -> None:
    declare_classic_queue(deployment)
    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        (finding,) = deployment.upgrade(values)
        assert connection.channel().queue_declare("jobs", durable=True).method.message_count == 3

    assert (finding.severity, finding.code, finding.runbook) == ("warning", FOREIGN, CLASSIC_QUEUE)
    assert "dead-letter route" in finding.message
    assert "no replicas" in finding.message


@pytest.mark.parametrize("values", [CONSUMER, {}])
@pytest.mark.parametrize("entry", [{"adopt": False}, {"adopt": False, "type": "classic"}])
def test_existing_classic_queue_with_adopt_false_gets_no_warning(
    deployment: Deployment, values: Values, entry: Values
) -> None:
    declare_classic_queue(deployment)
    assert deployment.upgrade(values | {"queues": {"jobs": entry}}) == []


def test_adopted_classic_queue_keeps_its_messages_and_gains_dead_letters(
    deployment: Deployment,
) -> None:
    declare_classic_queue(deployment)
    deployment.upgrade(CONSUMER)

    adopted = {"queues": {"jobs": {"adopt": True, "type": "classic"}}}
    assert deployment.upgrade(CONSUMER | adopted) == []
    declare_and_reject(deployment, durable=True)

    wait_until(lambda: (deployment.depth("jobs"), deployment.depth("jobs.dead")) == (2, 1))


def test_deleted_classic_queue_comes_back_as_a_quorum_queue(deployment: Deployment) -> None:
    declare_classic_queue(deployment)
    deployment.upgrade(CONSUMER)

    deployment.send("DELETE", "queues", "/", "jobs")

    assert deployment.pod.reconcile() == []
    assert deployment.get("queues", "/", "jobs")["type"] == "quorum"


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ({"broker": {"replicas": 3}}, ["queue jobs"]),
        ({"broker": {"replicas": 3}, "queues": {"jobs": {"type": "classic"}}}, []),
        ({"broker": {"replicas": 1}}, []),
    ],
)
def test_doctor_warns_of_a_durable_classic_queue_on_several_brokers_unless_the_values_ask_for_it(
    deployment: Deployment, values: Values, expected: list[str]
) -> None:
    declare_classic_queue(deployment)
    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        connection.channel().queue_declare("replies", durable=True, exclusive=True)
        connection.channel().queue_declare("events", durable=True, auto_delete=True)
        queues = doctor(deployment).queues

    release = Release(**described(deployment.render(values)))
    findings = [finding for queue in queues for finding in queue_findings(queue, release)]
    assert [finding.subject for finding in findings if finding.code == "classic"] == expected


@pytest.mark.slow
def test_doctor_warns_of_queues_that_lose_messages_until_its_advice_is_followed(
    deployment: Deployment,
) -> None:
    quorum = {"x-queue-type": "quorum"}
    declarations: dict[str, Values] = {
        "jobs": {"durable": True, "arguments": quorum},
        "routed": {"durable": True, "arguments": quorum | {"x-dead-letter-exchange": "amq.topic"}},
        "requests": {"durable": False},
        "replies": {"exclusive": True},
        "events": {"auto_delete": True},
    }
    chosen = {"clicks": {"deadLetter": {"enabled": False}}}
    deployment.upgrade({"queues": chosen})

    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.queue_declare("unread", durable=True, arguments=quorum)
        for name, declaration in declarations.items():
            channel.queue_declare(name, **declaration)
        for name in ["clicks", "test", "test.dead", "test.helm-test", *declarations]:
            channel.basic_consume(name, lambda *_: None)

        wait_until(lambda: len(loss_warnings(deployment)) >= 2)
        jobs, requests = loss_warnings(deployment)
        assert (jobs.severity, jobs.subject) == ("warning", "queue jobs")
        assert (requests.severity, requests.subject) == ("warning", "queue requests")

        # The reconciler takes over the warning for a queue that is only listed.
        (foreign,) = deployment.upgrade({"queues": chosen | {"jobs": {}}})
        assert "dead-letter route" in foreign.message

        advised = {"jobs": advised_entry(jobs), "requests": advised_entry(requests)}
        assert deployment.upgrade({"queues": chosen | advised}) == []
        assert loss_warnings(deployment) == []
        assert (deployment.policy("jobs") or {})["dead-letter-exchange"] == "jobs.dead"


def advised_entry(finding: Finding) -> Any:
    return yaml.safe_load(re.findall(r"{.*?}", finding.next_step)[0])


@pytest.mark.parametrize(
    ("name", "targets", "place", "runbook"),
    [
        ("jobs", ("jobs.dead",), "on your machine", DEAD_LETTERS),
        ("test", ("test.dead",), "in its consumer's pod", ""),
        ("test", ("failed",), "on your machine", DEAD_LETTERS),
        ("test", ("failed", "test.dead"), "on your machine", DEAD_LETTERS),
    ],
)
def test_doctor_suggests_the_consumers_pod_only_if_it_can_read_the_dead_letters(
    deployment: Deployment, name: str, targets: tuple[str, ...], place: str, runbook: str
) -> None:
    queue = Queue("/", name, "quorum", "running", 0, 0, 0, 5, 1, 0, 0, 1, 1, targets)
    (finding,) = queue_findings(queue, Release(**described(deployment.render(CONSUMER))))

    assert place in finding.next_step
    assert finding.runbook == runbook


@pytest.mark.slow
def test_default_queue_type_that_was_set_by_hand_survives_a_restart(deployment: Deployment) -> None:
    deployment.send("PUT", "vhosts", "/", default_queue_type="quorum")
    try:
        deployment.broker.stop()
        deployment.broker.start()
        deployment.upgrade({})
        assert deployment.get("vhosts", "/")["default_queue_type"] == "quorum"
    finally:
        deployment.send("PUT", "vhosts", "/", default_queue_type="classic")
