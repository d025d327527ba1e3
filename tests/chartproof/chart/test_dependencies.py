"""Downloads use the logins of the user's Helm, leak none of them, and start no plugin."""

import json
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.archives import packed
from tests.support.command_line import Run
from tests.support.helm import Helm, homes
from tests.support.web_server import Site, index, serving

needs_helm = pytest.mark.needs("helm3", "helm4")


@pytest.fixture(autouse=True)
def _machine_without_helm(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Work in an empty folder, with empty Helm settings and no program but git."""
    programs = tmp_path / "bin"
    programs.mkdir()
    (programs / "git").symlink_to(str(shutil.which("git")))
    monkeypatch.setenv("PATH", str(programs))
    for name, folder in homes(tmp_path / "helm").items():
        monkeypatch.setenv(name, folder)

    (tmp_path / "project/mall").mkdir(parents=True)
    monkeypatch.chdir(tmp_path / "project")


@pytest.fixture
def installed_helm(helm: Helm, tmp_path: Path) -> Helm:
    """Put Helm 3 and Helm 4 on PATH in turn."""
    (tmp_path / "bin/helm").symlink_to(helm.tool.path())
    return helm


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    """Serve a repository with two versions of `shop`, each of which renders its version."""
    files = {version: f"shop-{version}.tgz" for version in ("1.0.0", "1.1.0")}
    with serving() as site:
        site.pages["/index.yaml"] = index(files)
        for version, file in files.items():
            site.pages[f"/{file}"] = packed(tmp_path, version=version, key=version).read_bytes()
        yield site


@pytest.fixture
def plugin_trace(tmp_path: Path) -> Path:
    """Install a downloader plugin for s3://, and return the file that it writes when it starts."""
    plugin = tmp_path / "helm/data/plugins/s3"
    plugin.mkdir(parents=True)
    (plugin / "plugin.yaml").write_text(
        "{name: s3, version: 1.0.0, downloaders: [{command: get, protocols: [s3]}]}"
    )
    (plugin / "get").write_text(f"#!/bin/sh\necho > '{plugin}/started'\n")
    (plugin / "get").chmod(0o755)
    return plugin / "started"


def depend(version: str = "1.0.0", **repositories: str) -> None:
    """Write the chart `mall`, with the repository of each subchart by the subchart's name."""
    entries = [
        {"name": name, "version": version, "repository": repository}
        for name, repository in repositories.items()
    ]
    metadata = {"apiVersion": "v2", "name": "mall", "version": "1.0.0", "dependencies": entries}
    Path("mall/Chart.yaml").write_text(json.dumps(metadata))


@pytest.mark.parametrize("is_variable_set", [False, True])
def test_chart_starts_no_plugin_even_if_helm_plugins_is_set(
    is_variable_set: bool, plugin_trace: Path, chartproof: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    if is_variable_set:
        monkeypatch.setenv("HELM_PLUGINS", str(plugin_trace.parents[1]))
    depend(shop="s3://bucket")

    ended = chartproof("dependencies")

    assert not plugin_trace.exists()
    assert ended.code == 2


def test_index_starts_no_plugin_in_diff(plugin_trace: Path, site: Site, chartproof: Run) -> None:
    site.pages["/index.yaml"] = index({"1.0.0": "s3://bucket/shop-1.0.0.tgz"})

    ended = chartproof("diff", "shop@1.0.0", "shop", "--repo", site.url)

    assert not plugin_trace.exists()
    assert ended.code == 2


@needs_helm
def test_index_starts_no_plugin_through_helm(
    installed_helm: Helm,
    plugin_trace: Path,
    site: Site,
    chartproof: Run,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("HELM_PLUGINS", str(plugin_trace.parents[1]))
    site.pages["/index.yaml"] = index({"1.0.0": "s3://bucket/shop-1.0.0.tgz"})
    depend(shop=site.url)

    ended = chartproof("dependencies")

    assert not plugin_trace.exists()
    assert ended.code == 2

    installed_helm.run("dependency", "build", "mall")
    assert plugin_trace.exists()
