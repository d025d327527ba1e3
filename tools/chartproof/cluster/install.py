"""Installs a release with Helm, shows progress and explains failures."""

import math
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import suppress
from datetime import UTC, datetime
from time import monotonic
from typing import Any

import kr8s
from kr8s.objects import Namespace

from chartproof.chart import Chart
from chartproof.cluster.engine import Member
from chartproof.cluster.helm import Helm, HelmError, Revision, Target
from chartproof.cluster.progress import Progress
from chartproof.cluster.watch import FAULTS, Watch, is_hook, member, name
from chartproof.errors import ChartproofError

INSTALL_S = 600
UNINSTALL_S = 180
TEST_S = 180
LOOK_S = 1.0
SHOWN_WARNINGS = 8
# Seconds after which to give up on a pod in this state. After a reboot, pods ask for images before
# they are reloaded, and the kubelet takes 10 to 15 seconds to retry.
HOPELESS_AFTER_S = {"ErrImageNeverPull": 45, "InvalidImageName": 0}
CRASHES = 3
FORBIDDEN = "violates PodSecurity"
RESTRICTED = {"pod-security.kubernetes.io/enforce": "restricted"}


def install(target: Target, chart: Chart, values: Mapping[str, Any], progress: Progress) -> str:
    """Install or upgrade a release, wait until it is ready, and return its notes.

    Creates the namespace and recovers from an interrupted run first. Raises ChartproofError with
    the warnings and last log lines of unready pods.
    """
    watch = Watch(target)
    ensure_namespace(watch.api, target.namespace)
    with Helm(target) as helm:
        deployed = recover(helm, progress)
        started = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        with progress.stage("upgrade the release" if deployed else "install the release") as show:

            def roll_out() -> str:
                return helm.roll_out(chart.archive, values, INSTALL_S, is_new=not deployed)

            try:
                return _shown(roll_out, helm, watch, started, show)
            except HelmError as error:
                seen = [line for line in diagnose(watch, started) if line not in str(error)]
                raise ChartproofError("\n".join([str(error), *seen])) from error


def test(target: Target, progress: Progress) -> None:
    """Run the chart's tests. Raises ChartproofError with their logs if one fails."""
    watch = Watch(target)
    with Helm(target) as helm, progress.stage("run the chart's tests"):
        try:
            helm.test(TEST_S)
        except HelmError as error:
            tests = [pod for pod in watch.pods() if is_hook(pod)]
            said = [f"  {name(pod)}: {line}" for pod in tests for line in watch.last_lines(pod)]
            raise ChartproofError("\n".join([str(error), *said])) from error


def uninstall(target: Target, progress: Progress) -> bool:
    """Uninstall a release and return whether it existed. Like Helm, keep its volumes."""
    with Helm(target) as helm:
        if not helm.history():
            return False
        with progress.stage("uninstall the release"):
            helm.uninstall(UNINSTALL_S)
    return True


def ensure_namespace(api: kr8s.Api, namespace: str) -> None:
    """Create a namespace that enforces PodSecurity "restricted", unless it exists."""
    made = Namespace({"metadata": {"name": namespace, "labels": RESTRICTED}}, api=api)
    if not made.exists():
        made.create()


def recover(helm: Helm, progress: Progress) -> bool:
    """Clean up after an interrupted run, and return whether a revision is deployed."""
    history = helm.history()
    if not history:
        return False
    good = last_good(history)
    if good is None:
        progress.note(f"{helm.target.release}: the last install did not finish, removing it")
        helm.uninstall(UNINSTALL_S)
        return False
    if history[-1].pending:
        progress.note(
            f"{helm.target.release}: revision {history[-1].number} was left "
            f"{history[-1].status}, rolling back to revision {good.number}"
        )
        helm.rollback(good.number)
    return True


def last_good(history: Sequence[Revision]) -> Revision | None:
    """Return the newest revision that was ever deployed. `history` is oldest first."""
    if history[-1].status == "uninstalling":
        return None
    good = [revision for revision in history if revision.status in ("deployed", "superseded")]
    return good[-1] if good else None


def diagnose(watch: Watch, since: str) -> list[str]:
    """Return the warnings since an RFC 3339 time, and the last log lines of unready pods."""
    pods = [pod for pod in watch.pods() if not is_hook(pod)]
    well = [f"Pod/{name(pod)}:" for pod in pods if member(pod).ready]
    warnings = [found for found in watch.warnings(since) if not found.startswith(tuple(well))]
    lines = warnings[-SHOWN_WARNINGS:]
    for pod in pods:
        found = member(pod)
        if not found.ready:
            lines.append(f"{found.name}: {found.state}, restarted {found.restarts} times")
            lines += [f"  {line}" for line in watch.last_lines(pod)]
    return lines


def standing(members: Sequence[Member]) -> str:
    """Summarize each component's ready pods, and the state of the others, in one line."""
    total = Counter(found.component for found in members)
    ready = Counter(found.component for found in members if found.ready)
    waiting = {found.component: found.state for found in members if not found.ready}
    return ", ".join(
        f"{component} {ready[component]}/{count}"
        + (f" ({waiting[component]})" if component in waiting else "")
        for component, count in total.items()
    )


def hopeless(members: Sequence[Member], warnings: Sequence[str], seconds: float) -> str | None:
    """Return a reason to give up after waiting `seconds`, or None to keep waiting."""
    for found in members:
        crashes = found.state == "CrashLoopBackOff" and found.restarts >= CRASHES
        if crashes or seconds >= HOPELESS_AFTER_S.get(found.state, math.inf):
            return f"{found.name} does not start: {found.state}"
    return next((warning for warning in warnings if FORBIDDEN in warning), None)


def _shown(
    act: Callable[[], str], helm: Helm, watch: Watch, since: str, show: Callable[[str], None]
) -> str:
    """Run `act` while showing the pods. Cancel it on Ctrl-C, or when it can't succeed.

    It needs a thread because Helm blocks outside Python, where signals don't reach it.
    """
    with ThreadPoolExecutor(1) as pool:
        action = pool.submit(act)
        begun = monotonic()
        reason = None
        try:
            while not wait([action], LOOK_S).done:
                with suppress(*FAULTS):
                    members = watch.members()
                    new = watch.members(since)
                    show(standing(members))
                    waited = monotonic() - begun
                    if not reason and (reason := hopeless(new, watch.warnings(since), waited)):
                        helm.cancel()
        except BaseException:
            helm.cancel()
            raise
    if reason and action.exception():
        raise HelmError(f"gave up: {reason}")
    return action.result()
