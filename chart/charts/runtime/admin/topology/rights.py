"""Logging in, and whether a login on an external broker may do what a plan needs.

A policymaker can't read its own permissions. But RabbitMQ checks them before it validates a
request, so a request that must fail reveals them, and changes nothing.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from http import HTTPStatus

from admin.common.errors import ApiError, LoginError
from admin.common.findings import REFUSED, WAITING, Finding
from admin.common.management import Management, log_in, path
from admin.common.settings import Release, Settings
from admin.topology.marks import PREFIX
from admin.topology.plan import Change

TAGS = {"policymaker", "administrator"}
MAX_LISTED_NAMES = 8


def connect(settings: Settings, release: Release, host: str = "") -> Management:
    """Log in to either kind of broker. Raises LoginError, InputError or UnreachableError."""
    if not release.is_external:
        return log_in(settings, settings.logins(), host)

    api = Management(settings, settings.management_login())
    user = api.login.username
    try:
        tags = api.tags()
        if tags is None:
            raise LoginError(f"{api} refuses {user}: a wrong password, or no policymaker tag")
        if not TAGS.intersection(tags):
            raise LoginError(f"{user} lacks the tag policymaker, which the queues' policies need")
        _enter_vhost(api, release.vhost)
    except LoginError:
        api.close()
        raise
    return api


def login_finding(error: LoginError, is_external: bool) -> Finding:
    """Explain a refused login."""
    if is_external:
        step = "Correct the Secret of externalBroker.management, or ask the broker's owner."
    else:
        step = (
            "That login comes from the Erlang cookie. If the cookie changed by mistake, roll "
            "back: a broker that restarts with it can't rejoin. If not, restart a broker."
        )
    return Finding("error", WAITING, "login", str(error), step)


def _enter_vhost(api: Management, vhost: str) -> None:
    if vhost not in (each["name"] for each in api.get("vhosts?columns=name")):
        message = f"{api.login.username} has no permissions in the virtual host {vhost}"
        raise LoginError(f"{message}, or that doesn't exist; it is the one in the workers' URL")


def find_missing_rights(
    api: Management, release: Release, changes: Sequence[Change]
) -> list[Finding]:
    """Return a finding for each of configure, write and read that the changes lack somewhere."""
    if not changes:
        return []

    # RabbitMQ doesn't say which right a request lacks, and every probe needs these.
    own_exchange = f"{PREFIX}{release.owner}"
    missing: dict[str, list[str]] = {}
    if any(_is_refused(api, release, right, own_exchange) for right in ("configure", "read")):
        missing["configure, write or read"] = [own_exchange]
    else:
        for right, name in sorted({need for change in changes for need in _needs(change)}):
            if _is_refused(api, release, right, name):
                missing.setdefault(right, []).append(name)

    findings = []
    for right, names in missing.items():
        if len(names) > MAX_LISTED_NAMES:
            names[MAX_LISTED_NAMES:] = [f"and {len(names) - MAX_LISTED_NAMES} more"]
        message = f"{api.login.username} lacks the {right} permission for {', '.join(names)}"
        step = f"Ask the broker's owner to grant it in the virtual host {release.vhost}."
        findings.append(Finding("error", REFUSED, "login", message, step))
    return findings


def _needs(change: Change) -> Iterator[tuple[str, str]]:
    """Yield rights and names: https://www.rabbitmq.com/docs/access-control#authorisation."""
    body = change.new or change.old
    if change.key.kind == "binding":
        yield "read", body["source"]
        yield "write", body["destination"]
    elif change.key.kind in ("queue", "exchange"):
        yield "configure", change.key.name
        for argument in ("x-dead-letter-exchange", "alternate-exchange"):
            if argument in body["arguments"]:
                yield "read", change.key.name
                yield "write", body["arguments"][argument] or "amq.default"


def _is_refused(api: Management, release: Release, right: str, name: str) -> bool:
    """Send a request that can't succeed. A permission covers a queue and an exchange alike."""
    no_queue = f"{PREFIX}{release.owner}"
    invalid = {"x-message-ttl": "testing a permission"}
    try:
        if right == "read":
            api.request("POST", path("bindings", release.vhost, "e", name, "q", no_queue), {})
        elif right == "write":
            queue = {"durable": True, "arguments": {**invalid, "x-dead-letter-exchange": name}}
            api.request("PUT", path("queues", release.vhost, no_queue), queue)
        else:
            queue = {"durable": True, "arguments": invalid}
            api.request("PUT", path("queues", release.vhost, name), queue)
    except ApiError as error:
        return error.status == HTTPStatus.UNAUTHORIZED
    return False
