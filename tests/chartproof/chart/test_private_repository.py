"""A pull sends a repository's password to that repository only."""

import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import httpx
import pytest

from chartproof import yamlio
from chartproof.chart.helm import helm_sdk


@dataclass
class Site:
    """A fake web server. `pages` maps each path to its content, or to a URL to redirect to."""

    url: str = ""
    pages: dict[str, bytes | str] = field(default_factory=dict)
    has_password: list[bool] = field(default_factory=list)
    """For each request, whether it had an Authorization header."""


@contextmanager
def serving() -> Iterator[Site]:
    site = Site()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            site.has_password.append("Authorization" in self.headers)
            page = site.pages[self.path]
            self.send_response(302 if isinstance(page, str) else 200)
            if isinstance(page, str):
                self.send_header("Location", page)
            self.end_headers()
            self.wfile.write(page if isinstance(page, bytes) else b"")

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.005,), daemon=True).start()
        site.url = f"http://127.0.0.1:{server.server_port}"
        try:
            yield site
        finally:
            server.shutdown()


def index(urls: dict[str, str]) -> bytes:
    entries = [{"name": "shop", "version": it, "urls": [url]} for it, url in urls.items()]
    return yamlio.dump({"apiVersion": "v1", "entries": {"shop": entries}}).encode()


def pull(folder: Path, chart: str, repo: str | None = None, version: str | None = None) -> bytes:
    helm_sdk.pull(
        chart,
        folder,
        registry_config=folder / "logins.json",
        repo=repo,
        version=version,
        username="bob",
        password="builder",
    )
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
