"""Any bad response from a registry becomes a one-line error."""

from collections.abc import Callable
from functools import partial
from itertools import repeat

import httpx
import pytest

from chartproof.errors import ChartproofError
from chartproof.publish.repository.registry import Registry
from chartproof.registry_login import Login

Answer = Callable[[httpx.Request], httpx.Response]
DEEP = "[" * 100_000


def registry(monkeypatch: pytest.MonkeyPatch, answer: Answer, login: Login | None) -> Registry:
    """Return a client whose requests go to a function."""
    answered = partial(httpx.Client, transport=httpx.MockTransport(answer))
    monkeypatch.setattr(httpx, "Client", answered)
    return Registry("registry.example.com", login=login)


@pytest.mark.parametrize("body", [b"[1]", b"\xff\xfe", b'{"layers": [{}]}', DEEP.encode()], ids=len)
def test_invalid_manifest_is_reported(monkeypatch: pytest.MonkeyPatch, body: bytes) -> None:
    client = registry(monkeypatch, lambda _: httpx.Response(200, content=body), None)
    with pytest.raises(ChartproofError, match=r"charts/shop:1\.0\.0: invalid manifest$"):
        client.manifest("charts/shop:1.0.0")


@pytest.mark.parametrize("status", [200, 401])
def test_oversized_response_is_refused(monkeypatch: pytest.MonkeyPatch, status: int) -> None:
    def answer(_: httpx.Request) -> httpx.Response:
        return httpx.Response(status, content=repeat(b" " * (1 << 20)))

    with pytest.raises(ChartproofError, match="the response exceeds 4,194,304 bytes"):
        registry(monkeypatch, answer, None).manifest("charts/shop:1.0.0")


@pytest.mark.parametrize("text", ['{"errors": []}', '{"errors": [1]}', DEEP], ids=len)
def test_refusal_without_a_message_is_reported_by_its_status(
    monkeypatch: pytest.MonkeyPatch, text: str
) -> None:
    client = registry(monkeypatch, lambda _: httpx.Response(403, text=text), None)
    with pytest.raises(ChartproofError, match="403 Forbidden; log in with"):
        client.manifest("charts/shop:1.0.0")


@pytest.mark.parametrize("status", [200, 404])
@pytest.mark.parametrize("text", ["none", "[1]", DEEP], ids=len)
def test_broken_token_server_is_an_error_and_not_a_missing_tag(
    monkeypatch: pytest.MonkeyPatch, text: str, status: int
) -> None:
    reason = "the token server returned 404 Not Found" if status == 404 else ""
    headers = {"WWW-Authenticate": 'Bearer realm="https://tokens.example.com"'}

    def answer(request: httpx.Request) -> httpx.Response:
        is_asked_for_tokens = request.url.host == "tokens.example.com"
        return httpx.Response(status if is_asked_for_tokens else 401, headers=headers, text=text)

    with pytest.raises(ChartproofError, match=rf"charts/shop:1\.0\.0: .* failed: {reason}"):
        registry(monkeypatch, answer, None).manifest("charts/shop:1.0.0")


def test_identity_token_is_exchanged_for_an_access_token(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def answer(request: httpx.Request) -> httpx.Response:
        if request.url.host == "tokens.example.com":
            assert "grant_type=refresh_token&refresh_token=t0ken" in request.content.decode()
            return httpx.Response(200, json={"access_token": "fresh"})
        if request.headers.get("Authorization") == "Bearer fresh":
            return httpx.Response(200, json={"config": {"mediaType": "kind"}})
        realm = 'Bearer realm="https://tokens.example.com",service="charts"'
        return httpx.Response(401, headers={"WWW-Authenticate": realm})

    manifest = registry(monkeypatch, answer, Login("", "t0ken")).manifest("charts/shop:1.0.0")
    assert manifest
    assert manifest.kind == "kind"
