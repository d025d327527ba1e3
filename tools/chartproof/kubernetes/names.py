"""Length and character limits for names, labels and keys.

Sources: "Object Names and IDs" and "Labels and Selectors" of the Kubernetes documentation, and
apimachinery's pkg/util/validation.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from chartproof.chart.manifest import Manifest
from chartproof.kubernetes.pods import Pod
from chartproof.paths import FieldPath, each, fields

Fault = tuple[FieldPath, str]
"""The path of an invalid name, and the problem."""

_WORD = r"[a-z0-9](?:[-a-z0-9]*[a-z0-9])?"


@dataclass(frozen=True)
class _Form:
    """A name format and its description."""

    pattern: re.Pattern[str]
    longest: int
    description: str

    def fault(self, what: str, name: str) -> str | None:
        """Say what is wrong with a name, or None."""
        if len(name) > self.longest:
            return f"{what} {name!r} has {len(name)} characters, {self.longest} are allowed"
        if not self.pattern.fullmatch(name):
            return f"{what} {name!r} must consist of {self.description}"
        return None


def _label(longest: int = 63) -> _Form:
    description = "lower case letters, digits and '-', with a letter or digit at both ends"
    return _Form(re.compile(_WORD), longest, description)


def _subdomain(longest: int = 253) -> _Form:
    description = "lower case letters, digits, '-' and '.', with a letter or digit at both ends"
    return _Form(re.compile(rf"{_WORD}(?:\.{_WORD})*"), longest, description)


_SERVICE = _Form(
    re.compile(r"[a-z](?:[-a-z0-9]*[a-z0-9])?"),
    63,
    "lower case letters, digits and '-', with a letter first and no '-' last",
)
_WORDS = "letters, digits, '-', '_' and '.', with a letter or digit at both ends"
_LABEL_NAME = _Form(re.compile(r"[A-Za-z0-9](?:[-.\w]*[A-Za-z0-9])?", re.ASCII), 63, _WORDS)
_LABEL_VALUE = _Form(re.compile(rf"(?:{_LABEL_NAME.pattern.pattern})?", re.ASCII), 63, _WORDS)
_DATA_KEY = _Form(
    re.compile(r"(?!\.\.|\.$)[-.\w]+", re.ASCII),
    253,
    "letters, digits, '-', '_' and '.'",
)
_PORT_NAME = _label(15)

# StatefulSets append a hash to their name for a label, and CronJobs append a timestamp.
_OF_KIND = {
    "Service": _SERVICE,
    "Namespace": _label(),
    "StatefulSet": _subdomain(52),
    "CronJob": _subdomain(52),
    "Job": _subdomain(63),
}
_FREE = {"Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding"}


def faults(manifest: Manifest) -> Iterator[Fault]:
    """Yield an object's invalid names, labels and keys."""
    if manifest.name and manifest.kind not in _FREE:
        form = _OF_KIND.get(manifest.kind, _subdomain())
        yield from _fault_at(("metadata", "name"), form.fault("the name", manifest.name))
    yield from _of_metadata(manifest, ("metadata",))
    if manifest.kind in ("ConfigMap", "Secret"):
        for field in ("data", "stringData", "binaryData"):
            for key in fields(manifest.body, field):
                yield from _fault_at((field, key), _DATA_KEY.fault("the key", str(key)))


def faults_of_pod(pod: Pod) -> Iterator[Fault]:
    """Yield a pod's invalid labels and container, port and volume names."""
    if pod.path:
        yield from _of_metadata(pod.owner, (*pod.path, "metadata"))
    for path, container in pod.containers():
        yield from _named(path, container, "the container", _label())
        for at, port in each(pod.owner.body, *path, "ports"):
            if port.get("name") not in (None, ""):  # a port needs no name
                yield from _named(at, port, "the port", _PORT_NAME)
    for key in fields(pod.owner.body, *pod.spec, "nodeSelector"):
        yield from _of_key((*pod.spec, "nodeSelector", key), str(key))
    for at, volume in each(pod.owner.body, *pod.spec, "volumes"):
        yield from _named(at, volume, "the volume", _label())


def _of_metadata(manifest: Manifest, path: FieldPath) -> Iterator[Fault]:
    for field in ("labels", "annotations"):
        for key, value in fields(manifest.body, *path, field).items():
            at = (*path, field, key)
            # The API server lowercases annotation keys before validating them.
            text = str(key).lower() if field == "annotations" else str(key)
            yield from _of_key(at, text)
            if field == "labels" and isinstance(value, str):
                yield from _fault_at(at, _LABEL_VALUE.fault("the label", value))


def _of_key(path: FieldPath, key: str) -> Iterator[Fault]:
    prefix, _, name = key.rpartition("/")
    yield from _fault_at(path, _LABEL_NAME.fault("the key", name))
    if prefix:
        yield from _fault_at(path, _subdomain().fault("the prefix", prefix))


def _named(path: FieldPath, item: dict[str, Any], what: str, form: _Form) -> Iterator[Fault]:
    if "name" in item:
        yield from _fault_at((*path, "name"), form.fault(what, str(item["name"])))


def _fault_at(path: FieldPath, fault: str | None) -> Iterator[Fault]:
    if fault:
        yield path, fault
