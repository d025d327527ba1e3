"""How an engine is chosen, and what `down` stops."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import yaml

from devcluster import choose as module
from devcluster.choose import running_engine, candidates, choose
from devcluster.context import ContextEngine, find
from devcluster.engine import Check
from devcluster.progress import Progress
from devcluster.up import down
from chartproof.errors import InputError
from tests.devcluster.conftest import printed

YES = Check(True, "it is there", first_start_s=400)
NO = Check(False, "exit [1]", "install [red] Docker")


@dataclass
class Recorded:
    """A fake engine that counts its stops."""

    name: str
    found: Check = YES
    is_running: bool = False
    stops: int = 0

    def check(self) -> Check:
        return self.found

    def running(self) -> bool:
        return self.is_running

    def stop(self) -> None:
        self.stops += 1


Offer = Callable[..., list[Any]]


@pytest.fixture
def offer(monkeypatch: pytest.MonkeyPatch) -> Offer:
    """Give a function that replaces the real engines."""

    def put(*engines: Recorded) -> list[Any]:
        makers = {engine.name: lambda _, engine=engine: engine for engine in engines}
        monkeypatch.setattr(module, "ENGINES", makers)
        return candidates(None, None)

    return put


def test_the_first_usable_engine_is_taken_after_a_table_of_all(
    offer: Offer, progress: Progress
) -> None:
    engines = offer(Recorded("k3d", NO), Recorded("node"), Recorded("processes"))
    assert choose(engines, progress).name == "node"
    lines = printed(progress).splitlines()
    assert lines[1].split() == ["k3d", "no", "exit", "[1]", "install", "[red]", "Docker"]
    assert lines[2].split()[:5] == ["node", "yes", "it", "is", "there"]
    assert lines[2].rstrip().endswith("about 7 min, the first time")


def test_an_engine_at_work_is_used_without_a_word(offer: Offer, progress: Progress) -> None:
    engines = offer(Recorded("k3d"), Recorded("node", NO, is_running=True))
    assert choose(engines, progress).name == "node"
    assert running_engine(None, None) == engines[1]
    assert running_engine(None, "k3d") is None
    assert printed(progress) == ""


def test_processes_at_work_give_way_to_a_cluster_unless_nothing_else_is_usable(
    offer: Offer, progress: Progress
) -> None:
    processes = Recorded("processes", is_running=True)
    assert choose(offer(Recorded("node", NO), processes), progress).name == "processes"
    assert choose(offer(processes), progress).name == "processes"
    assert printed(progress) == ""
    assert choose(offer(Recorded("node"), processes), progress).name == "node"


def test_where_nothing_is_usable_every_remedy_is_in_the_error_and_nothing_else_is_said(
    offer: Offer, progress: Progress
) -> None:
    with pytest.raises(InputError, match="nothing here can run a release") as refused:
        choose(offer(Recorded("k3d", NO), Recorded("node", NO)), progress)
    assert str(refused.value).count("install [red] Docker") == 2
    assert printed(progress) == ""


def test_only_own_engines_are_taken_unless_another_is_named() -> None:
    names = [engine.name for engine in candidates(None, None)]
    assert names == ["k3d", "kind", "node", "processes"]
    assert [engine.name for engine in candidates(None, "kind")] == ["kind"]
    assert [engine.name for engine in candidates("production", None)] == ["context"]
    with pytest.raises(InputError, match="did you mean kind"):
        candidates(None, "knd")
    with pytest.raises(InputError, match="not both"):
        candidates("production", "k3d")


def test_down_ends_what_runs_and_clears_what_broke_off(offer: Offer, progress: Progress) -> None:
    k3d, kind, node = offer(
        Recorded("k3d", NO), Recorded("kind", is_running=True), Recorded("node")
    )
    assert down(None, None, "namespace", "release", progress)
    assert (k3d.stops, kind.stops, node.stops) == (0, 1, 1)
    assert [stage for stage, _ in progress.timings] == ["stop kind"]
    assert not down(None, "node", "namespace", "release", progress)
    assert (kind.stops, node.stops) == (1, 2)


def test_down_takes_no_more_than_a_release_that_is_named(
    offer: Offer, progress: Progress, monkeypatch: pytest.MonkeyPatch
) -> None:
    (kind,) = offer(Recorded("kind", is_running=True))
    gone: list[object] = []
    monkeypatch.setattr("devcluster.up.reach", lambda at, *place: (at.name, *place))
    monkeypatch.setattr("devcluster.up.uninstall", lambda target, _: gone.append(target))
    down(None, None, "n1", "shop", progress, is_named=True)
    assert (gone, kind.stops) == ([("kind", "n1", "shop")], 0)


def test_a_context_is_found_in_whichever_file_has_it(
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
    check = ContextEngine("laptop").check()
    assert not check.usable
    assert "cannot reach Kubernetes" in check.reason
    files[0].write_text("contexts: [")
    with pytest.raises(InputError, match=f"{files[0]}: cannot read the kubeconfig"):
        find("any")
