"""How `workers dev` starts a broker on a machine without Docker."""

import sys

import pytest

from rabbitmq_workers.cli.dev.broker import _rootless_launch


def test_devcluster_with_its_packages_runs_in_this_python() -> None:
    assert _rootless_launch(1, 2).command[0] == sys.executable


@pytest.mark.parametrize("package", ["certifi", "cryptography", "kr8s", "rattler", "typer"])
def test_devcluster_that_lacks_a_package_is_run_by_make_which_installs_it(
    monkeypatch: pytest.MonkeyPatch, package: str
) -> None:
    monkeypatch.setitem(sys.modules, package, None)  # As if it weren't installed.

    command = _rootless_launch(1, 2).command

    assert (command[0], *command[-2:]) == ("make", "broker", "PORTS=1 2")
