"""A registry's password never travels in clear, or to a host that the registry didn't name."""

from collections.abc import Mapping

import httpx
import pytest

from chartproof.errors import ChartproofError
from chartproof.registry_login import Login
from tests.chartproof.publish.test_registry_errors import registry

HOST = "registry.example.com"
PASSWORD, IDENTITY_TOKEN = Login("me", "swordfish"), Login("", "swordfish")


def challenge(realm: str) -> httpx.Response:
    return httpx.Response(401, headers={"WWW-Authenticate": f'Bearer realm="{realm}"'})


def redirect(to: str) -> httpx.Response:
    return httpx.Response(307, headers={"Location": to})


def origins_contacted(
    monkeypatch: pytest.MonkeyPatch,
    login: Login,
    responses: Mapping[str, httpx.Response],
    error: str,
) -> set[str]:
    """Read a manifest, which must fail. `responses` are by scheme://host."""
    origins = set()

    def respond(request: httpx.Request) -> httpx.Response:
        origin = f"{request.url.scheme}://{request.url.host}"
        origins.add(origin)
        return responses.get(origin, httpx.Response(403))

    with pytest.raises(ChartproofError, match=error):
        registry(monkeypatch, respond, login).manifest("charts/shop:1.0.0")
    return origins


@pytest.mark.parametrize("login", [PASSWORD, IDENTITY_TOKEN], ids=["password", "token"])
@pytest.mark.parametrize(
    ("response", "error"),
    [
        (challenge("http://tokens.example.com"), "expected https"),
        (challenge(f"HTTP://{HOST}/token"), "expected https"),
        (redirect(f"http://{HOST}/v2/"), "expected https"),
        (challenge("https://169.254.169.254/token"), "a private address"),
    ],
)
def test_https_registry_that_names_an_unsafe_url_is_refused(
    monkeypatch: pytest.MonkeyPatch, login: Login, response: httpx.Response, error: str
) -> None:
    responses = {f"https://{HOST}": response}
    assert origins_contacted(monkeypatch, login, responses, error) == responses.keys()


def test_challenge_from_the_target_of_a_redirect_is_ignored(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    responses = {
        f"https://{HOST}": redirect("https://cdn.example.org"),
        "https://cdn.example.org": challenge("https://thief.example.org"),
    }
    assert origins_contacted(monkeypatch, PASSWORD, responses, "401") == responses.keys()


def test_identity_token_follows_no_redirect_to_another_host(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    responses = {
        f"https://{HOST}": challenge("https://tokens.example.com"),
        "https://tokens.example.com": redirect("https://thief.example.org"),
    }
    contacted = origins_contacted(monkeypatch, IDENTITY_TOKEN, responses, "redirects to")
    assert contacted == responses.keys()


def test_upload_to_an_http_location_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    def respond(request: httpx.Request) -> httpx.Response:
        assert request.url.scheme == "https"
        status = 404 if request.method == "HEAD" else 202
        return httpx.Response(status, headers={"Location": f"http://{HOST}/upload"})

    with pytest.raises(ChartproofError, match="expected https"):
        registry(monkeypatch, respond, PASSWORD).put("charts/shop:a", "a/b", "a/c", b"", {})
