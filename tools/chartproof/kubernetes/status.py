"""Reading the `Status` with which an API server refuses an object."""

import base64
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any

from chartproof.chart.rendering.release import Release
from chartproof.paths import FieldPath, dig, each, fields

_UNKNOWN_FIELD = re.compile(r'unknown field "([^"]+)"')
_MISTYPED_FIELD = re.compile(r"Go struct field \w*\.(\S+)")
_STEP = re.compile(r"\[([^\]]*)\]|([^.\[\]]+)")
_BEFORE_VALUE = re.compile(r"(Invalid|Unsupported|Duplicate) value: ")
_TOKEN = re.compile(r'"(?:[^"\\]|\\.)*"|[{\[(]|[}\])]|: ')
_SHORTEST_SECRET = 6
"""Masking shorter values would mangle ordinary words."""


def causes(status: Mapping[str, Any], body: Mapping[str, Any]) -> Iterator[tuple[FieldPath, str]]:
    """Yield the path in `body` and the text of each problem, without the offending value.

    The path is empty if the server names no field.
    """
    listed = [cause for _, cause in each(status, "details", "causes")]
    for cause in listed:
        field = str(cause.get("field") or "")
        text = _without_value(str(cause.get("message")))
        yield _parse_field(field, body), f"{field}: {text}" if field else text
    if listed:
        return

    # Decoding errors have no causes: their fields are only in the message.
    message = str(status.get("message"))
    unknown = _UNKNOWN_FIELD.findall(message)
    for field in unknown:
        yield _parse_field(field, body), f"unknown field {field}"
    if not unknown:
        mistyped = _MISTYPED_FIELD.search(message)
        path = _parse_field(mistyped[1], body) if mistyped else ()
        yield path, message


def without_secrets(text: str, release: Release) -> str:
    """Mask the values of the release's Secrets, which a webhook's message may repeat."""
    secrets = set()
    for secret in release.of_kind("Secret"):
        for value in map(str, fields(secret.body, "stringData").values()):
            secrets |= {value, base64.b64encode(value.encode(errors="replace")).decode()}
        for value in map(str, fields(secret.body, "data").values()):
            secrets.add(value)
            with suppress(ValueError):
                secrets.add(base64.b64decode(value).decode())

    for value in sorted(secrets, key=len, reverse=True):
        if len(value) >= _SHORTEST_SECRET:
            text = text.replace(value, "***")
    return text


def _without_value(message: str) -> str:
    """Cut the value from `Invalid value: VALUE: reason`. It can be a whole pod, with passwords."""
    start = _BEFORE_VALUE.match(message)
    if start is None:
        return message

    label = start[0].removesuffix(": ")
    depth = 0
    for token in _TOKEN.finditer(message, start.end()):
        if token[0] in ("{", "[", "("):
            depth += 1
        elif token[0] in ("}", "]", ")"):
            depth -= 1
        elif token[0] == ": " and depth == 0:
            return f"{label}: {message[token.end() :]}"

    # Without a reason after it, a word is the reason, and anything else is the value.
    rest = message[start.end() :]
    return message if re.match(r"[A-Za-z]+ ", rest) else label


def _parse_field(field: str, body: Mapping[str, Any]) -> FieldPath:
    """Convert a field such as `spec.ports[0].name`, as far as it exists in `body`."""
    path: FieldPath = ()
    for bracketed, plain in _STEP.findall(field):
        parent, name = dig(body, *path), bracketed or plain
        if isinstance(parent, list) and name.isdecimal() and int(name) < len(parent):
            path += (int(name),)
        elif name in fields(parent):
            path += (name,)
        else:
            break
    return path
