"""Every kind of chart reference loads, and downloads are cleaned up."""

import os
import subprocess
import tempfile
import threading
from base64 import b64encode
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from chartproof.chart.dependencies import download_missing
from chartproof.chart.helm import helm_sdk
from chartproof.diff.reference import Source, load_charts
from chartproof.errors import InputError
from tests.support.archives import packed
from tests.support.certificates import Authority
from tests.support.clones import commit, git
from tests.support.command_line import CHARTPROOF, runner
from tests.support.helm import Helm
from tests.support.inline import write_chart
from tests.support.servers import NAME, PASSWORD, registry, web_server, with_password
from tests.support.tools import HELM3, HELM4
from tests.support.words import Words

COLOR = "kind: Color\napiVersion: v1\nmetadata: {name: shop}\ncolor: {{ .Values.color }}\n"


@pytest.fixture
def repository(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Change into a git repository with two revisions of the chart in charts/shop."""
    folder = tmp_path / "repository"
    files = {"templates/color.yaml": COLOR, "values.yaml": "color: red\n"}
    write_chart(folder / "charts/shop", {**files, "ci/blue-values.yaml": "color: blue\n"})
    commit(folder)
    git(folder, "tag", "v1.0.0")
    (folder / "charts/shop/values.yaml").write_text("color: green\n")
    monkeypatch.chdir(folder)
    return folder


def colors(old: str, new: str, source: Source | None = None) -> tuple[str, str]:
    """Load two chart references, and return each chart's default color."""
    with load_charts(old, new, source or Source()) as (before, after):
        return before.values["color"], after.values["color"]


@pytest.mark.usefixtures("repository")
@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("v1.0.0:charts/shop", "charts/shop"),
        ("git:v1.0.0", "charts/shop"),
        ("git:v1.0.0", "charts/../charts/shop/"),
        ("HEAD:./charts/shop", "charts/shop"),
    ],
)
def test_revision_is_compared_with_the_work_tree(old: str, new: str) -> None:
    assert colors(old, new) == ("red", "green")


def test_revision_path_resolves_from_a_subfolder(
    repository: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    commit(repository)
    monkeypatch.chdir(repository / "charts")
    assert colors("v1.0.0:charts/shop", "HEAD:./shop") == ("red", "green")
    assert colors("git:v1.0.0", "HEAD:charts/shop") == ("red", "green")
    assert colors("git:v1.0.0", "shop") == ("red", "green")


def test_revision_is_looked_up_in_the_charts_repository(
    repository: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    assert colors("git:v1.0.0", str(repository / "charts/shop")) == ("red", "green")


def test_loading_a_revision_leaves_work_tree_and_index_unchanged(repository: Path) -> None:
    (repository / "charts/shop/new.yaml").write_text("")
    git(repository, "add", "charts/shop/new.yaml")
    before = git(repository, "status", "--porcelain")
    colors("git:v1.0.0", "charts/shop")
    assert git(repository, "status", "--porcelain") == before != ""


def test_revision_keeps_cases_that_are_marked_export_ignore(
    repository: Path,
) -> None:
    (repository / ".gitattributes").write_text("ci export-ignore\n")
    commit(repository)
    with load_charts("HEAD:charts/shop", "charts/shop", Source()) as (before, _):
        assert [case.name for case in before.cases()] == ["blue"]
        assert before.case("blue").values == {"color": "blue"}


def test_links_and_local_dependencies_come_from_the_revision(repository: Path) -> None:
    chart = repository / "charts/shop"
    (repository / "schema.json").write_text('{"type": "object"}')
    (chart / "values.schema.json").symlink_to("../../schema.json")
    write_chart(repository / "charts/paint", {"values.yaml": "shade: dark\n", "Chart.yaml": PAINT})
    (chart / "Chart.yaml").write_text(
        "apiVersion: v2\nname: shop\nversion: 1.0.0\n"
        "dependencies: [{name: paint, version: 1.0.0, repository: 'file://../paint'}]\n"
    )
    commit(repository)
    (repository / "charts/paint/values.yaml").write_text("shade: bright\n")
    with load_charts("HEAD:charts/shop", "v1.0.0:charts/shop", Source()) as (before, _):
        assert before.schema == {"type": "object"}
        assert before.values["paint"]["shade"] == "dark"


PAINT = "apiVersion: v2\nname: paint\nversion: 1.0.0\n"


def test_archive_is_unpacked_for_its_cases_and_cleaned_up(
    repository: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    archive = helm_sdk.package(repository / "charts/shop", tmp_path, None, None)
    temporary = tmp_path / "temporary"
    temporary.mkdir()
    monkeypatch.setattr(tempfile, "tempdir", str(temporary))
    with load_charts(str(archive), "v1.0.0:charts/shop", Source()) as charts:
        assert [[case.name for case in chart.cases()] for chart in charts] == [["blue"], ["blue"]]
        assert list(temporary.iterdir()) != []
    assert list(temporary.iterdir()) == []


@pytest.fixture(scope="module")
def published(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """Serve a classic Helm repository with two versions of `shop`, and provide its URL."""
    folder = tmp_path_factory.mktemp("web") / "charts"
    folder.mkdir()
    for version, key in (("1.0.0", "a"), ("1.1.0", "b")):
        packed(folder, version=version, key=key)
    with web_server(folder) as url:
        Helm(HELM4, folder.parent)("repo", "index", folder, "--url", url)
        yield url


def keys(old: str, new: str, source: Source) -> tuple[str, str]:
    """Load two chart references, and return each chart's default for `key`."""
    with load_charts(old, new, source) as (before, after):
        return before.values["key"], after.values["key"]


@pytest.mark.needs("web", "helm4")
def test_repository_chart_is_selected_by_name_and_version(published: str) -> None:
    source = Source(repo=published)
    assert keys("shop@1.0.0", "shop@1.1.0", source) == ("a", "b")
    assert keys("shop@1.0.0", "shop", source) == ("a", "b")
    assert keys("shop", "shop@1.1.0", Source(repo=published, version="1.0.0")) == ("a", "b")
    assert keys("shop@~1.0", f"{published}/shop-1.1.0.tgz", source) == ("a", "b")


@pytest.mark.needs("web", "helm4")
def test_missing_repository_chart_is_reported_with_its_url(published: str) -> None:
    with pytest.raises(InputError) as error:
        keys("shop@3.0.0", "shop", Source(repo=published))
    assert str(error.value).startswith(f"shop@3.0.0 in {published}: ")
    assert 'chart "shop" version "3.0.0" not found' in str(error.value)
    with pytest.raises(InputError, match=r"shop-9\.tgz: .*404"):
        keys(f"{published}/shop-9.tgz", "shop", Source(repo=published))


@pytest.mark.needs("web", "helm4")
def test_uncommitted_subcharts_of_a_revision_are_downloaded(
    published: str, repository: Path
) -> None:
    chart = repository / "charts/shop"
    asks = "apiVersion: v2\nname: mall\nversion: 1.0.0\ndependencies:\n  - name: shop\n"
    (chart / "Chart.yaml").write_text(f"{asks}    version: 1.0.0\n    repository: {published}\n")
    commit(repository)
    with load_charts("HEAD:charts/shop", "v1.0.0:charts/shop", Source()) as (before, _):
        assert before.values["shop"]["key"] == "a"
    assert not (chart / "charts").exists()
    (chart / "Chart.yaml").write_text(f"{asks}    version: 9.0.0\n    repository: {published}\n")
    commit(repository)
    with pytest.raises(
        InputError, match=r"^HEAD:charts/shop: cannot fetch the subcharts shop: .*9"
    ):
        colors("HEAD:charts/shop", "v1.0.0:charts/shop")


@pytest.mark.needs("web")
def test_missing_subchart_is_downloaded_in_its_locked_version_and_replaced_once_outdated(
    published: str, tmp_path: Path
) -> None:
    dependency = f"dependencies: [{{name: shop, version: '%s', repository: '{published}'}}]"
    files = {"Chart.yaml": PAINT + dependency % ">=1.0.0", "Chart.lock": dependency % "1.0.0"}
    write_chart(tmp_path / "mall", files)
    assert [*download_missing(tmp_path / "mall")] == [tmp_path / "mall/charts/shop-1.0.0.tgz"]
    assert [*download_missing(tmp_path / "mall")] == []
    (tmp_path / "mall/Chart.yaml").write_text(PAINT + dependency % ">1.0.0")
    assert [*download_missing(tmp_path / "mall")] == [*(tmp_path / "mall/charts").iterdir()]


@pytest.mark.needs("web")
def test_download_over_the_size_limit_is_an_input_error(tmp_path: Path) -> None:
    with (tmp_path / "shop.tgz").open("wb") as sparse:
        sparse.truncate(1_500_000_000)
    with web_server(tmp_path) as url, pytest.raises(InputError, match=r"^.* limit of 512 MiB$"):
        keys(f"{url}/shop.tgz", "chart", Source())


class Guarded(SimpleHTTPRequestHandler):
    """Serves files behind basic authentication."""

    def do_GET(self) -> None:
        if self.headers.get("Authorization") != f"Basic {b64encode(b'bob:builder').decode()}":
            self.send_error(401)
        else:
            super().do_GET()

    def log_message(self, *_: object) -> None:
        """Keep the log quiet."""


@pytest.mark.needs("helm4")
def test_private_repository_accepts_username_and_password(tmp_path: Path) -> None:
    packed(tmp_path)
    subprocess.run([HELM4.path(), "repo", "index", tmp_path], check=True, capture_output=True)
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(Guarded, directory=tmp_path)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        repo = f"http://127.0.0.1:{server.server_port}"
        given = Source(repo=repo, username="bob", password="builder")
        try:
            assert keys("shop", "shop@1.0.0", given) == ("a", "a")
            with pytest.raises(InputError, match="401"):
                keys("shop", "shop", Source(repo=repo))
        finally:
            server.shutdown()


@pytest.mark.needs("registry", "helm3")
def test_registry_chart_is_selected_by_tag_digest_or_version(tmp_path: Path) -> None:
    with registry(tmp_path / "registry") as host:
        digests = []
        for version, key in (("1.0.0", "a"), ("1.1.0+x.2", "b")):
            archive = packed(tmp_path, version=version, key=key)
            done = Helm(HELM3, tmp_path).run(
                "push", archive, f"oci://{host}/charts", "--plain-http"
            )
            digests += [line.split()[-1] for line in done.stderr.splitlines() if "Digest" in line]
        name, plain = f"oci://{host}/charts/shop", Source(plain_http=True)
        assert keys(f"{name}:1.0.0", f"{name}:1.1.0_x.2", plain) == ("a", "b")
        assert keys(f"{name}@{digests[0]}", f"{name}:1.1.0+x.2", plain) == ("a", "b")
        assert keys(name, name, Source(plain_http=True, version="1.0.0")) == ("a", "b")
        with pytest.raises(InputError, match=r"shop:2\.0\.0: .*not found"):
            keys(f"{name}:2.0.0", name, plain)


@pytest.mark.usefixtures("repository")
@pytest.mark.parametrize(
    ("old", "message"),
    [
        ("charts/shopp", "charts/shopp: no such file or folder; expected a folder, an archive"),
        ("charts", "charts: not a chart, it has no Chart.yaml"),
        ("v9:charts/shop", "v9: no such revision in the repository at"),
        ("v1.0.0:shop", "v1.0.0:shop: no Chart.yaml there; found charts in charts/shop"),
        ("git:v9", "v9: no such revision in the repository at"),
        ("schema.json", "schema.json: not a chart archive"),
        ("--upload-pack=x:charts/shop", "--upload-pack=x: no such revision"),
    ],
)
def test_invalid_reference_is_an_input_error(old: str, message: str) -> None:
    Path("schema.json").write_text("{}")
    with pytest.raises(InputError) as error:
        colors(old, "charts/shop")
    assert str(error.value).startswith(message)


@pytest.mark.usefixtures("repository")
def test_revision_without_path_needs_the_other_chart_to_be_a_tracked_folder(tmp_path: Path) -> None:
    with pytest.raises(InputError) as error:
        colors("git:v1.0.0", "git:HEAD")
    assert "git:REVISION needs the other chart to be a folder" in str(error.value)
    outside = write_chart(tmp_path / "outside", {}).path
    with pytest.raises(InputError, match="outside: git:REVISION needs a folder tracked by git"):
        colors("git:v1.0.0", str(outside))


@pytest.mark.usefixtures("repository")
def test_folder_is_loaded_in_place() -> None:
    with load_charts("charts/shop", "charts/shop", Source()) as (before, _):
        assert before.path == Path("charts/shop")


@pytest.mark.needs("registry", "helm4")
def test_private_registry_accepts_helm_login_or_password(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    archive = packed(tmp_path)
    config = tmp_path / "helm/registry.json"
    monkeypatch.setenv("HELM_REGISTRY_CONFIG", str(config))
    with registry(tmp_path / "registry", with_password(tmp_path / "auth")) as host:
        login = ("-u", NAME, "-p", PASSWORD)
        for words in (
            ("registry", "login", host, *login),
            ("push", archive, f"oci://{host}/charts"),
        ):
            command: Words = [HELM4.path(), *words, "--plain-http"]
            subprocess.run(command, check=True, capture_output=True)
        name = f"oci://{host}/charts/shop:1.0.0"
        run = partial(runner(monkeypatch, capsys, "diff"), name, archive, "--plain-http")
        same = "shop 1.0.0 -> 1.0.0, 1 case: defaults\n"
        assert run().out.startswith(same)
        config.unlink()
        refused = run()
        assert refused.code == 2
        assert "401" in refused.err or "credential" in refused.err
        assert run("--username", NAME, "--password", PASSWORD).out.startswith(same)


@pytest.mark.needs("registry", "helm4")
def test_private_certificate_authority_is_trusted_through_ssl_cert_file(
    tmp_path: Path,
) -> None:
    archive = packed(tmp_path)
    authority = Authority(tmp_path)
    with registry(tmp_path / "registry", certificate=authority.issue("localhost")) as host:
        push: Words = ["push", archive, f"oci://{host}/charts", "--insecure-skip-tls-verify"]
        subprocess.run([HELM4.path(), *push], check=True, capture_output=True)
        name = f"oci://{host}/charts/shop:1.0.0"
        with pytest.raises(InputError, match="failed to verify certificate"):
            keys(name, str(archive), Source())
        # SSL_CERT_FILE is read only once per process, so start a new one.
        known = {**os.environ, "SSL_CERT_FILE": str(authority.ca)}
        command: Words = [CHARTPROOF, "diff", name, archive]
        done = subprocess.run(command, capture_output=True, text=True, check=False, env=known)
        assert done.stdout.startswith("shop 1.0.0 -> 1.0.0, 1 case: defaults\n"), done.stderr


@pytest.mark.parametrize("left_out", ["blob:none", "tree:0"])
def test_a_partial_clone_runs_its_fetch_command_only_on_request(
    repository: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, left_out: str
) -> None:
    monkeypatch.delenv("GIT_NO_LAZY_FETCH", raising=False)
    commit(repository)
    git(repository, "config", "uploadpack.allowFilter", "true")
    git(tmp_path, "clone", f"--filter={left_out}", repository.as_uri(), "partial")
    monkeypatch.chdir(tmp_path / "partial")
    git(Path(), "config", "remote.origin.uploadpack", f"touch {tmp_path}/ran; git-upload-pack")
    with pytest.raises(InputError, match=r"partial clone.*GIT_NO_LAZY_FETCH=0"):
        colors("git:v1.0.0", "charts/shop")
    assert not (tmp_path / "ran").exists()
    monkeypatch.setenv("GIT_NO_LAZY_FETCH", "0")
    assert colors("git:v1.0.0", "charts/shop") == ("red", "green")
