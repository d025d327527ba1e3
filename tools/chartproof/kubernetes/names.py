"""Length and character limits for names, labels and keys.

Sources: "Object Names and IDs" and "Labels and Selectors" of the Kubernetes documentation, and
apimachinery's pkg/util/validation.
"""

import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.paths import FieldPath, each, fields
lazy from chartproof.kubernetes.pods import Pod

InvalidName = tuple[FieldPath, str]
"""The path of an invalid name, and the problem."""

_WORD = r"[a-z0-9](?:[-a-z0-9]*[a-z0-9])?"
_FINAL_CHECKSUM = re.compile(r"-[0-9a-f]{8,}$")


@dataclass(frozen=True)
class _NameFormat:
    pattern: re.Pattern[str]
    max_length: int
    description: str

    def check(self, path: FieldPath, subject: str, name: str) -> Iterator[InvalidName]:
        """Yield the problem with a name, if it has one."""
        if len(name) > self.max_length:
            allowed = f"{self.max_length} are allowed"
            yield path, f"{subject} {name!r} has {len(name)} characters, {allowed}"
        elif not self.pattern.fullmatch(name):
            yield path, f"{subject} {name!r} must consist of {self.description}"


def _dns_label(max_length: int = 63) -> _NameFormat:
    description = "lower case letters, digits and '-', with a letter or digit at both ends"
    return _NameFormat(re.compile(_WORD), max_length, description)


def _dns_subdomain(max_length: int = 253) -> _NameFormat:
    description = "lower case letters, digits, '-' and '.', with a letter or digit at both ends"
    return _NameFormat(re.compile(rf"{_WORD}(?:\.{_WORD})*"), max_length, description)


_SERVICE = _NameFormat(
    re.compile(r"[a-z](?:[-a-z0-9]*[a-z0-9])?"),
    63,
    "lower case letters, digits and '-', with a letter first and no '-' last",
)
_LABEL_CHARACTERS = "letters, digits, '-', '_' and '.', with a letter or digit at both ends"
_LABEL_NAME = _NameFormat(
    re.compile(r"[A-Za-z0-9](?:[-.\w]*[A-Za-z0-9])?", re.ASCII), 63, _LABEL_CHARACTERS
)
_LABEL_VALUE = _NameFormat(
    re.compile(rf"(?:{_LABEL_NAME.pattern.pattern})?", re.ASCII), 63, _LABEL_CHARACTERS
)
_DATA_KEY = _NameFormat(
    re.compile(r"(?!\.\.|\.$)[-.\w]+", re.ASCII),
    253,
    "letters, digits, '-', '_' and '.'",
)
_PORT_NAME = _dns_label(15)
_PATH_SEGMENT = _NameFormat(re.compile(r"[^/%]+"), sys.maxsize, "any characters but '/' and '%'")

# A limit of 52 leaves room for the suffix that a controller adds to the name: a hash in a label of
# a StatefulSet's pods, or a timestamp in the name of a CronJob's Jobs.
_FORMAT_BY_KIND = {
    "Service": _SERVICE,
    "Namespace": _dns_label(),
    "StatefulSet": _dns_label(52),
    "CronJob": _dns_subdomain(52),
    "Job": _dns_subdomain(63),
    **dict.fromkeys(("Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding"), _PATH_SEGMENT),
}


def without_checksum(name: str) -> str:
    """Remove a final dash with 8 or more hex digits: `migrate-5f3a9c1e` becomes `migrate`.

    Charts add such a checksum to the name of an object that can't change in place, such as a Job.
    """
    return _FINAL_CHECKSUM.sub("", name)


def is_object_name(kind: str, name: str) -> bool:
    """Return whether Kubernetes accepts a name for an object of this kind."""
    return not any(_check_object_name(kind, name))


def is_label_value(value: Any) -> bool:
    """Return whether Kubernetes accepts a value for a label."""
    return isinstance(value, str) and not any(_LABEL_VALUE.check((), "the label", value))


def invalid_names(manifest: Manifest) -> Iterator[InvalidName]:
    """Yield an object's invalid names, labels and keys."""
    if manifest.name:
        yield from _check_object_name(manifest.kind, manifest.name)

    yield from _check_metadata(manifest, ("metadata",))

    if manifest.kind in ("ConfigMap", "Secret"):
        for field in ("data", "stringData", "binaryData"):
            for key in fields(manifest.body, field):
                yield from _DATA_KEY.check((field, key), "the key", str(key))


def invalid_pod_names(pod: Pod) -> Iterator[InvalidName]:
    """Yield a pod's invalid labels and container, port and volume names."""
    if pod.path:
        yield from _check_metadata(pod.owner, (*pod.path, "metadata"))

    for path, container in pod.containers():
        yield from _check_item_name(path, container, "the container", _dns_label())
        for at, port in each(pod.owner.body, *path, "ports"):
            if port.get("name") not in (None, ""):  # a port needs no name
                yield from _check_item_name(at, port, "the port", _PORT_NAME)

    for key in fields(pod.owner.body, *pod.spec, "nodeSelector"):
        yield from _check_key((*pod.spec, "nodeSelector", key), str(key))

    for at, volume in each(pod.owner.body, *pod.spec, "volumes"):
        yield from _check_item_name(at, volume, "the volume", _dns_label())


def _check_object_name(kind: str, name: str) -> Iterator[InvalidName]:
    name_format = _FORMAT_BY_KIND.get(kind, _dns_subdomain())
    return name_format.check(("metadata", "name"), "the name", name)


def _check_metadata(manifest: Manifest, path: FieldPath) -> Iterator[InvalidName]:
    for field in ("labels", "annotations"):
        for key, value in fields(manifest.body, *path, field).items():
            at = (*path, field, key)
            # The API server lowercases annotation keys before validating them.
            text = str(key).lower() if field == "annotations" else str(key)
            yield from _check_key(at, text)
            if field == "labels" and isinstance(value, str):
                yield from _LABEL_VALUE.check(at, "the label", value)


def _check_key(path: FieldPath, key: str) -> Iterator[InvalidName]:
    prefix, _, name = key.rpartition("/")
    yield from _LABEL_NAME.check(path, "the key", name)
    if prefix:
        yield from _dns_subdomain().check(path, "the prefix", prefix)


def _check_item_name(
    path: FieldPath, item: dict[str, Any], subject: str, name_format: _NameFormat
) -> Iterator[InvalidName]:
    if "name" in item:
        yield from name_format.check((*path, "name"), subject, str(item["name"]))
