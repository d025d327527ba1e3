"""Detecting plaintext secrets."""

import re
from collections.abc import Callable, Iterator

from chartproof.kubernetes.texts import without_comments, words_of

SECRET_NAME = re.compile(
    r"(?:password|passwd|passphrase|secret|token|(?:api|private|access)[_-]?key)$", re.IGNORECASE
)
_NO_SECRETS = ("cluster-token", "cluster_token")
"""etcd's cluster token is an identifier, not a credential."""
_SETTING = re.compile(
    r"""^\s*(?:export\s+|-{1,2})?["']?(?P<name>[\w.-]+)["']?\s*[:=]\s*"""
    r"""(?P<quote>["'])?(?P<value>[^\s"',;#]+)"""
)
_LOGIN = re.compile(r"(?<=[a-z0-9+])://[^\s/:@]*:(?P<password>[^\s/@]+)@")
_STAND_IN = re.compile(
    r"[$%<{/].*|\*+|x+|\d{1,4}|.*[({].*|true|false|yes|no|on|off|null|none|nil|env|file|plain|basic",
    re.IGNORECASE,
)


def _is_secret(name: str, value: str) -> bool:
    name = name.lower()
    is_name = value.lower() in (name, name.rpartition(".")[2]) or name.endswith(_NO_SECRETS)
    return bool(value and SECRET_NAME.search(name) and not (is_name or _STAND_IN.fullmatch(value)))


def exposed(
    key: str, text: str, is_secret: Callable[[str, str], bool] = _is_secret, is_code: bool = False
) -> Iterator[tuple[int, str]]:
    """Yield the 0-based line and the name of each secret. A URL's password is named `URL`.

    A secret is a literal value whose name ends in password, secret, token or similar. The name is
    either `key` or a setting in the text. Placeholders (`$VAR`, `%s`, `<given>`), paths and
    booleans are ignored, unless `is_secret` decides otherwise. In code, so are unquoted words: they
    are variables or types.
    """
    if "\n" not in text.strip() and is_secret(key, text.strip()):
        yield 0, key
        return
    for number, line in enumerate(without_comments(text).splitlines()):
        setting, login = _SETTING.match(line), _LOGIN.search(words_of(line))
        if setting and is_code and not setting["quote"]:
            setting = None
        if setting and is_secret(setting["name"], setting["value"]):
            yield number, setting["name"]
        elif login and is_secret("url-password", login["password"]):
            yield number, "URL"
