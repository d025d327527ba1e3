"""Finds dead-letter routes that reach no queue."""

from collections.abc import Iterator

from admin.common.dead_letters import COLUMNS, describe_route, route_in
from admin.common.definitions import Key
from admin.common.findings import Finding
from admin.common.management import Management, list_path
from admin.common.settings import Release
from admin.topology.routes import Routes

BINDING_COLUMNS = "vhost,source,routing_key,destination,destination_type"


def read_routes(api: Management, release: Release) -> Routes:
    """Fetch the exchanges and bindings of the broker, or of the release's virtual host."""
    exchanges = api.get(f"{list_path('exchanges', release)}?disable_stats=true")
    bindings = api.get(f"{list_path('bindings', release)}?columns={BINDING_COLUMNS}")
    return Routes(exchanges, bindings)


def route_findings(api: Management, release: Release) -> Iterator[Finding]:
    """Warn about each of the release's queues whose dead letters can't reach any queue."""
    routes = read_routes(api, release)
    queues = api.get(f"{list_path('queues', release)}?columns={COLUMNS}")
    existing = {(queue["vhost"], queue["name"]) for queue in queues}
    for queue in queues:
        vhost, route = queue["vhost"], route_in(queue)
        if queue["name"] not in release.queues or route is None:
            continue

        # A policy can name an alternate exchange too, which the list of exchanges doesn't show.
        has_policy = routes.exchanges.get((vhost, route.exchange), {}).get("policy")
        targets = {(vhost, name) for name in routes.find_targets(vhost, route)}
        if has_policy or targets & existing:
            continue

        subject = str(Key("queue", vhost, queue["name"]))
        message = f"its dead letters go to {describe_route(queue)}, but reach no queue"
        step = "Check its `deadLetter` for a typo, or add the missing queue or binding."
        yield Finding("warning", "unroutable", subject, message, step)
