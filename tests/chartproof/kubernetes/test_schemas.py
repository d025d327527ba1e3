"""Validating objects against the Kubernetes schemas."""

import math
from importlib.machinery import ModuleSpec
from typing import Any

import pytest

from chartproof.errors import ChartproofError
from chartproof.kubernetes import schemas
from chartproof.kubernetes.schemas import Violation, schemas_for, versions

NEWEST = versions()[-1]


def faults_of_port(value: Any) -> list[Violation]:
    body = {"apiVersion": "v1", "kind": "Service", "spec": {"healthCheckNodePort": value}}
    return schemas_for(NEWEST).validate("v1", "Service", body)


@pytest.mark.parametrize("value", [math.nan, math.inf, 1.5, True, "1", b"1", ("a", 1)])
def test_what_is_no_integer_is_none_however_near(value: Any) -> None:
    (violation,) = faults_of_port(value)
    assert violation.path == ("spec", "healthCheckNodePort")


@pytest.mark.parametrize("value", [80, 80.0, -0.0, 2**63, 2**200, 1e300])
def test_a_number_without_fraction_is_an_integer_of_any_size(value: Any) -> None:
    assert faults_of_port(value) == []


def test_a_pair_of_yaml_is_no_list() -> None:
    body = {"apiVersion": "v1", "kind": "Service", "spec": {"externalIPs": ("a", "b")}}
    (violation,) = schemas_for(NEWEST).validate("v1", "Service", body)
    assert violation.path == ("spec", "externalIPs")


def test_every_version_has_a_folder_of_its_own() -> None:
    folders = schemas._folders.__wrapped__()
    assert sorted(folders) == versions()
    assert len(set(folders.values())) == len(folders) > 1


@pytest.mark.parametrize("found", [None, ModuleSpec("kubernetes_validate", None)])
def test_schemas_that_are_not_installed_are_asked_for(
    monkeypatch: pytest.MonkeyPatch, found: ModuleSpec | None
) -> None:
    monkeypatch.setattr(schemas, "find_spec", lambda _: found)
    with pytest.raises(ChartproofError, match="kubernetes-validate is not installed"):
        schemas._folders.__wrapped__()


def test_a_key_of_digits_is_not_mistaken_for_an_index() -> None:
    (violation,) = schemas_for(NEWEST).validate("v1", "ConfigMap", {"data": {"8080": 1}})
    assert violation.path == ("data", "8080")
