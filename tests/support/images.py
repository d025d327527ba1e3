"""Local files that stand in for images, in the containers of container.py."""

import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from devcluster import REPOSITORY
from devcluster.host import standin
from devcluster.host.debian import Root
from tests.support.container import Mount

# The top-level folders that hold programs and libraries. Not all exist on every architecture.
SYSTEM = ("bin", "lib", "lib64", "sbin", "usr")
# Resolve names from /etc/hosts only, and return every matching address.
LOOKUP = {"etc/host.conf": "multi on\n", "etc/nsswitch.conf": "hosts: files\n"}
BROKER_FILES = {**standin.ACCOUNTS, **LOOKUP, "etc/hosts": "127.0.0.1 localhost\n", **standin.FILES}
BROKER_ROOT = Root("rabbitmq-root", standin.SUITE, standin.PACKAGES, BROKER_FILES)


@dataclass(frozen=True)
class StandIn:
    """The mounts and settings that replace an image."""

    mounts: Sequence[Mount]
    env: Mapping[str, str]
    user: int


def broker_image() -> StandIn:
    """Return a Debian file system with RabbitMQ. Mark the test with `needs("debian")`."""
    tops = [BROKER_ROOT.folder() / name for name in (*SYSTEM, "etc", "var")]
    mounts = [Mount(str(top), f"/{top.name}") for top in tops if top.exists()]
    return StandIn(mounts, standin.ENVIRONMENT, standin.USER)


def local_image() -> StandIn:
    """Return a stand-in made of this machine's programs, this Python environment and apps/."""
    system = [Path("/", name) for name in (*SYSTEM, "etc/ld.so.cache", "etc/ssl")]
    mounted = [path for path in system if path.exists()]
    python = Path(sys.base_prefix)  # It may be a link, as in pyenv's folder.
    for folder in (python, python.resolve(), Path(sys.prefix), REPOSITORY / "apps"):
        if not any(map(folder.is_relative_to, mounted)):
            mounted.append(folder)

    mounts = [Mount(str(path), str(path)) for path in mounted]
    return StandIn(mounts, {"PATH": f"{Path(sys.executable).parent}:/usr/bin:/bin"}, user=10001)
