"""The exchange NAME.dead proves to a worker that the broker keeps the queue's rejected messages."""

import json

import pytest

from admin.common.findings import FOREIGN, REFUSED
from tests.support import program

pytestmark = pytest.mark.needs("broker")

CONSUMER = {"consumer": {"queues": ["test", "orders"]}}


def with_adopt(adopt):
    return CONSUMER | {"queues": {"orders": {"adopt": adopt}}}


def declare_as_a_client(deployment, **arguments):
    arguments = {"x-queue-type": "quorum", **arguments}
    deployment.send("PUT", "queues", "/", "orders", durable=True, arguments=arguments)


def has_proof(deployment):
    return deployment.get("exchanges", "/", "orders.dead") is not None


def test_clients_queue_gets_a_dead_letter_queue_but_no_exchange_until_it_is_adopted(deployment):
    declare_as_a_client(deployment)

    assert [finding.code for finding in deployment.upgrade(CONSUMER)] == [FOREIGN]
    assert deployment.get("queues", "/", "orders.dead")
    assert not has_proof(deployment)

    assert deployment.upgrade(with_adopt(True)) == []
    assert has_proof(deployment)


def test_exchange_of_an_earlier_revision_is_deleted_and_the_dead_letters_stay(deployment):
    declare_as_a_client(deployment)
    deployment.upgrade(with_adopt(False))  # It creates what 0.6.0 did without `adopt`.
    assert has_proof(deployment)
    deployment.publish("orders.dead", 3)

    assert [finding.code for finding in deployment.upgrade(CONSUMER)] == [FOREIGN]

    assert not has_proof(deployment)
    assert deployment.depth("orders.dead") == 3


@pytest.mark.parametrize("by", ["argument", "policy"])
def test_exchange_stays_if_the_clients_queue_dead_letters_to_it(deployment, by):
    route = {"dead-letter-exchange": "orders.dead"}
    if by == "policy":
        declare_as_a_client(deployment)
        deployment.send("PUT", "policies", "/", "mine", pattern="^orders$", definition=route)
    else:
        declare_as_a_client(deployment, **{"x-dead-letter-exchange": "orders.dead"})

    deployment.upgrade(CONSUMER)

    assert deployment.bindings("orders.dead") == {("orders.dead", "")}


@pytest.mark.parametrize(
    "definition",
    [{"message-ttl": 60_000}, {"dead-letter-exchange": "orders.dead", "max-age": "1D"}],
    ids=["without-a-route", "ignored-by-the-queue"],
)
def test_entry_of_policies_that_gives_a_clients_queue_no_route_is_no_proof(deployment, definition):
    declare_as_a_client(deployment)
    entry = {"pattern": "^orders$", "priority": 1, "definition": definition}

    deployment.attempt(CONSUMER | {"policies": {"mine": entry}})

    assert not has_proof(deployment)


@pytest.mark.parametrize("by", ["values", "hand"])
def test_exchange_that_others_use_stays_and_the_values_must_choose(deployment, by):
    declare_as_a_client(deployment)
    queues = {"copies": {"bindings": {"orders.dead": [""]}} if by == "values" else {}}
    chosen = CONSUMER | {"queues": queues | {"orders": {"adopt": False}}}
    deployment.upgrade(chosen)
    if by == "hand":
        deployment.send("POST", "bindings", "/", "e", "orders.dead", "q", "copies")

    findings = deployment.attempt(CONSUMER | {"queues": queues})

    [refusal] = [finding for finding in findings if finding.code == REFUSED]
    assert "queues.orders.adopt" in refusal.next_step
    assert len(deployment.bindings("orders.dead")) == 2


def test_default_route_that_a_clients_queue_lacks_is_refused(deployment):
    declare_as_a_client(deployment)
    defaults = {"queueDefaults": {"deadLetter": {"exchange": "amq.fanout"}}}

    findings = deployment.attempt(CONSUMER | defaults)

    [refusal] = [finding for finding in findings if finding.code == REFUSED]
    assert "queues.orders.adopt" in refusal.next_step


def test_adopt_accepts_the_queues_of_the_command_that_a_worker_prints(deployment):
    declare_as_a_client(deployment)
    version = deployment.get("overview")["rabbitmq_version"]
    printed = program.run("definitions", "--existing", "orders", "--rabbitmq", version)
    deployment.send("POST", "definitions", **json.loads(printed.stdout))

    assert deployment.upgrade(with_adopt(True)) == []
    assert deployment.bindings("orders.dead") == {("orders.dead", "")}
