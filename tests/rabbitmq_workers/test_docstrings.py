"""The examples in the package's docstrings run."""

import re
import sys
from pathlib import Path
from textwrap import dedent
from types import ModuleType

import pytest

import rabbitmq_workers
from rabbitmq_workers.testing import MemoryBroker

PACKAGE = Path(rabbitmq_workers.__file__).parent
EXAMPLES = [
    pytest.param(dedent(code), id=file.stem)
    for file in sorted(PACKAGE.rglob("*.py"))
    for code in re.findall(r"```python\n(.*?) *```", file.read_text(), re.S)
]


@pytest.mark.parametrize("code", EXAMPLES)
def test_docstring_example_runs(code: str, monkeypatch: pytest.MonkeyPatch) -> None:
    module = ModuleType("example")
    monkeypatch.setitem(sys.modules, module.__name__, module)

    with MemoryBroker():
        exec(code, vars(module))  # noqa: S102
