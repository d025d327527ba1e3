"""Detecting plaintext secrets."""

import re
from collections.abc import Callable, Iterator

from chartproof.kubernetes.texts import without_blobs, without_comments
from chartproof.secret_names import CREDENTIAL_NAME

_CREDENTIAL = re.compile(f"{CREDENTIAL_NAME}$", re.IGNORECASE)
_SETTING = re.compile(
    r"""^\s*(?:export\s+|-{1,2})?["']?(?P<name>[\w.-]+)["']?\s*[:=]\s*"""
    r"""(?P<quote>["'])?(?P<value>[^\s"',;#]+(?:,[^\s"',;#]+)*)"""
)
_LOGIN = re.compile(r"(?<=[a-z0-9+])://[^\s/:@]*:(?P<password>[^\s/@]+)@")
_PLAIN_WORDS = re.compile(r"[a-z]{1,15}(?:[-_](?:[a-z]{1,15}|\d{1,2}))*")
_CODE_SUFFIXES = (".py", ".js", ".ts", ".rb", ".lua", ".groovy", ".php", ".pl", ".go")
_CODE_START = re.compile(r"\A#!.*\b(?:python|node|ruby|perl|lua)|^import [\w.]+$", re.MULTILINE)
_KEYWORD = re.compile(
    r"\*+|x+|\d{1,4}|true|false|yes|no|on|off|null|none|nil|env|file|plain|basic", re.IGNORECASE
)
_REFERENCE = re.compile(
    r"""
      [$%<{`@].* | ![a-z_]+ | __\w+__ | [|>][+-]?       # a substitution, or YAML's own syntax
    | .*[({].* | [A-Za-z_][\w.:]*\[.*                   # a call or a subscript: os.environ[
    | [A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+                     # the name of a variable
    | [A-Za-z_]+(?:(?:\.|::|->)[A-Za-z_]+)+(?:/\w+)?    # an attribute or a file: process.env.PW
    | (?:~|\.{1,2})?/.* | [a-z][a-z_-]*(?:/[a-z0-9_.-]+)+  # a path
    | [a-z][a-z+-]*:(?:/|[A-Za-z_-]+(?:[/:,#_]|$)).*    # a location in a store: vault:kv/db#key
    | [\w-]+(?:=[^,=]+)?(?:,[\w-]+=[^,=]+)+ | [\w-]+=/.*  # options: jwt,priv-key=/path
    """,
    re.VERBOSE,
)
"""Matches a value that refers to a secret, such as `$VAR` or a path, instead of being one."""


def _is_secret(name: str, value: str) -> bool:
    if not value or not _CREDENTIAL.search(name):
        return False

    repeats_name = value.lower() in (name.lower(), name.lower().rpartition(".")[2])
    return not (repeats_name or _KEYWORD.fullmatch(value) or _REFERENCE.fullmatch(value))


def is_credential(name: str, value: str) -> bool:
    """Return whether a value is almost certainly a secret.

    This is stricter than `_is_secret`. Real tokens are generated, so a "token" that consists of
    plain words is more likely an identifier or a mode.
    """
    is_identifier = name.lower().endswith("token") and _PLAIN_WORDS.fullmatch(value)
    return _is_secret(name, value) and not is_identifier


def is_source_code(key: str, text: str) -> bool:
    """Return whether a text is in a language whose unquoted words are variables."""
    return key.endswith(_CODE_SUFFIXES) or _CODE_START.search(text) is not None


def find_secrets(
    key: str, text: str, is_secret: Callable[[str, str], bool] = _is_secret, is_code: bool = False
) -> Iterator[tuple[int, str]]:
    """Yield the 0-based line and the name of each secret. A URL's password is named `URL`.

    A secret is a literal value whose name ends in password, secret, token or similar. The name is
    either `key` or a setting in the text. References (`$VAR`, `os.environ[...]`, paths) and
    booleans are ignored, unless `is_secret` decides otherwise. With `is_code`, unquoted values are
    ignored too, because they are variables or types.
    """
    if "\n" not in text.strip() and is_secret(key, text.strip()):
        yield 0, key
        return

    for number, line in enumerate(without_comments(text).splitlines()):
        setting = _SETTING.match(line)
        login = _LOGIN.search(without_blobs(line))
        if setting and is_code and not setting["quote"]:
            setting = None

        if setting and is_secret(setting["name"], setting["value"]):
            yield number, setting["name"]
        elif login and is_secret("url-password", login["password"]):
            yield number, "URL"
