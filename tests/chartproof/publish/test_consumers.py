"""A consumer who never saw the source finds, verifies, reads and renders a published chart."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from chartproof.publish.package import package
from chartproof.publish.provenance import sign
from chartproof.publish.repository import Settings, publish
from tests.support.helm import Helm
from tests.support.keys import OWNER, Key
from tests.support.servers import registry, web_server
from tests.support.words import Words

pytestmark = pytest.mark.needs("helm3", "helm4", "gnupg", "web", "registry")

CHART = Path(__file__).parents[3] / "chart"
NAME = "rabbitmq-workers"
VERSIONS = ("0.1.0", "0.2.0")
IMAGE = [
    "--set",
    "workerDefaults.image.repository=registry.example.com/workers,workerDefaults.image.tag=v1",
]


@pytest.fixture(scope="module")
def archives(tmp_path_factory: pytest.TempPathFactory, key: Key) -> list[Path]:
    """Give two signed versions of this repository's chart."""
    folder = tmp_path_factory.mktemp("archives")
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("GNUPGHOME", str(key.home))
        made = [package(CHART, folder, version=it, allow_dirty=True).path for it in VERSIONS]
        for archive in made:
            sign(archive, OWNER)
    return made


@pytest.fixture(scope="module")
def host(tmp_path_factory: pytest.TempPathFactory, archives: list[Path]) -> Iterator[str]:
    """Give a registry with both."""
    with registry(tmp_path_factory.mktemp("oci")) as host:
        publish(archives, f"oci://{host}/charts", Settings(plain_http=True), apply=True)
        yield host


def assert_usable(helm: Helm, chart: Words, archive: Path, key: Key, folder: Path) -> None:
    """Read the chart, pull and verify the older version, and render it."""
    verify: Words = ["--version", "0.1.0", "--verify", "--keyring", key.public]
    values = (CHART / "values.yaml").read_text().strip()
    assert helm("show", "values", *chart, *verify).strip() == values
    helm("pull", *chart, *verify, "--destination", folder)
    assert (folder / archive.name).read_bytes() == archive.read_bytes()
    shown = helm("template", "demo", *chart, *verify, *IMAGE, "--kube-version", "1.33")
    assert "kind: StatefulSet" in shown
    assert f"helm.sh/chart: {NAME}-0.1.0" in shown


def test_helm_can_search_and_use_a_published_classic_repository(
    helm: Helm, archives: list[Path], key: Key, tmp_path: Path
) -> None:
    site = tmp_path / "site"
    publish(archives, str(site), Settings(), apply=True)
    with web_server(site) as url:
        helm("repo", "add", "charts", url)
        found = json.loads(helm("search", "repo", "amqp", "--versions", "-o", "json"))
        assert [(it["name"], it["version"], it["app_version"]) for it in found] == [
            (f"charts/{NAME}", version, "4.3.6") for version in reversed(VERSIONS)
        ]
        assert_usable(helm, [f"charts/{NAME}"], archives[0], key, tmp_path)
        # What somebody changed on the server is not taken.
        (site / archives[1].name).write_bytes(archives[0].read_bytes())
        pull = ("pull", f"charts/{NAME}", "--version", "0.2.0", "--destination", site, "--verify")
        assert helm.run(*pull, "--keyring", key.public).returncode != 0


def test_helm_can_find_and_use_charts_published_to_a_registry(
    helm: Helm, host: str, archives: list[Path], key: Key, tmp_path: Path
) -> None:
    chart: Words = [f"oci://{host}/charts/{NAME}", "--plain-http"]
    assert_usable(helm, chart, archives[0], key, tmp_path)
    above = tmp_path / "above"
    above.mkdir()
    below = f'{{name: {NAME}, version: "~0.1.0", repository: "oci://{host}/charts"}}'
    text = f"apiVersion: v2\nname: above\nversion: 1.0.0\ndependencies: [{below}]\n"
    (above / "Chart.yaml").write_text(text)
    helm("dependency", "update", above, "--plain-http")
    assert [it.name for it in (above / "charts").iterdir()] == [archives[0].name]
