"""One pass of the reconciler: read the desired and the actual state, plan, and apply the plan."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from http import HTTPStatus
from time import monotonic

from admin.brokers.cluster import Node, Version, read_nodes
from admin.brokers.pods import ordinal
from admin.common import dead_letters
from admin.common.definitions import IMPORT_ROLE, Body, Key, index, of_kind
from admin.common.errors import ApiError, InputError, UnreachableError
from admin.common.findings import REFUSED, SILENT_BROKER, WAITING, Finding, show
from admin.common.login import connect
from admin.common.management import Management, list_path, log_in, path
from admin.common.settings import ADMINISTRATOR, RECONCILER_USER, Login, Release, Settings
from admin.common.signals import defer_sigterm
from admin.reconciler import changes
from admin.reconciler.deletions import DeletionLog
from admin.reconciler.growth import Growth
from admin.reconciler.health import find_removed_members
from admin.reconciler.passwords import WrittenPasswords
from admin.reconciler.pause import paused_finding
from admin.reconciler.unmanaged import unmanaged_findings
from admin.topology import imports, marks
from admin.topology.actual import Actual, read_actual
from admin.topology.dependencies import find_blocker, lets_clients_in
from admin.topology.desired import Desired, read_desired
from admin.topology.plan import Change, Plan, make_plan

HANDOVER_SECONDS = 60.0
"""How long a renamed user's old login is kept while clients are still connected with it."""
SETTLED_SECONDS = 15.0
"""A broker that has run this long is not in the middle of a rollout."""
FIND_UNEXPORTABLE = (
    "[D || L <- maps:values(rabbit_definitions:all_definitions()), is_list(L), D <- L,"
    " element(1, rabbit_json:try_encode(D)) == error]."
)


class Reconciler:
    """Makes the broker match the mounted files. It may be stopped at any moment."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.applied = 0
        """How many changes it has made."""
        self.obsolete_since: dict[Key, float] = {}
        """When each renamed user was first due for deletion, in monotonic seconds."""
        self.deletions = DeletionLog()
        self.passwords = WrittenPasswords()
        self.queues: list[Body] = []
        """On an external broker, the release's queues with their counts, from the last pass."""
        self.stuck: list[Body] = []
        """The release's queues whose dead letters couldn't leave in the last pass."""
        self.forgotten: list[Body] = []
        """The queues that left the values but were still bound in the last pass."""
        self.certificate_expiry: float | None = None
        """As in `Management`. Failed passes keep it, because they all fail after the expiry."""
        self._last_login: Login | None = None
        self._needs_rebalance = True
        self._growth = Growth(settings.tools_folder)

    def reconcile(self) -> list[Finding]:
        """Run one pass. The broker matches if no finding is REFUSED, WAITING, PAUSED or EDITED.

        Raises AdminError if the files or the broker can't be read.
        """
        release = self.settings.release()
        if release.is_external:
            with connect(self.settings, release) as api:
                desired = read_desired(self.settings, release, api.version())
                return self._run_pass(api, desired, release, nodes=[])

        desired = read_desired(self.settings, release)
        with self._log_in() as api:
            nodes = read_nodes(api)
            running = sum(node.running for node in nodes)
            if running <= len(nodes) / 2:
                return [_waiting_for_majority(nodes, release)]
            return self._run_pass(api, desired, release, nodes)

    def _run_pass(
        self, api: Management, desired: Desired, release: Release, nodes: list[Node]
    ) -> list[Finding]:
        self.certificate_expiry = api.certificate_expiry
        this_pass = Pass(self, api, desired, release, nodes)
        plan, actual = this_pass.converge()
        if release.is_external:
            self.queues = [actual.objects[key] for key in plan.queues if key in actual.objects]
        if all(node.running for node in nodes):  # Otherwise listing the queues may hang.
            queues = _list_queues(api, release, plan)
            self.stuck = list(filter(dead_letters.count_stuck, queues.values()))
            forgotten = {each.destination for each in plan.kept_bindings} & set(plan.leftovers)
            self.forgotten = [queue for key, queue in queues.items() if key in forgotten]
        if actual.paused_since:
            return [*desired.findings, paused_finding(actual.paused_since, plan, release)]

        for key in self.obsolete_since.keys() - {change.key for change in plan.changes}:
            del self.obsolete_since[key]

        findings = [*desired.findings, *this_pass.findings(plan)]
        if actual.topology_error:
            return list(dict.fromkeys([*findings, _unreadable_topology(actual, release)]))

        if len(release.hosts) > 1:
            scaling = self._growth.advance(api, nodes)
            if len(nodes) < len(release.hosts):
                scaling.append(_waiting_to_join(nodes, release))
            self._rebalance_leaders(api, release, nodes, this_pass.declared_queues or bool(scaling))
            findings += scaling

        return [*dict.fromkeys(findings), *unmanaged_findings(api, plan, actual, release)]

    def _log_in(self) -> Management:
        """Log in as the reconciler's user. Restore it if it was deleted, or the cookie changed."""
        login = self.settings.reconciler_login()
        if login is None:
            raise InputError("the Erlang cookie is empty; set it in the broker's Secret")

        candidates = dict.fromkeys([login, self._last_login or login, *self.settings.logins()])
        api = log_in(self.settings, list(candidates))
        if api.login != login:
            with api:
                user = {"password": login.password, "tags": ["administrator"]}
                api.request("PUT", path("users", RECONCILER_USER), user)
            show(f"restored the user {RECONCILER_USER}, logged in as {api.login.username}")
            api.login = login

        self._last_login = login
        return api

    def _rebalance_leaders(
        self, api: Management, release: Release, nodes: list[Node], has_new_replicas: bool
    ) -> None:
        """Spread the queue leaders over the brokers, once the cluster has settled.

        Leaders pile up because one broker declares all queues, and a restarted broker leads none.
        """
        is_complete = len(nodes) >= len(release.hosts)
        is_settled = is_complete and all(node.uptime >= SETTLED_SECONDS for node in nodes)
        if has_new_replicas or not is_settled:
            self._needs_rebalance = True
        elif self._needs_rebalance:
            api.request("POST", "rebalance/queues", {})
            show("rebalancing queue leaders")
            self._needs_rebalance = False


@dataclass(repr=False)  # `desired` has passwords.
class Pass:
    """Tries each change once, and remembers why some were not applied."""

    reconciler: Reconciler
    api: Management
    desired: Desired
    release: Release
    nodes: list[Node]

    def __post_init__(self) -> None:
        self._first_node = min((node.name for node in self.nodes), key=ordinal, default="")
        self._conflicts: Mapping[Key, Finding] = {}
        self._tried: dict[tuple[str, Key], Body] = {}
        self._unapplied: dict[Key, Change] = {}
        self._reasons: dict[Key, Finding] = {}
        self._topology_delay: Finding | None = None
        self.declared_queues = False

    def converge(self) -> tuple[Plan, Actual]:
        """Plan and apply until no untried change is left, or the reconciler is paused.

        Returns the last plan and the state that it was made from. Any change still in that plan has
        not taken effect.
        """
        while True:
            actual = read_actual(self.api, self.release)
            actual = self.reconciler.passwords.mark_users(self.desired.objects, actual)
            plan = make_plan(self.desired, actual)
            if actual.paused_since:
                return plan, actual

            self._conflicts = plan.conflicts
            if actual.topology_error:
                self._topology_delay = _unreadable_topology(actual, self.release)

            untried = [each for each in plan.changes if not self._has_tried(each)]
            if not untried:
                return plan, actual

            for change in _up_to_next_read(untried, self.desired.entries):
                self._try_change(change, actual)

    def findings(self, plan: Plan) -> Iterator[Finding]:
        """Explain each change that the last plan still has. Changes may share a reason."""
        yield from self._conflicts.values()
        for change in plan.changes:
            yield self._reasons.get(change.key) or _did_not_persist(change)

    def _has_tried(self, change: Change) -> bool:
        """Compare the body too, because a queue's policy changes again after an entry has."""
        return self._tried.get((change.action, change.key)) == change.new

    def _try_change(self, change: Change, actual: Actual) -> None:
        self._tried[change.action, change.key] = change.new
        self._unapplied.pop(change.key, None)
        reason = self._reason_to_wait(change, actual) or self._apply(change)
        if reason is None:
            self.reconciler.deletions.record(change, actual, self.desired.objects)
            return

        self._unapplied[change.key] = change
        self._reasons[change.key] = reason
        if reason.code == WAITING and _declares_queues(change):
            self._topology_delay = reason

    def _apply(self, change: Change) -> Finding | None:
        try:
            # If we hang up, RabbitMQ abandons the request, and a new queue never gets a leader.
            with defer_sigterm():
                changes.apply(self.api, change, self._first_node)
        except ApiError as error:
            return self._explain_refusal(change, error)

        show(changes.describe(change))
        self.reconciler.applied += 1
        self.reconciler.passwords.record(change)
        self.declared_queues |= _declares_queues(change)
        return None

    def _explain_refusal(self, change: Change, error: ApiError) -> Finding:
        """Tell a refusal from a transient failure. A 500 can be either: invalid values cause it."""
        message = f"the broker refuses to {change.verb} it: {error}"
        if error.status > HTTPStatus.INTERNAL_SERVER_ERROR:
            return Finding("error", WAITING, str(change.key), message)

        if error.status == HTTPStatus.UNAUTHORIZED and self.release.is_external:
            needs = f"{self.api.login.username} needs {changes.needed_permissions(change)}"
            step = f"{needs}. Correct the name, or ask the broker's owner."
            return Finding("error", REFUSED, str(change.key), message, step)

        rollout = self._pending_rollout(error)
        if rollout:
            step = f"It may accept it later: {rollout}."
            return Finding("error", WAITING, str(change.key), message, step)

        step = "Correct the values and upgrade again, or roll back."
        return Finding("error", REFUSED, str(change.key), message, step)

    def _pending_rollout(self, error: ApiError) -> str:
        """Return why the brokers may accept a change later, such as a pending upgrade, or ""."""
        target = Version.parse(self.release.version).series if self.release.version else (0, 0)
        for node in self.nodes:
            if not node.running:
                if error.status == HTTPStatus.INTERNAL_SERVER_ERROR:
                    return f"{node.name} is not running"
                continue

            missing_plugins = sorted(set(self.release.plugins) - node.applications)
            if missing_plugins:
                return f"{node.name} does not run {', '.join(missing_plugins)}"
            if node.version and node.version.series < target:
                return f"{node.name} still runs RabbitMQ {node.version}"
        return ""

    def _reason_to_wait(self, change: Change, actual: Actual) -> Finding | None:
        for key, conflict in self._conflicts.items():
            if _is_blocked_by_conflict(change, key.vhost):
                return conflict
        if _declares_queues(change) and len(self.nodes) < len(self.release.hosts):
            return _waiting_to_join(self.nodes, self.release)
        if self._topology_delay and lets_clients_in(change):
            return self._topology_delay

        blocker = find_blocker(change, self._unapplied, actual.objects)
        if blocker:
            reason = self._reasons[blocker.key]
            # Claims are not in the values, so they get no finding of their own.
            involves_claim = marks.is_claim(change.new) or marks.is_claim(blocker.new)
            if reason == self._topology_delay or involves_claim:
                return reason
            return _postponed(change, f"it waits for the {blocker.key}")

        if change.action == "delete" and change.key.kind == "user":
            return self._wait_for_handover(change, actual)
        return None

    def _wait_for_handover(self, change: Change, actual: Actual) -> Finding | None:
        """Delay the deletion of a renamed user, which would close its connections."""
        new_roles = self.desired.unknown_roles - {IMPORT_ROLE, *actual.owned.values()}
        if new_roles:
            return _postponed(change, f"the new user {min(new_roles)} may be its successor")

        role = change.old["role"]
        users = of_kind(self.desired.objects, "user")
        successors = [
            Login(key.name, user["password"]) for key, user in users if user["role"] == role
        ]
        if not successors:
            return None
        if role == ADMINISTRATOR and not self._can_log_in(successors[0]):
            return _postponed(
                change, f"the new administrator {successors[0].username} can't log in"
            )

        since = self.reconciler.obsolete_since.setdefault(change.key, monotonic())
        is_early = monotonic() - since < HANDOVER_SECONDS
        if is_early and self.api.get(path("connections", "username", change.key.name)):
            return _postponed(
                change, f"its clients have {HANDOVER_SECONDS:g} seconds to switch over"
            )
        return None

    def _can_log_in(self, login: Login) -> bool:
        with Management(self.reconciler.settings, login) as api:
            return api.accepts_login()


def _up_to_next_read(untried: list[Change], entries: set[Key]) -> list[Change]:
    """Return the changes up to the last new claim, or else up to the last stored entry.

    The rest must wait for the next read, which shows whether another release claimed first, and
    which entries the broker has accepted.
    """
    claims = [number for number, change in enumerate(untried) if marks.is_claim(change.new)]
    stored = [number for number, change in enumerate(untried) if change.key in entries]
    last = claims or stored
    return untried[: last[-1] + 1] if last else untried


def _is_blocked_by_conflict(change: Change, vhost: str) -> bool:
    """Return whether a conflict in `vhost` blocks a change.

    Revoking a permission is never blocked, because any user of the virtual host can cause a
    conflict. Nor is dropping a claim, or two releases could wait for each other forever.
    """
    if change.key.vhost != vhost:
        return change.key.kind == "import"
    if change.action != "delete":
        return True
    return change.key.kind != "permission" and not marks.is_claim(change.old)


def _declares_queues(change: Change) -> bool:
    if change.action == "delete":
        return False
    return change.key.kind == "queue" or change.key == imports.TOPOLOGY


def _list_queues(api: Management, release: Release, plan: Plan) -> dict[Key, Body]:
    """Return the release's queues, with the counts for what RabbitMQ's own metrics can't tell."""
    try:
        rows = api.get(f"{list_path('queues', release)}?columns={dead_letters.COLUMNS},messages")
    except ApiError, UnreachableError:  # One odd or silent queue must not fail the pass.
        return {}

    queues = index({"queues": rows})
    return {key: queues[key] for key in plan.queues if key in queues}


def _waiting_for_majority(nodes: list[Node], release: Release) -> Finding:
    down = [node.name for node in nodes if not node.running]
    removed = find_removed_members(down, release)
    if removed:
        return removed

    message = f"{len(nodes) - len(down)} of {len(nodes)} are running, and changes need a majority"
    step = f"See why: {release.kubectl('get', 'pods')}"
    return Finding("error", WAITING, "brokers", message, step, SILENT_BROKER)


def _waiting_to_join(nodes: list[Node], release: Release) -> Finding:
    replicas = len(release.hosts)
    message = f"{len(nodes)} of {replicas} have joined; new queues wait to get all replicas"
    missing = min(set(range(replicas)) - {ordinal(node.name) for node in nodes})
    step = f"See why: {release.kubectl('logs', f'{release.broker}-{missing}')}"
    return Finding("error", WAITING, "brokers", message, step)


def _unreadable_topology(actual: Actual, release: Release) -> Finding:
    message = f"RabbitMQ can't export it, so only existing users change: {actual.topology_error}"
    command = release.on_broker("rabbitmqctl", "eval", FIND_UNEXPORTABLE)
    step = f"An argument whose name isn't UTF-8 does that. Delete what this lists: {command}"
    return Finding("error", WAITING, "topology", message, step)


def _postponed(change: Change, reason: str) -> Finding:
    return Finding("error", WAITING, str(change.key), f"not {change.verb}d yet: {reason}")


def _did_not_persist(change: Change) -> Finding:
    message = f"it was {change.verb}d, but the broker has something else again"
    step = "Look for another tool that manages it, or for characters that RabbitMQ drops."
    return Finding("error", REFUSED, str(change.key), message, step)
