"""The commands on a repository's index.html work as printed, with Helm 3 and 4."""

import html
import re
import shlex
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest

from chartproof.publish.package import package
from chartproof.publish.provenance import sign
from chartproof.publish.repository import Settings, publish
from tests.support.helm import Helm
from tests.support.keys import OWNER, Key
from tests.support.servers import web_server

pytestmark = pytest.mark.needs("helm3", "helm4", "gnupg", "web")

TEMPLATE = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: v{{ .Chart.Version }}\n"


@dataclass(frozen=True)
class Site:
    """A classic repository and its address."""

    folder: Path
    url: str

    def publish(self, name: str, version: str, is_signed: bool = False) -> None:
        chart = self.folder.parent / "source"
        (chart / "templates").mkdir(parents=True, exist_ok=True)
        (chart / "Chart.yaml").write_text(f"apiVersion: v2\nname: {name}\nversion: {version}\n")
        (chart / "templates/version.yaml").write_text(TEMPLATE)
        archive = package(chart, self.folder.parent / "dist", allow_dirty=True).path
        if is_signed:
            sign(archive, OWNER)
        publish([archive], str(self.folder), Settings(), apply=True)

    def follow(self, helm: Helm) -> str:
        """Run the page's commands and return their output. Without a cluster, install renders."""
        page = (self.folder / "index.html").read_text()
        block = "".join(re.findall(r"<pre>(.*?)</pre>", page, re.S))
        # In a browser, the page's script fills in its address.
        block = re.sub(r'<span class="here">.*?</span>', f"{self.url}/", block)
        lines = html.unescape(block).replace("helm install", "helm template").splitlines()
        commands = [shlex.split(line, comments=True) for line in lines]
        return "".join(helm(*command[1:]) for command in commands if command)


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Site]:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "site").mkdir()
    with web_server(tmp_path / "site") as url:
        yield Site(tmp_path / "site", url)


def test_returning_user_gets_the_version_published_since(site: Site, helm: Helm) -> None:
    for version in ("1.0.0", "1.1.0+build.7"):
        site.publish("shop", version)
        assert f"name: v{version}" in site.follow(helm)


def test_user_with_another_repository_named_charts_can_install(site: Site, helm: Helm) -> None:
    site.publish("shop", "1.0.0")
    shutil.copytree(site.folder, site.folder / "other")
    helm("repo", "add", "charts", f"{site.url}/other")
    assert "name: v1.0.0" in site.follow(helm)
    assert f"{site.url}/other" in helm("repo", "list")


@pytest.mark.parametrize("name", ["Shop_API", "a" * 49 + "-shop"])
def test_chart_whose_name_is_no_release_name_installs(site: Site, helm: Helm, name: str) -> None:
    site.publish(name, "1.0.0")
    assert "name: v1.0.0" in site.follow(helm)


def test_signed_chart_verifies_with_the_publishers_key(
    site: Site, helm: Helm, signing: Key, monkeypatch: pytest.MonkeyPatch
) -> None:
    site.publish("shop", "1.0.0", is_signed=True)
    monkeypatch.delenv("GNUPGHOME")
    shutil.copy(signing.public, "keys.gpg")
    assert f"Signed by: {OWNER}" in site.follow(helm)
