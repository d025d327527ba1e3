"""Before a rollback, marks the bindings that only the revision being left has.

The reconciler keeps a binding whose value is absent, because that is how a forgotten file looks.
Only this hook sees both revisions, but it can't unbind: the old reconciler would bind again, and
the bindings that replace these don't exist yet. So the next reconciler deletes what has the mark.
"""

import json
from contextlib import suppress

from admin.common.definitions import (
    BROKER_OWNER,
    OWNER,
    OWNER_PREFIX,
    UNBIND,
    Body,
    binding_from_values,
    key_of,
)
from admin.common.errors import ApiError, describe_error
from admin.common.findings import show
from admin.common.login import connect
from admin.common.management import Management, log_in, path, wait_for_network
from admin.common.settings import Settings


def mark_leaving_bindings(settings: Settings, *, is_external: bool) -> None:
    """Mark the bindings. Never fail, because a failed hook leaves `pending-rollback`."""
    try:
        before = _read_bindings(settings, "previous.json")
        after = _read_bindings(settings, "desired.json")
        leaving = [binding for binding in before if binding not in after]

        if leaving and is_external:
            release = settings.release()
            wait_for_network(settings.address())
            with connect(settings, release) as api:
                _mark(api, [{**each, "vhost": release.vhost} for each in leaving], release.owner)
        elif leaving:
            with log_in(settings, settings.logins()) as api:
                _mark(api, leaving, BROKER_OWNER)
    except Exception as error:
        show(f"rollback guard: the last revision's bindings stay ({describe_error(error)})")


def _read_bindings(settings: Settings, name: str) -> list[Body]:
    values = json.loads(settings.read(name) or "{}")
    return [binding_from_values(each) for each in values.get("bindings", [])]


def _mark(api: Management, bindings: list[Body], owner: str) -> None:
    for binding in bindings:
        key = key_of("binding", {**binding, "arguments": {**binding["arguments"], OWNER: owner}})
        ends = ("e", OWNER_PREFIX + owner, binding["destination_type"][0], binding["destination"])
        mark = {"routing_key": "unbind", "arguments": {OWNER: owner, UNBIND: key.name}}

        with suppress(ApiError):  # A failed upgrade may not have created the destination.
            api.request("POST", path("bindings", key.vhost, *ends), mark)
