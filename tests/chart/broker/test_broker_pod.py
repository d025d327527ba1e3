"""The broker pod's probes, extra ports and Erlang settings."""

import os
import subprocess
from pathlib import Path
from typing import Any

import pytest

from chartproof import Release
from devcluster.host.broker import install_newest
from tests.chart.support.pods import container
from tests.chart.support.rendering import Render
from tests.chart.support.running import erlang_settings

MQTT = {"name": "mqtt", "port": 1883}
BIND_TYPE = "RABBITMQ_SCHEDULER_BIND_TYPE"


def broker_container(release: Release) -> dict[str, Any]:
    """Return the container that the broker runs in."""
    pod = release.get("StatefulSet", "broker").body["spec"]["template"]["spec"]
    return container(pod, "rabbitmq")


@pytest.mark.parametrize("probe", ["startupProbe", "readinessProbe"])
def test_broker_probe_can_be_tuned_replaced_or_removed(render: Render, probe: str) -> None:
    own = broker_container(render())[probe]
    tuned = broker_container(render({"broker": {probe: {"failureThreshold": 999}}}))[probe]
    assert tuned == {**own, "failureThreshold": 999}
    asks = {"exec": {"command": ["rabbitmq-diagnostics", "ping"]}}
    replaced = broker_container(render({"broker": {probe: asks}}))[probe]
    assert replaced == {**asks, **{key: own[key] for key in own if key != "httpGet"}}
    assert probe not in broker_container(render({"broker": {probe: None}}))


@pytest.mark.parametrize(("tls", "port"), [(False, "amqp"), (True, "amqps")])
def test_enabled_liveness_probe_checks_only_the_amqp_port(
    render: Render, tls: bool, port: str
) -> None:
    values = {"tls": {"enabled": tls}, "livenessProbe": {"periodSeconds": 60}}
    found = broker_container(render({"broker": values}))
    assert found["livenessProbe"] == {"periodSeconds": 60, "tcpSocket": {"port": port}}
    assert port in [each["name"] for each in found["ports"]]


@pytest.mark.parametrize(
    ("addresses", "family", "listens"),
    [
        ("10.0.0.1", "inet", "0.0.0.0"),  # noqa: S104 - the broker does
        ("10.0.0.1,fd00::1", "inet", "::"),
        ("fd00::1,10.0.0.1", "inet6", "::"),
        ("fd00::1", "inet6", "::"),
    ],
)
def test_broker_uses_the_ip_family_of_its_pod(
    release: Release, tmp_path: Path, addresses: str, family: str, listens: str
) -> None:
    broker, tools, *others = erlang_settings(release, tmp_path, addresses)
    assert broker.split()[:2] == tools.split()[:2] == ["-proto_dist", f"{family}_tcp"]
    assert ("replica_ip_address_family inet6" in broker) == (family == "inet6")
    assert others == [listens, f"{tmp_path}/inetrc" if family == "inet6" else ""]


def test_broker_offers_refused_dead_letters_again_after_five_seconds(
    release: Release, tmp_path: Path
) -> None:
    broker, *_ = erlang_settings(release, tmp_path, "10.0.0.1")
    assert " -rabbit dead_letter_worker_publisher_confirm_timeout 5000 " in broker


@pytest.mark.needs("broker")
@pytest.mark.parametrize(("env", "bind_type"), [({}, "u"), ({BIND_TYPE: "db"}, "db")])
def test_schedulers_are_unbound_unless_the_user_binds_them(
    release: Release, tmp_path: Path, env: dict[str, str], bind_type: str
) -> None:
    """RabbitMQ's own start script runs, with an `erl` that prints its arguments."""
    script = release.get("ConfigMap", "broker").body["data"]["environment.sh"]
    (tmp_path / "environment.sh").write_text(script)
    (tmp_path / "erl").write_text('#!/bin/sh\necho "$@"\n')
    (tmp_path / "erl").chmod(0o755)
    own = {
        "PATH": f"{tmp_path}:{os.defpath}",
        "RABBITMQ_CONF_ENV_FILE": str(tmp_path / "environment.sh"),
    }

    server = install_newest().scripts / "rabbitmq-server"
    arguments = subprocess.check_output([server], env=own | env, text=True)

    assert f" +stbt {bind_type} " in arguments


def test_extra_port_is_open_in_pods_and_service(render: Render) -> None:
    service = {"type": "NodePort", "nodePorts": {"mqtt": 31883}}
    release = render({"broker": {"extraPorts": [MQTT], "service": service}})
    assert {"name": "mqtt", "containerPort": 1883} in broker_container(release)["ports"]
    ports = release.get("Service", "broker").body["spec"]["ports"]
    assert {"name": "mqtt", "port": 1883, "targetPort": "mqtt", "nodePort": 31883} in ports
