"""Downloads Go modules, and builds and caches their programs."""

import hashlib
import json
import os
import shutil
import tempfile
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from chartproof.shell import run
from devcluster.host.cache import cache_dir, once
from tests.support.go import BUILD_ENV, BUILD_FLAGS, go
from tests.support.words import Words

NETWORK_POLICIES = Path(__file__).with_name("network_policies")


@dataclass(frozen=True)
class GoModule:
    """A module at one version."""

    path: str
    version: str

    def folder(self) -> Path:
        """Return the module's folder in Go's cache. Treat it as read-only.

        Raises ChartproofError if the download fails.
        """
        return _folder(self)

    def build(self, *packages: str, files: Mapping[str, str | None] | None = None) -> Path:
        """Build these packages once, and return the folder with the binaries.

        `files` maps paths in the module to new contents, or to None to omit the file. Raises
        ChartproofError with the compiler's output.
        """
        files = files or {}
        inputs = (packages, sorted(files.items()), (NETWORK_POLICIES / "go.mod").read_text())
        key = hashlib.sha256(repr(inputs).encode()).hexdigest()[:12]
        name = self.path.removesuffix("/v2").rsplit("/", 1)[-1]

        def build(part: Path) -> None:
            part.mkdir()
            with tempfile.TemporaryDirectory() as copy:
                folder = _patched_copy(self.folder(), files, Path(copy))
                _share_dependencies(folder)
                flags = [*BUILD_FLAGS, "-mod=mod", "-buildvcs=false"]
                command: Words = [go(), "build", *flags, "-o", f"{part}{os.sep}", *packages]
                run(command, cwd=folder, env=BUILD_ENV)

        return once(cache_dir() / "tools" / f"{name}-{self.version}-{key}", build)

    def optimized(self, package: str) -> Path:
        """Build a benchmark's peer once, with its own dependencies and Go's default flags."""

        def build(part: Path) -> None:
            words: Words = [go(), "build", "-o", part, package]
            run(words, cwd=self.folder(), env={"CGO_ENABLED": "0"})

        return once(cache_dir() / "tools" / f"{Path(package).name}-{self.version}", build)


def _patched_copy(folder: Path, files: Mapping[str, str | None], copy: Path) -> Path:
    """Patch a copy of a module, because Go's cache is read-only."""
    shutil.copytree(folder, copy, copy_function=shutil.copyfile, dirs_exist_ok=True)
    for path, text in files.items():
        target = copy / path
        if text is None:
            target.unlink()
        else:
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_text(text)
    return copy


def _share_dependencies(folder: Path) -> None:
    """Pin a module's dependencies to the versions that our NetworkPolicy controller uses.

    Those dependencies make up most of each program. With equal versions, Go compiles them only
    once.
    """
    shared = json.loads(run([go(), "mod", "edit", "-json"], cwd=NETWORK_POLICIES).stdout)
    edits = []
    for each in shared["Require"]:
        edits += ["-require={Path}@{Version}".format(**each), "-dropreplace={Path}".format(**each)]
    for each in shared["Replace"]:
        edits.append("-replace={Old[Path]}={New[Path]}@{New[Version]}".format(**each))
    run([go(), "mod", "edit", *edits], cwd=folder)
    with (folder / "go.sum").open("a") as sums:
        sums.write((NETWORK_POLICIES / "go.sum").read_text())


@cache
def _folder(module: GoModule) -> Path:
    command: Words = [go(), "mod", "download", "-json", f"{module.path}@{module.version}"]
    return Path(json.loads(run(command, cwd=Path("/")).stdout)["Dir"])


CERT_MANAGER = GoModule("github.com/cert-manager/cert-manager", "v1.21.2")
GATEWAY_API = GoModule("sigs.k8s.io/gateway-api", "v1.6.3")
HELM_UNITTEST = GoModule("github.com/helm-unittest/helm-unittest", "v1.1.2")
KEDA = GoModule("github.com/kedacore/keda/v2", "v2.21.0")
KUBE_LINTER = GoModule("golang.stackrox.io/kube-linter", "v0.6.4")
METRICS_SERVER = GoModule("sigs.k8s.io/metrics-server", "v0.9.0")
PROMETHEUS_OPERATOR = GoModule("github.com/prometheus-operator/prometheus-operator", "v0.85.0")
