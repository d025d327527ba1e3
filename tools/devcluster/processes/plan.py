"""Turns a pod into containers, files and variables, and rejects unsupported features."""

import binascii
import re
from base64 import b64decode
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from chartproof.errors import ChartproofError, did_you_mean
from chartproof.paths import each, fields
from devcluster.processes.container import Container, Mount, inside
from devcluster.processes.images import LOOKUP, StandIn, stand_in
from devcluster.processes.pods import Pod

DEFAULT_MODE = 0o644
# $(NAME), or $$ that stands for one $.
_REFERENCE = re.compile(r"\$\$|\$\(([A-Za-z_.-][A-Za-z0-9_.-]*)\)")


@dataclass(frozen=True)
class Task:
    """A named container. `ready` is the URL of its readiness probe, if any."""

    name: str
    container: Container
    ready: str = ""


@dataclass(frozen=True)
class PodPlan:
    """A pod. The `init` containers run in order, then all `tasks` run together."""

    name: str
    component: str
    address: str
    init: Sequence[Task]
    tasks: Sequence[Task]


def plan(pod: Pod, folder: Path) -> PodPlan:
    """Write a pod's volumes under `folder` and return its plan. Raises ChartproofError."""
    volumes = {str(body["name"]): body for body in _volumes(pod)}
    places = {name: _create_volume(pod, body, folder) for name, body in volumes.items()}
    etc = [Mount(str(folder / "etc" / name), f"/etc/{name}") for name in ("hosts", *LOOKUP)]

    def mounts(body: Mapping[str, Any]) -> Iterator[Mount]:
        for _, mount in each(body, "volumeMounts"):
            name = mount["name"]
            sub_path = str(mount.get("subPath") or "")
            if name not in volumes:
                raise ChartproofError(
                    f"{pod.name}: {body['name']} mounts an unknown volume: {name}"
                )

            inside(places[name], sub_path)  # Checked again at start, for new symlinks.
            writable = volumes[name].keys() & {"emptyDir", "persistentVolumeClaim"}
            read_only = mount.get("readOnly", not writable)
            yield Mount(str(places[name]), mount["mountPath"], read_only, sub_path)

    def task(body: Mapping[str, Any]) -> Task:
        image = stand_in(str(body.get("image")))
        env = {**image.env, "HOSTNAME": pod.name, **environment(body, pod)}
        security = {**fields(pod.spec, "securityContext"), **fields(body, "securityContext")}
        user = security.get("runAsUser", image.user)
        container = Container(
            command=[expand(word, env) for word in command(body, image)],
            mounts=[*image.mounts, *etc, *mounts(body)],
            env=env,
            user=user,
            group=security.get("runAsGroup", user),
            hostname=pod.name,
            workdir=str(body.get("workingDir", "/")),
        )
        return Task(str(body["name"]), container, _readiness_url(body, pod))

    init: list[Task] = []
    tasks = [task(body) for _, body in each(pod.spec, "containers")]
    for _, body in each(pod.spec, "initContainers"):
        is_sidecar = body.get("restartPolicy") == "Always"
        if is_sidecar:
            tasks.append(task(body))
        else:
            init.append(task(body))
    return PodPlan(pod.name, pod.component, str(pod.address), init, tasks)


def command(body: Mapping[str, Any], image: StandIn) -> list[str]:
    """Return a container's command line: `command` replaces the image's, `args` add to either."""
    if given := body.get("command"):
        return [*given, *body.get("args", [])]
    return [*image.entrypoint, *body.get("args", image.command)]


def environment(container: Mapping[str, Any], pod: Pod) -> dict[str, str]:
    """Return a container's variables. `env` overrides `envFrom`."""
    variables: dict[str, str] = {}
    for _, source in each(container, "envFrom"):
        for field, kind in (("configMapRef", "ConfigMap"), ("secretRef", "Secret")):
            if field in source:
                entries = _entries(pod, kind, source[field])
                prefix = source.get("prefix", "")
                variables |= {f"{prefix}{key}": value.decode() for key, value in entries.items()}

    for _, variable in each(container, "env"):
        text = _value(variable, variables, pod)
        if text is not None:
            variables[str(variable["name"])] = text
    return variables


def expand(text: str, known: Mapping[str, str]) -> str:
    """Expand `$(NAME)` and `$$` as Kubernetes does, leaving unknown names unchanged."""

    def replacement(match: re.Match[str]) -> str:
        return "$" if match[0] == "$$" else known.get(match[1], match[0])

    return _REFERENCE.sub(replacement, text)


def _value(variable: Mapping[str, Any], known: Mapping[str, str], pod: Pod) -> str | None:
    match fields(variable, "valueFrom"):
        case {"configMapKeyRef": source}:
            value = _entry(pod, "ConfigMap", source, source["key"])
        case {"secretKeyRef": source}:
            value = _entry(pod, "Secret", source, source["key"])
        case {"fieldRef": source}:
            return _field(pod, source["fieldPath"])
        case {**others} if others:
            name, kinds = variable["name"], ", ".join(others)
            raise ChartproofError(f"{pod.name}: {name}: this engine does not support {kinds}")
        case _:
            return expand(str(variable.get("value", "")), known)
    return None if value is None else value.decode()


def _field(pod: Pod, path: str) -> str:
    known: dict[str, str] = {
        "metadata.name": pod.name,
        "metadata.namespace": pod.workload.namespace,
        "status.podIP": str(pod.address),
        "status.podIPs": str(pod.address),
        **{f"metadata.labels['{name}']": text for name, text in pod.template.labels.items()},
    }
    if path not in known:
        raise ChartproofError(f"{pod.name}: unsupported field {path}{did_you_mean(path, known)}")
    return known[path]


def _volumes(pod: Pod) -> Iterator[dict[str, Any]]:
    """Yield a pod's volumes, including those from volumeClaimTemplates."""
    for _, template in each(pod.workload.body, "spec", "volumeClaimTemplates"):
        name = fields(template, "metadata").get("name")
        yield {"name": name, "persistentVolumeClaim": {"claimName": f"{name}-{pod.name}"}}
    for _, volume in each(pod.spec, "volumes"):
        yield volume


def _create_volume(pod: Pod, volume: Mapping[str, Any], folder: Path) -> Path:
    """Create and fill a volume's folder, and return it. Claims outlive their pods."""
    if claim := fields(volume, "persistentVolumeClaim").get("claimName"):
        place = inside(folder / "claims", str(claim))
    else:
        place = inside(folder / "pods" / pod.name, str(volume["name"]))
    place.mkdir(parents=True, exist_ok=True)

    for path, content, mode in _files(pod, volume, DEFAULT_MODE):
        target = inside(place, path)
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_bytes(content)
        target.chmod(mode & 0o777)
    return place


def _files(pod: Pod, volume: Mapping[str, Any], mode: int) -> Iterator[tuple[str, bytes, int]]:
    """Yield the path, content and mode of each file in a volume or projected source."""
    for kind, source in volume.items():
        if kind in ("name", "emptyDir", "persistentVolumeClaim"):
            continue

        mode = (source or {}).get("defaultMode", mode)
        if kind == "projected":
            for _, part in each(source, "sources"):
                yield from _files(pod, part, mode)
        elif kind == "configMap":
            yield from _files_from_keys(pod, "ConfigMap", source, mode)
        elif kind == "secret":
            yield from _files_from_keys(pod, "Secret", source, mode)
        else:
            raise ChartproofError(f"{pod.name}: this engine does not support {kind} volumes")


def _files_from_keys(
    pod: Pod, kind: str, source: Mapping[str, Any], mode: int
) -> Iterator[tuple[str, bytes, int]]:
    """Yield the files of a ConfigMap or Secret: its `items`, or else all of its keys."""
    entries = _entries(pod, kind, source)
    items = source.get("items") or [{"key": key, "path": key} for key in entries]
    for item in items:
        content = _entry(pod, kind, source, item["key"])
        if content is not None:
            yield item["path"], content, item.get("mode", mode)


def _entries(pod: Pod, kind: str, source: Mapping[str, Any]) -> Mapping[str, bytes]:
    """Return the decoded data of a referenced ConfigMap or Secret."""
    name = source.get("secretName") or source["name"]
    bodies = {manifest.name: manifest.body for manifest in pod.release.of_kind(kind)}
    if name not in bodies:
        if source.get("optional"):
            return {}
        raise ChartproofError(
            f"{kind}/{name} is not in the release{did_you_mean(name, bodies)}; "
            "this engine has no other objects"
        )

    plain, encoded = ("stringData", "data") if kind == "Secret" else ("data", "binaryData")
    data = fields(bodies[name], encoded)
    try:
        decoded = {key: b64decode(text, validate=True) for key, text in data.items()}
    except (binascii.Error, TypeError) as error:
        raise ChartproofError(f"{kind}/{name}: {encoded} is not base64: {error}") from error
    return decoded | {key: str(text).encode() for key, text in fields(bodies[name], plain).items()}


def _entry(pod: Pod, kind: str, source: Mapping[str, Any], key: str) -> bytes | None:
    """Return one entry, or None if it is optional and missing."""
    entries = _entries(pod, kind, source)
    if key not in entries and not source.get("optional"):
        name = source.get("secretName") or source["name"]
        raise ChartproofError(f"{kind}/{name} has no key {key}{did_you_mean(key, entries)}")
    return entries.get(key)


def _readiness_url(body: Mapping[str, Any], pod: Pod) -> str:
    get = fields(body, "readinessProbe", "httpGet")
    if not get:
        return ""

    ports = {port.get("name"): port["containerPort"] for _, port in each(body, "ports")}
    port = ports.get(get["port"], get["port"])
    path = get.get("path", "/")
    host = f"[{pod.address}]" if pod.address.version == 6 else f"{pod.address}"
    return f"{get.get('scheme', 'http').lower()}://{host}:{port}{path}"
