"""The ConfigMaps carry the reconciler's code as it is written, apart from its docstrings."""

import ast

from devcluster import CHART


def without_docstrings(source):
    tree = ast.parse(source)
    for node in ast.walk(tree):
        if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
            node.value.value = ""
    return ast.dump(tree)


def test_shipped_code_differs_from_its_source_only_in_docstrings(release):
    folder = CHART / "charts/runtime/admin"
    shipped = {
        name: text
        for manifest in release.manifests
        if manifest.body["kind"] == "ConfigMap"
        for name, text in manifest.body["data"].items()
    }

    for file in folder.rglob("*.py"):
        name = ".".join(file.relative_to(folder).parts)
        assert ast.dump(ast.parse(shipped[name])) == without_docstrings(file.read_text()), name
