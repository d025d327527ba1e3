"""The layers of chartproof. `python -m tests.chartproof.layers` draws them."""

from collections.abc import Mapping
from pathlib import Path

from tests.support.imports import read_imports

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
    """Map every module of chartproof to those that it imports."""
    return read_imports(SOURCE)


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
