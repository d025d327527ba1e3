"""Runs our Docker commands against Debian's real Docker, in separate namespaces and offline.

`make drills` runs this, and CI doesn't. The images are our stand-ins for the official ones.
"""

import json
import os
import platform
import re
import signal
import subprocess
import sys
import tarfile
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import pytest

from chartproof.errors import ChartproofError
from chartproof.shell import run
from devcluster import REPOSITORY
from devcluster.engine import Image
from devcluster.engines import docker, oci
from devcluster.engines.images import build_worker_image, export_image
from devcluster.engines.node import cgroups, images, init
from devcluster.engines.node.layout import NodeLayout
from devcluster.host.debian import Root, install_missing
from devcluster.host.programs import KIND
from devcluster.load import resolve_name
from devcluster.progress import Progress
from rabbitmq_workers.cli.dev.broker import IMAGE as BROKER_IMAGE
from tests.support.commands import shell_lines
from tests.support.default_images import default_image
from tests.support.dev_terminal import declare_like_old_services, dev
from tests.support.guide import read_files, section
from tests.support.network_namespaces import own_network
from tests.support.processes import descendants, is_running
from tests.support.servers import registry
from tests.support.shell import Shell
from tests.support.tools import DOCKER_REGISTRY
from tests.support.tutorial import FIRST_SHOP, PAGE
from tests.support.waiting import wait_until
from tests.support.worker_process import WORKERS

pytestmark = pytest.mark.needs("node-engine")

PACKAGES = ("base-files", "dash", "docker-buildx", "docker-cli", "docker.io", "iptables")
# The package's install script would select iptables-nft, but we only unpack the package.
IPTABLES = {"usr/sbin/iptables": '#!/bin/sh\nexec iptables-nft "$@"\n'}
DOCKER = Root("docker", "trixie", PACKAGES, IPTABLES)
PYTHON_IMAGE = default_image("python")


def test_docker_builds_both_images_runs_workers_dev_and_leaves_nothing_behind(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, progress: Progress
) -> None:
    # Download everything while there is a network.
    root = DOCKER.folder()
    locks = "".join(lock.read_text() for lock in sorted(REPOSITORY.glob("apps/*.lock")))
    pins = re.findall(r"^\S+==\S+", locks, re.M)
    stand_ins = [images.offline_python_image(PYTHON_IMAGE, pins), images.broker_image(BROKER_IMAGE)]
    DOCKER_REGISTRY.path()
    install_missing("ip")
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/kind").symlink_to(KIND.path())
    (tmp_path / "bin/docker").symlink_to(root / "usr/bin/docker")

    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=os.pathsep)
    monkeypatch.setenv("DOCKER_HOST", f"unix://{tmp_path}/engine/data/docker.sock")
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path))
    plugins = {"cliPluginsExtraDirs": [str(root / "usr/libexec/docker/cli-plugins")]}
    (tmp_path / "config.json").write_text(json.dumps(plugins))
    run(["docker", "buildx", "version"])
    assert "Cannot connect to the Docker daemon" in str(docker.unavailable_reason())

    host_rules = firewall_rules(root)
    with own_network(), dockerd(root, tmp_path / "engine"):
        assert "-A DOCKER" in firewall_rules(root)
        for image in stand_ins:
            run(["docker", "load", "--input", image.archive])

        with monkeypatch.context() as patch:
            patch.setenv("DEVCLUSTER_CACHE", str(tmp_path / "cache"))  # No image is cached there.
            worker = build_worker_image(progress, builder="docker")
            assert "usage: workers" in run(["docker", "run", "--rm", worker.reference, "-h"]).stdout
            with pytest.raises(ChartproofError, match="an engine that needs no registry"):
                docker.KindEngine().start(progress)

        check_production_page(tmp_path)
        check_export(tmp_path)
        check_workers_dev(tmp_path)

    assert firewall_rules(root) == host_rules
    assert str(tmp_path) not in Path("/proc/self/mountinfo").read_text()


def check_production_page(folder: Path) -> None:
    """Run the Docker commands of production.md, with a real registry and without buildx."""
    shop = folder / "shop"
    shop.mkdir()
    (folder / "rabbitmq-workers").symlink_to(REPOSITORY)
    files = read_files("getting-started/production.md")
    for name in ("Dockerfile", ".dockerignore", "requirements.txt"):
        (shop / name).write_text(files[name])
    (shop / "shop.py").write_text(FIRST_SHOP)

    lines = shell_lines(section(PAGE, "8. Build an image for production"))
    script = " && ".join(line for line in lines if line.startswith("docker "))
    script = script.replace("amd64", oci.ARCHITECTURES[platform.machine()])
    with registry(folder / "registry") as address, closing(Shell(shop)) as shell:
        shell.run("export DOCKER_BUILDKIT=0")
        assert "v1: digest: sha256:" in shell.run(script.replace("registry.example.com", address))
        shell.run(f"docker tag {address}/shop:v1 shop:1")
        shell.run("docker run --rm --entrypoint python3 shop:1 -c 'import shop, sqlalchemy'")


def check_export(folder: Path) -> None:
    """Export an image as `make load` does. It must have the name that a kubelet looks for."""
    image = Image(*resolve_name("shop:1"), folder / "shop.tar")
    export_image("shop:1", image)
    with tarfile.open(image.archive) as archive:
        index = archive.extractfile("index.json")
        assert index
        (manifest,) = json.load(index)["manifests"]
    assert manifest["annotations"]["io.containerd.image.name"] == "docker.io/library/shop:1"


def check_workers_dev(folder: Path) -> None:
    """Check that `workers dev` handles an order on a broker in Docker, and Ctrl-C removes it."""
    with dev(folder / "shop") as terminal:
        terminal.expect("Starting RabbitMQ with docker")
        url = terminal.expect(r"export MQ_URL=(\S+)")[1]
        terminal.expect("connected")
        declare_like_old_services(url)
        order = json.dumps({"id": 1, "item": "teapot", "quantity": 2})
        run([WORKERS, "publish", "orders", order], env={"MQ_URL": url})
        terminal.expect("mailed a receipt for 3998 cents")
        terminal.end(signal.SIGINT, whole_group=True)

    assert run(["docker", "ps", "--all", "--quiet"]).stdout == ""
    assert run(["docker", "volume", "ls", "--quiet"]).stdout == ""


def firewall_rules(root: Path) -> str:
    """Return the rules of the current network namespace."""
    return run(["chroot", root, "iptables-nft", "--list-rules"]).stdout


@contextmanager
def dockerd(root: Path, folder: Path) -> Iterator[None]:
    """Run dockerd under the `node` engine's init, with its own root folder and PID namespace."""
    layout = NodeLayout(f"docker-drill-{os.getpid()}", 1, folder)
    for name in ("upper", "work", "target", "data"):
        (folder / name).mkdir(parents=True)

    command = ["dockerd", "--data-root=/data/docker", "--host=unix:///data/docker.sock"]
    command += [f"--cgroup-parent=/{layout.namespace}", "--config-file=/data/daemon.json"]
    command += ["--dns-opt=attempts:0"]  # Otherwise pip waits for DNS for each package.
    # The older image store can't load the stand-ins' OCI archives.
    (folder / "data/daemon.json").write_text('{"features": {"containerd-snapshotter": true}}')
    overlay = {name: str(folder / name) for name in ("upper", "work", "target")}
    description = {
        "root": {"lower": str(root), **overlay},
        "binds": {"/data": str(folder / "data")},
        "components": [{"name": "dockerd", "command": command, "after": None}],
        "logs": "/data",
        "host_commands": [],
        "forward": None,
    }
    (folder / "init.json").write_text(json.dumps(description))

    unshare = ["unshare", "--pid", "--kill-child", sys.executable, "-m", init.__name__]
    with subprocess.Popen([*unshare, folder / "init.json"], env={"PATH": images.PATH}) as process:
        try:
            wait_until(lambda: docker.unavailable_reason() is None)
            yield
        finally:
            started = list(descendants(process.pid))
            process.kill()
            wait_until(lambda: not any(map(is_running, started)))
            wait_until(lambda: cgroups.remove_cgroup(layout))
