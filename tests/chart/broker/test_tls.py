"""With TLS on, every listener of the broker is encrypted, and every client verifies it."""

import json
import re
import ssl
from base64 import b64encode
from pathlib import Path
from typing import Any

import pytest
from cryptography import x509

from chartproof import Release, RenderOptions, ValuesError, merge
from rabbitmq_workers.settings import variables
from tests.chart.support.pods import container, helm_test_pod, pod_specs
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.chart.support.running import erlang_settings
from tests.support.reconciler_pod import pod_spec

Values = dict[str, Any]

PLAIN, ENCRYPTED = {5672, 15672, 15692}, {5671, 15671, 15691}
FILES = "/run/secrets/rabbitmq-tls/"


def tls(**values: Any) -> Values:
    """Return values with TLS on."""
    return {"broker": {"tls": {"enabled": True, **values}}}


def conf(release: Release) -> dict[str, str]:
    """Return the settings in the broker's conf.d."""
    data = release.get("ConfigMap", "broker").body["data"]
    text = "\n".join(data[name] for name in sorted(data) if name.endswith(".conf"))
    return dict(re.findall(r"^([\w.]+) = (.*)$", text, re.MULTILINE))


def broker(release: Release) -> dict[str, Any]:
    """Return the broker's container."""
    return container(
        release.get("StatefulSet", "broker").body["spec"]["template"]["spec"], "rabbitmq"
    )


def environment(release: Release) -> dict[str, Any]:
    """Return the variables of the broker."""
    return {each["name"]: each.get("value") for each in broker(release)["env"]}


def service_ports(release: Release) -> set[int]:
    return {port["port"] for port in release.get("Service", "broker").body["spec"]["ports"]}


def secret(release: Release, name: str) -> dict[str, str]:
    """Return what a Secret of the release holds."""
    data: dict[str, str] = release.get("Secret", name).body["stringData"]
    return data


def handshake(folder: Path, server: dict[str, str], client: dict[str, str], host: str) -> None:
    """Have a client that expects `host` talk to a server; raise ssl.SSLError if either refuses."""
    sides = {"server": server, "client": client}
    for side, files in sides.items():
        for name, text in files.items():
            (folder / f"{side}-{name}").write_text(text)
    contexts = [
        ssl.create_default_context(purpose, cafile=folder / f"{side}-ca.crt")
        for side, purpose in (
            ("server", ssl.Purpose.CLIENT_AUTH),
            ("client", ssl.Purpose.SERVER_AUTH),
        )
    ]
    for side, context in zip(sides, contexts, strict=True):
        context.verify_mode = ssl.CERT_REQUIRED
        context.load_cert_chain(folder / f"{side}-tls.crt", folder / f"{side}-tls.key")
    to_server, to_client = ssl.MemoryBIO(), ssl.MemoryBIO()
    accepting = contexts[0].wrap_bio(to_server, to_client, server_side=True)
    calling = contexts[1].wrap_bio(to_client, to_server, server_hostname=host)
    for end in (calling, accepting, calling, accepting):
        try:
            end.do_handshake()
        except ssl.SSLWantReadError:
            continue


def stored_secrets(release: Release, *names: str) -> tuple[str, ...]:
    """Return the named Secrets of a release as JSON, in the form that the API server stores."""
    found = []
    for name in names:
        body = json.loads(json.dumps(release.get("Secret", name).body))
        held = body.pop("stringData")
        body["data"] = {key: b64encode(text.encode()).decode() for key, text in held.items()}
        found.append(json.dumps(body))
    return tuple(found)


def test_defaults_render_nothing_about_tls(release: Release) -> None:
    assert service_ports(release) == PLAIN
    assert "ssl" not in str(conf(release))
    assert "tls" not in json.dumps(release.get("StatefulSet", "broker").body)


def test_every_listener_is_encrypted_and_the_plain_ones_are_gone(render: Render) -> None:
    release = render(tls())
    assert service_ports(release) == ENCRYPTED
    ports = {port["containerPort"] for port in broker(release)["ports"]}
    assert ports == ENCRYPTED | {4369, 25672}
    lines = conf(release)
    assert lines["listeners.tcp"] == "none"
    # Unlike the management plugin, Prometheus keeps its plaintext listener unless it is turned off.
    assert lines["prometheus.tcp.listener"] == "none"
    assert not [key for key in lines if key.startswith(("listeners.tcp.", "management.tcp"))]
    for prefix in ("ssl_options", "management.ssl", "prometheus.ssl"):
        assert lines[f"{prefix}.certfile"] == f"{FILES}tls.crt"
        assert lines[f"{prefix}.keyfile"] == f"{FILES}tls.key"
        assert lines[f"{prefix}.cacertfile"] == f"{FILES}ca.crt"


@pytest.mark.parametrize("probe", ["startupProbe", "readinessProbe"])
def test_probes_use_the_tls_listener(render: Render, probe: str) -> None:
    release = render(tls())
    get = broker(release)[probe]["httpGet"]
    assert (get["port"], get["scheme"]) == ("management-tls", "HTTPS")
    assert get["port"] in [port["name"] for port in broker(release)["ports"]]


def test_the_plain_listeners_may_stay(render: Render) -> None:
    release = render(tls(plainListeners=True))
    assert service_ports(release) == PLAIN | ENCRYPTED
    lines = conf(release)
    assert lines["listeners.tcp.default"] == "5672"
    assert "listeners.tcp" not in lines
    assert "prometheus.tcp.listener" not in lines


def test_brokers_and_their_command_line_talk_over_tls(render: Render, tmp_path: Path) -> None:
    release = render(tls(versions=["tlsv1.3"]))
    written = release.get("ConfigMap", "broker").body["data"]["inter_node_tls.config"]
    assert written.count("{verify, verify_peer}") == 2
    assert written.count("{versions, ['tlsv1.3']}") == 2
    assert "{fail_if_no_peer_cert, true}" in written
    for addresses, family in (("10.0.0.1,fd00::1", "inet"), ("fd00::1", "inet6")):
        for arguments in erlang_settings(release, tmp_path, addresses)[:2]:
            assert arguments.startswith(f"-proto_dist {family}_tls -ssl_dist_optfile {tmp_path}/")
            assert arguments.endswith(" own")


def running(release: Release, replicas: int) -> RenderOptions:
    """Return options for an upgrade in a cluster that runs this release with `replicas` brokers."""
    stateful = json.loads(json.dumps(release.get("StatefulSet", "broker").body))
    stateful["spec"]["replicas"] = replicas
    objects = (stateful, release.get("ConfigMap", "broker").body)
    return RenderOptions(is_upgrade=True, objects=tuple(map(json.dumps, objects)))


@pytest.mark.parametrize(("before", "after"), [({}, tls()), (tls(), {})], ids=["on", "off"])
def test_switching_inter_node_tls_is_refused_while_several_brokers_run(
    render: Render, before: Values, after: Values
) -> None:
    three = {"broker": {"replicas": 3}}
    release = render(merge(before, three))
    with pytest.raises(ValuesError, match="#stop-all-brokers"):
        render(merge(after, three), options=running(release, 3))
    assert render(merge(after, three), options=running(release, 0)).manifests
    assert render(merge(after, {"broker": {"replicas": 1}}), options=running(release, 1)).manifests
    assert render(merge(before, three), options=running(release, 3)).manifests


@pytest.mark.parametrize("worker", ["producer", "consumer"])
def test_workers_verify_the_broker(render: Render, worker: str) -> None:
    release = render(tls())
    assert secret(release, worker)["MQ_URL"].endswith(
        f"@{release.get('Service', 'broker').name}:5671"
    )
    assert secret(release, worker)["MQ_URL"].startswith("amqps://")
    pods = dict(pod_specs(release))
    for name in (release.get("Deployment", worker).name, helm_test_pod(release).name):
        for each in (*pods[name]["initContainers"], *pods[name]["containers"]):
            env = {variable["name"]: variable.get("value") for variable in each["env"]}
            assert env["MQ_TLS_CA"] == "/run/secrets/broker-tls/ca.crt"
            assert {name for name in env if "TLS" in name} == {"MQ_TLS_CA"}
            (mount,) = (each for each in each["volumeMounts"] if each["name"] == "broker-tls")
            assert env["MQ_TLS_CA"].startswith(mount["mountPath"])
        (volume,) = (each for each in pods[name]["volumes"] if each["name"] == "broker-tls")
        (source,) = volume["projected"]["sources"]
        # Workers get only the CA certificate, never the broker's key.
        assert source["secret"]["items"] == [{"key": "ca.crt", "path": "ca.crt"}]


def test_workers_present_a_certificate_if_clients_are_verified(render: Render) -> None:
    release = render(tls(verifyClients=True))
    assert conf(release)["ssl_options.verify"] == "verify_peer"
    assert conf(release)["ssl_options.fail_if_no_peer_cert"] == "true"
    pod = release.get("Deployment", "consumer").body["spec"]["template"]["spec"]
    env = {each["name"]: each.get("value") for each in container(pod, "consumer")["env"]}
    assert {name for name in env if "TLS" in name} <= set(variables())
    assert env["MQ_TLS_KEY"] == "/run/secrets/broker-tls/tls.key"
    (volume,) = (each for each in pod["volumes"] if each["name"] == "broker-tls")
    items = {
        item["path"]: (source["secret"]["name"], item["key"])
        for source in volume["projected"]["sources"]
        for item in source["secret"]["items"]
    }
    server, client = (
        release.get("Secret", f"broker-{name}").name for name in ("tls", "client-tls")
    )
    assert items == {
        "ca.crt": (server, "ca.crt"),
        "tls.crt": (client, "tls.crt"),
        "tls.key": (client, "tls.key"),
    }


def test_only_amqp_requires_client_certificates(
    render: Render,
) -> None:
    lines = conf(render(tls(verifyClients=True)))
    assert not [key for key in lines if "verify" in key and not key.startswith("ssl_options")]


@pytest.mark.parametrize(
    "host",
    [
        "release-name-rabbitmq-workers-broker",
        "release-name-rabbitmq-workers-broker.default.svc",
        "release-name-rabbitmq-workers-broker.default.svc.cluster.local",
        "release-name-rabbitmq-workers-broker-0.release-name-rabbitmq-workers-broker-nodes"
        ".default.svc.cluster.local",
        "rabbit.example.com",
        "10.0.0.1",
        "fd00::1",
    ],
)
def test_generated_certificate_is_valid_for_every_name_as_server_and_client(
    render: Render, tmp_path: Path, host: str
) -> None:
    extra = ["rabbit.example.com", "10.0.0.1", "fd00::1"]
    release = render(tls(verifyClients=True, extraNames=extra))
    handshake(tmp_path, secret(release, "broker-tls"), secret(release, "broker-client-tls"), host)
    # Brokers are clients of each other.
    handshake(tmp_path, secret(release, "broker-tls"), secret(release, "broker-tls"), host)


@pytest.mark.parametrize("name", ["mq.example.com", "10.0.0.1"])
def test_generated_certificate_is_valid_for_the_server_name(
    render: Render, tmp_path: Path, name: str
) -> None:
    made = secret(render(tls(serverName=name)), "broker-tls")
    handshake(tmp_path, made, made, name)


@pytest.mark.parametrize("extra", [[], ["mq.example.com"]], ids=str)
def test_cert_manager_is_asked_once_for_the_server_name(render: Render, extra: list[str]) -> None:
    source = {"source": "certManager", "certManager": {"issuerRef": {"name": "messaging"}}}
    release = render(tls(**source, serverName="mq.example.com", extraNames=extra))
    names = release.get("Certificate", "broker-tls").body["spec"]["dnsNames"]
    assert names.count("mq.example.com") == 1


def test_server_name_with_a_port_is_refused_with_what_to_write(render: Render) -> None:
    with pytest.raises(ValuesError, match=r"serverName: .*without a scheme or a port"):
        render(tls(serverName="mq.example.com:5671"))


def test_generated_certificate_is_valid_for_no_other_name(render: Render, tmp_path: Path) -> None:
    made = secret(render(tls()), "broker-tls")
    with pytest.raises(ssl.SSLCertVerificationError, match="not valid for"):
        handshake(tmp_path, made, made, "release-name-rabbitmq-workers-broker.other.svc")


def test_an_upgrade_keeps_the_certificates(render: Render) -> None:
    first = render(tls(verifyClients=True))
    names = ("broker-ca", "broker-tls", "broker-client-tls")
    options = RenderOptions(is_upgrade=True, objects=stored_secrets(first, *names))
    second = render(tls(verifyClients=True), options=options)
    assert [secret(second, name) for name in names] == [secret(first, name) for name in names]


def test_new_name_gets_a_new_certificate_from_the_same_ca(render: Render, tmp_path: Path) -> None:
    first = render(tls())
    options = RenderOptions(
        is_upgrade=True, objects=stored_secrets(first, "broker-ca", "broker-tls")
    )
    second = render(tls(extraNames=["rabbit.example.com"]), options=options)
    old, new = secret(first, "broker-tls"), secret(second, "broker-tls")
    assert new["tls.crt"] != old["tls.crt"]
    assert new["ca.crt"] == old["ca.crt"]
    # During a rolling restart, brokers with the old and the new certificate must trust each other.
    host = release_host(second)
    handshake(tmp_path, new, old, host)
    handshake(tmp_path, old, new, host)


def test_deleting_the_brokers_secret_renews_the_ca_too_and_old_certificates_still_agree(
    render: Render, tmp_path: Path
) -> None:
    first = render(tls(validityDays=10, verifyClients=True))
    options = RenderOptions(
        is_upgrade=True, objects=stored_secrets(first, "broker-ca", "broker-client-tls")
    )
    second = render(tls(validityDays=365, verifyClients=True), options=options)

    for name in ("broker-tls", "broker-client-tls"):
        for key in ("ca.crt", "tls.crt"):
            renewed = x509.load_pem_x509_certificate(secret(second, name)[key].encode())
            assert (renewed.not_valid_after_utc - renewed.not_valid_before_utc).days == 365

    old, new = secret(first, "broker-tls"), secret(second, "broker-tls")
    handshake(tmp_path, new, old, release_host(second))
    handshake(tmp_path, old, new, release_host(second))


def release_host(release: Release) -> str:
    return release.get("Service", "broker").name


def test_generated_certificate_lasts_for_validity_days(render: Render) -> None:
    made = secret(render(tls(validityDays=30)), "broker-tls")
    certificate = x509.load_pem_x509_certificate(made["tls.crt"].encode())
    lasts = certificate.not_valid_after_utc - certificate.not_valid_before_utc
    assert lasts.days == 30


def test_no_pod_mounts_the_ca_key(render: Render) -> None:
    release = render(tls(verifyClients=True))
    authority = release.get("Secret", "broker-ca").name
    assert [name for name, pod in pod_specs(release) if authority in json.dumps(pod)] == []
    for name in ("broker-tls", "broker-client-tls"):
        assert secret(release, "broker-ca")["tls.key"] not in str(secret(release, name))


def test_cert_manager_is_asked_for_the_headless_names_and_for_both_uses(render: Render) -> None:
    issuer = {"name": "messaging", "kind": "ClusterIssuer"}
    extra = ["rabbit.example.com", "10.0.0.1"]
    asked = tls(source="certManager", certManager={"issuerRef": issuer}, extraNames=extra)
    release = render(asked)
    spec = release.get("Certificate", "broker-tls").body["spec"]
    assert spec["dnsNames"][-1] == "rabbit.example.com"
    assert spec["ipAddresses"] == ["10.0.0.1"]
    nodes = release.get("StatefulSet", "broker").body["spec"]["serviceName"]
    assert f"*.{nodes}.default.svc.cluster.local" in spec["dnsNames"]
    assert {"server auth", "client auth"} <= set(spec["usages"])
    assert spec["issuerRef"] == {**issuer, "group": "cert-manager.io"}
    pod = release.get("StatefulSet", "broker").body["spec"]["template"]["spec"]
    (volume,) = (each for each in pod["volumes"] if each["name"] == "tls")
    assert volume["secret"]["secretName"] == spec["secretName"]
    assert "PRIVATE KEY" not in str(release)


def test_a_certificate_may_come_from_a_secret_with_keys_of_its_own(render: Render) -> None:
    keys = {"certificate": "cert.pem", "key": "key.pem", "ca": ""}
    values = tls(source="existingSecret", existingSecret="mine", secretKeys=keys, interNode=False)
    release = render(values)
    pod = release.get("StatefulSet", "broker").body["spec"]["template"]["spec"]
    (volume,) = (each for each in pod["volumes"] if each["name"] == "tls")
    items = {item["path"]: item["key"] for item in volume["secret"]["items"]}
    assert items == {"tls.crt": "cert.pem", "tls.key": "key.pem"}
    assert not [key for key in conf(release) if "cacertfile" in key]
    # Without a CA in the Secret, workers use the system's CAs.
    assert "MQ_TLS_CA" not in json.dumps(release.get("Deployment", "producer").body)


def test_every_client_verifies_the_configured_server_name(render: Render) -> None:
    mine = tls(source="existingSecret", existingSecret="mine", serverName="rabbit.example.com")
    values = merge(mine, {"monitoring": {"serviceMonitor": {"enabled": True}}})
    release = render(values, options=RenderOptions(is_upgrade=True))
    for worker in ("producer", "consumer"):
        pod = release.get("Deployment", worker).body["spec"]["template"]["spec"]
        for each in (container(pod, worker), pod["initContainers"][0]):
            env = {variable["name"]: variable.get("value") for variable in each["env"]}
            assert env["MQ_TLS_SERVER_NAME"] == "rabbit.example.com"
    for name in ("reconciler", "doctor", "guard", "rollback-guard"):
        env = pod_spec(release, name)["containers"][0]["env"]
        assert {"name": "MANAGEMENT_SERVER_NAME", "value": "rabbit.example.com"} in env
    endpoints = release.get("ServiceMonitor", "broker").body["spec"]["endpoints"]
    assert {each["tlsConfig"]["serverName"] for each in endpoints} == {"rabbit.example.com"}
    assert "expect the name rabbit.example.com in the broker's certificate" in release.notes


def test_server_name_is_ignored_without_tls(render: Render) -> None:
    release = render({"broker": {"tls": {"serverName": "rabbit.example.com"}}})
    assert "rabbit.example.com" not in f"{release}{release.notes}"


def test_users_secret_has_the_amqps_url(render: Render) -> None:
    release = render(merge(tls(), {"users": {"shop": {"password": "p"}}}))
    bound = secret(release, "broker-user-shop")
    assert bound["port"] == "5671"
    assert bound["connection_string"].startswith("amqps://shop:p@")


def test_keda_uses_https_and_gets_the_ca(render: Render) -> None:
    keda = {"consumer": {"autoscaling": {"type": "keda"}}}
    release = render(merge(tls(), keda))
    trigger = release.get("ScaledObject", "consumer").body["spec"]["triggers"][0]["metadata"]
    assert re.fullmatch(r"https://.*:15671/", trigger["host"])
    spec = release.get("TriggerAuthentication", "scaler").body["spec"]
    assert {
        "parameter": "ca",
        "name": release.get("Secret", "broker-tls").name,
        "key": "ca.crt",
    } in spec["secretTargetRef"]
    (told,) = spec["configMapTargetRef"]
    assert release.get("ConfigMap", "scaler").body["data"][told["key"]] == "enable"
    assert "configMapTargetRef" not in str(render(keda))


def test_workers_get_the_ca_and_server_name_of_an_external_broker(render: Render) -> None:
    external = {
        "url": "amqps://u:p@10.0.0.1/",
        "tls": {"existingSecret": "theirs", "serverName": "rabbit.example.com"},
    }
    release = render({"broker": {"enabled": False}, "externalBroker": external})
    pod = release.get("Deployment", "consumer").body["spec"]["template"]["spec"]
    env = {each["name"]: each.get("value") for each in container(pod, "consumer")["env"]}
    assert env["MQ_TLS_SERVER_NAME"] == "rabbit.example.com"
    assert env["MQ_TLS_CA"] == "/run/secrets/broker-tls/ca.crt"
    assert "MQ_TLS_CERT" not in env


def test_notes_lead_to_the_encrypted_page(render: Render) -> None:
    assert "https://localhost:15671" in render(tls()).notes
    assert "15672" not in render(tls()).notes


@pytest.mark.parametrize(
    ("values", "refusal"),
    [
        (
            tls(source="existingSecret", existingSecret="mine", secretKeys={"ca": ""}),
            "broker.tls.interNode is true, but broker.tls.secretKeys.ca is empty",
        ),
        (
            tls(source="existingSecret", existingSecret="mine", verifyClients=True),
            "broker.tls.existingClientSecret is empty: name the Secret with the workers",
        ),
        (
            merge(
                tls(source="existingSecret", existingSecret="mine", verifyClients=True),
                {
                    "producer": {"enabled": False},
                    "consumer": {"enabled": False},
                    "workers": {"mails": {"role": "consumer"}},
                },
            ),
            "broker.tls.existingClientSecret is empty: name the Secret with the workers",
        ),
        (
            merge(tls(serverName="h"), {"consumer": {"autoscaling": {"type": "keda"}}}),
            "consumer.autoscaling.type is keda, and broker.tls.serverName is h, which KEDA has no",
        ),
        (
            {"broker": {"env": {"RABBITMQ_CTL_ERL_ARGS": "-proto_dist inet6_tcp"}}},
            "broker.env.RABBITMQ_CTL_ERL_ARGS has -proto_dist. Remove that flag",
        ),
        (
            {
                "broker": {"enabled": False},
                "externalBroker": {"url": "amqp://u:p@h/", "tls": {"serverName": "h"}},
            },
            "externalBroker.tls is set, but externalBroker.url is not amqps://",
        ),
    ],
    ids=str,
)
def test_conflicting_tls_values_are_refused(render: Render, values: Values, refusal: str) -> None:
    (told,) = refusals(render, values)
    assert refusal in told
