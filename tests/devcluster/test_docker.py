"""The k3d and kind engines, against fakes that follow those tools' documentation."""

import json
import re
from pathlib import Path

import pytest
import yaml

from chartproof.errors import ChartproofError
from devcluster.engine import Image, Problem
from devcluster.engines.choose import candidates, choose, running_engine
from devcluster.engines.docker import K3dEngine, KindEngine
from devcluster.host.programs import DEFAULT_KUBERNETES, KIND
from devcluster.progress import Progress
from tests.devcluster.standins import StandIns

K3D_LIST = "k3d cluster list --output json"
CONFIG = {"k3d kubeconfig get demo": (0, "apiVersion: v1\n")}
WORKERS = Image("localhost/workers", "1a2b", Path("/cache/workers.tar"))


def listed(*, running: int = 1) -> str:
    """Return k3d's list of clusters, with our cluster and an unrelated one."""
    ours = {"name": "demo", "serversRunning": running, "serversCount": 1}
    other = {"name": "other", "serversRunning": 1, "serversCount": 1}
    return json.dumps([other, ours])


@pytest.fixture(autouse=True)
def docker(cache: Path, stand_ins: StandIns, monkeypatch: pytest.MonkeyPatch) -> StandIns:
    """Provide fake docker, k3d and kind commands. Both k3d and kind have a cluster `demo`."""
    assert not cache.exists()
    monkeypatch.setenv("DEVCLUSTER_NAME", "demo")
    stand_ins.install("docker", "k3d", "kind")
    stand_ins.answer(
        {
            K3D_LIST: (0, listed()),
            **CONFIG,
            "kind get clusters": (0, "other\ndemo\n"),
        }
    )
    return stand_ins


def test_docker_engines_are_usable_if_docker_responds(docker: StandIns) -> None:
    assert K3dEngine().problem() is None
    assert KindEngine().problem() is None
    refusal = "Cannot connect to the Docker daemon. Is the docker daemon running?\n"
    docker.answer({"docker version": (1, refusal)})
    assert K3dEngine().problem() == Problem(
        "cannot reach Docker: Cannot connect to the Docker daemon", "install or start Docker"
    )
    for command in ("docker", "k3d", "kind"):
        (docker.folder / command).unlink()
    assert "k3d is not installed" in str(K3dEngine().problem())
    assert KindEngine().problem() == Problem("docker is not installed", "install or start Docker")
    assert not K3dEngine().running()
    assert not KindEngine().running()


def test_k3d_creates_a_cluster_on_loopback_and_leaves_the_kubeconfig_of_the_user_alone(
    docker: StandIns, cache: Path, progress: Progress
) -> None:
    docker.answer({K3D_LIST: (0, "[]"), **CONFIG})
    cluster = K3dEngine(nodes=3).start(progress)
    (create,) = (call for call in docker.calls() if " create " in call)
    assert re.fullmatch(
        r"k3d cluster create demo --wait --agents 2 --api-port 127\.0\.0\.1:\d+ "
        "--kubeconfig-update-default=false --kubeconfig-switch-context=false "
        f"--image rancher/k3s:v{DEFAULT_KUBERNETES}-k3s1",
        create,
    )
    assert (cluster.context, cluster.kubeconfig.read_text()) == ("k3d-demo", "apiVersion: v1\n")
    assert cache in cluster.kubeconfig.parents
    assert cluster.kubeconfig.stat().st_mode & 0o077 == 0
    docker.answer({K3D_LIST: (0, "[]"), "k3d cluster create": (1, "port 6443 is in use\n")})
    with pytest.raises(ChartproofError, match="port 6443 is in use"):
        K3dEngine().start(progress)


def test_installed_k3d_is_chosen_only_if_it_is_named_or_running(docker: StandIns) -> None:
    docker.answer({K3D_LIST: (0, "[]")})
    assert choose(candidates(None, None)).name == "kind"
    assert choose(candidates(None, "k3d")).name == "k3d"

    docker.answer({K3D_LIST: (0, listed())})
    assert isinstance(running_engine(None, None), K3dEngine)


def test_k3d_reuses_an_existing_cluster(docker: StandIns, progress: Progress) -> None:
    cluster = K3dEngine().start(progress)
    assert cluster.context == "k3d-demo"
    assert not [call for call in docker.calls() if "create" in call or "start" in call]
    docker.answer({K3D_LIST: (0, listed(running=0))})
    K3dEngine().start(progress)
    assert "k3d cluster start demo --wait" in docker.calls()


def test_kind_creates_a_cluster_with_an_own_kubeconfig(
    docker: StandIns, cache: Path, progress: Progress
) -> None:
    docker.answer({"kind get clusters": (0, "democracy\n")})
    cluster = KindEngine(nodes=3).start(progress)
    kubeconfig = cache / "clusters" / "demo" / "kind.kubeconfig"
    create = "kind create cluster --name demo --wait 180s --config -"
    assert f"{create} --kubeconfig {kubeconfig}" in docker.calls()
    nodes = json.loads(docker.stdin_of(create))["nodes"]
    assert [node["role"] for node in nodes] == ["control-plane", "worker", "worker"]
    assert (cluster.kubeconfig, cluster.context) == (kubeconfig, "kind-demo")


@pytest.mark.parametrize(("nodes", "taints"), [(1, []), (3, [[]])])
def test_control_plane_of_kind_is_untainted_by_us_only_if_it_has_workers(
    docker: StandIns, progress: Progress, nodes: int, taints: list[object]
) -> None:
    docker.answer({})
    KindEngine(nodes).start(progress)

    config = json.loads(docker.stdin_of("kind create"))
    patches = map(yaml.safe_load, config.get("kubeadmConfigPatches", []))
    assert [patch["nodeRegistration"]["taints"] for patch in patches] == taints


def test_kind_that_cannot_pull_its_image_names_the_engines_without_a_registry(
    docker: StandIns, progress: Progress
) -> None:
    layers = "1a2b: Pulling fs layer\n" * 20
    output = f'ERROR: failed to create cluster: failed to pull image "node"\n{layers}timeout\n'
    docker.answer({"kind create": (1, output)})
    with pytest.raises(ChartproofError, match=r"(?s)timeout.*--engine node.*--engine processes"):
        KindEngine().start(progress)

    docker.answer({"kind create": (1, "no space left on device\n")})
    with pytest.raises(ChartproofError, match=r"no space left on device$"):
        KindEngine().start(progress)


def test_half_created_or_stopped_kind_cluster_says_to_run_make_down(
    docker: StandIns, progress: Progress
) -> None:
    broken = {"kind export": (1, "cat: /etc/kubernetes/admin.conf: No such file or directory\n")}
    docker.answer({"kind get clusters": (0, "demo\n"), **broken})
    with pytest.raises(ChartproofError, match=r"(?s)admin\.conf.*make down DEVCLUSTER_NAME=demo$"):
        KindEngine().start(progress)

    KindEngine().stop()
    assert docker.calls()[-1].startswith("kind delete cluster --name demo")


def test_docker_without_k3d_or_kind_downloads_kind_only_to_start_our_kubernetes(
    docker: StandIns, progress: Progress, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("DEVCLUSTER_NAME", "tests-kind")
    for command in ("k3d", "kind"):
        (docker.folder / command).unlink()

    engine = choose(candidates(None, None))
    assert isinstance(engine, KindEngine)
    engine.stop()
    assert not KIND.prefix.exists()

    # The real kind runs until it fails on the fake Docker.
    create = f"kind create cluster .* --image kindest/node:v{DEFAULT_KUBERNETES}"
    with pytest.raises(ChartproofError, match=f"(?s){create}.*failed to create cluster"):
        engine.start(progress)


def test_kind_reuses_an_existing_cluster(docker: StandIns, progress: Progress) -> None:
    cluster = KindEngine().start(progress)
    assert cluster.context == "kind-demo"
    assert not [call for call in docker.calls() if call.startswith("kind create")]
    assert any(call.startswith("kind export kubeconfig --name demo") for call in docker.calls())


@pytest.mark.parametrize(
    ("engine", "load"),
    [
        (K3dEngine, "k3d image import /cache/workers.tar --cluster demo --mode direct"),
        (KindEngine, "kind load image-archive /cache/workers.tar --name demo"),
    ],
)
def test_image_is_imported_even_if_the_nodes_have_its_tag(
    docker: StandIns, progress: Progress, engine: type[K3dEngine | KindEngine], load: str
) -> None:
    cluster = engine().start(progress)
    cluster.load([WORKERS])
    cluster.load([WORKERS])
    assert docker.calls()[-2:] == [load, load]


@pytest.mark.parametrize(
    ("engine", "image"),
    [(K3dEngine, "rancher/k3s:v1.29.4-k3s1"), (KindEngine, "kindest/node:v1.29.4")],
)
def test_kubernetes_version_selects_the_node_image(
    docker: StandIns,
    progress: Progress,
    monkeypatch: pytest.MonkeyPatch,
    engine: type[K3dEngine | KindEngine],
    image: str,
) -> None:
    monkeypatch.setenv("KUBERNETES_VERSION", "v1.29.4")
    docker.answer({K3D_LIST: (0, "[]")})
    engine().start(progress)
    (create,) = (call for call in docker.calls() if " create " in call)
    assert f"--image {image}" in create


def test_stop_deletes_our_cluster_only(docker: StandIns) -> None:
    K3dEngine().stop()
    assert docker.calls()[-1] == "k3d cluster delete demo"
    KindEngine().stop()
    assert docker.calls()[-1].startswith("kind delete cluster --name demo --kubeconfig")
    docker.answer({K3D_LIST: (0, "[]"), "kind get clusters": (0, "other\n")})
    K3dEngine().stop()
    KindEngine().stop()
    assert docker.calls()[-2:] == [K3D_LIST, "kind get clusters"]
