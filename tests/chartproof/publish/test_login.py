"""Logins are found where Helm and Docker keep them; test_reference.py has Helm's own place."""

import base64
import json
from pathlib import Path

import pytest

from chartproof.errors import InputError
from chartproof.registry_login import Login, find_login

HOST = "registry.example.com"


@pytest.fixture
def helms(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Give the path of Helm's file of logins; Docker's is beside it."""
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path))
    return tmp_path / "helm.json"


def auth(name: str, password: str, host: str = HOST, **more: str) -> str:
    packed = base64.b64encode(f"{name}:{password}".encode()).decode()
    return json.dumps({"auths": {host: {"auth": packed, **more}}})


def test_helm_login_takes_precedence_over_docker_login(helms: Path) -> None:
    helms.with_name("config.json").write_text(auth("docker", "d"))
    assert find_login(HOST, helms) == Login("docker", "d")
    helms.write_text(auth("helm", "with:colon"))
    assert find_login(HOST, helms) == Login("helm", "with:colon")
    assert find_login("elsewhere.example.com", helms) is None
    helms.write_text(auth("00000000", "", identitytoken="t0ken"))
    assert find_login(HOST, helms) == Login("", "t0ken")
    helms.write_text(auth("me", "p", "https://index.docker.io/v1/"))
    assert find_login("registry-1.docker.io", helms) == Login("me", "p")


@pytest.mark.parametrize(
    "named", [{"credHelpers": {HOST: "safe"}}, {"auths": {HOST: {}}, "credsStore": "safe"}]
)
def test_configured_credential_helper_provides_the_login(
    helms: Path, monkeypatch: pytest.MonkeyPatch, named: dict[str, object]
) -> None:
    monkeypatch.setenv("PATH", f"{helms.parent}:/usr/bin:/bin")
    helms.write_text(json.dumps(named))
    script = helms.with_name("docker-credential-safe")
    for answer, code, login in (
        ({"Username": "kept", "Secret": "s"}, 0, Login("kept", "s")),
        ({"Username": "<token>", "Secret": "t0ken"}, 0, Login("", "t0ken")),
        ("credentials not found", 1, None),
    ):
        asked = f'[ "$1 $(cat)" = "get {HOST}" ] || exit 9'
        script.write_text(f"#!/bin/sh\n{asked}\necho '{json.dumps(answer)}'\nexit {code}\n")
        script.chmod(0o755)
        assert find_login(HOST, helms) == login


@pytest.mark.parametrize(
    "logins", ["{", "[1]", '{"auths": [1]}', auth("a", "b").replace("YTpi", "/w==")]
)
def test_invalid_login_file_is_reported_by_name(helms: Path, logins: str) -> None:
    helms.write_text(logins)
    with pytest.raises(InputError, match=f"^{helms}: expected logins as JSON"):
        find_login(HOST, helms)
