"""Records the reconciler's deletions, for Helm's hook and `doctor`. A restart clears the log."""

from time import gmtime, strftime, time

from admin.common.definitions import UNBIND, Body, Definitions, Key, of_kind
from admin.common.findings import DELETED, Finding
from admin.topology import marks
from admin.topology.actual import Actual
from admin.topology.plan import Change

LISTED_SECONDS = 3600
SHARED_ROLE = "worker"


class DeletionLog:
    """Remembers deleted objects, so that a deletion by mistake gets noticed."""

    def __init__(self) -> None:
        self._deleted_at: dict[Key, float] = {}

    def record(self, change: Change, before: Actual, desired: Definitions) -> None:
        """Remember an applied change if it is a deletion that is worth reporting."""
        if change.action == "delete" and _is_worth_reporting(change.key, before, desired):
            self._deleted_at[change.key] = time()

    def findings(self) -> list[Finding]:
        """Return a warning for each deletion of the last hour."""
        findings: list[Finding] = []
        for key, when in sorted(self._deleted_at.items()):
            if time() - when < LISTED_SECONDS:
                message = f"deleted at {strftime('%H:%M', gmtime(when))} UTC: it left the values"
                findings.append(Finding("warning", DELETED, str(key), message))
        return findings


def _is_worth_reporting(key: Key, actual: Actual, desired: Definitions) -> bool:
    """Return False for routine cleanup, as after a queue was deleted or changed its owner."""
    body = actual.objects[key]
    if key not in actual.owned or key.kind == "import" or marks.is_claim(body):
        return False
    if marks.only_protects(key) or UNBIND in body.get("arguments", {}):
        return False
    if key.kind == "binding" and _has_duplicate(key, {**actual.objects, **desired}):
        return False
    # The shared worker user's permissions are generated, not listed in the values. They are deleted
    # when each worker gets its own user.
    if key.kind == "permission" and actual.owned[key] == SHARED_ROLE:
        return False

    queue = _generated_for(key, body)
    return queue is None or queue in actual.owned


def _has_duplicate(binding: Key, objects: Definitions) -> bool:
    """Return whether another binding routes the same messages."""
    route = marks.route_of(objects[binding])
    others = (body for key, body in of_kind(objects, "binding") if key != binding)
    return any(marks.route_of(other) == route for other in others)


def _generated_for(key: Key, body: Body) -> Key | None:
    """Return the queue whose own policy or dead-letter binding this is, if any."""
    for _, queue, _ in marks.find_queue_policies({key: body}):
        return queue

    if key.kind == "binding":
        name = body["source"].removesuffix(".dead")
        if body["source"] == body["destination"] == f"{name}.dead":
            return Key("queue", key.vhost, name)
    return None
