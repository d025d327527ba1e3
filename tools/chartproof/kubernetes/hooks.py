"""When hooks and regular objects exist during a release's lifecycle.

Helm runs an event's hooks one at a time, ordered by weight, name and kind (pkg/action/hooks.go).
After the last one, it deletes those with the `hook-succeeded` policy.
"""

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.render import INSTALL_ORDER

INSTALL = "install"
"""The event at which regular objects are created."""

_EARLIER_EVENTS = {
    "pre-install": (),
    INSTALL: ("pre-install",),
    "post-install": ("pre-install", INSTALL),
    "test": ("pre-install", INSTALL, "post-install"),
    "pre-upgrade": ("pre-install", INSTALL, "post-install"),
    "post-upgrade": ("pre-install", INSTALL, "post-install", "pre-upgrade"),
    "pre-rollback": ("pre-install", INSTALL, "post-install"),
    "post-rollback": ("pre-install", INSTALL, "post-install", "pre-rollback"),
    "pre-delete": ("pre-install", INSTALL, "post-install"),
    "post-delete": ("pre-install", "post-install", "pre-delete"),
}


def events(manifest: Manifest) -> set[str]:
    """Return the events at which Helm creates an object."""
    if not manifest.is_hook:
        return {INSTALL}
    return {"test" if event == "test-success" else event for event in manifest.hook_events}


def is_deleted(manifest: Manifest) -> bool:
    """Return whether Helm deletes a hook once its event is over."""
    policy = str(manifest.annotations.get("helm.sh/hook-delete-policy", ""))
    return manifest.is_hook and "hook-succeeded" in policy


def unavailable_reason(needed: Manifest, manifest: Manifest, event: str) -> str | None:
    """Explain why `needed` doesn't exist when `manifest` is created at `event`, or return None."""
    created_at = events(needed)
    if event in created_at:
        if event == INSTALL or _run_order(needed) < _run_order(manifest):
            return None
        return f"Helm creates it later at {event}: hooks run by weight, then by name"

    before = created_at & set(_EARLIER_EVENTS.get(event, ()))
    if before and is_deleted(needed):
        return f"Helm deletes it after {' and '.join(sorted(before))}: hook-succeeded"
    if before or needed.is_kept:
        return None

    if event == "post-delete":
        return "Helm has deleted it by then"
    return f"Helm creates it at {' and '.join(sorted(created_at))}"


def exist_together(one: Manifest, other: Manifest) -> bool:
    """Return whether either object exists at a time when Helm creates the other."""
    return any(
        unavailable_reason(earlier, later, event) is None
        for earlier, later in ((one, other), (other, one))
        for event in events(later)
    )


def _run_order(manifest: Manifest) -> tuple[int, str, int]:
    """Return the sort key for hooks of the same event."""
    try:
        weight = int(str(manifest.annotations.get("helm.sh/hook-weight", 0)))
    except ValueError:
        weight = 0

    is_known = manifest.kind in INSTALL_ORDER
    rank = INSTALL_ORDER.index(manifest.kind) if is_known else len(INSTALL_ORDER)
    return weight, manifest.name, rank
