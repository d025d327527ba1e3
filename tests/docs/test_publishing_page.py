"""The guides to publishing and pulling a chart work as written. tests/cluster covers installing."""

import json
from pathlib import Path

import pytest

from tests.support.clones import git
from tests.support.guide import follow, read_page, section
from tests.support.helm import HELMS, Helm
from tests.support.publishing_pages import REGISTRY, USERS_PAGE, WEB
from tests.support.servers import registry, web_server, with_password
from tests.support.tools import HELM4

pytestmark = pytest.mark.needs("helm3", "helm4", "gnupg", "web", "registry")

PAGE = read_page("guides/chartproof/publishing.md")
ARCHIVE = "rabbitmq-workers-1.0.0.tgz"


def type_commands(text: str, folder: Path, path: str = "") -> None:
    for outcome in follow(text, folder, path):
        transcript = f"$ {outcome.command.words}\n{outcome.printed}"
        assert (outcome.code, outcome.missing) == (0, []), transcript

        if outcome.command.words.startswith("helm pull"):
            assert "Chart Hash Verified" in outcome.printed
            assert (folder / ARCHIVE).read_bytes() == (folder / "dist" / ARCHIVE).read_bytes()
            (folder / ARCHIVE).unlink()


@pytest.mark.parametrize("helm", HELMS)
def test_helm_pulls_and_verifies_the_chart_from_a_folder_and_a_registry_with_a_login(
    clone: Path, tmp_path: Path, helm: str
) -> None:
    page = PAGE + section(USERS_PAGE, "Find and verify")
    storage = tmp_path / "registry"

    with web_server(clone / "site") as url, registry(storage, with_password(storage)) as host:
        page = page.replace(f"http://{WEB}", url).replace(REGISTRY, host)
        type_commands(page, clone, str(HELMS[helm].path().parent))


def test_gh_pages_keeps_the_first_version_when_a_fresh_shallow_clone_adds_another(
    clone: Path, tmp_path: Path
) -> None:
    origin = (tmp_path / "origin.git").as_uri()
    type_commands(section(PAGE, "Package") + section(PAGE, "The first version"), clone)

    git(tmp_path, "clone", "--depth=1", origin, "fresh")
    type_commands(section(PAGE, "Later versions"), tmp_path / "fresh")
    type_commands(section(PAGE, "Later versions"), tmp_path / "fresh")  # CI reruns the job.

    git(tmp_path, "clone", "--branch=gh-pages", origin, "served")
    files = git(tmp_path / "served", "ls-files").split()
    assert files == ["index.yaml", ARCHIVE, "rabbitmq-workers-1.0.1.tgz"]

    helm = Helm(HELM4, tmp_path / "helm")
    with web_server(tmp_path / "served") as url:
        helm("repo", "add", "pages", url)
    found = json.loads(helm("search", "repo", "amqp", "--versions", "--output=json"))
    assert [chart["version"] for chart in found] == ["1.0.1", "1.0.0"]
