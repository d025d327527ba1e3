"""Locates the file in which `helm registry login` stores credentials.

If that file has no entry for a registry, Helm itself falls back on Docker's credentials.
"""

import os
import sys
from pathlib import Path


def registry_config() -> Path:
    """Return the file in which Helm keeps its logins, as `helm env HELM_REGISTRY_CONFIG` does."""
    if file := os.environ.get("HELM_REGISTRY_CONFIG"):
        return Path(file)
    if helm_home := os.environ.get("HELM_CONFIG_HOME"):
        return Path(helm_home, "registry", "config.json")

    default = "Library/Preferences" if sys.platform == "darwin" else ".config"
    base = os.environ.get("XDG_CONFIG_HOME") or Path.home() / default
    return Path(base, "helm", "registry", "config.json")
