"""A team's snapshot test of its own values shows the queues, but no password."""

import json
import re
import shutil
from base64 import b64encode
from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path
from typing import Any

import pytest
import yaml

from chartproof import load_values, merge
from devcluster import CHART
from tests.chart.support.rendering import Render
from tests.support.command_line import Run, runner

PASSWORDS = (
    "broker.auth.password",
    "broker.auth.workerPassword",
    "broker.auth.scalerPassword",
    "broker.auth.erlangCookie",
    "users.shop.password",
)
URL = "externalBroker.url"
CUSTOM_IMAGE = {"framework": "none", "image": {"repository": "shop/app", "tag": "1"}}
COMMON = {
    "queues": {"orders": {"maxLength": 1234}},
    "consumer": {"autoscaling": {"type": "keda"}},
    # A custom image gets its password inside a URL.
    "workers": {"shop": {"role": "consumer", "queues": ["orders"], "user": "shop", **CUSTOM_IMAGE}},
}
SHARED_BROKER = {
    "broker": {"enabled": False},
    "externalBroker": {"management": {"existingSecret": "management"}},
    "users": {"shop": {}},
}

with_each_broker = pytest.mark.parametrize(
    ("broker", "paths"), [("own", PASSWORDS), ("shared", (URL,))], ids=["own", "shared"]
)


def marker(path: str, age: str) -> str:
    """Return the "old" or the "new" password for a value."""
    return f"{age}Marker{path.replace('.', '')}"


def marked_values(broker: str, age: str) -> dict[str, Any]:
    """Return values for an "own" or a "shared" broker, with a marker as each password."""
    if broker == "shared":
        url = f"{URL}=amqp://shop:{marker(URL, age)}@mq/shop"
        return merge(COMMON | SHARED_BROKER, load_values(sets=[url]))

    return merge(COMMON, load_values(sets=[f"{path}={marker(path, age)}" for path in PASSWORDS]))


def forms_of(password: str) -> Iterator[str]:
    """Yield the texts that would give a password away."""
    yield password
    yield sha256(password.encode()).hexdigest()[:8]  # A hook's name has only 8 digits of a hash.

    # Inside a longer text, the base64 depends on the offset, and its end on what follows.
    for offset in range(3):
        yield b64encode(password[offset:].encode()).decode()[:-4]


def leaks(text: str, paths: tuple[str, ...]) -> list[str]:
    """Return the markers that a text has in any form."""
    markers = [marker(path, age) for path in paths for age in ("old", "new")]
    return [each for each in markers if any(form in text for form in forms_of(each))]


def value_paths(schema: dict[str, Any], prefix: str = "") -> Iterator[str]:
    """Yield the path of each property in a schema, and in its definitions."""
    for name, child in (schema.get("properties", {}) | schema.get("definitions", {})).items():
        yield prefix + name
        if isinstance(child, dict):
            yield from value_paths(child, f"{prefix}{name}.")


@pytest.fixture
def environment(tmp_path: Path) -> Path:
    """Provide the path of `values-prod.yaml`, in a copy of the chart without our masks."""
    folder = tmp_path / "chart"
    shutil.copytree(CHART, folder, ignore=shutil.ignore_patterns("ci", "chartproof.yaml"))
    return folder / "values-prod.yaml"


@pytest.fixture
def snapshot_test(
    environment: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> Run:
    """Provide `chartproof test` for that environment."""
    monkeypatch.chdir(environment.parents[1])
    return runner(monkeypatch, capsys, "test", "chart", "--case", "prod")


def test_every_password_in_the_schema_gets_a_marker() -> None:
    schema = json.loads((CHART / "values.schema.json").read_text())
    password_name = re.compile(r"(password|passphrase|cookie|token)$", re.IGNORECASE)

    found = {
        path.replace("user.", "users.shop.")
        for path in value_paths(schema)
        if password_name.search(path) and ".secretKeys." not in path
    }

    assert found == set(PASSWORDS)


@with_each_broker
def test_passwords_from_the_values_are_only_in_secrets(
    render: Render, broker: str, paths: tuple[str, ...]
) -> None:
    release = render(marked_values(broker, "old"))

    secrets = "".join(each.text for each in release.of_kind("Secret"))
    others = "".join(each.text for each in release.manifests if each.kind != "Secret")
    assert leaks(secrets, paths) == [marker(path, "old") for path in paths]
    assert leaks(others + release.notes, paths) == []


@with_each_broker
def test_failing_snapshot_test_shows_a_changed_queue_but_no_password(
    environment: Path, snapshot_test: Run, tmp_path: Path, broker: str, paths: tuple[str, ...]
) -> None:
    environment.write_text(yaml.safe_dump(marked_values(broker, "old")))
    assert snapshot_test("--update").code == 0
    files = [file for file in tmp_path.glob("**/snapshots/**/*") if file.is_file()]
    snapshots = "".join(file.name + file.read_text() for file in files)

    limit = {"queues": {"orders": {"maxLength": 4321}}}
    environment.write_text(yaml.safe_dump(marked_values(broker, "new") | limit))
    failed = snapshot_test()

    assert failed.code == 1
    assert '"maxLength":4321' in failed.out
    assert '"maxLength":1234' in snapshots
    assert leaks(snapshots + failed.out + failed.err, paths) == []
