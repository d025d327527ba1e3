"""`make drills ONLY=django_batches`: a new Django project migrates and sends tasks, by the docs."""

import re
import sys
from uuid import uuid4

import pytest
import yaml

from chartproof.shell import run
from tests.cluster.support import database
from tests.cluster.support.package_index import package_index
from tests.cluster.support.reader import FULLNAME, reader
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import delete_namespace, worker_image_values
from tests.support.guide import File, read_files, read_page, section

pytestmark = pytest.mark.needs("cluster", "helm4", "packages")

GUIDE = section(read_page("guides/workers/django.md"), "Run a batch")
RECIPES = read_files("guides/workers/django.md") | read_files("guides/workers/batches.md")
COPIED = ("jobs.py", "worker.py", "receipts/", "commands.yaml", "source.yaml", "run-batch.sh")
REQUIREMENTS = ("django", "psycopg[binary]")
SETTINGS = """
INSTALLED_APPS += ["store", "receipts"]
DATABASES["default"] = {
    "ENGINE": "django.db.backends.postgresql", "NAME": "postgres", "USER": "postgres",
    "HOST": "database",
}
"""
OWN_FILES = {
    "requirements.txt": "\n".join(REQUIREMENTS),
    "receipts/__init__.py": "",
    "items.csv": "cup\n",
    "store/models.py": """\
from django.db import models
class Booking(models.Model):
    item = models.TextField()
""",
    "store/management/commands/fill.py": """\
from django.core.management.base import BaseCommand
from store.models import Booking
class Command(BaseCommand):
    def handle(self, *args, **options):
        item = open("items.csv").read().strip()
        Booking.objects.bulk_create(Booking(item=item) for _ in range(1500))
""",
}
# Logs each receipt in place of a mail.
SEND_MAIL = """\
from rabbitmq_workers import Reject

def send_mail(subject, item, *addresses):
    if item == "broken":
        raise Reject("the item is broken")
    print(f"{subject} is sent.", flush=True)
"""
FILL = {"role": "producer", "kind": "CronJob", "command": ["python", "manage.py", "fill"]}


@pytest.fixture
def user(cluster, tmp_path):
    """Provide a reader in a new project, beside an empty database."""
    # Django formats the whole folder with Black, so the link to our chart must come later.
    (tmp_path / "project").mkdir()
    run([sys.executable, "-m", "django", "startproject", "store", tmp_path / "project"])
    user = reader(cluster, f"django-{uuid4().hex[:8]}", tmp_path / "project")
    database.start_database(ReleaseClient(user.target), tmp_path)

    recipes = {name: text for name, text in RECIPES.items() if name.startswith(COPIED)}
    for name, text in (recipes | OWN_FILES).items():
        text = text.replace("from django.core.mail import send_mail", SEND_MAIL)
        File(name, text).write(user.folder)
    File("store/settings.py", SETTINGS, is_appended=True).write(user.folder)
    user.run(f"{sys.executable} manage.py makemigrations store")

    yield user
    delete_namespace(user.target)


@pytest.mark.parametrize("has_image", [False, True], ids=["no image", "image"])
def test_project_migrates_and_sends_its_tasks_and_the_script_gives_the_verdict(user, has_image):
    client = ReleaseClient(user.target)
    index = package_index(user.target.cluster, *REQUIREMENTS)
    own = {"workerDefaults": {"packageIndex": {"url": index}}, "workers": {"fill": FILL}}
    (user.folder / "own.yaml").write_text(yaml.safe_dump(own))
    files = ["app.yaml", "commands.yaml", "source.yaml", "own.yaml"]
    files += [worker_image_values(user.target.cluster)] if has_image else []
    migrate, receipts = re.findall(r"(?m)^sh run-batch.sh .*", GUIDE)

    def count_receipts():
        return user.run(f"kubectl logs deploy/{FULLNAME}-consumer").count("is sent.")

    user.run("workers values worker:app --include items.csv > app.yaml")
    user.run(f"helm install demo ./chart --wait {' '.join(f'-f {each}' for each in files)}")
    assert "SECRET_KEY" not in user.run("kubectl get configmaps -o yaml")

    assert 'relation "store_booking" does not exist' in user.run(receipts, code=1)
    assert len(client.kubectl("get", "pods", "-o=name", "-l=job-name").split()) == 1

    assert "Applying store.0001_initial... OK" in user.run(migrate)
    user.run(f"sh run-batch.sh {FULLNAME}-fill -")
    print(user.run(receipts))
    assert count_receipts() == 1000

    user.run(f"sh run-batch.sh {FULLNAME}-all-receipts receipts")
    assert count_receipts() == 2500

    database.execute(client, "update store_booking set item = 'broken' where id = 1500")
    print(user.run(receipts, code=1))
    assert count_receipts() == 3499
