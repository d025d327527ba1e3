"""Runs Flux's real helm-controller as a process, with a stand-in for its source-controller."""

import hashlib
import json
import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from pathlib import Path

from chartproof.shell import run
from devcluster import CHART
from devcluster.host.cache import cache_dir, once
from tests.cluster.support.release_client import ReleaseClient
from tests.support.go import BUILD_ENV, BUILD_FLAGS, go
from tests.support.helm import homes
from tests.support.tools import HELM4
from tests.support.web_server import serving

CONTROLLER = "github.com/fluxcd/helm-controller@v1.7.3"
SOURCE_CONTROLLER = "github.com/fluxcd/source-controller@v1.10.0"
# Flux needs a newer Go than our other programs, so it can't share their compiled dependencies.
GO_ENV = {**BUILD_ENV, "GOTOOLCHAIN": "go1.27.3"}


@contextmanager
def helm_controller(client: ReleaseClient, folder: Path) -> Iterator[None]:
    """Install Flux's CRDs, and run the controller. Its log is in `folder`.

    The first call builds the controller, which takes about seven CPU minutes.
    """
    binary = once(cache_dir() / "tools" / Path(CONTROLLER).name, _build)
    for module in (CONTROLLER, SOURCE_CONTROLLER):
        crds = f"--filename={_download(module) / 'config/crd/bases'}"
        client.kubectl("apply", "--server-side", crds)
        client.kubectl("wait", "--for=condition=Established", crds)

    command = [str(binary), "--metrics-addr=0", "--health-addr=0"]
    kubeconfig = str(client.target.cluster.kubeconfig)
    environment = {**os.environ, **homes(folder), "KUBECONFIG": kubeconfig}
    with (folder / "helm-controller.log").open("wb") as log:
        process = subprocess.Popen(command, env=environment, stdout=log, stderr=log)
    try:
        yield
    finally:
        process.kill()
        process.wait()


@contextmanager
def serving_chart(client: ReleaseClient, source: str, folder: Path) -> Iterator[None]:
    """Serve our chart, and put its URL in the status of the new OCIRepository named `source`."""
    run([HELM4.path(), "package", CHART, "--destination", folder])
    [archive] = folder.glob("*.tgz")
    content = archive.read_bytes()
    digest = f"sha256:{hashlib.sha256(content).hexdigest()}"

    with serving() as site:
        site.pages[f"/{archive.name}"] = content
        artifact = {
            "url": f"{site.url}/{archive.name}",
            "path": archive.name,
            "digest": digest,
            "revision": digest,
            "lastUpdateTime": datetime.now(UTC).isoformat(),
        }
        patch = json.dumps({"status": {"observedGeneration": 1, "artifact": artifact}})
        options = ("--subresource=status", "--type=merge", f"--patch={patch}")
        client.kubectl("patch", "ocirepository", source, *options)
        yield


def _download(module: str) -> Path:
    result = run([go(), "mod", "download", "-json", module], cwd=Path("/"), env=GO_ENV)
    return Path(json.loads(result.stdout)["Dir"])


def _build(binary: Path) -> None:
    with tempfile.TemporaryDirectory() as name:
        copy = Path(name)
        shutil.copytree(
            _download(CONTROLLER), copy, copy_function=shutil.copyfile, dirs_exist_ok=True
        )
        # go.mod points to the folder ./api, which is published as a module of its own.
        drop = "-dropreplace=github.com/fluxcd/helm-controller/api"
        run([go(), "mod", "edit", drop], cwd=copy, env=GO_ENV)
        flags = [*BUILD_FLAGS, "-mod=mod", "-buildvcs=false"]
        run([go(), "build", *flags, "-o", binary, "."], cwd=copy, env=GO_ENV)
