"""Reads which modules of a package import which, without running them."""

import ast
from collections.abc import Iterator, Mapping
from graphlib import CycleError, TopologicalSorter
from importlib.util import resolve_name
from pathlib import Path


def read_imports(package: Path) -> dict[str, set[str]]:
    """Map each module to those of the package that it imports, also locally or for types only."""
    files = {
        _module_name(file, package): file
        for file in package.rglob("*.py")
        if "templates" not in file.relative_to(package).parts
    }
    return {name: set(_imported(name, files)) & files.keys() for name in files}


def find_circle(imports: Mapping[str, set[str]]) -> list[str]:
    """Return modules or folders that import each other in a circle, or an empty list.

    A folder counts as one module for its siblings: `a.x -> b.y` and `b.z -> a.w` are a circle.
    """
    graph = {module: set(imported) for module, imported in imports.items()}
    for module, imported in imports.items():
        for target in imported:
            for importer, sibling in zip(_lineage(module), _lineage(target), strict=False):
                if importer != sibling:
                    graph.setdefault(f"{importer}.*", set()).add(f"{sibling}.*")
                    break

    try:
        TopologicalSorter(graph).prepare()
    except CycleError as error:
        return [name.removesuffix(".*") for name in reversed(error.args[1])]
    return []


def _lineage(module: str) -> list[str]:
    """Return `a`, `a.b` and `a.b.c` for `a.b.c`."""
    parts = module.split(".")
    return [".".join(parts[:length]) for length in range(1, len(parts) + 1)]


def _module_name(file: Path, package: Path) -> str:
    parts = file.relative_to(package.parent).with_suffix("").parts
    return ".".join(parts).removesuffix(".__init__")


def _imported(module: str, files: Mapping[str, Path]) -> Iterator[str]:
    file = files[module]
    package = module if file.stem == "__init__" else module.rpartition(".")[0]

    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            source = resolve_name("." * node.level + (node.module or ""), package)
            for alias in node.names:
                submodule = f"{source}.{alias.name}"
                yield submodule if submodule in files else source
