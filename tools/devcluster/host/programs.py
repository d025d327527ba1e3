"""Prebuilt programs from conda-forge, at pinned versions."""

import asyncio
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

lazy import rattler  # The import takes 0.1 s, and most runs download nothing.
lazy from rattler import exceptions

from chartproof.errors import InputError
from devcluster.errors import DownloadError
from devcluster.host.cache import cache_dir, once

CHANNEL = "conda-forge"
OLDEST_KUBERNETES = "1.29.4"
DEFAULT_KUBERNETES = "1.34.3"
# Seconds for one request; the largest package has 60 MB.
TIMEOUT_SECONDS = 600


@dataclass(frozen=True)
class Program:
    """A command of a conda package at one version."""

    command: str
    package: str
    version: str

    @property
    def prefix(self) -> Path:
        """The folder that has the package and its dependencies, once it is installed."""
        return cache_dir() / "conda/environments" / f"{self.package}-{self.version}"

    def path(self) -> Path:
        """Return the command, downloading it on first use.

        Raises DownloadError, or InputError if the channel doesn't have this version.
        """
        once(self.prefix, lambda part: self.install(part, self.prefix))
        return self.prefix / "bin" / self.command

    def install(self, folder: Path, prefix: Path, *other_packages: str) -> None:
        """Install into `folder`, for use after it has moved to `prefix`. Raises like `path`."""
        asyncio.run(self._install(folder, prefix, other_packages))

    async def _install(self, folder: Path, prefix: Path, other_packages: Sequence[str]) -> None:
        downloads = cache_dir() / "conda"
        client = rattler.Client(timeout=TIMEOUT_SECONDS)
        gateway = rattler.Gateway(cache_dir=downloads / "index", client=client)
        try:
            records = await rattler.solve(
                [CHANNEL],
                [f"{self.package} =={self.version}", *other_packages],
                gateway=gateway,
                virtual_packages=rattler.VirtualPackage.detect(),
            )
            await rattler.install(
                records,
                folder,
                downloads / "packages",
                client=client,
                show_progress=False,
                alternative_target_prefix=prefix,
            )
        except exceptions.SolverError as error:
            message = f"{CHANNEL} has no {self.package} {self.version} for this machine"
            if self.command.startswith("kube"):
                known = f"{OLDEST_KUBERNETES} and {DEFAULT_KUBERNETES}"
                message += f"; Kubernetes {known} are known to work"
            raise InputError(message) from error
        except (exceptions.GatewayError, exceptions.InstallerError) as error:
            root_cause = str(error).rpartition("Caused by: ")[2]
            raise DownloadError(f"{self.package} {self.version}", root_cause) from error


HELM = Program("helm", "kubernetes-helm", "4.2.0")
# When you upgrade kind, check that its release notes list a node image for DEFAULT_KUBERNETES.
KIND = Program("kind", "kubernetes-kind", "0.31.0")
COREDNS = Program("coredns", "coredns", "1.8.4")


def kubectl(version: str = DEFAULT_KUBERNETES) -> Program:
    """Return the kubectl of a Kubernetes version."""
    return Program("kubectl", "kubernetes-client", version)


def kubernetes(version: str) -> Program:
    """Return the API server. The other components, such as the kubelet, are beside it."""
    return Program("kube-apiserver", "kubernetes-server", version)
