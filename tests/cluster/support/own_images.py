"""Builds the two images of docs/getting-started/own-images.md, and an image of a Go program."""

import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from chartproof.shell import run
from devcluster import REPOSITORY
from devcluster.engines import docker, images
from devcluster.host.cache import cache_dir, locked
from devcluster.host.debian import install_missing
from tests.cluster.conftest import CLUSTER_NAME
from tests.cluster.support.reader import Reader
from tests.support import go_programs
from tests.support.commands import inline_code, shell_lines
from tests.support.guide import read_page, section
from tests.support.make import make
from tests.support.tools import KUBECTL

PAGE = read_page("getting-started/own-images.md")
DEAD_LETTERS = section(
    read_page("guides/chart/queues.md"), "Read dead letters from your own machine"
)
FULLNAME = "own-rabbitmq-workers"
GO_IMAGE = "my-producer:go"
WITH_GO_PRODUCER = "--set producer.image.tag=go"


def load_images() -> None:
    """Run the page's commands that build the example's images and load them into the cluster."""
    build = _build_command()
    for line in shell_lines(section(PAGE, "Build the images")):
        arguments = line.removeprefix("docker build ").split()
        run([*build, *images.build_arguments(), *arguments], cwd=REPOSITORY)

    for line in shell_lines(section(PAGE, "Give the cluster your images")):
        _make(*line.removeprefix("make ").split())


def load_go_producer(name: str = GO_IMAGE) -> None:
    """Build and load a producer that, unlike the example, declares its queue.

    Its image has no shell and, like most images, runs as root by default.
    """
    builder = "buildah" if docker.unavailable_reason() else "docker"  # as `make load` chooses
    if builder == "buildah":
        install_missing("buildah")

    with tempfile.TemporaryDirectory() as folder:
        shutil.copy(go_programs.go_client(), Path(folder, "client"))
        dockerfile = 'FROM scratch\nCOPY client /\nENTRYPOINT ["/client", "produce"]\n'
        Path(folder, "Dockerfile").write_text(dockerfile)
        run([builder, "build", "--tag", name, folder])
    _make("load", f"IMAGE={name}")


def _build_command() -> list[str]:
    """Return `docker build`, or else what the page gives for buildah on a restricted network."""
    if not docker.unavailable_reason():
        return ["docker", "build"]

    images._import_python()  # The reader's `make up` has done this.
    advice = inline_code(section(PAGE, "Build without Docker"))
    return " ".join(code for code in advice if code.startswith(("buildah", "--"))).split()


def _make(*words: str) -> None:
    result = make(*words, DEVCLUSTER_NAME=CLUSTER_NAME)
    assert result.returncode == 0, result.stdout + result.stderr


def queue_types(user: Reader) -> dict[str, str]:
    """Return the type of each queue on the guide's broker, by name."""
    listed = user.run(f"kubectl exec {FULLNAME}-broker-0 -- rabbitmqctl -s list_queues name type")
    return dict(line.split("\t") for line in listed.splitlines() if "\t" in line)


@contextmanager
def port_forward(user: Reader) -> Iterator[None]:
    """Run the page's `kubectl port-forward`, as in a second terminal, once its port is free."""
    (line,) = (line for line in shell_lines(DEAD_LETTERS) if "port-forward" in line)
    command = [str(KUBECTL.path()), f"--kubeconfig={user.folder}/kubeconfig", *line.split()[1:]]
    with (
        locked(cache_dir() / "port-forward.lock"),
        subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process,
    ):
        try:
            assert process.stdout
            assert "Forwarding from" in process.stdout.readline()
            yield
        finally:
            process.kill()


def administrator_login(user: Reader) -> dict[str, str]:
    """Return the variables with which the page connects `workers` to the forwarded port."""
    exports = [line for line in shell_lines(DEAD_LETTERS) if line.startswith("export MQ_")]
    url, password = user.run("; ".join([*exports, "printenv MQ_URL MQ_PASSWORD"])).split()
    return {"MQ_URL": url, "MQ_PASSWORD": password}
