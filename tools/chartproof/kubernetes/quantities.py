"""Kubernetes quantities, such as 10Gi or 500m (apimachinery pkg/api/resource)."""

import re
from decimal import Decimal
from typing import Any

_SUFFIXES = {
    **{letter + "i": Decimal(1024) ** power for power, letter in enumerate("KMGTPE", 1)},
    **{letter: Decimal(1000) ** power for power, letter in enumerate("kMGTPE", 1)},
    **{letter: Decimal(1000) ** -power for power, letter in enumerate("mun", 1)},
    "": Decimal(1),
}
_QUANTITY = re.compile(
    r"(?P<number>[+-]?(?:\d+(?:\.\d*)?|\.\d+))(?:[eE](?P<exponent>[+-]?\d{1,4})|(?P<suffix>[A-Za-z]*))",
    re.ASCII,
)


def quantity(text: Any) -> Decimal | None:
    """Parse a quantity from a string or number, or return None."""
    match = _QUANTITY.fullmatch(str(text).strip())
    if match is None:
        return None

    number = Decimal(match["number"])
    if match["exponent"]:
        return number.scaleb(int(match["exponent"]))
    factor = _SUFFIXES.get(match["suffix"])
    return None if factor is None else number * factor


def is_quantity(text: str) -> bool:
    """Return whether the API server accepts a quantity. A bare unit such as `Mi` counts as zero."""
    stripped = text.strip()
    return quantity(stripped) is not None or (bool(stripped) and stripped in _SUFFIXES)


def corrected_quantity(text: str) -> str | None:
    """Suggest a valid spelling, such as 128Mi for 128MiB, or return None."""
    match = re.fullmatch(r"([\d.]+) ?([KMGTPE])(I?)B?", text.strip().upper())
    if match is None:
        return None

    number, letter, binary = match.groups()
    if binary:
        return f"{number}{letter}i"
    return number + letter.replace("K", "k")
