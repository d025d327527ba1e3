"""An image's tag is the hash of its build context, and each tag is built once."""

import os
import shutil
from pathlib import Path
from unittest.mock import Mock

import pytest

from chartproof.errors import ChartproofError
from devcluster import up
from devcluster.engine import Image
from devcluster.engines import images, oci
from devcluster.engines.choose import ENGINES
from devcluster.engines.images import (
    build_arguments,
    build_worker_image,
    context_hash,
    extend_worker_image,
)
from devcluster.progress import Progress
from tests.devcluster.standins import StandIns


@pytest.fixture
def context(tmp_path: Path) -> Path:
    """Provide a build context."""
    folder = tmp_path / "apps"
    (folder / "rabbitmq_workers" / "__pycache__").mkdir(parents=True)
    shutil.copy(Path(__file__).parents[2] / "apps/.dockerignore", folder)
    (folder / "Dockerfile").write_text("FROM scratch\n")
    (folder / "rabbitmq_workers" / "cli.py").write_text("print()\n")
    return folder


def test_context_hash_changes_only_with_files_that_the_build_sees(
    context: Path, tmp_path: Path
) -> None:
    first = context_hash(context, "docker")
    context = context.rename(tmp_path / "elsewhere")
    os.utime(context / "Dockerfile", (0, 0))
    (context / "rabbitmq_workers/__pycache__/cli.pyc").write_text("bytes")
    (context / "examples").mkdir()
    (context / "examples/pyproject.toml").write_text("not in the image")
    assert context_hash(context, "docker") == first
    seen = {first, context_hash(context, "buildah")}
    (context / "rabbitmq_workers/cli.py").chmod(0o755)
    seen.add(context_hash(context, "docker"))
    (context / "rabbitmq_workers/cli.py").write_text("changed")
    seen.add(context_hash(context, "docker"))
    (context / "rabbitmq_workers/cli.py").rename(context / "rabbitmq_workers/main.py")
    seen.add(context_hash(context, "docker"))
    (context / "Dockerfile").write_text("FROM other")
    seen.add(context_hash(context, "docker"))
    assert len(seen) == 6


@pytest.fixture
def docker(stand_ins: StandIns) -> StandIns:
    """Provide a Docker engine that saves whatever it is asked for."""
    stand_ins.install("docker")
    return stand_ins


@pytest.mark.usefixtures("cache")
def test_docker_builds_an_unchanged_context_once(
    context: Path, docker: StandIns, progress: Progress, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("HTTPS_PROXY", "http://proxy:3128")
    image = build_worker_image(progress, context, "docker")
    built, saved, tagged = docker.calls()[-3:]
    assert built.startswith(f"docker build --tag {image.reference} ")
    assert "--build-arg HTTPS_PROXY " in built
    assert built.endswith(str(context))
    assert saved.startswith("docker save --output")
    assert saved.endswith(image.reference)
    assert tagged == f"docker tag {image.reference} rabbitmq-workers"
    assert image.archive.exists()
    assert build_worker_image(progress, context, "docker") == image
    assert docker.calls().count(built) == 1


@pytest.mark.usefixtures("docker")
def test_only_the_newest_image_archives_are_kept(
    context: Path, cache: Path, progress: Progress
) -> None:
    for change in range(4):
        (context / "rabbitmq_workers" / "cli.py").write_text(str(change))
        newest = build_worker_image(progress, context, "docker").archive
        os.utime(newest, (change, change))
    left = sorted((cache / "images").glob("*/*.tar"))
    assert len(left) == 3
    assert newest in left


@pytest.mark.usefixtures("cache", "docker")
def test_extended_image_is_rebuilt_when_the_worker_image_changes(
    context: Path, tmp_path: Path, progress: Progress
) -> None:
    own = tmp_path / "own"
    own.mkdir()
    (own / "Dockerfile").write_text("FROM rabbitmq-workers")
    first = extend_worker_image(
        build_worker_image(progress, context, "docker"), own, progress, "docker"
    )
    (context / "rabbitmq_workers/cli.py").write_text("changed")
    second = extend_worker_image(
        build_worker_image(progress, context, "docker"), own, progress, "docker"
    )
    assert first.tag != second.tag


@pytest.mark.usefixtures("cache")
@pytest.mark.parametrize(("engine", "builder"), [("kind", "docker"), ("node", "buildah")])
def test_only_the_node_engine_avoids_a_running_docker_to_build(
    docker: StandIns,
    tmp_path: Path,
    progress: Progress,
    monkeypatch: pytest.MonkeyPatch,
    engine: str,
    builder: str,
) -> None:
    python = Image("localhost/python", "3", tmp_path / "python.tar")
    oci.write_archive(python.archive, python.reference, [], {})
    monkeypatch.setattr(images, "python_image", lambda: python)
    docker.install("buildah")
    docker.answer({"docker build": (1, "stop"), "buildah build": (1, "stop")})
    chosen = Mock(spec=ENGINES[engine])
    monkeypatch.setattr(up, "choose", lambda _: chosen)
    monkeypatch.setattr(up, "download_clients", Mock())

    with pytest.raises(ChartproofError, match=f"^{builder} build "):
        up.up(up.Request(engine=engine), progress)


def test_build_gets_only_proxy_and_index_variables(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    for name in list(os.environ):
        monkeypatch.delenv(name)
    monkeypatch.setenv("PIP_INDEX_URL", "https://user:token@mirror/simple")
    monkeypatch.setenv("no_proxy", "localhost")
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", "secret")
    assert build_arguments() == [
        *("--build-arg", "PIP_INDEX_URL"),
        *("--build-arg", "no_proxy"),
    ]
