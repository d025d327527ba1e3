"""Installs and upgrades the published chart, as from-a-repository.md says.

The values name no worker image, so the pods install the workers from a package index. This test
uses Helm 3, and test_pages.py installs from a registry with Helm 4.
"""

import json
from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest

from chartproof.publish.package import SigningKey, package
from chartproof.shell import run
from devcluster.engine import Cluster
from devcluster.release.install import ensure_namespace
from devcluster.release.watch import connect
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support.package_index import package_index
from tests.cluster.support.releases import wait_for
from tests.support import servers
from tests.support.command_line import CHARTPROOF
from tests.support.guide import follow, section
from tests.support.helm import Helm, homes
from tests.support.keys import OWNER, Key, new_key
from tests.support.publishing_pages import REGISTRY, USERS_PAGE
from tests.support.servers import registry, web_server, with_password
from tests.support.tools import HELM3, KUBECTL
from tests.support.words import Words

pytestmark = [
    pytest.mark.slow,
    pytest.mark.needs("cluster", "helm3", "gnupg", "web", "registry"),
]

NAME = "rabbitmq-workers"
VERSIONS = ("1.0.0", "1.0.1")


@pytest.fixture(scope="module")
def key() -> Iterator[Key]:
    """Provide the maintainer's key."""
    with new_key() as key:
        yield key


@pytest.fixture(scope="module")
def archives(tmp_path_factory: pytest.TempPathFactory, key: Key) -> Sequence[Path]:
    """Provide two signed versions of the chart."""
    folder = tmp_path_factory.mktemp("archives")
    chart = REPOSITORY / "chart"
    signing_key = SigningKey(OWNER, key.secret)
    return [
        package(chart, folder, version=version, allow_dirty=True, key=signing_key).path
        for version in VERSIONS
    ]


def consumer_log(namespace: str) -> str:
    """Return what the consumer has logged."""
    command = ["logs", f"--namespace={namespace}", f"deploy/demo-{NAME}-consumer"]
    return run([KUBECTL.path(), *command]).stdout


def test_publishing_guide_installs_and_upgrades_a_chart(
    cluster: Cluster,
    archives: Sequence[Path],
    key: Key,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    namespace = "published"
    ensure_namespace(connect(cluster.kubeconfig, None), namespace)
    home = Helm(HELM3, tmp_path / "helm")
    for name, text in homes(home.home).items():
        monkeypatch.setenv(name, text)
    monkeypatch.setenv("KUBECONFIG", str(cluster.kubeconfig))
    monkeypatch.setenv("HELM_NAMESPACE", namespace)
    # The nodes' Python has no wheel of six, so the pods must reach the index.
    code = {"files": {"requirements.txt": "six"}}
    index = {"url": package_index(cluster, "six")}
    values = {"workerDefaults": {"code": code, "packageIndex": index}}
    (tmp_path / "values.yaml").write_text(json.dumps(values))
    (tmp_path / "keys.gpg").write_bytes(key.public.read_bytes())
    site = tmp_path / "site"
    publish: Words = [CHARTPROOF, "publish", *archives, "--apply"]
    run([*publish, "--to", site], timeout=60)
    storage = tmp_path / "registry"
    with web_server(site) as url, registry(storage, with_password(storage)) as host:
        home("registry", "login", host, "-u", servers.NAME, "-p", servers.PASSWORD, "--plain-http")
        run([*publish, "--to", f"oci://{host}/charts", "--plain-http"], timeout=60)
        home("repo", "add", "charts", url)
        page = section(USERS_PAGE, "Install and upgrade").replace(REGISTRY, host)
        for outcome in follow(page, tmp_path, str(HELM3.path().parent)):
            transcript = f"$ {outcome.command.words}\n{outcome.printed}"
            assert outcome.code == 0, transcript
            assert not outcome.missing, transcript
            if outcome.command.words.startswith("helm test"):
                wait_for(lambda: "Hello World" in consumer_log(namespace))
            if "upgrade" in outcome.command.words:
                deployed = home("list", "--namespace", namespace, "--output", "json")
                assert f'"chart":"{NAME}-1.0.1"' in deployed
                assert '"status":"deployed"' in deployed
    assert home("list", "--namespace", namespace, "--short") == ""
