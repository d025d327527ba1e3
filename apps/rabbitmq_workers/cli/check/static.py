"""Finds errors in a module without running it. When in doubt, the module passes."""

from __future__ import annotations

import ast
import site
import symtable
import sys
from collections.abc import Iterator
from importlib.util import find_spec
from pathlib import Path

from rabbitmq_workers.runtime import loader

DYNAMIC = {"*", "__getattr__", "eval", "exec", "globals", "locals", "modules", "setattr", "vars"}
"""A module that mentions one of these may define names that its text doesn't show."""


def check_static(spec: str, *, imports: bool) -> None:
    """Check the syntax, the function's name and optionally the imports. Raises ConfigError."""
    module, function = loader.split("", spec)
    try:
        file = _source_file(module)
        source = file.read_bytes()
        # Parsing alone accepts a `return` outside of a function.
        compile(source, file, "exec", dont_inherit=True)
    except (ImportError, SyntaxError, ValueError, OSError) as error:
        raise loader.config_error("", spec, loader.explain_import_error(module, error)) from None

    tree = ast.parse(source)
    if imports and (missing := _missing_import(tree)):
        name, line = missing
        why = f"its module imports {name!r}, which is not installed ({file}:{line})"
        raise loader.config_error("", spec, why)

    symbols = symtable.symtable(ast.unparse(tree), str(file), "exec")
    names = set(_global_names(symbols))
    if function not in names and DYNAMIC.isdisjoint(_mentioned_names(tree)):
        raise loader.config_error(
            "", spec, loader.explain_missing_name(module, function, names, str(file))
        )


def _source_file(module: str) -> Path:
    module_spec = find_spec(module)
    if module_spec is None:
        raise ModuleNotFoundError(name=module)
    if not (module_spec.origin and module_spec.origin.endswith(".py")):
        raise ImportError(f"{module!r} is not a Python file; if it is yours, rename it")
    return Path(module_spec.origin)


def _missing_import(tree: ast.Module) -> tuple[str, int] | None:
    """Return the first missing package and its line, up to any code that may extend sys.path."""
    for name, line in _leading_imports(tree):
        if name in sys.modules:
            continue

        module_spec = find_spec(name)
        if module_spec is None:
            return name, line
        is_installed = (module_spec.origin or "").startswith(tuple(site.getsitepackages()))
        if not (is_installed or name in sys.stdlib_module_names):
            break
    return None


def _leading_imports(tree: ast.Module) -> Iterator[tuple[str, int]]:
    for statement in tree.body:
        match statement:
            case ast.Import(names=names):
                yield from ((alias.name.partition(".")[0], alias.lineno) for alias in names)
            case ast.ImportFrom(module=str(module), level=0):
                yield module.partition(".")[0], statement.lineno
            case ast.Expr(value=ast.Constant()):
                continue
            case _:
                return


def _global_names(table: symtable.SymbolTable) -> Iterator[str]:
    for symbol in table.get_symbols():
        # Since Python 3.12, `:=` in a module's comprehension counts only as declared.
        is_bound = symbol.is_assigned() or symbol.is_imported() or symbol.is_declared_global()
        if symbol.is_global() and is_bound:
            yield symbol.get_name()
    for child in table.get_children():
        yield from _global_names(child)


def _mentioned_names(tree: ast.Module) -> Iterator[str]:
    for node in ast.walk(tree):
        match node:
            case ast.Name(id=name) | ast.Attribute(attr=name):
                yield name
            case ast.alias(name=name) | ast.FunctionDef(name=name):
                yield name
