"""The packages of chartproof import each other in one direction only."""

from tests.chartproof.layers import COMMANDS, LAYERS, SOURCE, graph, imports, package_of
from tests.support.imports import find_circle


def test_package_imports_only_from_those_above_it() -> None:
    rank = {package: number for number, package in enumerate(LAYERS)}
    upwards = [
        f"{module} imports {one}"
        for module, imported in imports().items()
        for one in imported
        if rank[package_of(one)] > rank[package_of(module)]
    ]
    assert upwards == []


def test_no_command_imports_another() -> None:
    pairs = {
        (package_of(module), package_of(it)) for module, all_ in imports().items() for it in all_
    }
    assert [
        (one, other) for one, other in pairs if one != other and {one, other} <= {*COMMANDS}
    ] == []


def test_no_modules_import_each_other_in_a_circle() -> None:
    assert find_circle(imports()) == []


def test_graph_for_contributors_is_drawn_from_the_imports() -> None:
    assert graph() in (SOURCE.parents[1] / "CONTRIBUTING.md").read_text()
