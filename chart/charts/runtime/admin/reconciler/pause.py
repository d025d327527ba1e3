"""`pause` and `resume`. The state is in the broker, so it outlives the reconciler's pod."""

from contextlib import suppress
from time import gmtime, strftime

from admin.common.errors import AdminError, InputError, UnreachableError
from admin.common.findings import PAUSED, Finding, list_briefly, show, show_findings
from admin.common.login import connect
from admin.common.settings import Release, Settings
from admin.reconciler.status import fetch_status
from admin.topology.notes import PAUSED_SINCE, delete_note, read_notes, write_note
from admin.topology.plan import Plan

MAX_LISTED_CHANGES = 10


def pause(settings: Settings) -> bool:
    """Pause the reconciler, and return whether that succeeded."""
    release = settings.release()
    _require_own_broker(release, replicas_instead=0)
    try:
        with connect(settings, release) as api:
            if PAUSED_SINCE not in read_notes(api):
                write_note(api, PAUSED_SINCE, strftime("%Y-%m-%d %H:%M UTC", gmtime()))
    except AdminError as error:
        show(f"error: the reconciler is not paused: {error}")
        return False

    # Wait for a new pass: one that is still running could undo what the caller does next.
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
    release = settings.release()
    _require_own_broker(release, replicas_instead=1)
    try:
        with connect(settings, release) as api:
            delete_note(api, PAUSED_SINCE)
    except AdminError as error:
        show(f"error: the reconciler has not resumed: {error}")
        return False

    with suppress(UnreachableError):
        show_findings(fetch_status(settings.reconciler_url).findings)
    show("The reconciler has resumed.")
    return True


def paused_finding(since: str, plan: Plan, release: Release) -> Finding:
    """Say that the reconciler is paused, and what it would change if resumed."""
    message = f"paused since {since}, so it applies no values"

    changes = [f"{change.verb} {change.key}" for change in plan.changes]
    if changes:
        message += f". Once resumed, it will {list_briefly(changes, MAX_LISTED_CHANGES)}"

    step = f"Ask who paused it, and replace any leaked password first: {_resume_command(release)}"
    return Finding("error", PAUSED, "reconciler", message, step)


def _require_own_broker(release: Release, replicas_instead: int) -> None:
    if release.is_external:
        scale = release.kubectl("scale", _deployment(release), f"--replicas={replicas_instead}")
        raise InputError(
            "only a release with its own broker has a pause. "
            f"Scale the reconciler instead, which lasts until the next upgrade: {scale}"
        )


def _resume_command(release: Release) -> str:
    return release.kubectl("exec", _deployment(release), "--", "python3", "-m", "admin", "resume")


def _deployment(release: Release) -> str:
    return f"deploy/{release.broker.removesuffix('-broker')}-reconciler"
