"""`make load`, with a fake Docker. tests/cluster/test_own_images.py uses a real cluster."""

import pytest

from chartproof.errors import ChartproofError, InputError
from devcluster.load import load_image, resolve_name
from devcluster.progress import Progress
from tests.devcluster.standins import StandIns

pytestmark = pytest.mark.usefixtures("cache")

RUNNING = {"kind get clusters": (0, "demo\n")}


@pytest.fixture
def docker(stand_ins: StandIns, monkeypatch: pytest.MonkeyPatch) -> StandIns:
    """Provide a machine with Docker and kind, and no cluster."""
    monkeypatch.setenv("DEVCLUSTER_NAME", "demo")
    stand_ins.install("docker", "kind")
    return stand_ins


@pytest.mark.parametrize(
    ("name", "repository", "tag"),
    [
        ("shop:1", "docker.io/library/shop", "1"),
        ("shop", "docker.io/library/shop", "latest"),
        ("docker.io/shop:v1.2", "docker.io/library/shop", "v1.2"),
        ("team/shop:1", "docker.io/team/shop", "1"),
        ("localhost/shop:1", "localhost/shop", "1"),
        ("registry.example:5000/team/shop", "registry.example:5000/team/shop", "latest"),
    ],
)
def test_image_name_resolves_as_in_the_kubelet(name: str, repository: str, tag: str) -> None:
    assert resolve_name(name) == (repository, tag)


@pytest.mark.parametrize("name", ["", "a:1 b:1", "Shop", "shop@sha256:12"])
def test_invalid_image_name_is_refused_with_an_example(name: str) -> None:
    with pytest.raises(InputError, match="such as IMAGE=my-consumer:1"):
        resolve_name(name)


def test_load_imports_the_archive_that_docker_saved(docker: StandIns, progress: Progress) -> None:
    docker.answer(RUNNING)
    load_image("shop", progress)

    save, load = docker.calls()[-2:]
    archive, reference = save.removeprefix("docker save --output ").rsplit(" ", 1)
    assert reference == "docker.io/library/shop:latest"
    assert load == f"kind load image-archive {archive} --name demo"


def test_load_without_a_cluster_or_the_image_names_the_next_step(
    docker: StandIns, progress: Progress
) -> None:
    with pytest.raises(ChartproofError, match="run: make up"):
        load_image("shop:1", progress)

    docker.answer(RUNNING | {"docker save": (1, "reference does not exist")})
    with pytest.raises(InputError, match=r"(?s)build or pull it first.*does not exist"):
        load_image("shop:1", progress)
