"""Random sequences of changes to three releases and to hand-made objects, in one virtual host.

One release runs the broker. After each step, the broker must equal a model.
SEQUENCES=10 STEPS=100 gives a long run.
"""

from __future__ import annotations

import os
from collections import Counter, defaultdict
from collections.abc import Callable
from copy import deepcopy
from dataclasses import dataclass

import pytest
from hypothesis import HealthCheck, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from admin.common.findings import REFUSED, Finding
from admin.topology.policies import group_by_name
from tests.admin.deployment import Deployment, Values
from tests.admin.services import Service, consuming, topology

PLATFORM, HAND = "chart", ""
RELEASES = st.sampled_from([PLATFORM, "shop", "billing"])
QUEUES = st.sampled_from(["q1", "q2", "q3", "q4"])
ENTRIES: st.SearchStrategy[Values] = st.one_of(
    st.just({}),
    st.fixed_dictionaries(
        {"maxLength": st.integers(1000, 1002)},
        optional={
            "adopt": st.just(True),
            "bindings": st.sampled_from([{"amq.topic": ["a"]}, {"amq.topic": ["a", "b"]}]),
        },
    ),
)
"""An empty entry only asks for the queue to exist."""
THEIR_POLICY = {"pattern": "^q", "priority": -5, "definition": {"max-length": 5000}}


@dataclass
class Queue:
    """Who made a queue, whose it is, and whether another release has to adopt it."""

    creator: str
    owner: str
    is_claimed: bool


class Releases(RuleBasedStateMachine):
    """Three releases, and what their broker should have."""

    counts: Counter[str] = Counter()  # noqa: RUF012 - a total over all sequences

    def __init__(self, deployment: Deployment, add_service: Callable[..., Service]) -> None:
        super().__init__()
        self.deployment = deployment
        self.services = {name: add_service(name, "/") for name in ("shop", "billing")}
        self.entries: dict[str, Values] = {PLATFORM: {}}
        """The `queues` of each release's last revision."""
        self.history: dict[str, list[Values]] = defaultdict(list)
        self.running = {PLATFORM}
        self.queues: dict[str, Queue] = {}
        self.their_bindings: set[str] = set()
        self.has_their_policy = False
        self.messages: Counter[str] = Counter()

    def teardown(self) -> None:
        self.deployment.reset()

    @rule(release=RELEASES, name=QUEUES, entry=ENTRIES)
    def set_queue(self, release: str, name: str, entry: Values) -> None:
        self._upgrade(release, self.entries.get(release, {}) | {name: entry})

    @rule(release=RELEASES, name=QUEUES)
    def remove_queue(self, release: str, name: str) -> None:
        entries = self.entries.get(release, {})
        self._upgrade(release, {key: entries[key] for key in entries.keys() - {name}})

    @precondition(lambda self: self.history)
    @rule(data=st.data())
    def roll_back(self, data: st.DataObject) -> None:
        release = data.draw(st.sampled_from(sorted(self.history)))
        self._upgrade(release, data.draw(st.sampled_from(self.history[release])))

    @rule(release=st.sampled_from(["shop", "billing"]))
    def uninstall(self, release: str) -> None:
        self.running.discard(release)

    @rule(name=QUEUES)
    def create_objects_by_hand(self, name: str) -> None:
        send = self.deployment.send
        if name not in self.queues:
            send("PUT", "queues", "/", name, durable=True, arguments={"x-queue-type": "quorum"})
            self.queues[name] = Queue(HAND, HAND, is_claimed=True)

        send("POST", "bindings", "/", "e", "amq.topic", "q", name, routing_key="theirs")
        send("PUT", "policies", "/", "theirs", **THEIR_POLICY)
        self.their_bindings.add(name)
        self.has_their_policy = True

    @precondition(lambda self: self.queues)
    @rule(data=st.data(), count=st.integers(1, 3))
    def publish(self, data: st.DataObject, count: int) -> None:
        queue = data.draw(st.sampled_from(sorted(self.queues)))
        self.deployment.publish(queue, count)
        self.messages[queue] += count

    @invariant()
    def broker_equals_model(self) -> None:
        Releases.counts["steps"] += 1
        for release in sorted(self.running):
            pod = self.services.get(release, self.deployment).pod
            assert _refused(pod.reconcile()) == self._conflicts(release, self.entries[release])

        definitions = self.deployment.get("definitions")
        assert _limits(definitions) == self._expected_limits()
        assert _routes(definitions) == self._expected_routes()
        assert {name: self.deployment.depth(name) for name in self.messages} == self.messages

    def _upgrade(self, release: str, entries: Values) -> None:
        conflicts = self._conflicts(release, entries)
        if conflicts:
            Releases.counts["refused"] += 1
            before = topology(self.deployment.get("definitions"))
            self._expect_refusal(release, entries, conflicts)
            assert topology(self.deployment.get("definitions")) == before
            return

        if release == PLATFORM:
            self.deployment.upgrade({"queues": entries})
        else:
            self.services[release].upgrade(consuming(**entries))

        Releases.counts["applied"] += 1
        self.entries[release] = deepcopy(entries)
        self.history[release].append(deepcopy(entries))
        self.running.add(release)
        for name, entry in entries.items():
            queue = self.queues.setdefault(name, Queue(release, release, is_claimed=False))
            if entry:
                queue.owner, queue.is_claimed = release, True
            elif queue.owner == queue.creator == release:
                queue.is_claimed = False

    def _expect_refusal(self, release: str, entries: Values, conflicts: set[str]) -> None:
        if release != PLATFORM:
            output = self.services[release].refusal(consuming(**entries))
            assert all(f"error: queue {name}: " in output for name in conflicts)
            return

        assert _refused(self.deployment.attempt({"queues": entries})) == conflicts
        self.deployment.attempt({"queues": self.entries[PLATFORM]})

    def _conflicts(self, release: str, entries: Values) -> set[str]:
        """Return the queues that a revision can't have. Each adopts only once."""
        is_new_revision = entries != self.entries.get(release)
        return {
            name
            for name, entry in entries.items()
            if entry and name in self.queues
            if self.queues[name].owner != release and self.queues[name].is_claimed
            if not (entry.get("adopt") and is_new_revision)
        }

    def _mark(self, release: str) -> str:
        return self.services[release].owner if release in self.services else release

    def _expected_limits(self) -> dict[str, int | None]:
        limits: dict[str, int | None] = {"theirs": 5000} if self.has_their_policy else {}
        for name, queue in self.queues.items():
            if queue.owner != HAND:
                entry = self.entries[queue.owner].get(name, {})
                limits[f"{self._mark(queue.owner)}:{name}"] = entry.get("maxLength")
        return limits

    def _expected_routes(self) -> set[tuple[str, str, str]]:
        return {(HAND, name, "theirs") for name in self.their_bindings} | {
            (self._mark(release), name, key)
            for release, entries in self.entries.items()
            for name, entry in entries.items()
            for key in entry.get("bindings", {}).get("amq.topic", [])
        }


def _refused(findings: list[Finding]) -> set[str]:
    return {each.subject.removeprefix("queue ") for each in findings if each.code == REFUSED}


def _limits(definitions: Values) -> dict[str, int | None]:
    return {
        policy["name"]: policy["definition"].get("max-length")
        for policy in group_by_name(definitions["policies"])
        if policy["pattern"].startswith("^q") and not policy["name"].endswith(".dead")
    }


def _routes(definitions: Values) -> set[tuple[str, str, str]]:
    return {
        (each["arguments"].get("x-owner", HAND), each["destination"], each["routing_key"])
        for each in definitions["bindings"]
        if each["source"] == "amq.topic"
    }


@pytest.mark.slow
@pytest.mark.needs("broker")
@pytest.mark.timeout(0)  # Every request in a step has its own limit.
def test_shared_broker_equals_the_model_after_every_step(
    deployment: Deployment, add_service: Callable[..., Service]
) -> None:
    # Hypothesis accepts any factory, but its annotation asks for a class.
    run_state_machine_as_test(
        lambda: Releases(deployment, add_service),  # type: ignore[arg-type]
        settings=settings(
            max_examples=int(os.environ.get("SEQUENCES", "2")),
            stateful_step_count=int(os.environ.get("STEPS", "20")),
            suppress_health_check=list(HealthCheck),
        ),
    )
    print(dict(Releases.counts))
