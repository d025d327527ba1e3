"""Random sequences of changes to three releases and to hand-made objects, in one virtual host.

One release runs the broker. After each step, the broker must equal a model.
SEQUENCES=40 STEPS=40 gives a long run.
"""

import os
from collections import Counter, defaultdict
from collections.abc import Callable
from dataclasses import dataclass, field

import pytest
from hypothesis import HealthCheck, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from admin.common.findings import Finding
from tests.admin.services import Service, consuming, topology
from tests.support.deployment import OPERATOR, Deployment, Values

PLATFORM, HAND = "chart", ""
SERVICES = ("shop", "billing")
RELEASES = st.sampled_from([PLATFORM, *SERVICES])
QUEUES = st.sampled_from(["q1", "q2", "q3", "q4"])
ENTRIES: st.SearchStrategy[Values] = st.one_of(
    st.just({}),
    st.fixed_dictionaries(
        {"maxLength": st.integers(1000, 1002)},
        optional={
            "adopt": st.just(True),
            "bindings": st.sampled_from([{}, {"amq.topic": ["a"]}, {"amq.topic": ["a", "b"]}]),
        },
    ),
)
"""Entries of the value `queues`. An empty one only asks for the queue to exist."""
THEIR_POLICY = {"pattern": "^q", "priority": 999, "definition": {"max-length": 5000}}


@dataclass
class Queue:
    """What the model knows of a queue."""

    owner: str
    first_release: str
    """The release that declared the queue. For a manually declared queue, the first to adopt it."""
    is_claimed: bool = False
    successors: set[str] = field(default_factory=set)
    """The releases that wait for the owner to give up the queue."""
    limit: int | None = None
    messages: int = 0


class Model:
    """The rules under "Limits" in docs/guides/chart/shared-broker.md. It never reads the broker."""

    def __init__(self) -> None:
        self.queues: dict[str, Queue] = {}
        self.routes: dict[str, set[tuple[str, str]]] = defaultdict(set)
        """Each owner's bindings, as a queue and a routing key."""

    def conflicts(self, release: str, entries: Values) -> set[str]:
        """Return the queues that a revision is refused for."""
        refused = set()
        for name, queue in self.queues.items():
            entry = entries.get(name)
            if not entry or entry.get("adopt") or release in (queue.owner, queue.first_release):
                continue
            if queue.is_claimed or queue.owner == HAND:
                refused.add(name)
        return refused

    def reconcile(self, release: str, entries: Values) -> set[str]:
        """Update the model for one pass of a release, and return its conflicts."""
        self.drop_claims(release, entries)
        if conflicts := self.conflicts(release, entries):
            for name, queue in self.queues.items():
                if name in conflicts or not queue.is_claimed:
                    queue.successors.discard(release)
            return conflicts

        for name, entry in entries.items():
            queue = self.queues.setdefault(name, Queue(release, release))
            if entry and not queue.is_claimed:
                queue.owner, queue.is_claimed = release, True
                queue.first_release = queue.first_release or release
                queue.successors.discard(release)
            elif entry and queue.owner != release:
                queue.successors.add(release)

        for name, queue in self.queues.items():
            if queue.owner == release:
                queue.limit = entries.get(name, {}).get("maxLength")

        kept = {route for route in self.routes[release] if self.keeps(release, entries, route[0])}
        self.routes[release] = kept | {
            (name, key)
            for name, entry in entries.items()
            for key in entry.get("bindings", {}).get("amq.topic", [])
        }
        return set()

    def keeps(self, release: str, entries: Values, name: str) -> bool:
        """Return whether a release keeps its old bindings to a queue."""
        queue = self.queues[name]
        is_leaving = name not in entries and queue.successors
        is_wanted = release in queue.successors or (queue.owner == release and not is_leaving)
        return is_wanted and "bindings" not in entries.get(name, {})

    def drop_claims(self, release: str, entries: Values) -> None:
        """Drop a release's claims to the queues that its entries don't configure."""
        for name, queue in self.queues.items():
            if not entries.get(name):
                queue.successors.discard(release)
            if queue.owner == release and not entries.get(name):
                queue.is_claimed = False

    def publish(self, key: str) -> None:
        """Deliver an event once to each queue that anybody has bound."""
        for name, queue in self.queues.items():
            if any((name, key) in routes for routes in self.routes.values()):
                queue.messages += 1


class Releases(RuleBasedStateMachine):
    """Three releases on one broker."""

    counts: Counter[str] = Counter()  # noqa: RUF012 - a total over all sequences

    def __init__(self, deployment: Deployment, add_service: Callable[..., Service]) -> None:
        super().__init__()
        self.deployment = deployment
        self.services = {name: add_service(name, "/") for name in SERVICES}
        self.history: dict[str, list[Values]] = {name: [{}] for name in (PLATFORM, *SERVICES)}
        """The `queues` of each revision."""
        self.running = {PLATFORM}
        self.model = Model()

    def teardown(self) -> None:
        self.deployment.reset()

    @initialize(release=RELEASES)
    def install_with_a_bound_queue(self, release: str) -> None:
        self.set_queue(release, "q1", {"maxLength": 1000, "bindings": {"amq.topic": ["a"]}})

    @rule(release=RELEASES, name=QUEUES, entry=ENTRIES)
    def set_queue(self, release: str, name: str, entry: Values) -> None:
        self._upgrade(release, self.history[release][-1] | {name: entry})

    @rule(release=RELEASES, name=QUEUES)
    def remove_queue(self, release: str, name: str) -> None:
        entries = self.history[release][-1]
        self._upgrade(release, {key: entries[key] for key in entries.keys() - {name}})

    @precondition(lambda self: any(queue.is_claimed for queue in self.model.queues.values()))
    @rule(data=st.data())
    def move_queue_and_maybe_revert(self, data: st.DataObject) -> None:
        claimed = sorted(name for name, queue in self.model.queues.items() if queue.is_claimed)
        name = data.draw(st.sampled_from(claimed))
        old = self.model.queues[name].owner
        new = data.draw(st.sampled_from(sorted(self.history.keys() - {old})))

        Releases.counts["moves"] += 1
        before = {release: self.history[release][-1] for release in (old, new)}
        self.set_queue(new, name, before[old][name] | {"adopt": True})
        self.remove_queue(old, name)

        # Revert here, because Hypothesis would leave a separate rule out of most sequences.
        for release in data.draw(st.sampled_from([(old, new), (new, old), ()])):
            Releases.counts["reverts"] += 1
            self._reconcile_all()
            self._deploy(release, before[release])

    @rule(release=RELEASES, data=st.data())
    def roll_back(self, release: str, data: st.DataObject) -> None:
        Releases.counts["rollbacks"] += 1
        self._deploy(release, data.draw(st.sampled_from(tuple(self.history[release]))))

    @precondition(lambda self: self.running - {PLATFORM})
    @rule(data=st.data(), deletes_exchange=st.booleans())
    def uninstall(self, data: st.DataObject, deletes_exchange: bool) -> None:
        release = data.draw(st.sampled_from(sorted(self.running - {PLATFORM})))
        self.running.remove(release)
        if deletes_exchange:
            with self.deployment.broker.connection(OPERATOR, OPERATOR) as connection:
                connection.channel().exchange_delete(f"owner:{self._mark(release)}")
            self.model.drop_claims(release, {})

    @rule(name=QUEUES, key=st.sampled_from(["a", "theirs"]))
    def create_objects_by_hand(self, name: str, key: str) -> None:
        send = self.deployment.send
        if name not in self.model.queues:
            send("PUT", "queues", "/", name, durable=True, arguments={"x-queue-type": "quorum"})
            self.model.queues[name] = Queue(HAND, HAND)

        send("POST", "bindings", "/", "e", "amq.topic", "q", name, routing_key=key)
        send("PUT", "policies", "/", "theirs", **THEIR_POLICY)
        self.model.routes[HAND].add((name, key))

    @invariant()
    def broker_equals_model(self) -> None:
        Releases.counts["steps"] += 1
        self._reconcile_all()

    def _reconcile_all(self) -> None:
        for release in sorted(self.running):
            findings = self.services.get(release, self.deployment).pod.reconcile()
            assert _refused(findings) == self.model.reconcile(release, self.history[release][-1])
        self._compare()

    def _upgrade(self, release: str, entries: Values) -> None:
        conflicts = self.model.conflicts(release, entries)
        Releases.counts["refused" if conflicts else "applied"] += 1

        if release == PLATFORM:
            self._deploy(release, entries)
            if conflicts:
                self._deploy(release, self.history[release][-2])
            return

        service = self.services[release]
        before = topology(self.deployment.get("definitions"))
        is_admitted, output = service.admit(service.render(consuming(**entries)))
        assert topology(self.deployment.get("definitions")) == before
        assert is_admitted == (not conflicts), output
        assert all(f"error: queue {name}: " in output for name in conflicts)
        if is_admitted:
            self._deploy(release, entries)

    def _deploy(self, release: str, entries: Values) -> None:
        """Deploy a revision without the admission hook, as a rollback does."""
        if release == PLATFORM:
            findings = self.deployment.attempt({"queues": entries})
        else:
            findings = self.services[release].attempt(consuming(**entries))

        self.history[release].append(entries)
        self.running.add(release)
        assert _refused(findings) == self.model.reconcile(release, entries)
        self._compare()

    def _compare(self) -> None:
        definitions = self.deployment.get("definitions")
        assert _limits(definitions) == self._expected_limits()
        assert _routes(definitions, "amq.topic") == self._expected_routes()
        for name, queue in self.model.queues.items():
            assert queue.owner == HAND or _routes(definitions, f"{name}.dead")

        self.model.publish("a")
        with self.deployment.broker.connection(OPERATOR, OPERATOR) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            channel.basic_publish("amq.topic", "a", b"event")
            for name, queue in self.model.queues.items():
                found = channel.queue_declare(name, passive=True)
                assert found.method.message_count == queue.messages

    def _mark(self, release: str) -> str:
        return self.services[release].owner if release in self.services else release

    def _expected_limits(self) -> dict[str, int | None]:
        limits: dict[str, int | None] = {"theirs": 5000} if self.model.routes[HAND] else {}
        for name, queue in self.model.queues.items():
            if queue.owner != HAND:
                suffix = f"|max-length={queue.limit}" if queue.limit else ""
                limits[f"{self._mark(queue.owner)}:{name}{suffix}"] = queue.limit
        return limits

    def _expected_routes(self) -> set[tuple[str, str, str]]:
        return {
            (self._mark(owner), name, key)
            for owner, routes in self.model.routes.items()
            for name, key in routes
        }


def _refused(findings: list[Finding]) -> set[str]:
    return {each.subject.removeprefix("queue ") for each in findings if each.severity == "error"}


def _limits(definitions: Values) -> dict[str, int | None]:
    return {
        policy["name"]: policy["definition"].get("max-length")
        for policy in definitions["policies"]
        if policy["pattern"].startswith("^q") and ".dead" not in policy["name"]
    }


def _routes(definitions: Values, exchange: str) -> set[tuple[str, str, str]]:
    return {
        (each["arguments"].get("x-owner", HAND), each["destination"], each["routing_key"])
        for each in definitions["bindings"]
        if each["source"] == exchange
    }


@pytest.mark.slow
@pytest.mark.needs("broker")
@pytest.mark.timeout(0)  # Every request in a step has its own limit.
def test_shared_broker_equals_the_model_after_every_step(
    deployment: Deployment, add_service: Callable[..., Service]
) -> None:
    run_state_machine_as_test(
        lambda: Releases(deployment, add_service),
        settings=settings(
            max_examples=int(os.environ.get("SEQUENCES", "2")),
            stateful_step_count=int(os.environ.get("STEPS", "20")),
            suppress_health_check=list(HealthCheck),
        ),
    )
    print(dict(Releases.counts))
