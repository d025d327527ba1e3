"""Parsing and correcting Kubernetes quantities."""

import pytest

from chartproof.kubernetes.quantities import corrected_quantity, quantity


@pytest.mark.parametrize(
    ("one", "other"),
    [("1Gi", "1024Mi"), ("1", 1), ("0.5", "500m"), ("1k", "1e3"), ("2E", "2e18"), ("5e-1", ".5")],
)
def test_equal_quantities_in_other_units_are_equal(one: object, other: object) -> None:
    assert quantity(one) == quantity(other) is not None


@pytest.mark.parametrize("text", ["", "Gi", "1GB", "1.2.3", None, "ten"])
def test_invalid_quantity_parses_as_none(text: object) -> None:
    assert quantity(text) is None


@pytest.mark.parametrize(("text", "hint"), [("1 gb", "1G"), ("2K", "2k"), ("lots", None)])
def test_misspelt_unit_is_corrected(text: str, hint: str | None) -> None:
    assert corrected_quantity(text) == hint
