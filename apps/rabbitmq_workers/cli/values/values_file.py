"""Writes a file of Helm values."""

from __future__ import annotations

import re
import sys
from typing import Any

Values = dict[str, Any]

AMBIGUOUS = re.compile(r"[yYnN]|[-+.0-9].*")
"""Helm reads `y`, `1e3` and `0o7` as booleans and numbers; PyYAML would leave them unquoted."""


def dump(values: Values) -> str:
    """Return YAML from which Helm reads the same strings, with readable blocks where it can."""
    import yaml  # Workers don't need it.

    class Dumper(yaml.SafeDumper):
        pass

    def represent(dumper: Dumper, text: str) -> yaml.ScalarNode:
        return dumper.represent_scalar("tag:yaml.org,2002:str", text, _style(text))

    Dumper.add_representer(str, represent)
    return yaml.dump(values, Dumper=Dumper, sort_keys=False, allow_unicode=True, width=sys.maxsize)


def _style(text: str) -> str | None:
    if not text.replace("\n", "").isprintable():
        return '"'  # Only this style has escapes. Others turn U+0085 and CRLF into line feeds.
    if "\n" in text:
        return "|"
    return '"' if AMBIGUOUS.fullmatch(text) else None
