"""Provides each major version of Sentry's SDK to a worker."""

import sys
from pathlib import Path

import pytest

from chartproof.shell import run
from devcluster.host.cache import cache_dir, once
from tests.support import program

SDK_VERSIONS = [3, pytest.param(2, marks=pytest.mark.slow)]


def install_version_2(folder: Path) -> None:
    pip = [sys.executable, "-m", "pip"]
    run([*pip, "install", "--no-deps", "--target", folder, "sentry-sdk==2.78.0"])


def environment_with_sdk(version: int) -> dict[str, str]:
    environment = program.environment()
    if version == 2:
        environment["PYTHONPATH"] += f":{once(cache_dir() / 'wheels/sentry-2', install_version_2)}"
    return environment
