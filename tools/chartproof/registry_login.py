"""Reads the credentials from `helm registry login` and `docker login`."""

import base64
import json
import os
import sys
from pathlib import Path
from typing import Any, NamedTuple

from chartproof.errors import InputError
from chartproof.shell import run

DOCKER_HUB = {"docker.io", "index.docker.io", "registry-1.docker.io"}
_DOCKER_HUBS_LOGIN = "https://index.docker.io/v1/"


class Login(NamedTuple):
    """A username and password. For an identity token, the name is empty."""

    name: str
    password: str


def registry_config() -> Path:
    """Return the file in which Helm keeps its logins, as `helm env HELM_REGISTRY_CONFIG` does."""
    if given := os.environ.get("HELM_REGISTRY_CONFIG"):
        return Path(given)
    if given := os.environ.get("HELM_CONFIG_HOME"):
        return Path(given, "registry", "config.json")
    home = "Library/Preferences" if sys.platform == "darwin" else ".config"
    base = os.environ.get("XDG_CONFIG_HOME") or Path.home() / home
    return Path(base, "helm", "registry", "config.json")


def find_login(host: str, config: Path) -> Login | None:
    """Return a registry's login from Helm's file, then Docker's, or None. Raises InputError."""
    dockers = Path(os.environ.get("DOCKER_CONFIG") or Path.home() / ".docker", "config.json")
    for file in filter(Path.is_file, (config, dockers)):
        try:
            known = json.loads(file.read_text("utf-8"))
            login = _login(known, _DOCKER_HUBS_LOGIN if host in DOCKER_HUB else host)
        except (AttributeError, LookupError, TypeError, ValueError) as error:
            raise InputError(f"{file}: expected logins as JSON: {error}") from error
        if login:
            return login
    return None


def _login(config: dict[str, Any], key: str) -> Login | None:
    entry = (config.get("auths") or {}).get(key) or {}
    if entry.get("identitytoken"):
        return Login("", entry["identitytoken"])
    if entry.get("auth"):
        name, _, password = base64.b64decode(entry["auth"]).decode().partition(":")
        return Login(name, password)
    if helper := (config.get("credHelpers") or {}).get(key) or config.get("credsStore"):
        done = run([f"docker-credential-{helper}", "get"], input=key, check=False)
        if done.returncode == 0:
            found = json.loads(done.stdout)
            return Login(found["Username"].replace("<token>", ""), found["Secret"])
    return None
