"""Reads a release's pods, events and logs from Kubernetes."""

import tempfile
import warnings
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import httpx
import kr8s
from kr8s.objects import Event, Pod, Service

from chartproof.errors import ChartproofError
from devcluster.engine import PodStatus
from devcluster.release.helm import Target

RELEASE = "app.kubernetes.io/instance"
COMPONENT = "app.kubernetes.io/component"
HOOK = "helm.sh/hook"
LAST_LINES = 12
# Errors to expect while the API server or a pod goes away.
API_ERRORS = (kr8s.ServerError, kr8s.APITimeoutError, kr8s.NotFoundError, httpx.HTTPError)

Object = Mapping[str, Any]


def connect(kubeconfig: Path, context: str | None) -> kr8s.Api:
    """Connect to an API server. Raises ChartproofError if it doesn't respond."""
    try:
        with warnings.catch_warnings():
            # kr8s warns about every Kubernetes newer than the last it was tested with.
            warnings.simplefilter("ignore", UserWarning)
            # Without a namespace, kr8s reads the kubeconfig's current context, which may be unset.
            api: kr8s.Api = kr8s.api(
                kubeconfig=str(kubeconfig), context=context, namespace="default"
            )
    except (*API_ERRORS, ValueError, KeyError, RuntimeError, OSError) as error:
        where = f"context {context} of {kubeconfig}" if context else str(kubeconfig)
        raise ChartproofError(
            f"{where}: cannot reach Kubernetes: {error or repr(error)}"
        ) from error

    _forget_keys(api)
    return api


def _forget_keys(api: kr8s.Api) -> None:
    """Delete the temporary files into which kr8s copies a kubeconfig's keys and certificates."""
    auth = api.auth
    for file in (auth.client_key_file, auth.client_cert_file, auth.server_ca_file):
        if file and Path(str(file)).parent == Path(tempfile.gettempdir()):
            Path(str(file)).unlink(missing_ok=True)


class _PodOverHttp(Service):
    """Makes kr8s's HTTP proxy for Services work for pods."""

    endpoint = "pods"


class Watch:
    """A thread-safe view of one release."""

    def __init__(self, target: Target) -> None:
        self.target = target
        self.api = connect(target.cluster.kubeconfig, target.cluster.context)

    def pods(self, selector: str = "") -> list[Object]:
        """Return the release's pods that match `selector`, oldest first, including hooks."""
        labels = ",".join(filter(None, [f"{RELEASE}={self.target.release}", selector]))
        pods = self._list(Pod, label_selector=labels)
        return sorted(pods, key=lambda pod: (pod["metadata"]["creationTimestamp"], name(pod)))

    def find(self, pod: Object) -> Object | None:
        """Return a pod's current state, or None if it was deleted or replaced."""
        uid = pod["metadata"]["uid"]
        namesakes = self._list(Pod, field_selector=f"metadata.name={name(pod)}")
        return next((other for other in namesakes if other["metadata"]["uid"] == uid), None)

    def statuses(self, since: str = "") -> list[PodStatus]:
        """Return the status of the non-hook pods created since an RFC 3339 time."""
        pods = [pod for pod in self.pods() if pod["metadata"]["creationTimestamp"] >= since]
        return [pod_status(pod) for pod in pods if not is_hook(pod)]

    def warnings(self, since: str = "") -> list[str]:
        """Return the latest warning for each object and reason since an RFC 3339 time."""
        events = [event for event in self._list(Event) if event.get("type") == "Warning"]
        messages: dict[str, str] = {}
        for event in sorted(events, key=_last_seen):
            if _last_seen(event) >= since:
                about = event["involvedObject"]
                what = f"{about['kind']}/{about['name']}: {event['reason']}"
                messages[what] = " ".join(event["message"].split())
        return [f"{what}: {message}" for what, message in messages.items()]

    def last_lines(self, pod: Object) -> Iterator[str]:
        """Yield the last log lines of each unready container, from its last run if it crashed."""
        for status in container_statuses(pod):
            if _is_healthy(status) or not has_started(status):
                continue

            options = {"tail_lines": LAST_LINES, "previous": "waiting" in status["state"]}
            try:
                log = list(self.log(pod, status["name"], **options))
            except API_ERRORS as error:
                log = [f"no log: {error}"]
            yield from (f"{status['name']}: {line}" for line in log)

    def log(self, pod: Object, container: str, **options: Any) -> Iterator[str]:
        """Return a container's log lines. `options` go to kr8s's `Pod.logs`."""
        resource = Pod(dict(pod), api=self.api)
        lines: Iterator[str] = resource.logs(container=container, **options)
        return lines

    def get_from(self, pod: Object, port: int, path: str) -> str:
        """Send a GET request to a pod through the API server, and return the body."""
        return str(_PodOverHttp(dict(pod), api=self.api).proxy_http_get(path, port).text)

    def _list(self, kind: type, **selectors: Any) -> list[Object]:
        # Given a kind's name, kr8s would first ask the server for all of its APIs.
        items = self.api.get(kind, namespace=self.target.namespace, raw=True, **selectors)
        return [item for item in items if isinstance(item, dict)]


def name(pod: Object) -> str:
    """Return a pod's name."""
    return str(pod["metadata"]["name"])


def is_hook(pod: Object) -> bool:
    """Return whether a pod is a Helm hook, such as a test."""
    return HOOK in pod["metadata"].get("annotations", {})


def pod_status(pod: Object) -> PodStatus:
    """Summarize a pod."""
    conditions = {it["type"]: it["status"] for it in pod["status"].get("conditions", [])}
    return PodStatus(
        name=name(pod),
        component=pod["metadata"].get("labels", {}).get(COMPONENT, ""),
        ready=conditions.get("Ready") == "True",
        restarts=sum(status["restartCount"] for status in container_statuses(pod)),
        state=state(pod),
    )


def state(pod: Object) -> str:
    """Return a pod's state, preferring a container's reason to the phase."""
    if pod["metadata"].get("deletionTimestamp"):
        return "Terminating"

    for status in container_statuses(pod):
        for phase in ("waiting", "terminated"):
            reason = status["state"].get(phase, {}).get("reason")
            if reason not in (None, "Completed", "PodInitializing"):
                return str(reason)
        if "running" in status["state"] and not _is_healthy(status):
            return f"{status['name']} not ready"
    return str(pod["status"].get("phase", "Unknown"))


def container_statuses(pod: Object) -> list[Any]:
    """Return the statuses of a pod's containers, init containers first."""
    status = pod["status"]
    return [*status.get("initContainerStatuses", []), *status.get("containerStatuses", [])]


def _is_healthy(status: Any) -> bool:
    """Return whether a container is ready, or has exited with 0."""
    return bool(status["ready"]) or status["state"].get("terminated", {}).get("exitCode") == 0


def has_started(status: Any) -> bool:
    """Return whether a container runs, or has run before."""
    return "waiting" not in status["state"] or status["restartCount"] > 0


def _last_seen(event: Object) -> str:
    created = event["metadata"]["creationTimestamp"]
    return str(event.get("lastTimestamp") or event.get("eventTime") or created)
