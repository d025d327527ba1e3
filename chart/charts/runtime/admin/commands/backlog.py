"""The messages that queues have yet to handle, and those that have failed, for `wait-empty`."""

from collections.abc import Sequence

from admin.brokers.replicas import quorum_path
from admin.commands.queues import CELERY_DELAY_PREFIX, HEALTHY_STATES, read_queues
from admin.common.definitions import Key
from admin.common.errors import AdminError
from admin.common.management import Management, list_path, path
from admin.common.settings import Release
from admin.topology.objects import delay_queue_names

TOTALS = (
    "disable_stats=true&enable_queue_totals=true"
    "&columns=vhost,name,state,messages,messages_ready,messages_unacknowledged"
)
"""Asks the queues themselves. The statistics are older, by as much as rabbitmq.conf says."""
CELERY_DELAY_EXCHANGE = "celery_delayed_delivery"
"""Celery's countdowns return to their queue through this exchange."""


class UnknownCountError(AdminError):
    """A queue can't tell now how many messages it has."""


class Backlog:
    """One reading of all queues. A method raises UnknownCountError if it needs one that is down."""

    def __init__(self, api: Management, release: Release) -> None:
        self._api = api
        self.queues = {queue.key: queue for queue in read_queues(api, release)}
        rows = api.get(f"{list_path('queues', release)}?{TOTALS}")
        self._totals = {Key("queue", row["vhost"], row["name"]): row for row in rows}

    def describe_unhandled(self, key: Key) -> str:
        """Say which messages a queue has yet to handle, or return "" if there are none."""
        unhandled = self.count(key) + sum(map(self.count, self._delay_queues(key)))
        if not unhandled:
            return ""

        queue = self.queues[key]
        ready = self._totals[key]["messages_ready"]
        unacknowledged = self._totals[key]["messages_unacknowledged"]
        delayed = unhandled - ready - unacknowledged
        text = f"{key}: {ready} ready, {unacknowledged} unacknowledged, {delayed} delayed"
        if queue.stuck:
            return f"{text} ({queue.stuck} can't leave for {queue.route})"
        has_statistics = queue.ready is not None
        return f"{text}, no consumer" if has_statistics and not queue.consumers else text

    def count(self, key: Key) -> int:
        """Count all messages in a queue, including dead letters that have yet to leave it."""
        queue, totals = self.queues.get(key), self._totals.get(key, {})
        # A stream has only statistics.
        count = queue.ready if queue and queue.type == "stream" else totals.get("messages")
        if queue is None or totals.get("state") not in HEALTHY_STATES or not isinstance(count, int):
            raise UnknownCountError(f"{key} is down")
        return count

    def dead_letter_queues(self, key: Key) -> list[Key]:
        """Return the queues that keep a queue's dead letters."""
        targets = self.queues[key].dead_letter_targets
        if targets is None:
            raise UnknownCountError(f"{key} has no statistics yet")

        # A worker may publish to NAME.dead without a route. NAME.retry gives its messages back.
        names = {*targets, f"{key.name}.dead"} - {f"{key.name}.retry"}
        return self._existing(key.vhost, sorted(names))

    def count_dead_letters(self, keys: Sequence[Key]) -> dict[Key, int]:
        """Count the messages in each dead-letter queue of these queues."""
        return {dead: self.count(dead) for key in keys for dead in self.dead_letter_queues(key)}

    def read_activity(self, keys: Sequence[Key]) -> dict[Key, int]:
        """Return numbers that grow as the queues are used, or their delay or dead-letter queues."""
        related = set(keys)
        for key in keys:
            related.update(self._delay_queues(key), self.dead_letter_queues(key))
        return {key: self._activity(key) for key in related}

    def _delay_queues(self, key: Key) -> list[Key]:
        """Return the queues whose messages return to a queue: ours, NAME.retry and Celery's."""
        names = [*delay_queue_names(key.name), f"{key.name}.retry"]
        if CELERY_DELAY_EXCHANGE in self.queues[key].exchanges:
            names += {
                each.name for each in self.queues if each.name.startswith(CELERY_DELAY_PREFIX)
            }
        return self._existing(key.vhost, names)

    def _existing(self, vhost: str, names: Sequence[str]) -> list[Key]:
        keys = (Key("queue", vhost, name) for name in names)
        return [key for key in keys if key in self.queues]

    def _activity(self, key: Key) -> int:
        """Return the end of a quorum queue's Raft log, or else the number of deliveries."""
        if self.queues[key].type != "quorum":
            row = self._api.get(path("queues", key.vhost, key.name))
            return int(row.get("message_stats", {}).get("deliver_get", 0))

        replicas = self._api.get(f"{quorum_path(key)}/status")
        running = [row for row in replicas if row["Raft State"] in ("leader", "follower")]
        leaders = [row for row in running if row["Raft State"] == "leader"]
        # A leader that is cut off from the majority doesn't see what its successor receives.
        if len(leaders) != 1 or len(running) <= len(replicas) / 2:
            raise UnknownCountError(f"{key} has no leader")

        # The counts don't include entries that wait for a disk or for a follower.
        index: int = leaders[0]["Last Log Index"]
        if leaders[0]["Last Applied"] != index:
            raise UnknownCountError(f"{key} is still in use")
        return index
