"""The desired state: desired.json from the chart, and the Secrets that it refers to."""

import hashlib
import json
from dataclasses import dataclass, field

from admin.common.definitions import BROKER_OWNER, IMPORT_ROLE, Body, Key, index, key_of
from admin.common.errors import InputError
from admin.common.findings import REFUSED, WAITING, Finding
from admin.common.settings import ADMINISTRATOR, RECONCILER_USER, Login, Release, Settings
from admin.topology import imports, marks
from admin.topology.objects import QueueGroup, build_topology, find_queue_groups

SCALER = "scaler"
"""The role of the user with which KEDA reads the management API."""


@dataclass
class Desired:
    """What the broker should have."""

    objects: dict[Key, Body] = field(default_factory=dict)
    """The objects, with their owner's mark. Users, permissions and imports also have a `role`."""
    owner: str = BROKER_OWNER
    queue_groups: list[QueueGroup] = field(default_factory=list)
    entries: set[Key] = field(default_factory=set)
    """The policies from the value `policies`. Every other policy belongs to one queue."""
    policy_priority: int = 0
    """The priority of the queues' policies."""
    stated_bindings: set[str] = field(default_factory=set)
    """The paths of the values that list bindings, or are empty. Other bindings stay as they are."""
    unknown_roles: set[str] = field(default_factory=set)
    """Roles whose Secret is missing or unusable. Their objects stay as they are."""
    findings: list[Finding] = field(default_factory=list)


def read_desired(settings: Settings, release: Release, version: str = "") -> Desired:
    """Read the mounted files. Raises InputError if they belong to another revision.

    `version` is the RabbitMQ version of an external broker, which the values don't know.
    """
    text = settings.read("desired.json")
    if hashlib.sha256(text + settings.read("release.json")).hexdigest() != settings.files_checksum:
        raise InputError("the mounted values are not those of this pod's revision")

    values = json.loads(text)
    if release.is_external:
        values = _move_to_vhost(values, release.vhost) | {"version": version}
        return _build_desired(values, release.owner)

    desired = _build_desired(values, release.owner)

    # The administrator comes first, so that it wins if another user has the same username.
    for user in sorted(values["users"], key=lambda user: user["role"] != ADMINISTRATOR):
        _add_user(desired, user, settings)

    if values.get("importFrom"):
        _add_import(desired, values["importFrom"], settings.read("import.json"))

    return desired


def _move_to_vhost(values: Body, vhost: str) -> dict[str, object]:
    sections = ("exchanges", "queues", "bindings", "consumers")
    moved = {name: [entry | {"vhost": vhost} for entry in values[name]] for name in sections}
    return {**values, **moved, "vhosts": [vhost]}


def _build_desired(values: Body, owner: str) -> Desired:
    topology = build_topology(values)
    topology["exchanges"] += [marks.owner_exchange(vhost, owner) for vhost in values["vhosts"]]

    desired = Desired(owner=owner, queue_groups=list(find_queue_groups(values)))
    desired.stated_bindings = set(values["statedBindings"])
    desired.policy_priority = values["policyPriority"]
    for entry in values["policies"]:
        name = marks.mark("policy", entry, owner)["name"]
        desired.entries.add(Key("policy", entry.get("vhost") or "/", name))

    for key, body in index(topology).items():
        marked = marks.mark(key.kind, body, owner)
        desired.objects[key_of(key.kind, marked)] = marked
    return desired


def _add_user(desired: Desired, user: Body, settings: Settings) -> None:
    role = user["role"]
    login = _read_login(user, settings)
    if isinstance(login, Finding):
        _set_unknown(desired, role, login)
        return

    key = Key("user", "", login.username)
    existing = desired.objects.get(key, {})
    if existing.get("password") == login.password and existing["role"] == ADMINISTRATOR:
        return  # This role shares the administrator's login, which is already added.

    problem = _check_username(user, login, existing)
    if problem:
        step = "Choose another username."
        _set_unknown(desired, role, Finding("error", REFUSED, user["path"], problem, step))
        return

    for part in _padded_parts(login):
        message = f"the {part} begins or ends with a newline or space, and clients must send it"
        step = "If that is a mistake, store it again with `printf %s` instead of `echo`."
        desired.findings.append(Finding("warning", "whitespace", user["path"], message, step))

    body = {"role": role, "password": login.password, "tags": user["tags"]}
    desired.objects[key] = marks.mark("user", body, desired.owner)
    for vhost, patterns in user["permissions"].items():
        desired.objects[Key("permission", vhost, login.username)] = {"role": role, **patterns}


def _set_unknown(desired: Desired, role: str, finding: Finding) -> None:
    desired.unknown_roles.add(role)
    desired.findings.append(finding)


def _read_login(user: Body, settings: Settings) -> Login | Finding:
    secret = f"the Secret {user['secret']}"
    try:
        username = settings.read(f"users/{user['role']}/username").decode()
        password = settings.read(f"users/{user['role']}/password").decode()
    except UnicodeDecodeError:
        message = f"the username or password in {secret} is not UTF-8 text"
        return Finding("error", REFUSED, user["path"], message, "Store it as text.")

    if not password:
        message = f"{secret} is missing, or its key {user['passwordKey']} is missing or empty"
        step = "Create it. The user follows within two minutes."
        return Finding("error", WAITING, user["path"], message, step)

    login = Login(username or user["username"], password)
    if user["role"] == SCALER and (padded := _padded_parts(login)):
        message = f"the {padded[0]} begins or ends with a newline or space, which KEDA drops"
        step = "Store it without that, for example with `printf %s` instead of `echo`."
        return Finding("error", REFUSED, user["path"], message, step)
    return login


def _check_username(user: Body, login: Login, existing: Body) -> str:
    """Return why a username can't be used, or "". `existing` is an earlier user of that name."""
    if existing:
        return f"the username {login.username} is also that of the user {existing['role']}"
    if login.username == RECONCILER_USER:
        return f"the username {RECONCILER_USER} is the reconciler's"
    if ":" in login.username and user["role"] in (ADMINISTRATOR, SCALER):
        return f"the username {login.username} has a colon, so it can't use the management API"
    return ""


def _padded_parts(login: Login) -> list[str]:
    return [part for part, text in login._asdict().items() if text != text.strip()]


def _add_import(desired: Desired, secret: str, text: bytes) -> None:
    role = IMPORT_ROLE
    if not text:
        message = f"the Secret {secret} is missing, or its key is missing or empty"
        step = "Create it. The import follows within two minutes."
        _set_unknown(desired, role, Finding("error", WAITING, role, message, step))
        return

    try:
        desired.objects |= imports.parse_import(text)
    except ValueError as error:
        step = "Use the output of `rabbitmqctl export_definitions`."
        finding = Finding("error", REFUSED, role, f"the Secret {secret} {error}", step)
        _set_unknown(desired, role, finding)
