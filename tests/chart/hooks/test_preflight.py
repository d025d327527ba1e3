"""The hook in which RabbitMQ reads its new configuration: when it runs, and what it refuses."""

import json
import re
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from chartproof import Manifest, Release, RenderOptions
from devcluster.host.forward import free_ports
from tests.chart.support.rendering import Render
from tests.support import container
from tests.support.broker import Broker
from tests.support.container import Container, Mount
from tests.support.images import broker_image
from tests.support.tools import install_busybox

Preflight = Callable[..., tuple[int, str]]

SETTINGS = "/run/settings"
PLUGIN_VOLUME = {
    "extraVolumes": [{"name": "plugins", "emptyDir": {}}],
    "extraVolumeMounts": [{"name": "plugins", "mountPath": "/opt/plugins"}],
}


def jobs(release: Release) -> list[Manifest]:
    return [job for job in release.of_kind("Job") if "-preflight-" in job.name]


@pytest.fixture
def preflight(render: Render, tmp_path: Path) -> Preflight:
    """Run the hook on a real RabbitMQ with `broker` values. Return its exit code and output.

    `stop` is a program and a signal, which that program gets as soon as it starts.
    """

    def run(has_busybox: bool = False, stop: str = "", **values: Any) -> tuple[int, str]:
        release = render({"broker": values})
        (job,) = jobs(release)
        (spec,) = job.body["spec"]["template"]["spec"]["containers"]

        for folder in ("settings", "tmp"):
            (tmp_path / folder).mkdir()
            (tmp_path / folder).chmod(0o777)
        for name, text in release.get("ConfigMap", "preflight").body["data"].items():
            (tmp_path / "settings" / name).write_text(text)

        image = broker_image()
        path = image.env["PATH"]
        if has_busybox:
            install_busybox(tmp_path / "settings/bin")
            path = f"{SETTINGS}/bin:{path}"
        if stop:
            program, signal = stop.split()
            (tmp_path / "settings" / program).write_text(f"#!/bin/sh\nkill -{signal} $$\n")
            (tmp_path / "settings" / program).chmod(0o755)
            path = f"{SETTINGS}:{path}"

        settings = Mount(str(tmp_path / "settings"), SETTINGS)
        tmp = Mount(str(tmp_path / "tmp"), "/tmp", read_only=False)  # noqa: S108 - in the pod
        epmd, distribution = map(str, free_ports(2))
        pod = Container(
            command=["bash", f"{SETTINGS}/{Path(spec['command'][1]).name}"],
            mounts=[*image.mounts, settings, tmp],
            env={**image.env, "ERL_EPMD_PORT": epmd, "RABBITMQ_DIST_PORT": distribution}
            | {"PATH": path}
            | {each["name"]: each["value"] for each in spec.get("env", [])},
            user=image.user,
            group=image.user,
        )
        with container.start(pod, subprocess.PIPE) as process:
            assert process.stdout
            output = process.stdout.read().decode()
            return process.wait(), output

    return run


@pytest.mark.needs("namespaces", "debian")
@pytest.mark.parametrize("has_busybox", [False, True])
def test_every_mistake_in_plugins_and_settings_is_listed(
    preflight: Preflight, has_busybox: bool
) -> None:
    lines = [
        "management.tcp.idle_timout = 1",
        "consumer_timeout = 30m",
        "log.file.level = warn",
        "auth_ldap.dn_lookup_bind.pasword = $(PASSWORD)",
        "log.console.level\t= $(LEVEL)",
    ]
    code, output = preflight(
        has_busybox,
        extraConfig="\n".join(lines),
        env={"PASSWORD": "secret", "LEVEL": "info"},
        plugins=["rabbitmq_shovle"],
    )

    assert code == 1
    assert "- broker.plugins: the image lacks rabbitmq_shovle\n" in output
    assert "set management.tcp.idle_timout, but there is no setting" in output
    assert "  management.tcp.idle_timeout\n" in output
    assert '- broker.extraConfig: consumer_timeout: "30m" cannot be converted' in output
    assert '- broker.extraConfig: log.file.level: "warn" is not a valid enum' in output
    assert "set auth_ldap.dn_lookup_bind.pasword" in output
    assert "log.console.level" not in output


@pytest.mark.needs("namespaces", "debian")
@pytest.mark.parametrize(
    ("values", "error"),
    [
        ({"extraConfig": "heartbeat = 5\nheartbeat: 20"}, "extraConfig: syntax error after line 2"),
        ({"extraConfig": "max_message_size = 99999999999"}, "max_message_size invalid, Max"),
        ({"advancedConfig": "[{rabbit, []}]"}, "advancedConfig: expected one Erlang term"),
        ({"advancedConfig": "[{rabbit, {heartbeat, 5}}]."}, "advancedConfig: expected [{app"),
    ],
    ids=["syntax", "range", "advanced", "shape"],
)
def test_unreadable_configuration_is_refused(
    preflight: Preflight, values: dict[str, Any], error: str
) -> None:
    code, output = preflight(**values)
    assert (code, error in output) == (1, True), output


@pytest.mark.needs("namespaces", "debian")
@pytest.mark.parametrize("has_busybox", [False, True])
def test_value_out_of_range_is_refused_even_beside_a_variable(
    preflight: Preflight, has_busybox: bool
) -> None:
    lines = ["consumer_timeout = 0 # was $(TIMEOUT)", "log.console.level = $(LEVEL)"]

    code, output = preflight(has_busybox, extraConfig="\n".join(lines), env={"LEVEL": "info"})

    assert code == 1, output
    assert "- broker.extraConfig: consumer_timeout: 0 is below the minimum" in output
    assert "log.console.level" not in output


@pytest.mark.needs("namespaces", "debian")
@pytest.mark.parametrize("has_busybox", [False, True])
def test_any_error_in_settings_without_a_variable_or_file_is_refused_in_rabbitmqs_words(
    preflight: Preflight, has_busybox: bool
) -> None:
    lines = [
        "classic_queue.default_version = 1",
        "# ssl_options.cacertfile = /mounted/$(CA)",
        "mqtt.vhost = / # not a file",
        "auth_http.user_path = https://auth/user?next=/home",
    ]

    code, output = preflight(
        has_busybox,
        extraConfig="\n".join(lines),
        plugins=["rabbitmq_mqtt", "rabbitmq_auth_backend_http"],
        tls={"enabled": True},
    )

    assert code == 1, output
    assert re.search("^- broker.extraConfig: .*Classic queues v1 are no longer", output, re.M)


@pytest.mark.needs("namespaces", "debian")
def test_corrected_values_of_refused_settings_pass(preflight: Preflight) -> None:
    lines = ["consumer_timeout = 3600000", "classic_queue.default_version = 2"]

    code, output = preflight(extraConfig="\n".join(lines))

    assert (code, "RabbitMQ accepts the settings" in output) == (0, True), output


@pytest.mark.needs("namespaces", "debian")
@pytest.mark.parametrize(
    ("line", "has_busybox"),
    [
        ("auth_oauth2.issuer = $(ISSUER)", False),
        ("auth_oauth2.signing_keys.main = '/mounted/key.pem'", True),
        ("auth_ldap.dn_lookup_bind.user_dn = cn=a\ninclude /mounted/password.conf", False),
    ],
    ids=["variable", "file", "include"],
)
def test_error_that_a_variable_or_file_may_explain_passes_as_not_checked(
    preflight: Preflight, line: str, has_busybox: bool
) -> None:
    code, output = preflight(
        has_busybox,
        extraConfig=line,
        env={"ISSUER": "https://login.example.com"},
        plugins=["rabbitmq_auth_backend_oauth2", "rabbitmq_auth_backend_ldap"],
    )

    assert (code, "the settings were not checked" in output) == (0, True), output


@pytest.mark.needs("namespaces", "debian")
def test_valid_configuration_passes_and_starts_no_shovel(
    preflight: Preflight, broker: Broker
) -> None:
    broker.declare("preflight", x_queue_type="classic")
    with broker.channel() as channel:
        channel.confirm_delivery()
        channel.basic_publish("", "preflight", b"kept")
    # The chart refuses a URI with a password. Erlang joins adjacent strings.
    uri = broker.url().replace("@", '" "@')
    ends = f'{{protocol, amqp091}}, {{uris, ["{uri}"]}}'
    source = f'{{source, [{ends}, {{queue, <<"preflight">>}}]}}'
    destination = f'{{destination, [{ends}, {{publish_fields, [{{routing_key, <<"void">>}}]}}]}}'
    lines = [
        "auth_ldap.ssl_options.cacertfile = /mounted/ca.crt",
        "log.dir = /mounted/logs",
        "heartbeat\t= $(HEARTBEAT)",
    ]

    code, output = preflight(
        tls={"enabled": True},
        plugins=["rabbitmq_shovel", "rabbitmq_auth_backend_ldap"],
        extraConfig="\n".join(lines),
        env={"HEARTBEAT": "20"},
        advancedConfig=f"[{{rabbitmq_shovel, [{{shovels, [{{s, [{source}, {destination}]}}]}}]}}].",
    )

    assert (code, "RabbitMQ accepts the settings" in output) == (0, True), output
    assert broker.depth("preflight") == 1
    broker.delete("preflight")


@pytest.mark.needs("namespaces", "debian")
def test_settings_of_a_mounted_plugin_pass_as_not_checked(preflight: Preflight) -> None:
    code, output = preflight(**PLUGIN_VOLUME, plugins=["mine"], extraConfig="mine.size = 1")
    assert (code, "the settings were not checked" in output) == (0, True), output


@pytest.mark.needs("namespaces", "debian")
@pytest.mark.parametrize(
    "stop", ["rabbitmq-server KILL", "rabbitmq-server ABRT", "rabbitmq-plugins KILL"]
)
def test_check_that_does_not_run_to_its_end_is_refused(preflight: Preflight, stop: str) -> None:
    code, output = preflight(stop=stop, extraConfig="heartbeat = 20")

    assert (code, "RabbitMQ ended before it had checked" in output) == (1, True), output


@pytest.mark.needs("namespaces", "debian")
def test_typo_beside_a_mounted_certificate_is_refused(preflight: Preflight) -> None:
    volume = {**PLUGIN_VOLUME, "extraVolumeMounts": [{"name": "plugins", "mountPath": "/ldap-ca"}]}
    code, output = preflight(**volume, extraConfig="hartbeat = 1")
    assert (code, "no setting with that name" in output) == (1, True), output


def test_preflight_pulls_with_the_account_of_the_running_brokers(
    render: Render, release: Release
) -> None:
    live = release.get("StatefulSet", "broker").body
    options = RenderOptions(is_upgrade=True, objects=(json.dumps(live),))
    (job,) = jobs(render({"broker": {"extraConfig": "heartbeat = 20"}}, options))
    account = live["spec"]["template"]["spec"]["serviceAccountName"]
    assert job.body["spec"]["template"]["spec"]["serviceAccountName"] == account


@pytest.mark.parametrize(
    ("change", "runs"),
    [
        ({"queues": {"orders": {}}}, False),
        ({"broker": {"replicas": 3}}, False),
        ({"broker": {"extraConfig": "heartbeat = 20"}}, True),
        ({"broker": {"image": {"registry": "mirror.example.com"}}}, True),
        ({"broker": {"extraConfig": "heartbeat = 20", "preflight": {"enabled": False}}}, False),
    ],
    ids=str,
)
def test_preflight_runs_only_if_the_brokers_restart(
    render: Render, release: Release, change: dict[str, Any], runs: bool
) -> None:
    live = json.dumps(release.get("StatefulSet", "broker").body)
    assert bool(jobs(render(change, RenderOptions(is_upgrade=True, objects=(live,))))) is runs


def test_preflight_comes_first_and_needs_nothing_that_the_upgrade_creates(render: Render) -> None:
    env = {"PASSWORD": {"secretKeyRef": {"name": "new", "key": "password"}}}
    release = render({"broker": {**PLUGIN_VOLUME, "env": env, "tls": {"enabled": True}}})
    (job,) = jobs(release)
    pod = job.body["spec"]["template"]["spec"]

    assert job.annotations["helm.sh/hook"] == "pre-upgrade"
    assert [volume["name"] for volume in pod["volumes"]] == ["config", "tmp"]
    assert (pod["serviceAccountName"], "secretKeyRef" in str(pod)) == ("default", False)
    guards = [each for each in release.of_kind("Job") if "initContainers" in str(each.body)]
    weights = [int(each.annotations.get("helm.sh/hook-weight", 0)) for each in [job, *guards]]
    assert weights[0] < min(weights[1:])


@pytest.mark.parametrize("fullname", ["mq", "a" * 45])
def test_job_name_shows_the_tag_that_cannot_be_pulled(render: Render, fullname: str) -> None:
    values = {"fullnameOverride": fullname, "broker": {"image": {"tag": "4.3.66-Management"}}}
    (job,) = jobs(render(values))
    assert "-preflight-4-3-66-management-" in job.name
    assert len(job.name) <= 63


@pytest.mark.parametrize(
    ("resources", "cpu"),
    [
        ({}, "100m"),
        ({"requests": None, "limits": None}, "100m"),
        ({"requests": {"cpu": 1}}, 1),
        ({"limits": {"cpu": "100m"}}, "100m"),
        ({"limits": {"cpu": "50m"}}, "10m"),
    ],
    ids=str,
)
def test_preflight_requests_at_least_100m_of_cpu_if_its_limit_allows(
    render: Render, resources: dict[str, Any], cpu: object
) -> None:
    (job,) = jobs(render({"reconciler": {"resources": resources}}))
    (spec,) = job.body["spec"]["template"]["spec"]["containers"]
    assert spec["resources"]["requests"]["cpu"] == cpu
