"""Builds the two images of docs/getting-started/own-images.md: a Go program without a shell."""

from __future__ import annotations

import json
import shutil
import tempfile
from pathlib import Path

from chartproof.shell import run
from devcluster.engines import docker
from devcluster.host.debian import install_missing
from tests.cluster.conftest import CLUSTER_NAME
from tests.cluster.support.reader import Reader
from tests.support import go_programs
from tests.support.guide import Command, read_page, section, steps
from tests.support.make import make

PAGE = read_page("getting-started/own-images.md")
FULLNAME = "own-rabbitmq-workers"


def build_image(name: str, command: str) -> None:
    """Build an image that runs the Go client. Like most images, it runs as root by default."""
    builder = "buildah" if docker.unavailable_reason() else "docker"  # as `make load` chooses
    if builder == "buildah":
        install_missing("buildah")

    entrypoint = json.dumps(["/client", command])
    with tempfile.TemporaryDirectory() as folder:
        shutil.copy(go_programs.go_client(), Path(folder, "client"))
        dockerfile = f"FROM scratch\nCOPY client /\nENTRYPOINT {entrypoint}\n"
        Path(folder, "Dockerfile").write_text(dockerfile)
        run([builder, "build", "--tag", name, folder])


def load_images(consumer_command: str = "consume") -> None:
    """Build both images, and run the page's `make load` commands on the shared cluster."""
    build_image("my-producer:1", "produce")
    build_image("my-consumer:1", consumer_command)

    for step in steps(section(PAGE, "Give the cluster your images")):
        assert isinstance(step, Command)
        words = step.words.removeprefix("make ").split()
        result = make(*words, DEVCLUSTER_NAME=CLUSTER_NAME)
        assert result.returncode == 0, result.stdout + result.stderr


def queue_types(user: Reader) -> dict[str, str]:
    """Return the type of each queue on the guide's broker, by name."""
    listed = user.run(f"kubectl exec {FULLNAME}-broker-0 -- rabbitmqctl -s list_queues name type")
    return dict(line.split("\t") for line in listed.splitlines() if "\t" in line)
