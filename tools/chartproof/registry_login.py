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
_DOCKER_HUB_KEY = "https://index.docker.io/v1/"


class Login(NamedTuple):
    """A username and password. For an identity token, the name is empty."""

    name: str
    password: str


def registry_config() -> Path:
    """Return the file in which Helm keeps its logins, as `helm env HELM_REGISTRY_CONFIG` does."""
    if file := os.environ.get("HELM_REGISTRY_CONFIG"):
        return Path(file)
    if helm_home := os.environ.get("HELM_CONFIG_HOME"):
        return Path(helm_home, "registry", "config.json")

    default = "Library/Preferences" if sys.platform == "darwin" else ".config"
    base = os.environ.get("XDG_CONFIG_HOME") or Path.home() / default
    return Path(base, "helm", "registry", "config.json")


def find_login(host: str, config: Path) -> Login | None:
    """Return a registry's login from Helm's file, then Docker's, or None. Raises InputError."""
    docker_config = Path(os.environ.get("DOCKER_CONFIG") or Path.home() / ".docker", "config.json")
    key = _DOCKER_HUB_KEY if host in DOCKER_HUB else host

    for file in filter(Path.is_file, (config, docker_config)):
        try:
            logins = json.loads(file.read_text("utf-8"))
            login = _read_login(logins, key)
        except (AttributeError, LookupError, TypeError, ValueError) as error:
            raise InputError(f"{file}: expected logins as JSON: {error}") from error
        if login:
            return login
    return None


def _read_login(config: dict[str, Any], key: str) -> Login | None:
    entry = (config.get("auths") or {}).get(key) or {}
    if entry.get("identitytoken"):
        return Login("", entry["identitytoken"])
    if entry.get("auth"):
        name, _, password = base64.b64decode(entry["auth"]).decode().partition(":")
        return Login(name, password)

    helper = (config.get("credHelpers") or {}).get(key) or config.get("credsStore")
    if not helper:
        return None

    result = run([f"docker-credential-{helper}", "get"], input=key, check=False)
    if result.returncode:
        return None

    credentials = json.loads(result.stdout)
    return Login(credentials["Username"].replace("<token>", ""), credentials["Secret"])
