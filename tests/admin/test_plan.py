"""The plan, as a pure function. test_reconciler.py has the cases that need a broker."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from admin.common.definitions import Body, Key, escape, index, key_of, of_kind
from admin.common.settings import RECONCILER_USER
from admin.topology.actual import Actual
from admin.topology.desired import Desired
from admin.topology.marks import find_owned, mark, owner_exchange
from admin.topology.objects import QueueGroup
from admin.topology.plan import Plan, changed_fields, make_plan
from admin.topology.policies import group_by_name, name_with_limits


def queue(name: str, **arguments: object) -> Body:
    fixed = {"durable": True, "auto_delete": False, "arguments": arguments}
    return {"kind": "queue", "vhost": "/", "name": name, **fixed}


def policy(name: str, **definition: object) -> Body:
    fields = {
        "pattern": f"^{escape(name)}$",
        "apply-to": "classic_queues",
        "priority": 0,
        "definition": definition,
    }
    return {"kind": "policy", "vhost": "/", "name": name, **fields}


def binding(source: str, destination: str) -> Body:
    ends = {"source": source, "destination": destination, "destination_type": "queue"}
    return {"kind": "binding", "vhost": "/", "routing_key": "", "arguments": {}, **ends}


def permission(user: str, read: str) -> Body:
    patterns = {"configure": "", "write": "", "read": read}
    return {"kind": "permission", "vhost": "/", "user": user, **patterns}


def state(*bodies: Body) -> dict[Key, Body]:
    return {key_of(body["kind"], body): body for body in bodies}


def marked(*bodies: Body) -> dict[Key, Body]:
    return state(*(mark(body["kind"], body, "chart") for body in bodies))


def actual(objects: dict[Key, Body]) -> Actual:
    stored = [{**body, "name": name_with_limits(body)} for _, body in of_kind(objects, "policy")]
    objects = objects | index({"policies": group_by_name(stored)})
    return Actual(objects, find_owned(objects, "chart"))


def plan(desired: list[Body], owned: list[Body], **fields: set[str]) -> Plan:
    return make_plan(Desired(marked(*desired), **fields), actual(marked(*owned)))


def applied(result: Plan, before: Actual) -> Actual:
    """Return the state that the broker would have after a plan's changes."""
    objects = dict(before.objects)
    for change in result.changes:
        objects[change.key] = change.new
        if change.action == "delete":
            del objects[change.key]
        elif change.key.kind == "policy":
            (objects[change.key],) = group_by_name([change.new])
    return Actual(objects, find_owned(objects, "chart"))


NAMES = st.sampled_from(["a", "b", "a.dead"])
DEFINITIONS = st.dictionaries(
    st.sampled_from(["message-ttl", "delivery-limit", "dead-letter-exchange"]), NAMES, min_size=1
)
BODIES = st.one_of(
    st.builds(queue, NAMES),
    st.builds(lambda name, definition: policy(name, **definition), NAMES, DEFINITIONS),
    st.builds(binding, NAMES, NAMES),
    st.builds(permission, NAMES, NAMES),
    st.just({"kind": "vhost", "name": "v"}),
)
STATES = st.lists(BODIES)


@given(wanted=STATES, ours=STATES, theirs=STATES)
def test_any_plan_converges_deletes_last_and_spares_queues_and_foreign_objects(
    wanted: list[Body], ours: list[Body], theirs: list[Body]
) -> None:
    desired, owned, foreign = marked(*wanted), marked(*ours), state(*theirs)
    before = actual(foreign | owned)
    first = make_plan(Desired(desired), before)
    after = applied(first, before)
    assert make_plan(Desired(desired), after).changes == []
    assert desired.keys() <= after.objects.keys()
    deletions = [change.action == "delete" for change in first.changes]
    assert deletions == sorted(deletions)
    assert {key for key in before.objects if key.kind in ("queue", "vhost")} <= after.objects.keys()
    for key in foreign.keys() - owned.keys() - desired.keys():
        assert after.objects[key] == before.objects[key]


@pytest.mark.parametrize(
    ("tags", "is_changed"),
    [
        ([], True),
        (["monitoring"], True),
        (["administrator", "monitoring", "impersonator"], True),
        (["monitoring", "administrator"], False),
    ],
    ids=["all removed", "one removed", "one added", "reordered"],
)
def test_user_is_updated_when_a_tag_is_removed_or_added(tags: list[str], is_changed: bool) -> None:
    on_broker = {"tags": ["administrator", "monitoring"]}

    changed = changed_fields("user", {"tags": tags, "password": "secret"}, on_broker)

    assert ("tags" in changed) == is_changed


def test_own_permissions_stay_in_a_leftover_vhost() -> None:
    result = plan(
        [], [{"kind": "vhost", "name": "v"}, {"kind": "exchange", **owner_exchange("v", "chart")}]
    )
    assert [change.key for change in result.changes] == [Key("permission", "v", RECONCILER_USER)]
    assert result.leftovers == [Key("vhost", "", "v")]


def test_leftover_keeps_its_dead_letter_bindings_unless_the_values_rebind_them() -> None:
    route = policy("old", **{"dead-letter-exchange": "dlx"})
    owned = [queue("old"), route, binding("dlx", "archive")]
    assert plan([], owned).changes == []
    stated = {"queues.archive.bindings"}
    assert plan([], owned, stated_bindings=stated).changes == []
    changes = plan([binding("dlx", "other")], owned, stated_bindings=stated).changes
    assert [change.action for change in changes] == ["create", "delete"]


@pytest.mark.parametrize(
    "limit", ["expires", "message-ttl", "max-age", "max-length", "max-length-bytes"]
)
def test_leftover_loses_each_limit_that_would_drop_its_messages(limit: str) -> None:
    route = {"dead-letter-exchange": "dlx"}

    (change,) = plan([], [queue("old"), policy("old", **route, **{limit: 1000})]).changes

    assert change.new["definition"] == route


def test_argument_that_the_policy_supplies_is_no_difference() -> None:
    unlimited = queue("a.dead", **{"x-delivery-limit": -1})
    assert plan([unlimited], [queue("a.dead")]).differences
    covered = [unlimited, policy("a.dead", **{"delivery-limit": -1})]
    assert not plan(covered, [queue("a.dead")]).differences


def test_delay_queue_is_declared_after_the_policies_and_before_the_bindings() -> None:
    queues = [queue("a"), queue("a.delay.5s")]
    objects = marked(*queues, binding("events", "a"), policy("a", **{"max-length": 1}))
    desired = Desired(objects, queue_groups=[QueueGroup(list(state(*queues)))])

    changes = make_plan(desired, actual({})).changes

    kinds = [change.key.kind for change in changes]
    assert kinds == ["queue", "policy", "policy", "queue", "binding"]
