"""Hides the secrets that exceptions quote, before they reach a log or a dead letter.

Any publisher can influence the text, so each pattern must run in linear time. Once a pattern has
begun to match a value, it never backtracks.
"""

import re
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

MASK = "***"
MAX_LENGTH = 65_536
"""The most characters to keep of any text. Masking megabytes would take seconds."""
MAX_DEPTH = 30

_NAME = r"""(?:
    password | passwd | passphrase | pwd | secret | token | signature | credential
    | (?: api | access | account | private | secret | subscription ) [_-]? key
)"""
_QUOTED = r"""b? (?: " (?: [^"\\\n] | \\. )*+ "? | ' (?: [^'\\\n] | \\. )*+ '? )"""

SECRET_NAME = re.compile(rf"(?: {_NAME} | authorization | cookie ) \Z", re.IGNORECASE | re.VERBOSE)
AFTER_SCHEME = re.compile(r"(?<=://)(?:(?!://)\S)++")
HOST_AND_PORT = re.compile(r"""(?:\[[^\]]*+\]|[^:/@]*+):\d{1,5}[/?"',]""")
NAMED_SECRETS = [
    re.compile(pattern, re.IGNORECASE | re.VERBOSE)
    for pattern in (
        # ?api_key=k, password='p w' and Pwd={p;w};
        rf"""( {_NAME} = ) (?: {_QUOTED} | \{{ [^}}\n]*+ \}}? | [^\s&;"'=] [^\s&;"']*+ )""",
        # These names mean a secret only in a query.
        r"""( [?&] (?: key | sig | auth | code | pass | jwt ) = ) [^\s&"']++""",
        # A dict or JSON
        rf"""( (?: {_NAME} | authorization | cookie ) ["'] : [ ]? ) {_QUOTED}""",
        # SECRET_KEY = 'k', PASSWORD: p and a list of pairs
        rf"""( {_NAME} [ ] = [ ] ) {_QUOTED}""",
        r"""( (?-i: PASSWORD | SECRET | TOKEN | _KEY ) : [ ] ) [^\s"']++""",
        rf"""( \( b? ["'] (?: authorization | cookie | x-api-key ) ["'] , [ ]? ) {_QUOTED}""",
        # A subprocess's arguments, as a list or a string
        rf"""( -- {_NAME} (?: ["'] , )? [ ] ) (?: {_QUOTED} | [^\s"',\]]++ )""",
        # HTTP headers
        r"""( \b (?: authorization | x-api-key | x-auth-token | cookie ) : [ ]? ) [^\r\n"']++""",
        r"""( \b bearer [ ] ) [\w.~+/=-]{16,}+""",
    )
]
KEYWORD = re.compile("auth|bearer|code=|cookie|credential|jwt|key|pass|pwd|secret|sig|token")
"""Each match of NAMED_SECRETS contains one of these, which are much faster to search for."""
UNFINISHED_SECRET = re.compile(r"(://|bearer )(?:(?!://)\S)++\Z", re.IGNORECASE)
"""A login that is cut off before its @, or the start of a token, matches no other pattern."""


def mask_secrets(text: str, max_length: int = MAX_LENGTH) -> str:
    """Replace the logins in URLs, and the values of names such as `password` and `token`.

    `https://ann:pw@host/?api_key=k` becomes `https://ann:***@host/?api_key=***`.
    A text of more than `max_length` characters is cut first. It keeps its start and its last
    lines, where a tool's output has the reason, and says how long it was.
    """
    if len(text) > max_length:
        # Keep only whole lines of the end: a secret is recognized by what precedes it in its line.
        _, newline, last_lines = text[len(text) - max_length // 2 :].partition("\n")
        end = newline + last_lines
        start = UNFINISHED_SECRET.sub(r"\1", text[: max_length - len(end)])
        gap = f" ... ({len(text):,} characters)"
        return mask_secrets(start, max_length) + gap + mask_secrets(end, max_length)

    text = AFTER_SCHEME.sub(_mask_login, text)
    if KEYWORD.search(text.lower()):
        for pattern in NAMED_SECRETS:
            text = pattern.sub(rf"\1{MASK}", text)
    return text


def mask_nested(value: object, parents: tuple[int, ...] = ()) -> Any:
    """Return a copy of nested dicts and lists, with the secrets in every text masked.

    Any other object stays as it is, unless its `repr` has a secret.
    """
    if isinstance(value, str):
        return mask_secrets(value)
    if id(value) in parents or len(parents) > MAX_DEPTH:
        return "..."

    parents = (*parents, id(value))
    if isinstance(value, Mapping):
        return {
            mask_nested(name): MASK if _is_named_secret(name, each) else mask_nested(each, parents)
            for name, each in value.items()
        }
    if isinstance(value, list):
        return [mask_nested(each, parents) for each in value]

    with suppress(Exception):  # A `repr` can raise anything.
        shown = repr(value)
        if (masked := mask_secrets(shown)) != shown:
            return masked
    return value


def _is_named_secret(name: object, value: object) -> bool:
    return isinstance(value, str | bytes) and SECRET_NAME.search(str(name)) is not None


def _mask_login(match: re.Match[str]) -> str:
    """Mask up to the last @, since a password that wasn't escaped may contain anything."""
    url = match[0]
    login, _, address = url.rpartition("@")
    if not login or HOST_AND_PORT.match(url):
        return url

    user, colon, _password = login.partition(":")
    if colon and "/" not in user:
        return f"{user}:{MASK}@{address}"

    # A login without a password is often a token. Any other @ belongs to the path or the query.
    authority = re.split(r"[/?]", url, maxsplit=1)[0]
    if "@" not in authority:
        return url
    return MASK + url[authority.rindex("@") :]
