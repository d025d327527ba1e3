"""Locates the files in which Helm stores the user's credentials, as `helm env` does."""

import os
import sys
from pathlib import Path


def registry_config() -> Path:
    """Return the file that `helm registry login` writes.

    If that file has no entry for a registry, Helm itself falls back on Docker's credentials.
    """
    return Path(os.environ.get("HELM_REGISTRY_CONFIG") or _config_home() / "registry/config.json")


def repository_config() -> Path:
    """Return the file that `helm repo add` writes."""
    return Path(os.environ.get("HELM_REPOSITORY_CONFIG") or _config_home() / "repositories.yaml")


def _config_home() -> Path:
    if helm_home := os.environ.get("HELM_CONFIG_HOME"):
        return Path(helm_home)

    default = "Library/Preferences" if sys.platform == "darwin" else ".config"
    base = os.environ.get("XDG_CONFIG_HOME") or Path.home() / default
    return Path(base, "helm")
