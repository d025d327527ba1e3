"""What an unquoted YAML scalar means to Helm and Kubernetes.

The rules and their order are those of resolve.go in go.yaml.in/yaml/v2. Unlike in PyYAML, dates and
numbers in base 60 are text, and `y` and `n` are booleans.
"""

import re
from math import inf, isfinite, nan

Scalar = bool | int | float | str | None

_WORDS: dict[str, Scalar] = {
    **dict.fromkeys(("y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE"), True),
    **dict.fromkeys(("n", "N", "no", "No", "NO", "false", "False", "FALSE"), False),
    **dict.fromkeys(("on", "On", "ON"), True),
    **dict.fromkeys(("off", "Off", "OFF"), False),
    **dict.fromkeys(("", "~", "null", "Null", "NULL"), None),
    **dict.fromkeys((".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF"), inf),
    **dict.fromkeys(("-.inf", "-.Inf", "-.INF"), -inf),
    **dict.fromkeys((".nan", ".NaN", ".NAN"), nan),
}
_INTEGERS = {
    re.compile(r"([-+]?)0[xX]([0-9a-fA-F]+)"): 16,
    re.compile(r"([-+]?)0[oO]?([0-7]+)"): 8,
    re.compile(r"([-+]?)0[bB]([01]+)"): 2,
    re.compile(r"0b([-+])([01]+)"): 2,
    re.compile(r"([-+]?)(0|[1-9][0-9]{0,19})"): 10,
}
"""The base of each form of integer. The groups are the sign and the digits."""
_FLOAT = re.compile(r"[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?")
_SEPARATOR_OF_DIGITS = re.compile(r"(?<=[0-9])_(?=[0-9])")


def read_plain(text: str) -> Scalar:
    """Return the value of an unquoted scalar."""
    if text in _WORDS:
        return _WORDS[text]

    if text[0] == ".":
        number = _read_float(_SEPARATOR_OF_DIGITS.sub("", text))
    elif text[0] in "+-0123456789":
        digits = text.replace("_", "")
        integer = _read_integer(digits)
        number = _read_float(digits) if integer is None else integer
    else:
        return text
    return text if number is None else number


def _read_integer(text: str) -> int | None:
    """Return an integer that fits into 64 bits, or None."""
    for pattern, base in _INTEGERS.items():
        if match := pattern.fullmatch(text):
            sign, digits = match.groups()
            number = int(sign + digits, base)
            end = 2**63 if sign else 2**64
            return number if -(2**63) <= number < end else None
    return None


def _read_float(text: str) -> float | None:
    """Return a float, or None. The hash 463e788500 is too large for one."""
    return float(text) if _FLOAT.fullmatch(text) and isfinite(float(text)) else None
