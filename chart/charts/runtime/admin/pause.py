"""`pause` and `resume`. The state is in the broker, so it outlives the reconciler's pod."""

from __future__ import annotations

from contextlib import closing, suppress
from http import HTTPStatus
from time import gmtime, strftime

from admin.actual import PAUSED_SINCE
from admin.errors import AdminError, ApiError, UnreachableError
from admin.findings import PAUSED, Finding, show, show_findings
from admin.management import log_in, path
from admin.plan import Plan
from admin.settings import Release, Settings
from admin.status import fetch_status

PARAMETER = path("global-parameters", PAUSED_SINCE)
MAX_LISTED_CHANGES = 10


def pause(settings: Settings) -> bool:
    """Stop the reconciler, and return whether it has stopped."""
    release = settings.release()
    try:
        _send(settings, "PUT", {"value": strftime("%Y-%m-%d %H:%M UTC", gmtime())})
    except AdminError as error:
        show(f"error: the reconciler is not paused: {error}")
        return False

    # A pass that is under way could still undo what the caller does next.
    with suppress(UnreachableError):
        status = fetch_status(settings.reconciler_url)
        if not status.is_paused:
            show_findings(status.findings)
            show("The reconciler has not confirmed the pause yet. Run this again.")
            return False

    show(f"The reconciler is paused. To end that: {_resume_command(release)}")
    return True


def resume(settings: Settings) -> bool:
    """Let the reconciler go on, and print the findings of its first pass."""
    try:
        _send(settings, "DELETE")
    except AdminError as error:
        show(f"error: the reconciler has not resumed: {error}")
        return False

    with suppress(UnreachableError):
        show_findings(fetch_status(settings.reconciler_url).findings)
    show("The reconciler has resumed.")
    return True


def paused_finding(since: object, plan: Plan, release: Release) -> Finding:
    """Say that the reconciler is paused, and what it would do otherwise."""
    message = f"paused since {since}, so it applies no values"

    changes = [f"{change.action} {change.key}" for change in plan.changes]
    if len(changes) > MAX_LISTED_CHANGES:
        changes[MAX_LISTED_CHANGES:] = [f"and {len(changes) - MAX_LISTED_CHANGES} more"]
    if changes:
        message += f". Once resumed, it will {', '.join(changes)}"

    step = f"Ask who paused it, and replace any leaked password first: {_resume_command(release)}"
    return Finding("error", PAUSED, "reconciler", message, step)


def _send(settings: Settings, method: str, body: object = None) -> None:
    with closing(log_in(settings, settings.logins())) as api:
        try:
            api.request(method, PARAMETER, body)
        except ApiError as error:
            if (method, error.status) != ("DELETE", HTTPStatus.NOT_FOUND):
                raise


def _resume_command(release: Release) -> str:
    reconciler = f"deploy/{release.broker.removesuffix('-broker')}-reconciler"
    return release.kubectl("exec", reconciler, "--", "python3", "-m", "admin", "resume")
