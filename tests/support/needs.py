"""Test requirements, and what happens when the machine doesn't meet them.

Mark a test with `@pytest.mark.needs("cluster")`. If the requirement is missing, the test is skipped
and the summary says why. With CHARTPROOF_REQUIRE=all, as in CI, it fails instead.
"""

import os
import shutil
import socket
import subprocess
import sys
from collections.abc import Callable, Mapping
from functools import cache
from importlib.util import find_spec

import pytest

from devcluster.engines import docker
from devcluster.engines.node.check import machine_problem, namespaces_problem
from devcluster.host.broker import NEWEST_ON_CONDA_FORGE, install_newest
from devcluster.host.debian import packages_problem
from tests.support.fault_proxy import drop_packets

REQUIRE = "CHARTPROOF_REQUIRE"


def missing_root() -> str | None:
    """Return why root access is unavailable, or None."""
    if sys.platform != "linux":
        return f"it needs Linux, this is {sys.platform}"
    if os.geteuid() != 0:
        return f"it needs root, this is uid {os.geteuid()}"
    return None


def missing_go() -> str | None:
    """Return why Go is unavailable, or None."""
    if shutil.which("go") or find_spec("pip"):
        return None
    return "it needs Go or pip to fetch it"


@cache
def missing_debian() -> str | None:
    """Return why a Debian root file system cannot be built, or None."""
    problem = packages_problem()
    return f"it {problem.reason}" if problem else None


def missing_package(name: str) -> Callable[[], str | None]:
    """Return a check that a Debian package can be unpacked."""

    def missing() -> str | None:
        if shutil.which("apt-get") and shutil.which("dpkg-deb"):
            return None
        return f"it needs apt-get and dpkg-deb for {name}"

    return missing


def missing_command(name: str) -> Callable[[], str | None]:
    """Return a check that a command is on PATH."""
    return lambda: None if shutil.which(name) else f"it needs {name}"


def missing_gnupg() -> str | None:
    """Return why GnuPG is unavailable, or None."""
    return None if shutil.which("gpg") and shutil.which("gpg-agent") else "it needs GnuPG"


@cache
def missing_packages() -> str | None:
    """Return why pip cannot install new packages, or None."""
    if not find_spec("pip"):
        return "it needs pip"
    asked = [sys.executable, "-m", "pip", "--disable-pip-version-check", "index", "versions", "pip"]
    done = subprocess.run(asked, capture_output=True, check=False)
    return "it needs a package index that answers pip" if done.returncode else None


@cache
def missing_namespaces() -> str | None:
    """Return why this user cannot create namespaces, or None."""
    problem = namespaces_problem()
    return f"it {problem.reason}" if problem else None


def missing_socket_filter() -> str | None:
    """Return why `drop_packets` cannot work, or None. Only newer kernels ask for a privilege."""
    with socket.socket() as probe:
        try:
            drop_packets(probe)
        except OSError:
            return "it needs Linux and CAP_NET_ADMIN to drop the packets of a TCP socket"
    return None


def uses_kind() -> bool:
    """Return whether TEST_ENGINE selects kind. Raises UsageError for an unknown engine."""
    engine = os.environ.get("TEST_ENGINE") or "node"
    if engine not in ("node", "kind"):
        raise pytest.UsageError(f"TEST_ENGINE: found {engine!r}, expected node or kind")
    return engine == "kind"


@cache
def missing_cluster() -> str | None:
    """Return why the selected engine cannot run here, or None."""
    return docker.unavailable_reason() if uses_kind() else missing_node_engine()


@cache
def missing_node_engine() -> str | None:
    """Return why a test cannot have our own nodes, or None."""
    if uses_kind():
        return "it needs more than kind offers, such as access to the nodes; use TEST_ENGINE=node"
    problem = machine_problem()
    return problem.reason if problem else None


def missing_rabbitmq_4_3() -> str | None:
    """Return why RabbitMQ 4.3, the chart's version, is unavailable, or None."""
    version = install_newest().version
    if version != NEWEST_ON_CONDA_FORGE:
        return None
    return f"without a usable package from Debian, the broker is conda-forge's {version}"


NEEDS: Mapping[str, Callable[[], str | None]] = {
    "root": missing_root,
    "namespaces": missing_namespaces,
    "socket-filter": missing_socket_filter,
    "debian": missing_debian,
    "cluster": missing_cluster,
    "node-engine": missing_node_engine,
    "rabbitmq-4.3": missing_rabbitmq_4_3,
    "broker": lambda: None,  # Never missing: every Linux can download these programs.
    "helm3": lambda: None,
    "helm4": lambda: None,
    "argocd": lambda: None,
    "cosign": lambda: None,
    "buildx": lambda: None,
    "actionlint": lambda: None,
    "zizmor": lambda: None,
    "kubeconform": missing_go,
    "promtool": missing_package("promtool"),
    "registry": missing_package("docker-registry"),
    "web": missing_package("caddy"),
    "go": missing_go,
    "npm": missing_command("npm"),
    "maven": missing_command("mvn"),
    "gnupg": missing_gnupg,
    "packages": missing_packages,
}

SLOW = frozenset(
    (
        "cluster",
        "node-engine",
        "namespaces",
        "helm3",
        "helm4",
        "argocd",
        "cosign",
        "buildx",
        "actionlint",
        "zizmor",
        "kubeconform",
        "promtool",
        "registry",
        "web",
        "go",
    )
)
"""The requirements that mark a test as slow, so that `make test` leaves it out."""


def requirements(item: pytest.Item) -> list[str]:
    """Return a test's requirements."""
    return [what for marker in item.iter_markers("needs") for what in marker.args]


def missing_reason(what: str) -> str | None:
    """Return why `what` is unavailable, or None.

    Raises ValueError for an unknown requirement, so that a typo cannot pass.
    """
    if what not in NEEDS:
        raise ValueError(f"unknown need {what!r}: one of {', '.join(sorted(NEEDS))}")
    return NEEDS[what]()


def all_required() -> bool:
    """Return whether a missing need is a failure rather than a skip."""
    return os.environ.get(REQUIRE) == "all"
