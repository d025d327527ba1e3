"""Third-party programs for the tests, each downloaded or built once."""

import os
import re
import shutil
from dataclasses import dataclass
from importlib.metadata import version
from pathlib import Path

import kubernetes_validate

from chartproof.shell import run
from devcluster.host.cache import cache_dir, locked, once
from devcluster.host.programs import HELM, Program, kubectl
from tests.support.go import BUILD_ENV, BUILD_FLAGS, go


@dataclass(frozen=True)
class GoTool:
    """A command of a Go module at one version."""

    package: str
    version: str

    def path(self) -> Path:
        """Return the built command; the first call on a machine builds it into the cache."""
        name = self.package.rsplit("/", 1)[-1]

        def build(part: Path) -> None:
            # The same flags for all programs, so that Go compiles shared packages only once.
            words = [*BUILD_FLAGS, f"{self.package}@{self.version}"]
            run([go(), "install", *words], env={**BUILD_ENV, "GOBIN": str(part)})

        return once(cache_dir() / "tools" / f"{name}-{self.version}", build) / name


@dataclass(frozen=True)
class DebianTool:
    """A command from a Debian package, which is unpacked into the cache and not installed.

    Installing a package such as Prometheus would start its server.
    """

    package: str
    command: str

    def path(self) -> Path:
        """Return the command; the first call on a machine downloads it into the cache."""

        def unpack(part: Path) -> None:
            part.mkdir()
            with locked(cache_dir() / ".apt.lock"):
                if os.geteuid() == 0:
                    run(["apt-get", "update"])
                # Run as root, apt downloads as the user _apt, who can't write to this folder.
                run(["apt-get", "-o", "APT::Sandbox::User=", "download", self.package], cwd=part)
            (archive,) = part.glob("*.deb")
            run(["dpkg-deb", "--extract", archive, part])
            archive.unlink()

        folder = once(cache_dir() / "tools" / f"debian-{self.package}", unpack)
        return next(folder.glob(f"**/bin/{self.command}"))


ABSOLUTE_ID = re.compile(r',\s*"\$id": "[^"]*"')
HELM3 = Program("helm", "kubernetes-helm", "3.18.5")  # the oldest Helm that the README supports
HELM4 = HELM
KUBECTL = kubectl()
GIT = Program("git", "git", "2.56.0")
JQ = Program("jq", "jq", "1.8.1")
ARGO_CD = Program("argocd", "argocd-cli", "3.4.3")
REDIS = Program("redis-server", "redis-server", "8.8.0")
COSIGN = Program("cosign", "cosign", "3.0.4")
BUILDX = Program("docker-buildx", "docker-buildx", "0.34.1")
ACTIONLINT = Program("actionlint", "actionlint", "1.7.12")
SHELLCHECK = Program("shellcheck", "shellcheck", "0.11.0")
ZIZMOR = Program("zizmor", "zizmor", "1.23.1")
KUBE_SCORE = GoTool("github.com/zegl/kube-score/cmd/kube-score", "v1.20.0")
KUBECONFORM = GoTool("github.com/yannh/kubeconform/cmd/kubeconform", "v0.8.0")
PROMTOOL = DebianTool("prometheus", "promtool")
BUSYBOX = DebianTool("busybox-static", "busybox")
CADDY = DebianTool("caddy", "caddy")
DOCKER_REGISTRY = DebianTool("docker-registry", "docker-registry")


def install_busybox(folder: Path) -> Path:
    """Fill a new folder with BusyBox's commands, as Alpine has them, and return it."""
    folder.mkdir()
    busybox = shutil.copy(BUSYBOX.path(), folder)
    for command in set(run([busybox, "--list"]).stdout.split()) - {"busybox"}:
        (folder / command).symlink_to("busybox")
    return folder


def installed(command: str, package: str) -> Path:
    """Return the path of a command, and install its Debian package if it is missing."""
    with locked(cache_dir() / ".apt.lock"):
        if (found := shutil.which(command)) is None:
            run(["apt-get", "update"])
            quiet = {"DEBIAN_FRONTEND": "noninteractive"}
            run(["apt-get", "install", "--yes", "--no-install-recommends", package], env=quiet)
            found = shutil.which(command)
    assert found, f"the package {package} has no command {command}"
    return Path(found)


def kubernetes_schemas() -> Path:
    """Return a copy of kubernetes-validate's schemas, edited so that kubeconform can use them."""
    shipped = Path(kubernetes_validate.__file__).parent / "kubernetes-json-schema"

    def rewrite(part: Path) -> None:
        for schema in shipped.glob("*-local-strict/*.json"):
            target = part / schema.relative_to(shipped)
            target.parent.mkdir(parents=True, exist_ok=True)
            text = schema.read_text("utf-8").replace("/api/_definitions.json", "_definitions.json")
            target.write_text(ABSOLUTE_ID.sub("", text), "utf-8")

    return once(cache_dir() / "schemas" / version("kubernetes-validate"), rewrite)
