"""How `workers dev` starts a broker."""

import sys

import pytest

from chartproof import Release
from devcluster.host import broker as plain_broker
from rabbitmq_workers.cli.dev import broker
from rabbitmq_workers.cli.dev.broker import _rootless_launch

# The chart's settings that have no effect on what a client may declare.
UNRELATED = (
    "log.",
    "listeners.",
    "management.",
    "prometheus.",
    "auth_mechanisms.",
    "anonymous_login_user",
    "definitions.",
)


def test_devcluster_with_its_packages_runs_in_this_python() -> None:
    assert _rootless_launch(1, 2).command[0] == sys.executable


@pytest.mark.parametrize("package", ["certifi", "cryptography", "kr8s", "rattler", "typer"])
def test_devcluster_that_lacks_a_package_is_run_by_make_which_installs_it(
    monkeypatch: pytest.MonkeyPatch, package: str
) -> None:
    monkeypatch.setitem(sys.modules, package, None)  # As if it weren't installed.

    command = _rootless_launch(1, 2).command

    assert (command[0], *command[-2:]) == ("make", "broker", "PORTS=1 2")


def test_brokers_with_and_without_docker_have_the_charts_settings_for_clients(
    release: Release, monkeypatch: pytest.MonkeyPatch
) -> None:
    lines = release.get("ConfigMap", "broker").body["data"]["10-chart.conf"].splitlines()
    settings = [line for line in lines if line and not line.startswith(("#", *UNRELATED))]
    monkeypatch.setattr(broker, "_is_usable", lambda _engine: True)

    launch = broker._container_launch(1, 2)

    assert launch
    assert [word for word in launch.command if " = " in word] == settings
    assert list(plain_broker.CLIENT_SETTINGS) == settings
