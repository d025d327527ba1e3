"""Logs in to the release's own broker or to an external one, and explains a failure."""

from admin.common.errors import LoginError
from admin.common.findings import WAITING, Finding
from admin.common.management import Management, log_in
from admin.common.settings import Release, Settings

SUFFICIENT_TAGS = {"policymaker", "administrator"}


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
        if not SUFFICIENT_TAGS.intersection(tags):
            raise LoginError(f"{user} lacks the tag policymaker, which the queues' policies need")
        _require_vhost_access(api, release.vhost)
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
            "The reconciler's password comes from the Erlang cookie. If the cookie changed by "
            "mistake, roll back, because a broker that restarts with the new cookie can't rejoin. "
            "Otherwise, restart a broker."
        )
    return Finding("error", WAITING, "credentials", str(error), step)


def _require_vhost_access(api: Management, vhost: str) -> None:
    if vhost not in (each["name"] for each in api.get("vhosts?columns=name")):
        message = f"{api.login.username} has no permissions in the virtual host {vhost}"
        raise LoginError(f"{message}, or that doesn't exist. The workers' URL names it")
