"""Hides the secrets that `redaction` misses because their field's name doesn't reveal them.

This only changes a report's text and never a change's level, so hiding too much is harmless.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release
from chartproof.comparison import FieldChange
from chartproof.diff.change import Change
from chartproof.diff.redaction import HIDDEN, HIDDEN_CHANGED, hidden_change, is_secret_name
from chartproof.errors import SECRET_NAME
from chartproof.kubernetes.texts import text_at, texts
from chartproof.paths import FieldPath

_INLINE = re.compile(
    rf"""
    (?P<label>
        # JSON, a query, a connection string
        (?<!checksum/){SECRET_NAME}["']?[ \t]{{0,9}}[:=][ \t]{{0,9}}
      | <[\w.-]{{0,40}}{SECRET_NAME}>                      # XML
      | --[\w-]{{0,40}}{SECRET_NAME}[ ](?!-)               # a flag and its argument
      | \b(?:requirepass|masterauth)[ ]                     # Redis
      | \b(?-i:Bearer|Basic)[ ](?=\S{{8}})                  # an Authorization header
    )
    (?!\(hidden|true\b|false\b)
    (?:"[^"\n]+" | '[^'\n]+' | [^\s"',;&<{{\[|>][^\s"',;&<]*)
    """,
    re.IGNORECASE | re.VERBOSE,
)
_LOOSE_NAME = re.compile(
    r"(?:passwords|tokens|erlang[_-]?cookie|encryption[_-]?key|(?:^|[_-])(?:pass|pwd))$",
    re.IGNORECASE,
)
"""Names that may mean a secret: enough to hide the value, but not to rate its change as major."""
_TOO_COMMON_TO_HIDE = re.compile(r"[a-z-]*|.{0,5}")
"""Secrets that aren't hidden inside other text: plain words, and very short ones.

A password such as `postgres` is also part of names and images, which must stay readable.
"""


def collect_secrets(releases: Iterable[Release]) -> list[str]:
    """Return the passwords in Secrets and after flags such as `--password`, longest first."""
    found = {secret for release in releases for secret in _secrets_in(release)}
    return sorted(found - {"", "true", "false"}, key=lambda secret: (-len(secret), secret))


def without_secrets(change: Change, secrets: list[str]) -> Change:
    """Hide the known `secrets` in a change, and whatever looks like one in its fields."""
    return replace(
        change,
        message=_without_known(change.message, secrets),
        notes=tuple(_without_known(note, secrets) for note in change.notes),
        fields=tuple(_hide_field(field, secrets) for field in change.fields),
    )


def _secrets_in(release: Release) -> Iterator[str]:
    for manifest, path in texts(release):
        if is_secret_name(_label(manifest, path)):
            yield text_at(manifest, path).strip()


def _label(manifest: Manifest, path: FieldPath) -> str:
    """Return the key of a Secret's entry, the flag before an argument, or ""."""
    last = path[-1]
    if manifest.kind == "Secret":
        return str(last)
    if not isinstance(last, int) or last == 0:
        return ""
    previous = text_at(manifest, (*path[:-1], last - 1))
    return previous if previous.startswith("-") and "=" not in previous else ""


def _hide_field(field: FieldChange, secrets: list[str]) -> FieldChange:
    is_secret = any(map(_has_loose_name, field.path))
    old, new = (_hide(side, secrets, is_secret) for side in (field.old, field.new))
    return hidden_change(field.path, old, new)


def _has_loose_name(name: object) -> bool:
    return isinstance(name, str) and _LOOSE_NAME.search(name) is not None


def _hide(body: Any, secrets: list[str], is_secret: bool) -> Any:
    if isinstance(body, Mapping):
        # In {name: ..., value: ...}, as in `env`, the name says whether the value is secret.
        names = {"value": body.get("name")}
        return {
            key: _hide(value, secrets, is_secret or _has_loose_name(names.get(key, key)))
            for key, value in body.items()
        }
    if isinstance(body, list):
        return [_hide(item, secrets, is_secret) for item in body]

    if not isinstance(body, str) or body in ("", HIDDEN, HIDDEN_CHANGED):
        return body
    if is_secret or body.strip() in secrets:
        return HIDDEN
    return _INLINE.sub(rf"\g<label>{HIDDEN}", _without_known(body, secrets))


def _without_known(text: str, secrets: list[str]) -> str:
    for secret in secrets:
        if not _TOO_COMMON_TO_HIDE.fullmatch(secret):
            text = text.replace(secret, HIDDEN)
    return text
