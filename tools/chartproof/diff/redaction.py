"""Keeps Secret data and passwords out of reports."""

import re
from collections.abc import Mapping
from typing import Any

from chartproof.comparison import FieldChange
from chartproof.kubernetes.exposed_secrets import find_secrets
from chartproof.paths import FieldPath, Item
from chartproof.secret_names import CREDENTIAL_NAME, SECRET_NAME

HIDDEN, HIDDEN_CHANGED = "(hidden)", "(hidden, changed)"
_SECRET_DATA_FIELDS = ("data", "stringData")
_SECRET_KEY = re.compile(rf"(?:{CREDENTIAL_NAME}|secret[_-]?key)$", re.IGNORECASE)
_BELOW_ITS_NAME = re.compile(
    rf"""
    ^(?=[ -]*name:|.*:[ ]+[|>])  # Most lines fail this fast check.
    (?P<label>
        (?:[ -]*name:.*{SECRET_NAME}["']?\n)(?P<indent>[ ]*)value:  # an item of `env`
      | (?P<outer>[ ]*)(?P<dash>-[ ])?["']?[\w.-]*{SECRET_NAME}["']?:(?=[ ]+[|>])  # a text block
    )
    .*(?:\n+(?(outer)(?P=outer)(?(dash)[ ][ ])|(?P=indent))[ ].*)*  # and its more indented lines
    """,
    re.IGNORECASE | re.MULTILINE | re.VERBOSE,
)
"""Matches a secret in a text of YAML whose own line doesn't name it."""


def redacted(kind: str, change: FieldChange) -> FieldChange:
    """Hide the secrets in a change to an object or to values, but show that they differ."""
    path = change.path
    if kind == "Secret" and path[:1] and path[0] in _SECRET_DATA_FIELDS:
        old, new = (_hide_all_strings(side) for side in (change.old, change.new))
    else:
        old, new = (_hide_secrets(side, _describing_key(path)) for side in (change.old, change.new))
    return hidden_change(path, old, new)


def hidden_change(path: FieldPath, old: Any, new: Any) -> FieldChange:
    """Create a change from redacted values. If they now look equal, mark the new one as changed."""
    if isinstance(old, str) and old == new:
        new = HIDDEN_CHANGED if new == HIDDEN else f"{new} {HIDDEN_CHANGED}"
    return FieldChange(path, old, new)


def is_secret_name(name: str) -> bool:
    """Return whether a key's name suggests a password, token or key."""
    return _SECRET_KEY.search(name) is not None


def _describing_key(path: FieldPath) -> str:
    """Return the name that tells whether a field is secret: NAME for `env[NAME].value`."""
    name = str(path[-1]) if path else ""
    if "checksum" in name:  # such as checksum/secret
        return ""
    if name == "value" and len(path) > 1 and isinstance(path[-2], Item):
        return path[-2]
    return name


def _hide_all_strings(body: Any) -> Any:
    if isinstance(body, Mapping):
        return {key: _hide_all_strings(value) for key, value in body.items()}
    return HIDDEN if isinstance(body, str) else body


def _hide_secrets(body: Any, key: str) -> Any:
    if isinstance(body, Mapping):
        name = body.get("name")
        return {
            child_key: _hide_secrets(
                value, str(name) if child_key == "value" and name else str(child_key)
            )
            for child_key, value in body.items()
        }
    if isinstance(body, list):
        return [_hide_secrets(item, key) for item in body]
    if isinstance(body, str | int | float) and _may_be_secret(key, str(body)):
        return HIDDEN
    return _hide_secret_lines(body, key) if isinstance(body, str) else body


def _may_be_secret(name: str, value: str) -> bool:
    """Return whether a value may be a secret.

    Unlike in lint, an apparent placeholder counts too: a leak is worse than hiding too much.
    """
    if is_secret_name(name):
        return value.lower() not in ("", "true", "false")
    return "PRIVATE KEY-----" in value


def _hide_secret_lines(text: str, key: str) -> str:
    text = _BELOW_ITS_NAME.sub(rf"\g<label> {HIDDEN}", text)
    names_by_line = dict(find_secrets(key, text, _may_be_secret))
    if not names_by_line:
        return text
    lines = text.splitlines()
    if len(lines) == 1:
        return HIDDEN
    return "\n".join(
        f"{names_by_line[number]}: {HIDDEN}" if number in names_by_line else line
        for number, line in enumerate(lines)
    )
