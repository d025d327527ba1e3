"""A queue moves from one release to another, and back.

`attempt` stands for a rollback here, because it skips the admission hook.
"""

from collections.abc import Callable

import pytest

from admin.common.findings import FOREIGN, KEPT, REFUSED
from tests.admin.services import Service, consuming
from tests.support.deployment import OPERATOR, Deployment

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

ENTRY = {"bindings": {"amq.topic": ["a"]}}
LISTED = consuming("jobs", jobs=ENTRY)
ADOPTED = consuming("jobs", jobs={**ENTRY, "adopt": True})
DROPPED = consuming()


@pytest.fixture
def shop(add_service: Callable[..., Service]) -> Service:
    return add_service("shop", "/")


@pytest.fixture
def billing(add_service: Callable[..., Service]) -> Service:
    return add_service("billing", "/")


def assert_works(deployment: Deployment, owner: Service) -> None:
    """Check that an event arrives once, and that the owner's policy dead-letters it if rejected."""
    policies = [each for each in deployment.get("policies") if each["pattern"] == "^jobs$"]
    assert [each["name"].partition(":")[0] for each in policies] == [owner.owner]

    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish("amq.topic", "a", b"event", mandatory=True)
        assert deployment.depth("jobs") == 1

        channel.basic_get("jobs")
        channel.basic_reject(1, requeue=False)
        dead_letters = channel.consume("jobs.dead", auto_ack=True, inactivity_timeout=10)
        assert next(dead_letters)[2] == b"event"


def move(deployment: Deployment, old: Service, new: Service) -> None:
    assert [finding.code for finding in new.upgrade(ADOPTED)] == [FOREIGN]
    assert old.pod.reconcile() == []
    assert_works(deployment, old)

    assert old.upgrade(DROPPED) == []
    assert_works(deployment, old)

    assert (new.pod.reconcile(), old.pod.reconcile()) == ([], [])
    assert old.pod.reconciler.deletions.findings() == []
    assert_works(deployment, new)


@pytest.mark.parametrize("creator", ["shop", "a publisher", "a person"])
def test_move_that_is_reverted_in_reverse_order_misses_no_event(
    deployment: Deployment, shop: Service, billing: Service, creator: str
) -> None:
    if creator == "a publisher":
        deployment.upgrade({"queues": {"jobs": {}}})
    if creator == "a person":
        quorum = {"x-queue-type": "quorum"}
        deployment.send("PUT", "queues", "/", "jobs", durable=True, arguments=quorum)
        shop.upgrade(ADOPTED)
    shop.upgrade(LISTED)
    move(deployment, shop, billing)

    assert [finding.code for finding in shop.upgrade(LISTED)] == [FOREIGN]
    assert_works(deployment, billing)
    assert billing.upgrade(DROPPED) == []
    assert_works(deployment, billing)

    assert (shop.pod.reconcile(), billing.pod.reconcile()) == ([], [])
    assert_works(deployment, shop)


def test_move_that_is_reverted_in_the_same_order_is_not_refused(
    deployment: Deployment, shop: Service, billing: Service
) -> None:
    shop.upgrade(LISTED)
    move(deployment, shop, billing)

    assert {finding.code for finding in billing.upgrade(DROPPED)} == {KEPT}
    assert (shop.upgrade(LISTED), billing.pod.reconcile()) == ([], [])
    assert_works(deployment, shop)


def test_holder_keeps_its_queue_until_its_exchange_is_deleted_as_advised(
    deployment: Deployment, shop: Service, billing: Service
) -> None:
    shop.upgrade(ADOPTED)
    entry = {"bindings": {"amq.topic": ["a", "b"]}, "adopt": True}
    (warning,) = billing.upgrade(consuming("jobs", jobs=entry))
    assert (shop.pod.reconcile(), billing.pod.reconcile()) == ([], [warning])
    assert_works(deployment, shop)

    assert f"delete the exchange owner:{shop.owner} " in warning.next_step
    deployment.send("DELETE", "exchanges", "/", f"owner:{shop.owner}")
    assert billing.pod.reconcile() == []
    assert_works(deployment, billing)


def test_two_rollbacks_that_swap_queues_do_not_wait_for_each_other(
    shop: Service, billing: Service
) -> None:
    shop.upgrade(consuming("a"))
    billing.upgrade(consuming("b"))

    assert REFUSED in {finding.code for finding in shop.attempt(consuming("b"))}
    billing.attempt(consuming("a"))
    assert (shop.pod.reconcile(), billing.pod.reconcile()) == ([], [])


def test_one_claim_also_holds_the_dead_letter_queue(
    deployment: Deployment, shop: Service, billing: Service
) -> None:
    shop.upgrade(LISTED)
    assert deployment.bindings(f"owner:{shop.owner}") == {("jobs", "claim")}
    assert "jobs.dead: it belongs to the release shop" in billing.refusal(consuming("jobs.dead"))


def test_delay_queues_of_another_releases_consumer_are_no_leftovers(
    shop: Service, billing: Service
) -> None:
    shop.upgrade(consuming(jobs=ENTRY))
    assert billing.upgrade(consuming("jobs", jobs={"adopt": False})) == []
    assert shop.pod.reconcile() == []


def test_moved_queue_stays_on_the_ring_of_a_consistent_hash_exchange(
    deployment: Deployment, shop: Service, billing: Service
) -> None:
    values = consuming("jobs", jobs={"bindings": {"ring": ["1"]}, "adopt": True})
    values["exchanges"] = {"ring": {"type": "x-consistent-hash"}}

    deployment.broker.ctl("eval", "rabbit:start_apps([rabbitmq_consistent_hash_exchange]).")
    try:
        shop.upgrade(values)
        billing.upgrade(values)
        shop.upgrade(DROPPED)
        assert billing.pod.reconcile() == []

        with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            channel.basic_publish("ring", "a", b"event")
        assert deployment.depth("jobs") == 1
    finally:
        deployment.send("DELETE", "exchanges", "/", "ring")
        deployment.broker.ctl("eval", "rabbit:stop_apps([rabbitmq_consistent_hash_exchange]).")
