"""The hook after an install, upgrade or rollback.

It waits until the broker matches the values, and says why if it doesn't. Helm's `--wait` alone
would only time out.
"""

from time import monotonic, sleep
from urllib.parse import urlsplit

from admin.commands.rollout import Rollout
from admin.common.errors import UnreachableError, describe_error
from admin.common.findings import (
    DELETED,
    DIFFERS,
    EDITED,
    FOREIGN,
    IGNORED,
    KEPT,
    PAUSED,
    REFUSED,
    WAITING,
    Finding,
    merge_similar,
    show,
    show_findings,
)
from admin.common.settings import Settings
from admin.reconciler.status import Status, fetch_status

POLL_INTERVAL = 0.5
CONFIRMATIONS = 3
"""How many passes in a row must report a refusal. A restart can cause a false refusal."""
MAX_FINDINGS = {"deletions": 10, "warnings about kept bindings": 10, "warnings": 3, "errors": 10}
"""What to print, in order, and how many. Few, because Helm 4 prints a hook's log as one line."""
OWN_LIMITS = {DELETED: "deletions", KEPT: "warnings about kept bindings"}
"""The signs of a forgotten values file, which must neither be cut off nor hide other warnings."""
MATCH_GRACE = 30.0
"""Seconds to wait for the reconciler even if the rollout has used up the timeout."""


def report_release(settings: Settings, rollout: Rollout, timeout: float) -> None:
    """Like `wait_for_release`, but never fail: a failed hook leaves `pending-rollback`."""
    try:
        if wait_for_release(settings, rollout, timeout, is_rollback=True):
            return
    except Exception as error:
        show(f"not checked: whether the broker matches the values ({describe_error(error)})")

    show("The rollback waits no longer, and the reconciler keeps trying. Check it with `doctor`.")


def wait_for_release(
    settings: Settings, rollout: Rollout, timeout: float, *, is_rollback: bool = False
) -> bool:
    """Wait for the rollout, and then until the broker matches the values. Return success."""
    deadline = monotonic() + timeout
    while (pending := rollout.pending_hosts()) and monotonic() < deadline:
        sleep(POLL_INTERVAL)

    findings = rollout.findings(pending, timeout)
    if any(finding.severity == "error" for finding in findings):
        _show_briefly(revision_status(settings).findings, settings, is_rollback)
        show_findings(findings)
        return False

    show_findings(findings)
    remaining = max(round(deadline - monotonic()), min(timeout, MATCH_GRACE))
    return wait_for_match(settings, remaining, is_rollback)


def wait_for_match(settings: Settings, timeout: float, is_rollback: bool = False) -> bool:
    """Wait until the broker matches this revision, print the findings, and return whether it does.

    Gives up on a refusal, or after `timeout` seconds.
    """
    deadline = monotonic() + timeout
    refusals = 0
    while True:
        status = revision_status(settings)
        is_refused = any(finding.code == REFUSED for finding in status.findings)
        refusals = refusals + 1 if is_refused else 0
        if not status.drift or refusals >= CONFIRMATIONS or monotonic() > deadline:
            break
        sleep(POLL_INTERVAL)

    _show_briefly(status.findings, settings, is_rollback)
    show(_verdict(status, timeout))
    return not status.drift


def _show_briefly(findings: list[Finding], settings: Settings, is_rollback: bool) -> None:
    """Print the first findings of each kind, and count them if there are more."""
    reconciler = urlsplit(settings.reconciler_url).hostname
    doctor = f"kubectl exec deploy/{reconciler} -- python3 -m admin doctor"

    for kind, limit in MAX_FINDINGS.items():
        selected = merge_similar(finding for finding in findings if _kind(finding) == kind)
        show_findings(selected[:limit])
        if len(selected) > limit:
            show(f"Those are {limit} of {len(selected)} {kind}. To see all: {doctor}")
        if kind == "deletions" and selected and not is_rollback:
            show("If they left by mistake, such as through a forgotten values file, roll back.")


def _kind(finding: Finding) -> str:
    return OWN_LIMITS.get(finding.code, f"{finding.severity}s")


def _verdict(status: Status, timeout: float) -> str:
    codes = {finding.code for finding in status.findings}
    if REFUSED in codes:
        return "The broker does not match the values. What is not held back was applied."
    if WAITING in codes:
        return (
            f"The broker does not match the values after {timeout:g} s (reconciler.timeoutSeconds)."
        )
    if PAUSED in codes:
        return "The reconciler is paused. The values apply once it is resumed."
    if EDITED in codes or FOREIGN in codes:
        return "The broker follows the values, apart from the differences above."
    if IGNORED in codes:
        return "The broker matches the values, but the policies above don't fully apply."
    if DIFFERS in codes:
        return "The broker matches the values, apart from the settings above that can't change."
    return "The broker matches the values."


def revision_status(settings: Settings) -> Status:
    """Fetch the reconciler's status, or a finding that explains why this revision has none."""
    try:
        status = fetch_status(settings.reconciler_url)
    except UnreachableError as error:
        message = str(error)
    else:
        if not settings.checksum or status.checksum == settings.checksum:
            return status
        message = "it still runs with other values"

    step = "Look at its pod: kubectl describe pod --selector app.kubernetes.io/component=reconciler"
    return Status(settings.checksum, [Finding("error", WAITING, "reconciler", message, step)])
