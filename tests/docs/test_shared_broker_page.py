"""The Secrets from the GitOps guide and from the shared broker guide work together."""

from base64 import b64decode
from collections.abc import Callable
from pathlib import Path

import pytest
import yaml

from chartproof import Release, RenderOptions
from chartproof.chart.values import merge
from tests.support.guide import follow, read_files, read_page, section
from tests.support.reconciler_pod import mounted
from tests.support.tools import KUBECTL

pytestmark = pytest.mark.needs("cluster")  # Only for kubectl: no cluster is started.

Secrets = dict[str, dict[str, str]]
FILES = read_files("guides/chart/shared-broker.md")
PLATFORM = RenderOptions(release="mq", namespace="platform")
USER_SECRET = "mq-rabbitmq-workers-broker-user"
SECTIONS = {"gitops.md": "Create the Secrets", "shared-broker.md": "With Argo CD"}


@pytest.fixture
def secrets(tmp_path: Path) -> Secrets:
    """Run both pages' commands, with a kubectl that prints each Secret instead of creating it."""
    kubectl = tmp_path / "kubectl"
    kubectl.write_text(f'#!/bin/sh\necho ---\n"{KUBECTL.path()}" "$@" --dry-run=client -o yaml\n')
    kubectl.chmod(0o755)
    (tmp_path / "ca.crt").write_text("the CA")

    printed = ""
    for name, heading in SECTIONS.items():
        page = read_page(f"guides/chart/{name}")
        for outcome in follow(section(page, heading), tmp_path, str(tmp_path)):
            assert outcome.code == 0, outcome.printed
            printed += outcome.printed

    created = {"broker-tls": {"ca.crt": "the CA"}}
    for secret in yaml.safe_load_all(printed):
        data = {key: b64decode(value).decode() for key, value in secret["data"].items()}
        created[secret["metadata"]["name"]] = data
    return created


def test_platform_generates_nothing_and_finds_every_password(
    render: Callable[..., Release], secrets: Secrets
) -> None:
    values = yaml.safe_load(FILES["platform.yaml"])
    values = merge(values, yaml.safe_load(FILES["platform-secrets.yaml"]))
    release = render(values, PLATFORM)
    assert not [each.name for each in release.of_kind("Secret") if "-broker" in each.name]

    files = mounted(release, secrets)
    assert files["erlang-cookie"] == secrets["broker-credentials"]["erlang-cookie"]
    for user in values["users"]:
        assert files[f"users/{user}/password"] == secrets[f"{USER_SECRET}-{user}"]["password"]


def test_service_finds_the_same_logins_as_in_the_secrets_that_helm_generates(
    render: Callable[..., Release], secrets: Secrets
) -> None:
    values = yaml.safe_load(FILES["platform.yaml"])
    for name, user in values["users"].items():
        user["password"] = secrets[f"{USER_SECRET}-{name}"]["password"]
    generated = {
        secret.name: secret.body["stringData"] | {"ca.crt": "the CA"}
        for secret in render(values, PLATFORM).of_kind("Secret")
    }
    service = render(yaml.safe_load(FILES["service.yaml"]))

    def files_with_copies_of(source: Secrets) -> dict[str, str]:
        copies = {
            "rabbitmq": source[f"{USER_SECRET}-shop"],
            "rabbitmq-management": source[f"{USER_SECRET}-shop-management"],
        }
        return mounted(service, copies)

    files = files_with_copies_of(secrets)
    assert files == files_with_copies_of(generated)
    assert secrets[f"{USER_SECRET}-shop"]["connection_string"] in files.values()
