"""The commands that start the programs. Their libraries are installed once, into the cache."""

from __future__ import annotations

import hashlib
import shutil
import sys
import venv
from pathlib import Path

from chartproof.shell import run
from devcluster.host.cache import cache_dir, once

PROGRAMS = Path(__file__).with_name("programs")
PYTHON_LIBRARIES = ("celery==5.7.0", "dramatiq==2.2.1", "pika==1.5.2")


def python(module: str) -> list[str]:
    """Return the command for a module of programs/python."""

    def install(folder: Path) -> None:
        venv.create(folder, symlinks=True)
        pip = [sys.executable, "-m", "pip", "--python", str(folder)]
        run([*pip, "install", "--quiet", *PYTHON_LIBRARIES])

    folder = once(_cache_path("python", (sys.version, PYTHON_LIBRARIES)), install)
    return [str(folder / "bin/python"), "-u", "-m", module]


def node() -> list[str]:
    """Return the command for the amqplib program. It needs Node and npm."""
    folder = _build("node", ["npm", "install", "--no-audit", "--ignore-scripts"])
    return ["node", str(folder / "client.js")]


def spring() -> list[str]:
    """Return the command for the Spring Boot program. It needs Java 17 and Maven."""
    downloads = cache_dir() / "clients/maven"
    folder = _build("spring", ["mvn", "--quiet", f"-Dmaven.repo.local={downloads}", "package"])
    return ["java", "-jar", str(folder / "target/client.jar")]


def _build(name: str, command: list[str]) -> Path:
    """Return a copy of a program's folder in which `command` has run."""

    def build(folder: Path) -> None:
        shutil.copytree(PROGRAMS / name, folder)
        run(command, cwd=folder)

    sources = [file.read_bytes() for file in sorted((PROGRAMS / name).rglob("*.*"))]
    return once(_cache_path(name, sources), build)


def _cache_path(name: str, inputs: object) -> Path:
    digest = hashlib.sha256(repr(inputs).encode()).hexdigest()[:12]
    return cache_dir() / "clients" / f"{name}-{digest}"
