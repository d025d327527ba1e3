"""Real chart servers on loopback: a static web server and a registry."""

import socket
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import yaml

from devcluster.host.forward import free_ports
from tests.support.tools import CADDY, DOCKER_REGISTRY
from tests.support.waiting import wait_until
from tests.support.words import Words

NAME, PASSWORD = "publisher", "correct horse"
# PASSWORD hashed with bcrypt, the only format that the registry accepts.
HTPASSWD = "publisher:$2b$04$abcdefghijklmnopqrstuujydOTSfIH/d5oUHpsygqV5X9xJLQc6e"


@contextmanager
def web_server(folder: Path) -> Iterator[str]:
    """Serve a folder, and yield its URL without a trailing slash."""
    (port,) = free_ports(1)
    words: Words = [CADDY.path(), "file-server", "--root", folder, "--listen", f"127.0.0.1:{port}"]
    with running(words, port, folder.parent / "web.log"):
        yield f"http://127.0.0.1:{port}"


@contextmanager
def registry(
    folder: Path,
    auth: Mapping[str, Any] | None = None,
    certificate: tuple[Path, Path] | None = None,
) -> Iterator[str]:
    """Run a registry that stores its data in `folder`, and yield HOST:PORT.

    To enable TLS, pass the certificate and key files for localhost as `certificate`.
    """
    (port,) = free_ports(1)
    settings: dict[str, Any] = {
        "version": 0.1,
        "log": {"level": "warn", "accesslog": {"disabled": True}},
        "storage": {"filesystem": {"rootdirectory": str(folder / "content")}},
        "http": {"addr": f"127.0.0.1:{port}"},
        **({"auth": auth} if auth else {}),
    }
    if certificate:
        settings["http"]["tls"] = dict(
            zip(("certificate", "key"), map(str, certificate), strict=True)
        )
    folder.mkdir(parents=True, exist_ok=True)
    config = folder / "config.yml"
    config.write_text(yaml.safe_dump(settings))
    with running([DOCKER_REGISTRY.path(), "serve", config], port, folder / "registry.log"):
        yield f"{'localhost' if certificate else '127.0.0.1'}:{port}"


def with_password(folder: Path) -> Mapping[str, Any]:
    """Return the settings of a registry that only NAME with PASSWORD may use."""
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "htpasswd").write_text(f"{HTPASSWD}\n")
    return {"htpasswd": {"realm": "The charts", "path": str(folder / "htpasswd")}}


@contextmanager
def running(words: list[str | Path], port: int, log: Path) -> Iterator[None]:
    with log.open("wb") as file:
        process = subprocess.Popen(words, stdout=file, stderr=subprocess.STDOUT)
    try:
        wait_until(lambda: _listens(port) or process.poll() is not None)
        assert process.poll() is None, log.read_text()
        yield
    finally:
        process.terminate()
        process.wait()


def _listens(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0
