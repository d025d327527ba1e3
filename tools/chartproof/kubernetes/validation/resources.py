"""Checks of quantities, requests and limits."""

import math
from collections.abc import Iterator
from decimal import Decimal
from typing import Any

from chartproof.errors import nearest
from chartproof.kubernetes.quantities import corrected_quantity, is_quantity, quantity
from chartproof.kubernetes.schemas import Violation
from chartproof.kubernetes.validation.nodes import Checks, Node
from chartproof.paths import fields

_STANDARD = ("cpu", "memory", "ephemeral-storage")
_CPU_DIVISORS = ("1m", "1")
_SIZE_DIVISORS = ("1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei")


def _quantity_parses(node: Node) -> Iterator[Violation]:
    if isinstance(node.value, str) and not is_quantity(node.value):
        problem = f"is {node.value!r}; expected a quantity such as 500m, 2 or 128Mi"
        yield node.violation("", problem, corrected_quantity(node.value))


def _resources_are_known_and_not_negative(node: Node) -> Iterator[Violation]:
    if node.path[-2:] == ("spec", "resources") and node.has("requests.storage"):
        return  # Skip a volume claim. Before Kubernetes 1.29, it shares this type with containers.

    for section in ("requests", "limits"):
        for key, value in fields(node.value, section).items():
            name, path = str(key), (*node.path, section, key)
            if name not in _STANDARD and "/" not in name and not name.startswith("hugepages-"):
                expected = f"{', '.join(_STANDARD)}, or a name with a domain"
                problem = f"{name!r} is no resource of a container; expected {expected}"
                yield Violation(path, problem, nearest(name, _STANDARD))
            elif (quantity(value) or 0) < 0:
                yield Violation(path, f"{name} is {value}; expected at least 0")


def _requests_fit_limits(node: Node) -> Iterator[Violation]:
    limits = fields(node.value, "limits")
    for name, request in fields(node.value, "requests").items():
        path, limit = (*node.path, "requests", name), limits.get(name)
        requested, allowed = _thousandths(request), _thousandths(limit)

        if requested is None:
            continue
        if _is_exclusive(str(name)) and requested != allowed:
            yield Violation(path, f"the request for {name} is {request}; set an equal limit")
        elif name in limits and limit is None and requested > 0:
            problem = f"the request for {name} is {request}, but its limit of null counts as 0"
            yield Violation(path, f"{problem}. Remove the limit's key, or set a higher limit")
        elif allowed is not None and requested > allowed:
            problem = f"the request for {name} is {request}, above its limit of {limit}"
            yield Violation(path, problem)


def _is_exclusive(name: str) -> bool:
    """Return whether a resource can't be overcommitted, such as a GPU."""
    return name.startswith("hugepages-") or ("/" in name and "kubernetes.io/" not in name)


def _thousandths(value: Any) -> int | None:
    """Round a quantity up to thousandths, as the API server does before it validates."""
    parsed = quantity(value)
    return None if parsed is None else math.ceil(parsed * Decimal(1000))


def _divisor_is_a_unit(node: Node) -> Iterator[Violation]:
    units = _CPU_DIVISORS if str(node.get("resource")).endswith(".cpu") else _SIZE_DIVISORS
    divisor = quantity(node.get("divisor"))
    if divisor and divisor not in map(quantity, units):
        yield node.violation("divisor", f"is {node.get('divisor')}; expected {' or '.join(units)}")


def _storage_is_positive(node: Node) -> Iterator[Violation]:
    field = "resources.requests.storage"
    size = quantity(node.get(field))
    if node.get(field) is None:
        yield node.violation(field, "is missing, but is required")
    elif size is not None and size <= 0:
        yield node.violation(field, f"is {node.get(field)}; expected more than 0")


CHECKS: Checks = {
    "api.Quantity": [_quantity_parses],
    "core.ResourceRequirements": [_resources_are_known_and_not_negative, _requests_fit_limits],
    "core.ResourceFieldSelector": [_divisor_is_a_unit],
    "core.PersistentVolumeClaimSpec": [_storage_is_positive],
}
