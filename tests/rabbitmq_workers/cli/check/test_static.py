"""`workers check --static` finds what is sure to fail, without running the module."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.rabbitmq_workers import program

HANDLE = "def handle(message): ...\n"


def check(folder: Path, code: str, spec: str = "orders:handle") -> tuple[int, str]:
    (folder / "orders.py").write_text(code)
    done = program.run("check", spec, "--static", PYTHONPATH=folder)
    return done.returncode, done.stderr.replace(f"{folder}/", "")


@pytest.mark.parametrize(
    ("code", "error"),
    [
        ("\ndef handle(message)\n", "SyntaxError: expected ':' (orders.py:2)"),
        (f"{HANDLE}return\n", "SyntaxError: 'return' outside function (orders.py:2)"),
        ("def handle(message):\npass\n", "IndentationError"),
        (
            f'"""Doc."""\nimport os, absent.part\n{HANDLE}',
            "'absent', which is not installed (orders.py:2)",
        ),
        (
            f"import pika\nfrom absent import a\n{HANDLE}",
            "'absent', which is not installed (orders.py:2)",
        ),
        ("def handel(message): ...", "has no 'handle'; did you mean 'handel'? (orders.py)"),
        ("class Orders:\n    def handle(self, message): ...", "has no 'handle'"),
    ],
)
def test_broken_module_is_reported_in_one_line(tmp_path: Path, code: str, error: str) -> None:
    exit_code, errors = check(tmp_path, code)
    (line,) = errors.splitlines()
    assert (exit_code, error in line) == (2, True), line


@pytest.mark.parametrize(
    "code",
    [
        f"import os\nURL = os.environ['DATABASE']\nraise SystemExit(9)\n{HANDLE}",
        f"try:\n    import absent\nexcept ImportError:\n    pass\n{HANDLE}",
        f"import sys\nsys.path.append('/opt/lib')\nimport absent\n{HANDLE}",
        f"import bootstrap\nimport absent\n{HANDLE}",
        "def handle(message):\n    import absent",
        "from json import loads as handle",
        "from json import *",
        "if True:\n    handle = print",
        "def setup():\n    global handle\n    handle = print\nsetup()",
        "[handle := print for _ in 'a']",
        "globals()['handle'] = print",
        "def __getattr__(name): ...",
        f"\ufeff{HANDLE}",
    ],
)
def test_module_that_may_work_passes_without_running(tmp_path: Path, code: str) -> None:
    (tmp_path / "bootstrap.py").write_text("raise SystemExit(9)")
    assert check(tmp_path, code) == (0, "")


@pytest.mark.parametrize(
    ("spec", "error"),
    [("order:handle", "did you mean 'orders'?"), ("orders", "expected module:function")],
)
def test_wrong_name_is_reported(tmp_path: Path, spec: str, error: str) -> None:
    assert error in check(tmp_path, HANDLE, spec)[1]
