"""The commands that start the programs. Their libraries are installed once, into the cache."""

import hashlib
import shutil
from pathlib import Path

from chartproof.shell import run
from devcluster.host.cache import cache_dir, once
from devcluster.host.programs import Program
from tests.support.environments import python_with

PROGRAMS = Path(__file__).with_name("programs")
NODE = Program("node", "nodejs", "26.10.0")


def python(module: str) -> list[str]:
    """Return the command for a module of programs/python."""
    return [str(python_with("celery", "dramatiq", "httpx", "pika")), "-u", "-m", module]


def node() -> list[str]:
    """Return the command for the amqplib program. It needs npm."""
    folder = _build("node", ["npm", "install", "--no-audit", "--ignore-scripts"])
    return [str(NODE.path()), str(folder / "client.js")]


def spring(name: str = "spring") -> list[str]:
    """Return the command for a Spring Boot program. It needs Java 25 and Maven 3.10."""
    downloads = cache_dir() / "clients/maven"
    folder = _build(name, ["mvn", "--quiet", f"-Dmaven.repo.local={downloads}", "package"])
    return ["java", "-jar", str(folder / "target/client.jar")]


def _build(name: str, command: list[str]) -> Path:
    """Return a copy of a program's folder in which `command` has run."""

    def build(folder: Path) -> None:
        shutil.copytree(PROGRAMS / name, folder)
        run(command, cwd=folder)

    sources = [file.read_bytes() for file in sorted((PROGRAMS / name).rglob("*.*"))]
    digest = hashlib.sha256(repr(sources).encode()).hexdigest()[:12]
    return once(cache_dir() / "clients" / f"{name}-{digest}", build)
