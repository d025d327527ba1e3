"""The workers use pika's public API, except in pika_internals.py."""

from __future__ import annotations

import ast
from collections.abc import Iterator
from pathlib import Path

import pika

import rabbitmq_workers

PACKAGE = Path(rabbitmq_workers.__file__).parent


def names_used(file: Path) -> Iterator[str]:
    """Yield what a module imports from pika, and the attributes that it reads from others."""
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.Attribute) and ast.unparse(node.value) != "self":
            yield node.attr
        elif isinstance(node, ast.ImportFrom) and str(node.module).startswith("pika"):
            yield from (alias.name for alias in node.names)


def test_only_one_module_uses_a_private_name() -> None:
    documented = {"_exit", "_value_", "_replace", "_asdict"}  # by Python: os, enum, namedtuple
    private = {
        (file.name, name)
        for file in PACKAGE.rglob("*.py")
        for name in set(names_used(file)) - documented
        if name.startswith("_") and not name.endswith("__")
    }
    assert private == {("pika_internals.py", "_transport")}


def test_pika_still_has_no_public_abort() -> None:
    assert not hasattr(pika.SelectConnection, "abort"), "use it, and delete pika_internals.py"
