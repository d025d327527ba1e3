"""Keeps Secret data and passwords out of the reports of `diff` and of the snapshot tests.

A value is hidden for its name, for its place in a Secret, or because it is known from elsewhere.
This only changes a report's text and never a result, so hiding too much is harmless.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import filterfalse
from typing import Any, NamedTuple

from chartproof.chart.config.cases import Case, Mask
from chartproof.chart.rendering.masks import masked_values
from chartproof.chart.rendering.release import Release
from chartproof.comparison import FieldChange
from chartproof.errors import InputError
from chartproof.kubernetes.exposed_secrets import find_secrets
from chartproof.kubernetes.texts import text_at, texts
from chartproof.paths import FieldPath, Item, dig, leaves
from chartproof.secret_names import CREDENTIAL_NAME, SECRET_NAME

HIDDEN, HIDDEN_CHANGED = "(hidden)", "(hidden, changed)"
_CREDENTIAL_KEY = re.compile(rf"(?:{CREDENTIAL_NAME}|secret[_-]?key)$", re.IGNORECASE)
_SECRET_KEY = re.compile(f"{SECRET_NAME}$", re.IGNORECASE)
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
_INLINE = re.compile(
    rf"""
    (?P<label>
        # JSON, a query, a connection string
        (?<!checksum/){SECRET_NAME}["']?[ \t]{{0,9}}[:=][ \t]{{0,9}}
      | <[\w.-]{{0,40}}{SECRET_NAME}>                      # XML
      | --[\w-]{{0,40}}{SECRET_NAME}[ ](?!-)               # a flag and its argument
      | \b\w{{1,40}}:(?=[^\s@]{{1,200}}@tcp\()              # Go's address of MySQL
      | (?<!\S)(?:-u|--user)[ ][a-z][\w.@-]{{0,40}}:        # curl
      | \b(?:requirepass|masterauth)[ ]                     # Redis
      | \b(?-i:Bearer|Basic)[ ](?=\S{{8}})                  # an Authorization header
    )
    (?!\(hidden|true\b|false\b)
    (?:"[^"\n]+" | '[^'\n]+' | [^\s"',;&<{{\[|>][^\s"',;&<]*)
    """,
    re.IGNORECASE | re.VERBOSE,
)
_PLAIN_WORDS = re.compile(r"[a-z-]*")
"""A chart's own password, such as `postgres`, is often part of names and images too."""
_MIN_LENGTH_IN_TEXT = 6
"""A shorter secret would appear inside other text by chance."""


class Secrets(NamedTuple):
    """Known secrets: `whole` as a field's value, and `in_text` in any text, longest first."""

    whole: frozenset[str] = frozenset()
    in_text: Sequence[str] = ()

    @classmethod
    def of(cls, in_text: Iterable[str], whole: Iterable[str] = ()) -> Secrets:
        """Leave out the texts that would hide ordinary ones."""
        long_enough = (secret for secret in in_text if len(secret) >= _MIN_LENGTH_IN_TEXT)
        # Hiding the password `password` would erase the name that gives other passwords away.
        distinct = filterfalse(_SECRET_KEY.fullmatch, long_enough)
        longest_first = sorted(distinct, key=lambda secret: (-len(secret), secret))
        return cls(frozenset(whole) - {"", "true", "false", "True"}, longest_first)

    def hide(self, text: str) -> str:
        """Hide these secrets inside a text, even if a template has indented their lines."""
        for secret in self.in_text:
            text = text.replace(secret, HIDDEN)
            if "\n" in secret.strip() and secret.split()[0] in text:
                text = re.sub(r"\s+".join(map(re.escape, secret.split())), HIDDEN, text)
        return text


def collect_secrets(
    releases: Sequence[Release] = (),
    masks: Sequence[Mask] = (),
    environments: Iterable[Mapping[str, Any]] = (),
) -> Secrets:
    """Collect what no report may show, wherever it turns up.

    These are the passwords in Secrets and after flags such as `--password`, a Secret's texts of
    several lines, whatever the `masks` hide, and the passwords in the values of `environments`.
    """
    rendered, files = set(), set()
    for manifest, path in (place for release in releases for place in texts(release)):
        *parent, last = path
        is_secret, text = manifest.kind == "Secret", text_at(manifest, path).strip()
        before = dig(manifest.body, *parent, last - 1) if isinstance(last, int) and last else ""
        if is_secret_name(str(last)) if is_secret else is_secret_flag(before):
            rendered.add(text)
        elif is_secret and "\n" in text:
            files.add(text)

    manifests = (manifest for release in releases for manifest in release.manifests)
    masked = (value for manifest in manifests for value in masked_values(manifest, masks))
    passwords = (password for values in environments for password in _passwords_in(values))
    declared = {str(value).strip() for value in (*masked, *passwords) if value}

    unusual = {secret for secret in rendered if not _PLAIN_WORDS.fullmatch(secret)}
    return Secrets.of(unusual | declared, whole=rendered | declared | files)


def hide_passwords(error: str, case: Case | None) -> str:
    """Hide the passwords of an environment in the error that a chart raises for it."""
    with suppress(InputError):  # No chart has seen values that don't load.
        if case and case.is_environment:
            return collect_secrets(environments=[case.values]).hide(error)
    return error


def _passwords_in(values: Mapping[str, Any]) -> Iterator[Any]:
    for path, value in leaves(values):
        # By convention, `existingSecret` and `secretKeys` only say where a password is.
        is_reference = any(str(step).startswith(("existing", "secretKeys")) for step in path)
        if path and _SECRET_KEY.search(str(path[-1])) and not is_reference:
            yield value


def redacted(kind: str, change: FieldChange, secrets: Secrets) -> FieldChange:
    """Hide the secrets in a change to an object or to values, but show that they differ."""
    old, new = (hide(kind, change.path, side, secrets) for side in (change.old, change.new))
    if isinstance(old, str) and old == new:
        new = HIDDEN_CHANGED if new == HIDDEN else f"{new} {HIDDEN_CHANGED}"
    return FieldChange(change.path, old, new)


def hide(kind: str, path: FieldPath, body: Any, secrets: Secrets) -> Any:
    """Return the field at `path` of an object or of values, with its secrets hidden."""
    if isinstance(body, Mapping):
        # In {name: ..., value: ...}, as in `env`, the name says whether the value is secret.
        names = {"value": str(body.get("name") or "value")}
        return {
            key: hide(kind, (*path, names.get(key) or key), value, secrets)
            for key, value in body.items()
        }
    if isinstance(body, list):
        return [hide(kind, path, item, secrets) for item in body]
    if not isinstance(body, str | int | float):
        return body

    is_data = kind == "Secret" and path[:1] in (("data",), ("stringData",))
    if is_data or str(body).strip() in secrets.whole or _may_be_secret(_name(path), str(body)):
        return HIDDEN
    if not (isinstance(body, str) and body):
        return body

    # A name such as `passwords` covers all texts below it, except those that only name something.
    is_covered = any(_SECRET_KEY.search(it) and not is_secret_name(it) for it in map(str, path))
    if is_covered and path[-1] != "name" and "valueFrom" not in path:
        return HIDDEN
    return _INLINE.sub(rf"\g<label>{HIDDEN}", hide_credentials(path, secrets.hide(body)))


def hide_credentials(path: FieldPath, text: str) -> str:
    """Hide only the lines of a field's text that a name such as `password` gives away."""
    if _may_be_secret(_name(path), text):
        return HIDDEN

    text = _BELOW_ITS_NAME.sub(rf"\g<label> {HIDDEN}", text)
    names_by_line = dict(find_secrets("", text, _may_be_secret))
    if not names_by_line:
        return text

    lines = text.splitlines()
    if len(lines) == 1:
        return HIDDEN
    return "\n".join(
        f"{names_by_line[number]}: {HIDDEN}" if number in names_by_line else line
        for number, line in enumerate(lines)
    )


def is_secret_name(name: str) -> bool:
    """Return whether a key's name suggests a password, token or key."""
    return _CREDENTIAL_KEY.search(name) is not None


def is_secret_flag(word: object) -> bool:
    """Return whether a word is a flag such as `--password`, so that the next word is secret."""
    return isinstance(word, str) and word[:1] == "-" and "=" not in word and is_secret_name(word)


def _name(path: FieldPath) -> str:
    """Return the name that tells whether a field is secret: NAME for `env[NAME].value`."""
    if len(path) > 1 and isinstance(path[-2], Item) and path[-1] == "value":
        return path[-2]
    name = next((it for it in map(str, reversed(path)) if not it.isdecimal()), "")
    return "" if "checksum" in name else name  # such as checksum/secret


def _may_be_secret(name: str, value: str) -> bool:
    """Return whether a value may be a secret.

    Unlike in lint, an apparent placeholder counts too: a leak is worse than hiding too much.
    """
    if is_secret_name(name):
        return value.lower() not in ("", "true", "false")
    return "PRIVATE KEY-----" in value
