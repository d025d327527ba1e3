"""Validating objects against the Kubernetes schemas."""

import math
from importlib.machinery import ModuleSpec
from typing import Any

import pytest

from chartproof.errors import ChartproofError
from chartproof.kubernetes import schemas
from chartproof.kubernetes.schemas import Violation, schemas_for, versions

NEWEST = versions()[-1]


def validate_port(value: Any) -> list[Violation]:
    body = {"apiVersion": "v1", "kind": "Service", "spec": {"healthCheckNodePort": value}}
    return schemas_for(NEWEST).validate("v1", "Service", body)


@pytest.mark.parametrize("value", [math.nan, math.inf, 1.5, True, "1", b"1", ("a", 1)])
def test_non_integer_in_integer_field_is_a_violation(value: Any) -> None:
    (violation,) = validate_port(value)
    assert violation.path == ("spec", "healthCheckNodePort")


@pytest.mark.parametrize("value", [80, 80.0, -0.0, 2**63, 2**200, 1e300])
def test_whole_number_of_any_size_is_an_integer(value: Any) -> None:
    assert validate_port(value) == []


def test_yaml_pair_in_list_field_is_a_violation() -> None:
    body = {"apiVersion": "v1", "kind": "Service", "spec": {"externalIPs": ("a", "b")}}
    (violation,) = schemas_for(NEWEST).validate("v1", "Service", body)
    assert violation.path == ("spec", "externalIPs")


@pytest.mark.parametrize("found", [None, ModuleSpec("kubernetes_validate", None)])
def test_missing_schema_package_is_an_error(
    monkeypatch: pytest.MonkeyPatch, found: ModuleSpec | None
) -> None:
    monkeypatch.setattr(schemas, "find_spec", lambda _: found)
    with pytest.raises(ChartproofError, match="kubernetes-validate is not installed"):
        schemas._folders.__wrapped__()


def test_numeric_key_stays_a_string_in_the_path() -> None:
    (violation,) = schemas_for(NEWEST).validate("v1", "ConfigMap", {"data": {"8080": 1}})
    assert violation.path == ("data", "8080")
