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
    r"(?P<number>[+-]?\d*(?:\.\d*)?)(?:[eE](?P<exponent>[+-]?\d{1,4})|(?P<suffix>[A-Za-z]*))",
    re.ASCII,
)


def quantity(text: Any) -> Decimal | None:
    """Parse a quantity from a string or number, or return None if Kubernetes can't."""
    found = _QUANTITY.fullmatch(str(text).strip())
    if found is None or not found[0]:
        return None
    has_digits = found["number"].strip("+-.")
    number = Decimal(found["number"] if has_digits else 0)  # Kubernetes reads "Mi" as zero
    if found["exponent"]:
        return number.scaleb(int(found["exponent"]))
    factor = _SUFFIXES.get(found["suffix"])
    return None if factor is None else number * factor


def corrected_quantity(text: str) -> str | None:
    """Suggest a valid spelling, such as 128Mi for 128MiB, or return None."""
    found = re.fullmatch(r"([\d.]+) ?([KMGTPE])(I?)B?", text.strip().upper())
    if found is None:
        return None
    number, letter, binary = found.groups()
    if binary:
        return f"{number}{letter}i"
    return number + letter.replace("K", "k")
