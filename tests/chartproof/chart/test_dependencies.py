"""Downloads use the logins of the user's Helm, leak none of them, and start no plugin."""

import json
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from chartproof import yamlio
from tests.support.archives import packed
from tests.support.clones import commit
from tests.support.command_line import Run
from tests.support.guide import read_page, section
from tests.support.helm import Helm, homes
from tests.support.web_server import Site, index, serving

PASSWORD = "correct-horse"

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


def write_repositories(text: str) -> None:
    """Write the file in which Helm keeps the user's repositories."""
    folder = Path(os.environ["HELM_CONFIG_HOME"])
    folder.mkdir(parents=True)
    (folder / "repositories.yaml").write_text(text)


def log_in_like_the_guide(site: Site) -> None:
    """Make `site` private, and add it to Helm with the step from the guide to CI."""
    site.login = f"ci:{PASSWORD}"
    page = section(read_page("guides/chartproof/ci.md"), "Private subcharts")
    (example,) = re.findall(r"^```yaml\n(.*?)^```$", page, re.M | re.S)
    (step,) = yamlio.load(example)

    script = step["run"].replace("https://charts.example.com", site.url)
    secrets = dict.fromkeys(step["env"], PASSWORD)
    subprocess.run(["/bin/bash", "-ec", script], env=os.environ | secrets, check=True)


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
    assert "helm dependency build" in ended.err


def test_index_starts_no_plugin_in_diff(plugin_trace: Path, site: Site, chartproof: Run) -> None:
    site.pages["/index.yaml"] = index({"1.0.0": "s3://bucket/shop-1.0.0.tgz"})

    ended = chartproof("diff", "shop@1.0.0", "shop", "--repo", site.url)

    assert not plugin_trace.exists()
    assert ended.code == 2
    assert "helm pull" in ended.err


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
    assert "helm dependency build" in ended.err

    installed_helm.run("dependency", "build", "mall")
    assert plugin_trace.exists()


@needs_helm
@pytest.mark.usefixtures("installed_helm")
def test_diff_fetches_private_subcharts_by_url_and_by_alias(site: Site, chartproof: Run) -> None:
    write_repositories("repositories: [{name: unrelated, url: 's3://bucket'}]")
    log_in_like_the_guide(site)
    depend("1.0.0", shop=f"{site.url}/")
    commit(Path.cwd())
    depend("^1.0.0", shop="@company")
    commit(Path.cwd())

    ended = chartproof("diff", "HEAD~:mall", "HEAD:mall")

    assert ended.code == 0, ended.err
    assert "1.1.0" in ended.out


@needs_helm
@pytest.mark.usefixtures("installed_helm")
def test_password_reaches_neither_a_second_repository_nor_the_output(
    site: Site, chartproof: Run, tmp_path: Path
) -> None:
    log_in_like_the_guide(site)
    with serving() as other:
        other.pages["/index.yaml"] = index({"1.0.0": "cart-1.0.0.tgz"}, "cart")
        other.pages["/cart-1.0.0.tgz"] = packed(tmp_path, "cart").read_bytes()
        depend(shop="alias:company", cart=other.url)

        ended = chartproof("dependencies", "mall")

    assert ended == (0, "mall/charts/cart-1.0.0.tgz\nmall/charts/shop-1.0.0.tgz\n", "")
    assert set(other.has_password) == {False}


@needs_helm
def test_wrong_password_shows_the_servers_answer_and_no_secret(
    installed_helm: Helm, site: Site, chartproof: Run
) -> None:
    site.pages["/t0ken/index.yaml?key=t0ken"] = site.pages["/index.yaml"]
    url = f"{site.url}/t0ken?key=t0ken"
    installed_helm("repo", "add", "company", url, "--username", "ci", "--password", PASSWORD)
    site.login = "ci:changed"
    depend(shop="@company")

    code, out, err = chartproof("dependencies")

    assert (code, out) == (2, "")
    assert re.search(r"shop: .*401 Unauthorized\n.*helm repo add", err, re.S)
    assert PASSWORD not in err
    assert "t0ken" not in err


@needs_helm
@pytest.mark.usefixtures("installed_helm")
def test_broken_repositories_file_is_named_but_not_quoted(chartproof: Run) -> None:
    write_repositories(f"repositories: [{{name: company, password: *{PASSWORD}}}]")
    depend(shop="@company")

    ended = chartproof("dependencies")

    assert "repositories.yaml is not valid YAML" in ended.err
    assert PASSWORD not in ended.err


def test_private_repository_without_helm_shows_the_servers_answer_and_no_token(
    site: Site, chartproof: Run
) -> None:
    site.login = f"ci:{PASSWORD}"
    depend(shop=site.url.replace("//", "//t0ken@") + "/t0ken")

    ended = chartproof("dependencies")

    assert ended.code == 2
    assert re.search(r"shop: .*401 Unauthorized\n.*install Helm", ended.err, re.S)
    assert "t0ken" not in ended.err


def test_login_page_in_place_of_one_archive_fails_and_changes_no_archive(
    site: Site, chartproof: Run, tmp_path: Path
) -> None:
    old = {packed(Path("mall/charts"), name) for name in ("cart", "shop")}
    site.pages["/public/index.yaml"] = index({"1.1.0": "cart-1.1.0.tgz"}, "cart")
    site.pages["/public/cart-1.1.0.tgz"] = packed(tmp_path, "cart", "1.1.0").read_bytes()
    site.pages["/shop-1.1.0.tgz"] = b"<html>Please sign in</html>"
    depend("1.1.0", cart=f"{site.url}/public", shop=site.url)

    ended = chartproof("dependencies")

    assert ended.code == 2
    assert re.search("the subcharts shop: .*login page", ended.err)
    assert set(Path("mall/charts").iterdir()) == old


def test_error_marks_the_path_that_it_cuts_from_a_url(site: Site, chartproof: Run) -> None:
    depend(shop=f"{site.url}/mistyped")
    assert f"{site.url}/... : 404" in chartproof("dependencies").err


def test_unknown_version_gets_no_advice_to_log_in(site: Site, chartproof: Run) -> None:
    depend("9.0.0", shop=site.url)

    ended = chartproof("dependencies")

    assert "version in Chart.yaml" in ended.err
    assert "helm repo add" not in ended.err
