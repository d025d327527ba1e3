"""A Secret's `data` is base64-encoded exactly once, and its `stringData` not at all.

Kubernetes rejects `data` that isn't base64. Use `b64enc`, or put plain text in `stringData`.

Double-encoded `data` and encoded `stringData` are accepted, but the program gets base64 instead of
its password. That may be intended, so the rule only warns, when what the program gets decodes to
eight or more printable characters. It skips cryptographic keys, which are often base64.
"""

import base64
from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.lint.findings import Finding, Severity
from chartproof.paths import fields

SEVERITIES = (Severity.ERROR, Severity.WARNING)

_MIN_PLAIN_LENGTH = 8


def check(release: Release) -> Iterator[Finding]:
    """Find data that does not decode, and data that decodes twice."""
    for secret in release.of_kind("Secret"):
        for key, value in fields(secret.body, "data").items():
            if value is None:
                continue
            decoded = _decode(value)
            if decoded is None:
                yield Finding.at(
                    secret, ("data", key), "the value is not valid base64: use b64enc or stringData"
                )
            elif _is_still_encoded(key, decoded):
                yield Finding.at(
                    secret,
                    ("data", key),
                    "the value is base64-encoded twice, but Kubernetes decodes it only once",
                    severity=Severity.WARNING,
                )

        for key, value in fields(secret.body, "stringData").items():
            if _is_still_encoded(key, value):
                yield Finding.at(
                    secret,
                    ("stringData", key),
                    "the value is base64-encoded, but Kubernetes doesn't decode stringData:"
                    " remove b64enc, or use data",
                    severity=Severity.WARNING,
                )


def _is_still_encoded(key: object, value: object) -> bool:
    return _is_plain_text(_decode(value)) and "key" not in str(key).lower()


def _decode(value: object) -> str | None:
    """Decode base64 as Kubernetes does, or return None. Each byte becomes one character."""
    if not isinstance(value, str):
        return None
    try:
        raw = base64.b64decode(value.replace("\n", "").replace("\r", ""), validate=True)
    except ValueError:
        return None
    return raw.decode("latin-1")


def _is_plain_text(text: str | None) -> bool:
    text = text or ""
    return len(text) >= _MIN_PLAIN_LENGTH and text.isascii() and text.isprintable()
