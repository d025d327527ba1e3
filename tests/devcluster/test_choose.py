"""How an engine is chosen, and what `down` stops."""

from collections.abc import Callable
from dataclasses import astuple, dataclass
from pathlib import Path
from typing import Any

import pytest
import yaml

from chartproof.errors import InputError
from devcluster.down import remove_clusters, remove_release
from devcluster.engine import Problem
from devcluster.engines import choose as module
from devcluster.engines.choose import NoClusterError, candidates, choose, running_engine
from devcluster.engines.context import find
from devcluster.progress import Progress
from tests.devcluster.conftest import printed

NO = Problem("exit [1]", "install [red] Docker")


@dataclass
class Recorded:
    """A fake engine that counts its stops."""

    name: str
    found: Problem | None = None
    is_running: bool = False
    stops: int = 0

    def problem(self) -> Problem | None:
        return self.found

    def running(self) -> bool:
        return self.is_running

    def connect(self) -> str:
        return self.name

    def stop(self) -> None:
        self.stops += 1


Offer = Callable[..., list[Any]]


@pytest.fixture
def offer(monkeypatch: pytest.MonkeyPatch) -> Offer:
    """Provide a function that replaces the real engines."""

    def put(*engines: Recorded) -> list[Any]:
        makers = {engine.name: lambda _, engine=engine: engine for engine in engines}
        monkeypatch.setattr(module, "ENGINES", makers)
        return candidates(None, None)

    return put


def test_first_usable_engine_is_chosen(offer: Offer) -> None:
    assert choose(offer(Recorded("kind", NO), Recorded("node"), Recorded("other"))).name == "node"


def test_running_engine_is_chosen_before_a_usable_one(offer: Offer) -> None:
    engines = offer(Recorded("kind"), Recorded("node", NO, is_running=True))
    assert choose(engines).name == "node"
    assert running_engine(None, None) == engines[1]
    assert running_engine(None, "kind") is None


def test_no_usable_engine_is_an_error_with_every_remedy(offer: Offer) -> None:
    with pytest.raises(NoClusterError) as refused:
        choose(offer(Recorded("kind", NO), Recorded("node", NO)))
    assert str(refused.value).count("install [red] Docker") == 2


def test_candidates_are_the_local_engines_unless_one_is_named() -> None:
    names = [engine.name for engine in candidates(None, None)]
    assert names == ["kind", "node"]
    assert [engine.name for engine in candidates(None, "kind")] == ["kind"]
    assert [engine.name for engine in candidates("production", None)] == ["context"]
    with pytest.raises(InputError, match="did you mean kind"):
        candidates(None, "knd")
    with pytest.raises(InputError, match="not both"):
        candidates("production", "k3d")


def test_down_stops_running_engines_and_cleans_up_usable_ones(
    offer: Offer, progress: Progress
) -> None:
    other, kind, node = offer(
        Recorded("other", NO), Recorded("kind", is_running=True), Recorded("node")
    )
    assert remove_clusters(None, progress)
    assert (other.stops, kind.stops, node.stops) == (0, 1, 1)
    assert printed(progress).startswith("✓ stop the kind engine")
    assert not remove_clusters("node", progress)
    assert (kind.stops, node.stops) == (1, 2)


def test_down_with_a_release_uninstalls_it_and_keeps_the_cluster(
    offer: Offer, progress: Progress, monkeypatch: pytest.MonkeyPatch
) -> None:
    (kind,) = offer(Recorded("kind", is_running=True))
    gone: list[object] = []
    monkeypatch.setattr("devcluster.down.uninstall", lambda target, _: gone.append(astuple(target)))
    remove_release(None, None, "n1", "shop", progress)
    assert (gone, kind.stops) == ([("kind", "n1", "shop")], 0)


def test_context_is_found_in_any_kubeconfig_file(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    files = [tmp_path / "work", tmp_path / "home"]
    for file, names in zip(files, (["staging", "production"], ["laptop"]), strict=True):
        contexts = [{"name": name, "context": {"cluster": name, "user": name}} for name in names]
        clusters = [{"name": name, "cluster": {"server": "https://127.0.0.1:9"}} for name in names]
        users = [{"name": name, "user": {"token": "none"}} for name in names]
        config = {"contexts": contexts, "clusters": clusters, "users": users}
        file.write_text(yaml.safe_dump(config))
    monkeypatch.setenv("KUBECONFIG", ":".join(map(str, [*files, tmp_path / "missing"])))
    assert (find("production"), find("laptop")) == (files[0], files[1])
    with pytest.raises(InputError, match=r"did you mean production\?\) among: staging, production"):
        find("produktion")
    with pytest.raises(InputError, match="cannot reach Kubernetes"):
        running_engine("laptop", None)
    files[0].write_text("contexts: [")
    with pytest.raises(InputError, match=f"{files[0]}: cannot read the kubeconfig"):
        find("any")
