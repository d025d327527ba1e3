"""The layers of chartproof. `python -m tests.chartproof.layers` draws them."""

import ast
from collections.abc import Iterator, Mapping
from pathlib import Path

SOURCE = Path(__file__).parents[2] / "tools" / "chartproof"
COMMANDS = ("lint", "testing", "docs", "publish", "diff")
"""These never import one another."""
LAYERS = ("tools", "chart", "kubernetes", *COMMANDS, "cli")
"""Each package imports only from those before it. `tools` are the modules that stand alone."""
_OTHERS = dict.fromkeys(("", "plugin", "__main__"), "cli")


def package_of(module: str) -> str:
    """Return the package that a module is in."""
    top = f"{module}.".split(".")[1]
    return _OTHERS.get(top) or (top if top in LAYERS else "tools")


def imports() -> Mapping[str, set[str]]:
    """Give every module of chartproof with those that it imports, wherever in its text."""
    files = {_name(file): file for file in SOURCE.rglob("*.py") if "templates" not in file.parts}
    found = {name: set(_imported(file, files)) for name, file in files.items()}
    return {name: imported & files.keys() for name, imported in found.items()}


def _name(file: Path) -> str:
    parts = file.relative_to(SOURCE.parent).with_suffix("").parts
    return ".".join(parts).removesuffix(".__init__")


def _imported(file: Path, modules: Mapping[str, Path]) -> Iterator[str]:
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.Import):
            yield from (one.name for one in node.names)
        elif isinstance(node, ast.ImportFrom):
            names = (f"{node.module}.{one.name}" for one in node.names)
            yield from (name if name in modules else str(node.module) for name in names)


def graph() -> str:
    """Draw which package imports which, without the arrows that others imply."""
    direct: dict[str, set[str]] = {package: set() for package in LAYERS}
    for module, imported in imports().items():
        direct[package_of(module)] |= {package_of(one) for one in imported} - {package_of(module)}
    lines, reached = ["flowchart BT"], dict[str, set[str]]()
    for package, above in direct.items():
        implied = {further for one in above for further in reached[one]}
        reached[package] = above | implied
        lines += [f"    {package} --> {one}" for one in LAYERS if one in above - implied]
    return "\n".join(lines)


if __name__ == "__main__":
    print(graph())
