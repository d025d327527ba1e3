"""The Flask recipe of docs/guides/workers/from-celery.md works as written."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

from tests.docs.guide import File, read_files
from tests.rabbitmq_workers import program

RECIPES = read_files("guides/workers/from-celery.md")
FLASK_PROJECT = {
    "jobs.py": RECIPES["jobs.py"],
    "web.py": """\
from flask import Flask
def create_app():
    print("opened the database")
    return Flask("shop")
""",
    "worker.py": """\
from flask import current_app
from jobs import app
@app.task("orders")
def book(item: str) -> None:
    print("booked", item, "in", current_app.name)
""",
}
ORDER_A_CUP = """\
from rabbitmq_workers.testing import MemoryBroker
from worker import app, book
print("imported")
with MemoryBroker(app):
    book.send("cup")
"""


def test_flask_app_is_created_after_the_import_and_is_the_tasks_context(tmp_path: Path) -> None:
    for name, text in FLASK_PROJECT.items():
        File(name, text).write(tmp_path)

    command = [sys.executable, "-c", ORDER_A_CUP]
    variables = program.environment()
    printed = subprocess.check_output(command, cwd=tmp_path, env=variables, text=True, timeout=60)

    assert printed.splitlines() == ["imported", "opened the database", "booked cup in shop"]
