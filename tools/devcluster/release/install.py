"""Installs a release with Helm, shows progress and explains failures."""

import math
import re
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from time import monotonic
from typing import Any

import kr8s
from kr8s.objects import Namespace

from chartproof.chart.values import load_values, merge
from chartproof.errors import ChartproofError
from devcluster.engine import PodStatus
from devcluster.progress import Progress
from devcluster.release.helm import Helm, HelmError, Revision, Target
from devcluster.release.watch import API_ERRORS, Watch, is_hook, name, pod_status

SHOWN_WARNINGS = 8
# Give up if a pod is in one of these states this many seconds or more after the install began.
# ErrImageNeverPull can be temporary: after a reboot, pods start before their images are loaded
# again, and the kubelet takes 10 to 15 seconds to retry.
GIVE_UP_AFTER_SECONDS = {"ErrImageNeverPull": 45, "ImagePullBackOff": 120, "InvalidImageName": 0}
MAX_CRASHES = 3
SAMPLE_REQUEST = re.compile(r"To run the sample on purpose, add `--set (\S+)`")
FORBIDDEN = "violates PodSecurity"
RESTRICTED = {"pod-security.kubernetes.io/enforce": "restricted"}


def install(target: Target, values: Mapping[str, Any], progress: Progress) -> None:
    """Install or upgrade the chart, and wait until the release is ready.

    Creates the namespace and recovers from an interrupted run first. Raises ChartproofError with
    the warnings and last log lines of unready pods.
    """
    watch, helm = Watch(target), Helm(target)
    ensure_namespace(watch.api, target.namespace)
    is_deployed = recover(helm, progress)

    since = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    started = monotonic()
    with progress.step("upgrade the release" if is_deployed else "install the release") as show:

        def check_pods() -> None:
            with suppress(*API_ERRORS):
                show(summarize(watch.statuses()))
                seconds = monotonic() - started
                reason = reason_to_give_up(watch.statuses(since), watch.warnings(since), seconds)
                if reason:
                    raise HelmError(f"gave up: {reason}")

        try:
            _upgrade(helm, values, check_pods)
        except HelmError as error:
            details = [line for line in diagnose(watch, since) if line not in str(error)]
            raise ChartproofError("\n".join([str(error), *details])) from error


def _upgrade(helm: Helm, values: Mapping[str, Any], poll: Callable[[], None]) -> None:
    """Upgrade the release, even if that replaces other code with the samples.

    Ask for a sample only after the chart has refused. The request stays in the release's values,
    where it would override `workerDefaults` in a later `helm upgrade --reuse-values`.
    """
    try:
        helm.upgrade(values, poll)
    except HelmError as error:
        requests = SAMPLE_REQUEST.findall(str(error))
        if not requests:
            raise
        helm.upgrade(merge(values, load_values(sets=requests)), poll)


def run_tests(target: Target, progress: Progress) -> None:
    """Run `helm test`. Raises ChartproofError with the tests' logs if one fails."""
    with progress.step("run helm test"):
        try:
            Helm(target).test()
        except HelmError as error:
            watch = Watch(target)
            tests = [pod for pod in watch.pods() if is_hook(pod)]
            logs = [f"  {name(pod)}: {line}" for pod in tests for line in watch.last_lines(pod)]
            raise ChartproofError("\n".join([str(error), *logs])) from error


def uninstall(target: Target, progress: Progress) -> bool:
    """Uninstall a release and return whether it existed. Like Helm, keep its volumes."""
    helm = Helm(target)
    if not helm.history():
        return False
    with progress.step("uninstall the release"):
        helm.uninstall()
    return True


def ensure_namespace(api: kr8s.Api, namespace: str) -> None:
    """Create a namespace that enforces PodSecurity "restricted", unless it exists."""
    manifest = Namespace({"metadata": {"name": namespace, "labels": RESTRICTED}}, api=api)
    if not manifest.exists():
        manifest.create()


def recover(helm: Helm, progress: Progress) -> bool:
    """Clean up after an interrupted run, and return whether a revision is deployed."""
    history = helm.history()
    if not history:
        return False

    good = last_good(history)
    if good is None:
        progress.note(f"{helm.target.release}: the last install did not finish, removing it")
        helm.uninstall()
        return False

    if history[-1].pending:
        progress.note(
            f"{helm.target.release}: revision {history[-1].number} was left "
            f"{history[-1].status}, rolling back to revision {good.number}"
        )
        helm.rollback(good.number)
    return True


def last_good(history: Sequence[Revision]) -> Revision | None:
    """Return the newest revision that was ever deployed, or None if an uninstall has begun."""
    if history[-1].status == "uninstalling":
        return None
    good = [revision for revision in history if revision.status in ("deployed", "superseded")]
    return good[-1] if good else None


def diagnose(watch: Watch, since: str) -> list[str]:
    """Return the Warning events since an RFC 3339 time, and the last log lines of unready pods."""
    pods = [pod for pod in watch.pods() if not is_hook(pod)]
    ready = tuple(f"Pod/{name(pod)}:" for pod in pods if pod_status(pod).ready)
    warnings = [warning for warning in watch.warnings(since) if not warning.startswith(ready)]

    lines = warnings[-SHOWN_WARNINGS:]
    for pod in pods:
        status = pod_status(pod)
        if not status.ready:
            lines.append(f"{status.name}: {status.state}, restarted {status.restarts} times")
            lines += [f"  {line}" for line in watch.last_lines(pod)]
    return lines


def summarize(statuses: Sequence[PodStatus]) -> str:
    """Summarize each component's ready pods, and the state of the others, in one line."""
    total = Counter(status.component for status in statuses)
    ready = Counter(status.component for status in statuses if status.ready)
    waiting = {status.component: status.state for status in statuses if not status.ready}

    parts = []
    for component, count in total.items():
        part = f"{component} {ready[component]}/{count}"
        if component in waiting:
            part += f" ({waiting[component]})"
        parts.append(part)
    return ", ".join(parts)


def reason_to_give_up(
    statuses: Sequence[PodStatus], warnings: Sequence[str], seconds: float
) -> str | None:
    """Return a reason to give up an install that began `seconds` ago, or None to keep waiting."""
    for status in statuses:
        is_crashing = status.state == "CrashLoopBackOff" and status.restarts >= MAX_CRASHES
        if is_crashing or seconds >= GIVE_UP_AFTER_SECONDS.get(status.state, math.inf):
            return f"{status.name} does not start: {status.state}"
    return next((warning for warning in warnings if FORBIDDEN in warning), None)
