"""Helpers that inspect a classic repository."""

import hashlib
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml


def index_of(folder: Path) -> dict[str, Any]:
    """Read index.yaml, as strictly as any reader."""
    body = yaml.safe_load((folder / "index.yaml").read_text())
    assert isinstance(body, dict)
    return body


def versions(folder: Path) -> list[str]:
    """Return the versions of `shop` in index order, checking each archive's digest."""
    entries = index_of(folder)["entries"]["shop"]
    for entry in entries:
        (url,) = entry["urls"]
        assert hashlib.sha256((folder / url).read_bytes()).hexdigest() == entry["digest"]
    return [entry["version"] for entry in entries]


def content(folder: Path) -> Mapping[str, bytes]:
    """Return every file by its name."""
    return {file.name: file.read_bytes() for file in folder.iterdir() if file.is_file()}
