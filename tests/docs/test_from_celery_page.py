"""The Django and Flask recipes of docs/workers/from-celery.md work as written."""

from __future__ import annotations

from pathlib import Path

from tests.docs.guide import File, read_files
from tests.rabbitmq_workers import program

RECIPES = read_files("workers/from-celery.md")
DJANGO_PROJECT = {
    "worker.py": RECIPES["worker.py"],
    "jobs.py": "from rabbitmq_workers import App\napp = App()\n",
    "store/settings.py": 'INSTALLED_APPS = ["store"]\n',
    "store/__init__.py": "",
    "store/models.py": "from django.db import models\nclass Booking(models.Model): ...\n",
    "store/tasks.py": """\
from jobs import app
from store.models import Booking
@app.consumer("orders")
def book(item: str) -> None:
    print("booked", item, "in", Booking._meta.db_table)
""",
}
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
@app.consumer("orders")
def book(item: str) -> None:
    print("booked", item, "in", current_app.name)
""",
}


def check(folder: Path, project: dict[str, str], *options: str) -> str:
    """Write a project, and return what `workers check` prints for it."""
    for name, text in project.items():
        File(name, text).write(folder)

    done = program.run(
        "check", "worker:app", *options, PYTHONPATH=folder, DJANGO_SETTINGS_MODULE="store.settings"
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_django_worker_finds_the_handlers_of_installed_apps(tmp_path: Path) -> None:
    assert "booked cup in store_booking" in check(tmp_path, DJANGO_PROJECT, "--body=cup")


def test_flask_handler_runs_in_an_app_context(tmp_path: Path) -> None:
    assert "booked cup in shop" in check(tmp_path, FLASK_PROJECT, "--body=cup")


def test_flask_app_is_not_created_on_import(tmp_path: Path) -> None:
    assert "opened the database" not in check(tmp_path, FLASK_PROJECT)
