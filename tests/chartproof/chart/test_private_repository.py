"""A pull sends a repository's password to that repository only."""

from functools import partial
from pathlib import Path

import httpx
import pytest

from chartproof.chart.helm import helm_sdk
from chartproof.shell import run
from tests.support.certificates import Authority
from tests.support.web_server import index, serving


def pull(folder: Path, chart: str, repo: str | None = None, version: str | None = None) -> bytes:
    helm_sdk.pull(chart, folder, repo=repo, version=version, username="bob", password="builder")
    (archive,) = folder.glob("*.tgz")
    return archive.read_bytes()


@pytest.mark.parametrize("by", ["index", "redirect"])
def test_password_stays_with_the_repository_if_the_archive_is_elsewhere(
    by: str, tmp_path: Path
) -> None:
    with serving() as repository, serving() as other:
        other.pages["/a.tgz"] = b"archive"
        repository.pages["/a.tgz"] = f"{other.url}/a.tgz"
        url = f"{other.url}/a.tgz" if by == "index" else "a.tgz"
        repository.pages["/index.yaml"] = index({"1.0.0": url})
        assert pull(tmp_path, "shop", repository.url) == b"archive"
    assert all(repository.has_password)
    assert other.has_password == [False]


@pytest.mark.parametrize(("version", "content"), [(None, b"1.10.0"), ("1.9.0", b"1.9.0")])
def test_pull_takes_the_given_version_or_the_latest_stable_one(
    version: str | None, content: bytes, tmp_path: Path
) -> None:
    versions = ("1.9.0", "2.0.0-rc.1", "1.10.0")
    with serving() as repository:
        repository.pages |= {f"/charts/{it}.tgz": it.encode() for it in versions}
        repository.pages["/charts/index.yaml"] = index({it: f"{it}.tgz" for it in versions})
        assert pull(tmp_path, "shop", f"{repository.url}/charts", version) == content


def test_redirect_to_http_gets_no_password(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    def respond(request: httpx.Request) -> httpx.Response:
        if request.url.scheme == "https":
            return httpx.Response(302, headers={"Location": "http://example.org/a.tgz"})
        return httpx.Response(200, text=request.headers.get("Authorization", "anonymous"))

    monkeypatch.setattr(
        httpx, "Client", partial(httpx.Client, transport=httpx.MockTransport(respond))
    )
    assert pull(tmp_path, "https://example.org/a.tgz") == b"anonymous"


def test_private_ca_is_trusted_only_once_it_is_in_the_systems_store(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    company = Authority(tmp_path / "company")
    run(["openssl", "rehash", company.folder])
    # While this is set, httpx ignores SSL_CERT_DIR, which can then stand for the system's store.
    monkeypatch.setenv("SSL_CERT_FILE", str(Authority(tmp_path / "public").ca))

    with serving(company.issue("127.0.0.1")) as repository:
        repository.pages["/a.tgz"] = b"archive"
        with pytest.raises(helm_sdk.SdkError, match="CERTIFICATE_VERIFY_FAILED"):
            pull(tmp_path, f"{repository.url}/a.tgz")

        monkeypatch.setenv("SSL_CERT_DIR", str(company.folder))
        assert pull(tmp_path, f"{repository.url}/a.tgz") == b"archive"
