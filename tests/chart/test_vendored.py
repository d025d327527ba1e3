"""The chart's copy of `workers` matches apps/."""

from __future__ import annotations

import re

from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from scripts import vendor

STALE = "chart/charts/runtime/installer is stale: run `make vendor`"


def test_archive_has_the_files_of_apps() -> None:
    archived, sources = vendor.archived_files(), vendor.source_files()
    different = [name for name in archived | sources if archived.get(name) != sources.get(name)]
    assert not different, STALE


def test_pins_satisfy_the_dependencies_of_apps() -> None:
    assert vendor.PINS.read_text().startswith(vendor.pins_header()), STALE
    versions = vendor.pinned_versions()
    for requirement in map(Requirement, vendor.dependencies()):
        assert versions[canonicalize_name(requirement.name)] in requirement.specifier


def test_pins_have_hashes_and_no_addresses() -> None:
    _, *lines = vendor.PINS.read_text().replace("\\\n", "").splitlines()
    assert len(lines) == len(vendor.pinned_versions())
    for line in lines:
        assert re.fullmatch(r"[\w-]+==[\w.]+( +--hash=sha256:[0-9a-f]{64})+", line)


def test_archive_does_not_depend_on_the_order_of_files() -> None:
    assert vendor.pack({"a": b"1", "b": b"2"}) == vendor.pack({"b": b"2", "a": b"1"})
