"""How `workers dev` starts a broker."""

import subprocess
import sys
from pathlib import Path

import pytest

from chartproof import Release
from devcluster.host import broker as plain_broker
from rabbitmq_workers import ConfigError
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


@pytest.mark.parametrize("package", ["certifi", "cryptography", "kr8s", "rattler"])
def test_devcluster_that_lacks_a_package_is_run_by_make_which_installs_it(
    monkeypatch: pytest.MonkeyPatch, package: str
) -> None:
    monkeypatch.setitem(sys.modules, package, None)  # As if it weren't installed.

    command = _rootless_launch(1, 2).command

    assert (command[0], *command[-2:]) == ("make", "broker", "PORTS=1 2")


def test_installed_wheel_without_docker_is_told_to_run_make_broker_and_pass_its_url(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setitem(sys.modules, "devcluster", None)  # As if it weren't installed.
    monkeypatch.setattr(broker, "_find_clone", lambda: None)

    advice = "`make broker` in a clone .* --url amqp://guest:guest@127.0.0.1:5672/ "
    with pytest.raises(ConfigError, match=advice):
        _rootless_launch(1, 2)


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


def test_slow_start_shows_the_newest_line_of_output_without_control_characters(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    log = tmp_path / "log"
    log.write_text("Installing RabbitMQ.\n\x1b[1;31mInstalling\a Erlang.\x1b[0m\n\n")
    shown = []
    monkeypatch.setattr(broker, "PROGRESS_SECONDS", 0)

    with subprocess.Popen(["sleep", "60"]) as process:

        def show_and_give_up(*words: str, **_options: object) -> None:
            shown.append(" ".join(words))
            process.kill()

        monkeypatch.setattr("builtins.print", show_and_give_up)
        with pytest.raises(broker.BrokerError):
            broker._wait_for("amqp://u:p@127.0.0.1:1", process, log)

    assert shown[0].startswith("Still starting after ")
    assert shown[0].endswith(r" s. Installing\x07 Erlang.")
