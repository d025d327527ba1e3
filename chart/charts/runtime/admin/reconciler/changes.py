"""Sends one change to the broker, and describes it for the log."""

import json

from admin.common.definitions import SECTIONS, Body, Key, key_of
from admin.common.errors import ApiError
from admin.common.management import Management, path
from admin.topology.imports import redact_reason, split_import
from admin.topology.marks import HOLDER, is_claim
from admin.topology.notes import delete_note, write_note
from admin.topology.plan import Change, changed_fields
from admin.topology.policies import stored_names

OMITTED_FIELDS = ("name", "vhost", "role")


def apply(api: Management, change: Change, first_node: str) -> None:
    """Make the change. Raises ApiError with the broker's reason, or UnreachableError.

    A classic queue can't move, so it is declared on `first_node`, which no scale-down removes.
    `first_node` is empty for an external broker.
    """
    if change.key.kind == "import":
        _import(api, change)
    elif change.action == "disown":
        _disown(api, change)
    elif change.action == "delete":
        _delete(api, change.key, change.old)
    elif change.key.kind == "policy":
        _store_policy(api, change)
    elif change.key.kind == "binding":
        fields = {name: change.new[name] for name in ("routing_key", "arguments")}
        api.request("POST", _bindings_path(change.new), fields)
    else:
        fields = {name: value for name, value in change.new.items() if name not in OMITTED_FIELDS}
        if first_node and fields.get("arguments", {}).get("x-queue-type") == "classic":
            fields["node"] = first_node
        api.request("PUT", _path(change.key), fields)


def describe(change: Change) -> str:
    """Describe an applied change for the log, without a password."""
    if change.key.kind == "import":
        verb = "forgot" if change.action == "delete" else "imported"
        return f"{verb} the {change.key}"
    if change.action == "disown":
        return f"handed the {change.key} over to broker.definitions"
    if is_claim(change.new) and change.new["routing_key"] == HOLDER:
        return f"claimed the {Key('queue', change.key.vhost, change.new['destination'])}"
    if change.action != "update":
        return f"{change.verb}d {change.key}"

    fields = changed_fields(change.key.kind, change.new, change.old)
    details = (_describe_field(change, name) for name in fields)
    return f"updated {change.key}: {'; '.join(details)}"


def needed_permissions(change: Change) -> str:
    """Name the permissions that a change needs, since RabbitMQ's refusal doesn't.

    See https://www.rabbitmq.com/docs/access-control.
    """
    kind, _, name = change.key
    body = change.new or change.old
    if kind == "binding":
        return f"read on {body['source']}, and write on {body['destination']}"
    if kind == "policy":
        return "the tag policymaker"

    for argument in ("x-dead-letter-exchange", "alternate-exchange"):
        if argument in body["arguments"]:
            exchange = body["arguments"][argument] or "amq.default"
            return f"configure and read on {name}, and write on {exchange}"
    return f"configure on {name}"


def _describe_field(change: Change, name: str) -> str:
    if name == "password":
        return "new password"
    if name == "name":
        return f"its name is now {change.new[name]}"
    return f"{name} {json.dumps(change.old[name])} is now {json.dumps(change.new[name])}"


def _store_policy(api: Management, change: Change) -> None:
    """Write the new name before deleting the old one, so that no queue is ever without a policy."""
    vhost, name = change.key.vhost, change.new["name"]
    api.request("PUT", path("policies", vhost, name), change.new)

    for old_name in stored_names(change.old):
        if old_name != name:
            api.delete(path("policies", vhost, old_name))


def _import(api: Management, change: Change) -> None:
    if change.action == "delete":
        delete_note(api, change.key.name)
        return

    for secret_part, document in split_import(change.key, change.new["definitions"]):
        _post_definitions(api, document, secret_part)
    write_note(api, change.key.name, change.new["checksum"])


def _disown(api: Management, change: Change) -> None:
    """Replace one of the release's objects with its unmarked entry in broker.definitions."""
    kind = change.key.kind
    (section,) = (section for section in SECTIONS if SECTIONS[section] == kind)
    _post_definitions(api, {section: [change.new]}, "its users" if kind == "user" else "")

    # The import overwrites a user or a permission. A binding or a policy has the mark in its
    # identity, so the marked one still exists beside the new one.
    if kind in ("binding", "policy"):
        _delete(api, change.key, change.old)


def _post_definitions(api: Management, document: Body, secret_part: str) -> None:
    try:
        api.request("POST", "definitions", document)
    except ApiError as error:
        if not secret_part:
            raise
        raise ApiError(error.status, f"{secret_part}: {redact_reason(str(error))}") from None


def _delete(api: Management, key: Key, body: Body) -> None:
    if key.kind == "binding":
        _unbind(api, key, body)
    elif key.kind == "policy":
        for name in stored_names(body):
            api.delete(path("policies", key.vhost, name))
    else:
        api.delete(_path(key))


def _unbind(api: Management, key: Key, binding: Body) -> None:
    """Delete a binding by its `properties_key`, which only the broker can compute."""
    bindings_path = _bindings_path(binding)
    for candidate in api.find(bindings_path) or []:
        if key_of("binding", candidate) == key:
            api.delete(f"{bindings_path}/{path(candidate['properties_key'])}")


def _path(key: Key) -> str:
    return path(f"{key.kind}s", *filter(None, [key.vhost, key.name]))


def _bindings_path(binding: Body) -> str:
    source = ("e", binding["source"])
    destination = (binding["destination_type"][0], binding["destination"])
    return path("bindings", binding["vhost"], *source, *destination)
