"""The Django and Flask recipes of docs/guides/workers/from-celery.md work as written."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

from tests.docs.guide import File, read_files
from tests.rabbitmq_workers import program

RECIPES = read_files("guides/workers/from-celery.md")
DJANGO_PROJECT = {
    "worker.py": RECIPES["worker.py"],
    "jobs.py": "from rabbitmq_workers import App\napp = App()\n",
    "store/settings.py": """\
INSTALLED_APPS = ["store"]
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}}
""",
    "store/__init__.py": "",
    "store/models.py": """\
from django.db import models
class Booking(models.Model):
    item = models.TextField()
""",
    "store/tasks.py": RECIPES["store/tasks.py"],
}
CONFIRM_A_BOOKING = """\
from rabbitmq_workers.testing import MemoryBroker
from worker import app

from django.core.management import call_command
from store.models import Booking
call_command("migrate", run_syncdb=True, verbosity=0)
booking = Booking.objects.create(item="cup")

with MemoryBroker(app) as broker:
    broker.publish({"booking": booking.id}, "mail", type="confirm")
"""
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
ORDER_A_CUP = """\
from rabbitmq_workers.testing import MemoryBroker
from worker import app
print("imported")
with MemoryBroker(app) as broker:
    broker.publish("cup", "orders")
"""


def run_script(script: str, folder: Path, project: dict[str, str]) -> list[str]:
    """Write a project, and return the lines that a script prints in it."""
    for name, text in project.items():
        File(name, text).write(folder)

    variables = program.environment(DJANGO_SETTINGS_MODULE="store.settings")
    command = [sys.executable, "-c", script]
    printed = subprocess.check_output(command, cwd=folder, env=variables, text=True, timeout=60)
    return printed.splitlines()


def test_django_worker_finds_the_tasks_of_installed_apps(tmp_path: Path) -> None:
    assert run_script(CONFIRM_A_BOOKING, tmp_path, DJANGO_PROJECT) == ["confirmed cup"]


def test_flask_app_is_created_after_the_import_and_is_the_handlers_context(tmp_path: Path) -> None:
    printed = run_script(ORDER_A_CUP, tmp_path, FLASK_PROJECT)
    assert printed == ["imported", "opened the database", "booked cup in shop"]
