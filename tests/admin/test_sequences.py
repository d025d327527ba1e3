"""Random sequences of changes to a release. After each step, the broker must equal a model.

The reconciler runs as a process, by the chart's own command.
SEQUENCES=20 STEPS=100 gives a long run.
"""

import os
import time
from collections import Counter
from copy import deepcopy
from signal import SIGKILL
from typing import Any

import pytest
from hypothesis import HealthCheck, Phase, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from admin.common.findings import EDITED, KEPT, REFUSED
from admin.reconciler.pause import pause, resume
from admin.topology.policies import name_without_limits
from devcluster.host.broker import install_newest
from tests.support.deployment import (
    ALWAYS_THERE,
    EVERYTHING,
    OPERATOR,
    Deployment,
    Values,
    expected_pause,
)

PASSWORDS = ("one", "two", "three")
QUEUES = st.sampled_from(["q1", "q2", "q3"])
USERS = st.fixed_dictionaries(
    {
        "password": st.sampled_from(PASSWORDS),
        "tags": st.lists(st.sampled_from(["monitoring", "management"]), unique=True),
        "permissions": st.dictionaries(
            st.sampled_from(["/", "v"]),
            st.dictionaries(st.sampled_from(["read", "write"]), st.sampled_from([".*", "^q1$"])),
        ),
    }
)
LIMITS = st.fixed_dictionaries(
    {},
    optional={
        "maxLength": st.integers(1000, 1002),
        "messageTtlSeconds": st.just(86_400),
        "deliveryLimit": st.sampled_from([-1, 12]),
    },
)
POLICY_KEYS = {
    "maxLength": "max-length",
    "messageTtlSeconds": "message-ttl",
    "deliveryLimit": "delivery-limit",
}
POLICIES = st.dictionaries(
    st.sampled_from(["expires", "max-length"]), st.integers(1, 2), min_size=1
)
EDITS = st.fixed_dictionaries(
    {},
    optional={
        "max-length": st.sampled_from([None, 1001, 5000]),
        "message-ttl": st.sampled_from([None, 99_000_000]),
        "delivery-limit": st.sampled_from([None, 50]),
        "overflow": st.just("drop-head"),
        "dead-letter-exchange": st.none(),
    },
)
"""Changes to a policy. None removes a setting."""
ROUTING_KEYS = st.sampled_from(["", "a.#", "b/%"])
EMPTY: Values = {
    "vhosts": ["v"],
    "users": {},
    "queues": {},
    "policies": {},
    "consumer": {"queues": ["test"]},
}


class Upgrades(RuleBasedStateMachine):
    """A release, and what its broker should have."""

    steps = 0

    def __init__(self, deployment: Deployment) -> None:
        super().__init__()
        self.deployment = deployment
        self.values = deepcopy(EMPTY)
        self.history: list[Values] = []
        self.declared: dict[str, Values] = {}
        """Every queue that was ever in the values, with the limits that it should have."""
        self.bound: dict[str, set[str]] = {}
        """Each queue's routing keys, from the last revision in which it had `bindings`."""
        self.ever_consumed: set[str] = set()
        self.foreign: dict[str, set[str]] = {"users": set(), "policies": set(), "bindings": set()}
        self.messages: Counter[str] = Counter()
        self.has_restarted = False
        self.edited: dict[tuple[str, str], int | None] = {}
        """The limits that were set by hand, by queue name and policy key."""

    @initialize(limits=LIMITS)
    def install(self, limits: Values) -> None:
        self.values["queues"]["q1"] = limits | {"bindings": {"amq.topic": ["a.#"]}}
        self._upgrade()
        self.deployment.pod.start()

    def teardown(self) -> None:
        self.deployment.reset()

    @rule(key=st.sampled_from(["a", "b"]), is_renamed=st.booleans(), user=USERS)
    def set_user(self, key: str, is_renamed: bool, user: Values) -> None:
        self.values["users"][key] = {**user, "username": f"{key}2" if is_renamed else key}
        self._upgrade()

    @rule(name=QUEUES, limits=LIMITS)
    def set_queue(self, name: str, limits: Values) -> None:
        self.values["queues"][name] = limits
        self._upgrade()

    @rule(name=st.sampled_from(["p1", "p2"]), definition=POLICIES)
    def set_policy(self, name: str, definition: Values) -> None:
        self.values["policies"][name] = {"pattern": f"^tmp-{name}", "definition": definition}
        self._upgrade()

    @precondition(lambda self: self.values["queues"])
    @rule(data=st.data(), key=ROUTING_KEYS)
    def toggle_binding(self, data: st.DataObject, key: str) -> None:
        queue = data.draw(st.sampled_from(sorted(self.values["queues"])))
        self._bind(queue, self._routing_keys(queue) ^ {key})
        self._upgrade()

    @precondition(lambda self: self._bindings())
    @rule(data=st.data(), target_queue=QUEUES)
    def move_binding(self, data: st.DataObject, target_queue: str) -> None:
        queue, key = data.draw(st.sampled_from(self._bindings()))
        self._bind(queue, self._routing_keys(queue) - {key})
        self._bind(target_queue, self._routing_keys(target_queue) | {key})
        self._upgrade()

    @rule(queue=QUEUES)
    def move_worker(self, queue: str) -> None:
        self.values["consumer"]["queues"] = ["test", queue]
        self._upgrade()

    @precondition(lambda self: self._entries())
    @rule(data=st.data())
    def remove(self, data: st.DataObject) -> None:
        section, name = data.draw(st.sampled_from(self._entries()))
        del self.values[section][name]
        self._upgrade()

    @rule(data=st.data())
    def roll_back(self, data: st.DataObject) -> None:
        self.values = deepcopy(data.draw(st.sampled_from(self.history)))
        self._upgrade()

    @precondition(lambda self: len(self.history) > 1)
    @rule()
    def revert_last_change(self) -> None:
        self.values = deepcopy(self.history[-2])
        self._upgrade()

    @rule(seconds=st.floats(0, 0.1), is_refused=st.booleans())
    def abandon_upgrade(self, seconds: float, is_refused: bool) -> None:
        """Start an upgrade, and roll it back after a refusal or in the middle of a pass."""
        values = deepcopy(self.values)
        for queue in values["queues"].values():
            queue["maxLengthBytes"] = "1Gi"
        values["users"]["brief"] = {"password": "x", "permissions": {"/": EVERYTHING}}
        definition = {"bogus" if is_refused else "expires": 1}
        values["policies"]["brief"] = {"pattern": "^brief$", "definition": definition}
        pod = self.deployment.pod
        pod.deploy(self.deployment.render(values))
        if is_refused:
            assert [finding.code for finding in pod.status().drift] == [REFUSED]
        time.sleep(seconds)
        pod.stop(SIGKILL)
        self._upgrade()
        pod.start()

    @rule()
    def restart_reconciler(self) -> None:
        self.deployment.pod.stop(SIGKILL)
        self.deployment.pod.start()

    @precondition(lambda self: len(self.history) > 5 and not self.has_restarted)
    @rule()
    def restart_broker(self) -> None:
        self.has_restarted = True
        self.deployment.broker.stop()
        self.deployment.broker.start()

    @rule(data=st.data(), count=st.integers(1, 3))
    def publish(self, data: st.DataObject, count: int) -> None:
        queue = data.draw(st.sampled_from(sorted(self.declared)))
        self.deployment.publish(queue, count)
        self.messages[queue] += count

    @precondition(lambda self: self._bindings())
    @rule(data=st.data())
    def publish_event(self, data: st.DataObject) -> None:
        _, key = data.draw(st.sampled_from(self._bindings()))
        with self.deployment.broker.connection(OPERATOR, OPERATOR) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            channel.basic_publish("amq.topic", key.replace("#", "x"), b"", mandatory=True)
        self.messages.update(queue for queue, bound in self._bindings() if bound == key)

    @rule(data=st.data(), name=st.sampled_from(["theirs1", "theirs2"]))
    def create_foreign_objects(self, data: st.DataObject, name: str) -> None:
        send, queue = self.deployment.send, data.draw(st.sampled_from(sorted(self.declared)))
        send("PUT", "users", name, password="one", tags=[])
        send("PUT", "permissions", "/", name, **EVERYTHING)
        send("PUT", "policies", "/", name, pattern="^theirs", definition={"expires": 5})
        send("POST", "bindings", "/", "e", "amq.topic", "q", queue, routing_key="theirs")
        self.foreign["users"].add(name)
        self.foreign["policies"].add(name)
        self.foreign["bindings"].add(queue)

    @precondition(lambda self: self._listed())
    @rule(data=st.data(), edits=EDITS)
    def edit_policy_by_hand(self, data: st.DataObject, edits: Values) -> None:
        name = data.draw(st.sampled_from(sorted(self._listed())))
        self.deployment.edit_policy(name, edits)
        for limit in edits.keys() & POLICY_KEYS.values():
            self.edited[name, limit] = edits[limit]

    @precondition(lambda self: self._listed())
    @rule(data=st.data())
    def delete_policy_by_hand(self, data: st.DataObject) -> None:
        name = data.draw(st.sampled_from(sorted(self._listed())))
        self.deployment.delete_policy(name)
        for limit in POLICY_KEYS.values():
            self.edited.pop((name, limit), None)

    @rule(name=QUEUES, limits=LIMITS)
    def set_queue_while_paused(self, name: str, limits: Values) -> None:
        pod = self.deployment.pod
        assert pause(pod.settings)
        before = self.deployment.get("definitions")

        self.set_queue(name, limits)
        assert pod.status().is_paused
        assert self.deployment.get("definitions") == before
        assert resume(pod.settings)

    @invariant()
    def broker_equals_model(self) -> None:
        Upgrades.steps += 1
        status = self.deployment.pod.status()
        assert status.drift == []
        leftovers = {each.subject for each in status.findings if "no longer in" in each.message}
        assert leftovers == self._expected_leftovers()
        kept = {finding.subject for finding in status.findings if finding.code == KEPT}
        stated = {name for name, entry in self.values["queues"].items() if "bindings" in entry}
        assert kept == {f"queue {name}" for name, _ in self._bindings() if name not in stated}
        edited = {finding.subject for finding in status.findings if finding.code == EDITED}
        assert edited == {
            f"policy chart:{name}"
            for name, limits in self.declared.items()
            if self._limits_with_edits(name) != limits
        }

        definitions = self.deployment.get("definitions")
        assert _users(definitions) == self._expected_users()
        assert _policies(definitions) == self._expected_policies()
        assert self.deployment.bindings("amq.topic") == self._expected_bindings()
        assert {name: self.deployment.depth(name) for name in self.messages} == self.messages
        for user in self.values["users"].values():
            assert self._accepted_passwords(user["username"]) == [user["password"]]

    def _upgrade(self) -> None:
        self.history.append(deepcopy(self.values))
        self.ever_consumed |= self._consumed()
        for name, entry in self.values["queues"].items():
            if "bindings" in entry:
                self.bound[name] = self._routing_keys(name)
        for name in self.declared.keys() | self._listed():
            before = self.declared.get(name, {})
            after = self.declared[name] = self._limits_in_values(name)
            for limit in POLICY_KEYS.values():
                if after.get(limit) != before.get(limit):
                    self.edited.pop((name, limit), None)

        self.deployment.pod.deploy(self.deployment.render(self.values))

    def _limits_in_values(self, name: str) -> Values:
        if name not in self._listed():
            last = self._limits_with_edits(name)
            return {
                limit: last[limit] for limit in last.keys() & {"delivery-limit", *expected_pause()}
            }

        entry = self.values["queues"].get(name, {})
        limits = {limit: entry[key] for key, limit in POLICY_KEYS.items() if key in entry}
        if "message-ttl" in limits:
            limits["message-ttl"] *= 1000
        if name in self._consumed():
            is_before_4_3 = install_newest().version.startswith("4.2")
            limits.setdefault("delivery-limit", 10 if is_before_4_3 else 5)
        else:
            limits |= expected_pause()
        return limits

    def _limits_with_edits(self, name: str) -> Values:
        edits = {limit: value for (queue, limit), value in self.edited.items() if queue == name}
        limits = self.declared[name] | edits
        return {limit: value for limit, value in limits.items() if value is not None}

    def _consumed(self) -> set[str]:
        return set(self.values["consumer"]["queues"]) - {"test"}

    def _listed(self) -> set[str]:
        return set(self.values["queues"]) | self._consumed()

    def _bindings(self) -> list[tuple[str, str]]:
        return sorted((name, key) for name, keys in self.bound.items() for key in keys)

    def _routing_keys(self, queue: str) -> set[str]:
        entry = self.values["queues"].get(queue, {})
        return set(entry.get("bindings", {}).get("amq.topic") or [])

    def _bind(self, queue: str, keys: set[str]) -> None:
        entry = self.values["queues"].get(queue, {})
        self.values["queues"][queue] = entry | {"bindings": {"amq.topic": sorted(keys) or None}}

    def _entries(self) -> list[tuple[str, str]]:
        sections = ("users", "queues", "policies")
        return [(section, name) for section in sections for name in sorted(self.values[section])]

    def _accepted_passwords(self, username: str) -> list[str]:
        answers = {
            it: self.deployment.broker.ask("/api/whoami", login=f"{username}:{it}")
            for it in PASSWORDS
        }
        # A user without a tag is refused even with the right password, but with another message.
        return [
            it
            for it, (status, text) in answers.items()
            if status == 200 or "Not management" in text
        ]

    def _expected_leftovers(self) -> set[str]:
        removed = self.declared.keys() - self._listed()
        without_worker = self.ever_consumed - self._consumed() - removed
        delay_queues = {f"{name}.delay.10m" for name in without_worker}
        return {f"queue {name}" for name in removed | delay_queues}

    def _expected_users(self) -> Values:
        nothing = {"configure": "^$", "write": "^$", "read": "^$"}
        foreign = {name: (set[str](), {"/": EVERYTHING}) for name in self.foreign["users"]}
        return foreign | {
            user["username"]: (
                set(user["tags"]),
                {vhost: nothing | patterns for vhost, patterns in user["permissions"].items()},
            )
            for user in self.values["users"].values()
        }

    def _expected_policies(self) -> Values:
        policies: Values = {name: {"expires": 5} for name in self.foreign["policies"]}
        policies |= {name: policy["definition"] for name, policy in self.values["policies"].items()}
        for name in self.ever_consumed:
            policies[f"amq.delay.{name}"] = {"overflow": "reject-publish"}
        for name in self.declared:
            policies[f"{name}.dead"] = {"delivery-limit": -1}
            policies[name] = self._limits_with_edits(name) | {
                "dead-letter-exchange": f"{name}.dead",
                "dead-letter-strategy": "at-least-once",
                "overflow": "reject-publish",
            }
        return policies

    def _expected_bindings(self) -> set[tuple[str, str]]:
        return set(self._bindings()) | {(queue, "theirs") for queue in self.foreign["bindings"]}


def _users(definitions: Values) -> Values:
    users: dict[str, Any] = {}
    for user in definitions["users"]:
        users[user["name"]] = ({tag for tag in user["tags"] if not tag.startswith("owner:")}, {})
    for each in definitions["permissions"]:
        users[each["user"]][1][each["vhost"]] = {name: each[name] for name in EVERYTHING}
    return {name: user for name, user in users.items() if name not in ALWAYS_THERE}


def _policies(definitions: Values) -> Values:
    policies = {name_without_limits(each["name"]): each for each in definitions["policies"]}
    assert len(policies) == len(definitions["policies"]), "a policy has kept its old name too"
    return {
        name.removeprefix("chart:"): policy["definition"]
        for name, policy in policies.items()
        if name not in ALWAYS_THERE
    }


@pytest.mark.needs("broker")
@pytest.mark.timeout(0)  # A long run takes an hour. Every wait in a step has its own limit.
@pytest.mark.slow
def test_broker_equals_the_model_after_every_step(deployment: Deployment) -> None:
    run_state_machine_as_test(
        lambda: Upgrades(deployment),
        settings=settings(
            max_examples=int(os.environ.get("SEQUENCES", "2")),
            stateful_step_count=int(os.environ.get("STEPS", "12")),
            suppress_health_check=list(HealthCheck),
            phases=[Phase.reuse, Phase.generate],  # Shrinking would take hours.
        ),
    )
    print(f"{Upgrades.steps} steps")
