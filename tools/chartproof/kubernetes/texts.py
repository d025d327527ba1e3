"""Strings that programs read: environment variables, arguments, scripts and configuration data."""

import base64
import re
from collections.abc import Iterator

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.pods import HANDLERS, Pod, pods
from chartproof.paths import FieldPath, dig, each, fields, list_at

_BLOB = re.compile(r"(?<!\S)\S{2000,}")
_HANDLER_COMMANDS = [(*handler, "exec", "command") for handler in HANDLERS]
_COMMANDS = [("command",), ("args",), *_HANDLER_COMMANDS]
_OPENS_BRANCH = re.compile(
    r"(?:^|;)[ \t]*then\b|^[ \t]*case\b.*\bin$|^[ \t]*(?:function )?[\w-]+ ?\(\) ?\{"
)
_CLOSES_BRANCH = re.compile(r"(?:^|;)[ \t]*(?:fi|esac)\b|^[ \t]*\}$|^[ \t]*elif\b")


def texts(release: Release) -> Iterator[tuple[Manifest, FieldPath]]:
    """Yield the location of every variable, argument, and ConfigMap or Secret entry.

    Also include KEDA trigger metadata and the hosts of ExternalName Services.
    """
    for pod in pods(release):
        for container, _ in pod.containers():
            yield from texts_of(pod, container)

    for manifest in release.of_kind("ConfigMap", "Secret"):
        for field in ("data", "stringData"):
            for key in fields(manifest.body, field):
                yield manifest, (field, key)

    for scaler in release.of_kind("ScaledObject", "ScaledJob"):
        for at, _ in each(scaler.body, "spec", "triggers"):
            for key in fields(scaler.body, *at, "metadata"):
                yield scaler, (*at, "metadata", key)

    for service in release.of_kind("Service"):
        yield service, ("spec", "externalName")


def texts_of(pod: Pod, container: FieldPath) -> Iterator[tuple[Manifest, FieldPath]]:
    """Yield the location of every variable, argument and command of a container."""
    body = pod.owner.body
    for at, _ in each(body, *container, "env"):
        yield pod.owner, (*at, "value")
    for command in _COMMANDS:
        for index in range(len(list_at(body, *container, *command))):
            yield pod.owner, (*container, *command, index)


def text_at(manifest: Manifest, path: FieldPath) -> str:
    """Return the string at `path`, decoding Secret data, or "" if it is missing or binary."""
    value = dig(manifest.body, *path)
    text = "" if value is None else str(value)
    if manifest.kind != "Secret" or path[0] != "data":
        return text

    try:
        return base64.b64decode(text, validate=True).decode()
    except ValueError:  # not base64, or not text
        return ""


def without_blobs(text: str) -> str:
    """Remove long blobs, which contain no names and are slow to search."""
    return _BLOB.sub(" ", text)


def name_of(manifest: Manifest, path: FieldPath) -> str:
    """Return the name of the variable at `path`, or else its key."""
    variable = dig(manifest.body, *path[:-1], "name") if path[-1] == "value" else None
    return str(variable or path[-1])


def without_comments(text: str) -> str:
    """Blank out the comment lines of a multiline string, preserving line numbers."""
    if "\n" not in text.strip():
        return text
    comments = ("#", "//", ";", "-- ")
    lines = text.splitlines()
    return "\n".join("" if line.lstrip().startswith(comments) else line for line in lines)


def is_conditional(script: str, *words: str) -> bool:
    """Return whether some line has all the words, and each such line is in a branch or function."""
    depths = [depth for line, depth in _nesting(script) if all(word in line for word in words)]
    return bool(depths) and all(depths)


def _nesting(script: str) -> Iterator[tuple[str, int]]:
    """Yield each line with the number of branches and functions around it."""
    depth = 0
    for line in without_comments(script).splitlines():
        yield line, depth
        code = line.rstrip()
        depth = max(depth + len(_OPENS_BRANCH.findall(code)) - len(_CLOSES_BRANCH.findall(code)), 0)
