"""Conversions for values that have another form here. A table's row names one as its `form`."""

from __future__ import annotations

import re
from typing import Any

Items = list[dict[str, Any]]

_UNITS = {"": 1} | {
    prefix + suffix: base**power
    for power, prefix in enumerate("KMGT", 1)
    for suffix, base in (("", 1000), ("I", 1024))
}


def same(value: Any) -> Any:
    """Keep a value as it is."""
    return value


def text(value: object) -> str:
    """Quote a scalar, such as a password of digits."""
    return str(value).lower() if isinstance(value, bool) else str(value)


def negated(value: bool) -> bool:
    """Turn a `disable` option into an `enable` option."""
    return not value


def words(value: str) -> list[str]:
    """Split at spaces and commas."""
    return value.replace(",", " ").split()


def hosts(rules: Items) -> list[str]:
    """Return the hostnames of Ingress rules."""
    return [rule.get("host") or rule["name"] for rule in rules]


def certificate(enabled: bool, host: str, secret: str | None) -> Items:
    """Return the `tls` of an Ingress. Bitnami names the Secret after the host by default."""
    return [{"hosts": [host], "secretName": secret or f"{host}-tls"}] if enabled else []


def ports(items: Items) -> Items:
    """Return the name of each port, and the number that the broker listens on."""
    found = []
    for item in items:
        target = item.get("containerPort", item.get("targetPort"))
        port = target if isinstance(target, int) else item["port"]
        found.append({"name": item["name"], "port": port})
    return found


def environment(variables: Items) -> dict[str, Any]:
    """Turn a container's `env` into a map."""
    return {
        variable["name"]: variable.get("valueFrom") or text(variable.get("value", ""))
        for variable in variables
    }


def without_selectors(constraints: Items) -> Items:
    """Remove selectors of the old pods, so that the chart fills in its own."""
    return [
        {key: constraint[key] for key in constraint if key != "labelSelector"}
        for constraint in constraints
    ]


def watermark(value: object) -> str:
    """Turn a fraction into a percentage, and a size such as 512MB into bytes."""
    amount = parse_size(value)
    if amount <= 1:
        return f"{amount:.0%}"
    return str(int(amount))


def parse_size(value: object) -> float:
    """Return the bytes in a Kubernetes or RabbitMQ size. Raises ValueError."""
    found = re.fullmatch(r"([\d.]+(?:E\+?\d\d?)?)([KMGT]I?|)B?", str(value).upper())
    if not found:
        raise ValueError("expected a size such as 2Gi")
    return float(found[1]) * int(_UNITS[found[2]])
