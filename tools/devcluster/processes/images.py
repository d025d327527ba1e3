"""Replaces container images with local files and settings."""

import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from importlib.metadata import entry_points
from importlib.util import find_spec
from pathlib import Path

from chartproof.errors import InputError
from devcluster.debian import Root
from devcluster.processes.container import Mount
from devcluster.standin import (
    ACCOUNTS,
    ENVIRONMENT,
    FILES,
    PACKAGES,
    SUITE,
    USER,
    is_broker,
)

# System folders to mount if they exist. NixOS keeps everything in /nix.
SYSTEM = ("bin", "lib", "lib32", "lib64", "nix", "sbin", "usr")
SETTINGS = ("alternatives", "ca-certificates", "ld.so.cache", "localtime", "pki", "ssl")
PROGRAMS = Path(sys.executable).parent
DEFAULT_USER = 10001  # any id but root's
# Resolve names from /etc/hosts only, and return every matching address.
LOOKUP = {"host.conf": "multi on\n", "nsswitch.conf": "hosts: files\n"}
# Top-level folders with content. Which ones exist depends on the architecture.
FOLDERS = ("bin", "etc", "lib", "lib64", "sbin", "usr", "var")
BROKER_ROOT = Root(
    "rabbitmq-root",
    SUITE,
    PACKAGES,
    {
        **ACCOUNTS,
        **{f"etc/{name}": text for name, text in LOOKUP.items()},
        "etc/hosts": "127.0.0.1 localhost\n",
        **FILES,
    },
)


@dataclass(frozen=True)
class StandIn:
    """The mounts and settings that replace an image."""

    mounts: Sequence[Mount]
    env: Mapping[str, str]
    user: int
    entrypoint: Sequence[str] = ()
    command: Sequence[str] = ()


def stand_in(reference: str) -> StandIn:
    """Return Debian's RabbitMQ for the official image, and this machine's Python for any other."""
    if is_broker(reference):
        return broker_image()
    # As in apps/Dockerfile.
    image = local_image("workers")
    return replace(image, env={**image.env, "PYTHONPATH": "/app"})


def broker_image() -> StandIn:
    """Return RabbitMQ: 90 MB to download once, 250 MB in the cache."""
    tops = [BROKER_ROOT.folder() / name for name in FOLDERS]
    mounts = [Mount(str(top), f"/{top.name}") for top in tops if top.exists()]
    return StandIn(mounts, ENVIRONMENT, USER, command=["rabbitmq-server"])


def local_image(entrypoint: str = "") -> StandIn:
    """Return this machine's system and our Python environment.

    `entrypoint` names a console script. Raises InputError if it is not installed.
    """
    scripts = entry_points(group="console_scripts", name=entrypoint)
    if entrypoint and not scripts:
        raise InputError(f"{PROGRAMS / entrypoint}: not found; install its package with pip")

    folders = {Path(sys.prefix), Path(sys.base_prefix)}
    for script in scripts:  # An editable install lives outside the environment.
        module = find_spec(script.module.partition(".")[0])
        if module and module.origin:
            folders.add(Path(module.origin.removesuffix("__init__.py")).parent)

    system = [Path("/", name) for name in SYSTEM] + [Path("/etc", name) for name in SETTINGS]
    mounted = [path for path in system if path.exists()]
    for folder in sorted(folders):
        if not any(map(folder.is_relative_to, mounted)):
            mounted.append(folder)

    return StandIn(
        [Mount(str(path), str(path)) for path in mounted],
        {"PATH": f"{PROGRAMS}:/usr/local/bin:/usr/bin:/bin"},
        DEFAULT_USER,
        entrypoint=[entrypoint] if entrypoint else [],
    )
