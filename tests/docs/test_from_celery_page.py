"""Projects that follow docs/guides/workers/from-celery.md run their tasks, also in their tests."""

import sqlite3
import subprocess
import sys
from contextlib import closing
from pathlib import Path

import pytest

from tests.docs.projects import copy_project, run_suite
from tests.support import program
from tests.support.guide import File, read_files

RECIPES = read_files("guides/workers/from-celery.md")
FLASK_PROJECT = {
    "jobs.py": RECIPES["jobs.py"],
    "web.py": """\
from flask import Flask
import jobs
def create_app():
    print("opened the database")
    app = Flask("shop")
    jobs.init_app(app)
    return app
""",
    "worker.py": """\
from flask import current_app
from jobs import app
@app.task("orders")
def book(item: str) -> None:
    print("booked", item, "in", current_app.name)
""",
}
OWN_FIXTURE = """\
@pytest.fixture
def app():
    "Most web projects have a fixture of this name."
"""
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


@pytest.mark.slow
@pytest.mark.parametrize(("project", "page"), [("flask", "from-celery"), ("fastapi", "tasks")])
def test_projects_own_suite_passes_and_leaves_the_real_database_alone(
    tmp_path: Path, project: str, page: str
) -> None:
    copy_project(project, tmp_path)
    (tmp_path / "jobs.py").write_text(read_files(f"guides/workers/{page}.md")["jobs.py"])
    File("conftest.py", OWN_FIXTURE, is_appended=True).write(tmp_path)

    with closing(sqlite3.connect(tmp_path / "real.db")) as real:
        real.execute("create table users as select 'ada' as name union select 'bob'")
        assert " passed" in run_suite(tmp_path)
        assert real.execute("select * from users").fetchall() == [("ada",), ("bob",)]
