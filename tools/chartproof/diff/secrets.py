"""Hides the secrets that `redaction` misses because their field's name doesn't reveal them.

This only changes a report's text and never a change's level, so hiding too much is harmless.
"""

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from chartproof.chart.config.cases import Mask
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.masks import masked_values
from chartproof.chart.rendering.release import Release
from chartproof.comparison import FieldChange
from chartproof.diff.change import Change
from chartproof.diff.redaction import HIDDEN, HIDDEN_CHANGED, hidden_change, is_secret_name
from chartproof.kubernetes.texts import text_at, texts
from chartproof.paths import FieldPath, leaves
from chartproof.secret_names import SECRET_NAME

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
_SECRET_KEY = re.compile(f"{SECRET_NAME}$", re.IGNORECASE)
_PLAIN_WORDS = re.compile(r"[a-z-]*")
"""A chart's own password, such as `postgres`, is often part of names and images too."""
_MIN_LENGTH_IN_TEXT = 6
"""A shorter secret would appear inside other text by chance."""


class Secrets(NamedTuple):
    """What to hide: `whole` as a field's value, and `in_text` in any text, longest first."""

    whole: set[str]
    in_text: list[str]


def collect_secrets(
    releases: Sequence[Release],
    masks: Sequence[Mask] = (),
    environments: Iterable[Mapping[str, Any]] = (),
) -> Secrets:
    """Collect what no report may show.

    These are the passwords in Secrets and after flags such as `--password`, whatever the `masks`
    hide, and the passwords in the values of `environments`, which an error can quote.
    """
    rendered = {secret for release in releases for secret in _secrets_in(release)}

    manifests = (manifest for release in releases for manifest in release.manifests)
    masked = (value for manifest in manifests for value in masked_values(manifest, masks))
    passwords = (password for values in environments for password in _passwords_in(values))
    declared = {str(value).strip() for value in (*masked, *passwords) if value}

    unusual = {secret for secret in rendered if not _PLAIN_WORDS.fullmatch(secret)}
    files = {text for release in releases for text in _files_in_secrets(release)}
    whole = (rendered | declared | files) - {"", "true", "false", "True"}
    return Secrets(whole, _longest_first(unusual | declared))


def added_strings(old: Mapping[str, Any], new: Mapping[str, Any]) -> Secrets:
    """Collect the strings that an edit adds to values, as they are and as an error may quote them.

    If the chart refuses the edit, no render shows which of these strings were meant for a Secret.
    """
    added = {value for _, value in leaves(new) if isinstance(value, str)}
    added -= {value for _, value in leaves(old) if isinstance(value, str)}
    escaped = {json.dumps(text, ensure_ascii=False)[1:-1] for text in added}
    return Secrets(set(), _longest_first(added | escaped))


def _longest_first(secrets: set[str]) -> list[str]:
    long_enough = (secret for secret in secrets if len(secret) >= _MIN_LENGTH_IN_TEXT)
    return sorted(long_enough, key=lambda secret: (-len(secret), secret))


def without_secrets(change: Change, secrets: Secrets) -> Change:
    """Hide the known `secrets` in a change, and whatever looks like one in its fields."""
    return replace(
        change,
        message=without_known(change.message, secrets),
        notes=tuple(without_known(note, secrets) for note in change.notes),
        fields=tuple(_hide_field(field, secrets) for field in change.fields),
    )


def _secrets_in(release: Release) -> Iterator[str]:
    for manifest, path in texts(release):
        if is_secret_name(_label(manifest, path)):
            yield text_at(manifest, path).strip()


def _files_in_secrets(release: Release) -> Iterator[str]:
    """Yield the texts of several lines that Secrets hold, whatever their keys are called."""
    for manifest, path in texts(release):
        if manifest.kind == "Secret" and "\n" in (text := text_at(manifest, path).strip()):
            yield text


def _passwords_in(values: Mapping[str, Any]) -> Iterator[Any]:
    for path, value in leaves(values):
        key = str(path[-1]) if path else ""
        # By convention, `existingSecret` and `secretKeys` only say where a password is.
        is_reference = any(str(step).startswith(("existing", "secretKeys")) for step in path)
        if _SECRET_KEY.search(key) and not is_reference:
            yield value


def _label(manifest: Manifest, path: FieldPath) -> str:
    """Return the key of a Secret's entry, the flag before an argument, or ""."""
    last = path[-1]
    if manifest.kind == "Secret":
        return str(last)
    if not isinstance(last, int) or last == 0:
        return ""
    previous = text_at(manifest, (*path[:-1], last - 1))
    return previous if previous.startswith("-") and "=" not in previous else ""


def _hide_field(field: FieldChange, secrets: Secrets) -> FieldChange:
    is_secret = any(map(_has_loose_name, field.path))
    old, new = (_hide(side, secrets, is_secret) for side in (field.old, field.new))
    return hidden_change(field.path, old, new)


def _has_loose_name(name: object) -> bool:
    """Return whether a name may mean a secret, and `redaction` hasn't dealt with it."""
    return isinstance(name, str) and bool(_SECRET_KEY.search(name)) and not is_secret_name(name)


def _hide(body: Any, secrets: Secrets, is_secret: bool) -> Any:
    if isinstance(body, Mapping):
        # In {name: ..., value: ...}, as in `env`, the name says whether the value is secret.
        names = {"value": body.get("name")}
        return {
            key: _hide(value, secrets, is_secret or _has_loose_name(names.get(key, key)))
            for key, value in body.items()
        }
    if isinstance(body, list):
        return [_hide(item, secrets, is_secret) for item in body]

    if isinstance(body, int | float) and str(body) in secrets.whole:
        return HIDDEN
    if not isinstance(body, str) or body in ("", HIDDEN, HIDDEN_CHANGED):
        return body
    if is_secret or body.strip() in secrets.whole:
        return HIDDEN
    return _INLINE.sub(rf"\g<label>{HIDDEN}", without_known(body, secrets))


def without_known(text: str, secrets: Secrets) -> str:
    """Hide the known `secrets` inside a text, even if a template has indented their lines."""
    for secret in secrets.in_text:
        text = text.replace(secret, HIDDEN)
        if "\n" in secret.strip() and secret.split()[0] in text:
            text = re.sub(r"\s+".join(map(re.escape, secret.split())), HIDDEN, text)
    return text
