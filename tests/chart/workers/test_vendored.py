"""The chart's copy of `workers` matches apps/, and the pins match the declared dependencies."""

import re
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from devcluster import REPOSITORY
from scripts import vendor

STALE = "a generated file is stale: run `make vendor`"
WITH_HASHES = [file for file in vendor.pinned_requirements() if file not in vendor.WITHOUT_HASHES]
each_file = pytest.mark.parametrize("file", vendor.pinned_requirements(), ids=lambda it: it.name)


def test_archive_has_the_files_of_apps() -> None:
    archived, sources = vendor.archived_files(), vendor.source_files()
    different = [name for name in archived | sources if archived.get(name) != sources.get(name)]
    assert not different, STALE


def test_archived_code_is_as_it_is_written() -> None:
    for name, content in vendor.archived_files().items():
        if name.endswith(".py"):
            assert content == (vendor.APPS / name).read_bytes(), name


@each_file
def test_pins_satisfy_the_declared_dependencies(file: Path) -> None:
    requirements = vendor.pinned_requirements()[file]
    assert not vendor.is_stale(file, requirements), STALE
    versions = vendor.pinned_versions(file)
    for requirement in map(Requirement, requirements):
        assert versions[canonicalize_name(requirement.name)] in requirement.specifier


@pytest.mark.parametrize("file", vendor.WITHOUT_HASHES, ids=lambda it: it.name)
def test_constraints_have_only_names_versions_and_markers(file: Path) -> None:
    _, *lines = file.read_text().splitlines()
    assert lines
    for line in lines:
        assert re.fullmatch(r"[\w-]+==[\w.]+( ; [\w .'<>=!()]+)?", line)


@pytest.mark.parametrize("file", WITH_HASHES, ids=lambda it: it.name)
def test_pins_have_hashes_and_no_addresses(file: Path) -> None:
    _, *lines = file.read_text().replace("\\\n", "").splitlines()
    assert len(lines) == len(vendor.pinned_versions(file))
    for line in lines:
        assert re.fullmatch(r"[\w-]+==[\w.]+( +--hash=sha256:[0-9a-f]{64})+", line)


@pytest.mark.parametrize("path", ["apps/Dockerfile", ".github/workflows/release.yaml"])
def test_what_we_publish_is_built_only_from_packages_with_hashes(path: str) -> None:
    commands = re.findall(r"^[^#\n]* pip3? .*", (REPOSITORY / path).read_text(), re.M)
    assert commands
    for command in commands:
        assert "--require-hashes" in command or "--no-index" in command


@pytest.mark.slow
@pytest.mark.needs("packages")
@pytest.mark.extended
def test_pin_stays_until_an_upgrade_and_gets_the_hashes_of_its_wheels(tmp_path: Path) -> None:
    file = tmp_path / "pins.lock"
    file.write_text("six==1.16.0\n")
    digest = "8abb2f1d86890a2dfb989f9a77cfcfd3e47c2a354b01111771326f8aa26e0254"

    kept = vendor.resolve_pins(file, ["six"], upgrade=False)
    upgraded = vendor.resolve_pins(file, ["six<=1.17.0"], upgrade=True)

    assert kept == f"six==1.16.0 \\\n    --hash=sha256:{digest}\n"
    assert upgraded.startswith("six==1.17.0 ")


def test_archive_does_not_depend_on_the_order_of_files() -> None:
    assert vendor.pack({"a": b"1", "b": b"2"}) == vendor.pack({"b": b"2", "a": b"1"})
