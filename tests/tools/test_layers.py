"""chartproof is made of rooms, and whoever knows one need not know those below it."""

from graphlib import TopologicalSorter

from tests.tools.layers import LAYERS, SOURCE, graph, imports, room_of


def test_a_room_imports_only_from_those_above_it() -> None:
    rank = {room: number for number, room in enumerate(LAYERS)}
    upwards = [
        f"{module} imports {one}"
        for module, imported in imports().items()
        for one in imported
        if rank[room_of(one)] > rank[room_of(module)]
    ]
    assert upwards == []


def test_no_modules_import_each_other_in_a_circle() -> None:
    TopologicalSorter(imports()).prepare()  # raises an error that names them


def test_the_graph_for_contributors_is_drawn_from_the_imports() -> None:
    assert graph() in (SOURCE.parents[1] / "CONTRIBUTING.md").read_text()
