"""How passwords and the Erlang cookie are generated, kept and passed to the pods."""

import json
from typing import Any
from urllib.parse import unquote, urlsplit

import pytest

from chartproof import Release, RenderOptions, load_values, merge
from rabbitmq_workers.address import parse_address
from tests.chart.support.credentials import as_stored, secret
from tests.chart.support.pods import containers, pod_specs
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.support.reconciler_pod import mounted, pod_spec, variables

AWKWARD = "quote \" ' backslash \\ hash # at @ slash / colon : percent % plus + space ü"
MAILS = {"workers": {"mails": {"role": "consumer"}}}
WORKERS = ("producer", "consumer", "mails")


def login(release: Release, deployment: str) -> dict[str, tuple[str, str]]:
    """Return the files of a worker's login: the Secret and the key that each comes from."""
    pod = release.get("Deployment", deployment).body["spec"]["template"]["spec"]
    (volume,) = (each for each in pod["volumes"] if each["name"] == "login")
    return {
        item["path"]: (source["secret"]["name"], item["key"])
        for source in volume["projected"]["sources"]
        for item in source["secret"]["items"]
    }


@pytest.mark.parametrize("worker", ["producer", "consumer"])
def test_workers_log_in_with_the_password_of_the_brokers_secret(
    release: Release, worker: str
) -> None:
    url = urlsplit(secret(release, worker)["MQ_URL"])
    generated = release.get("Secret", "broker").name
    assert login(release, worker)["MQ_USERNAME"] == (generated, "worker-username")
    assert login(release, worker)["MQ_PASSWORD"] == (generated, "worker-password")
    assert url.hostname == release.get("Service", "broker").name


def test_generated_password_is_in_one_secret_that_the_reconciler_mounts(render: Render) -> None:
    # `secretKeys` applies only to an existing Secret, so this renaming must have no effect.
    renamed = {"secretKeys": {"password": "other"}}
    release = render({"broker": {"auth": renamed}, "users": {"shop": {}}})
    files = mounted(release)

    homes = {"administrator": "broker", "worker": "broker", "shop": "broker-user-shop"}
    for role, home in homes.items():
        password = files[f"users/{role}/password"]
        assert [each.short_name for each in release.manifests if password in each.text] == [home]


def test_random_credentials_differ_from_each_other_and_from_render_to_render(
    render: Render,
) -> None:
    keys = ("password", "worker-password", "erlang-cookie")
    found = [secret(render(), "broker")[key] for key in keys * 2]
    assert len(set(found)) == len(found)
    assert all(len(value) >= 32 for value in found)


@pytest.mark.parametrize("worker", ["producer", "consumer"])
def test_any_username_and_password_reach_the_workers(render: Render, worker: str) -> None:
    auth = {"workerUsername": AWKWARD, "workerPassword": AWKWARD}
    release = render({"broker": {"auth": auth}})
    url = secret(release, worker)["MQ_URL"]
    parts = urlsplit(url)
    assert parts.username is not None
    assert unquote(parts.username) == AWKWARD
    assert parts.port == 5672
    assert secret(release, "broker")["worker-password"] == AWKWARD


def test_any_password_survives_in_the_urls_for_other_programs(render: Render) -> None:
    consumer = {"framework": "none", "image": {"repository": "shop/app", "tag": "1"}}
    users = {"shop": {"username": "shop@eu", "password": AWKWARD}}
    release = render({"users": users, "consumer": {**consumer, "user": "shop"}})

    for name, key in (("consumer", "MQ_URL"), ("broker-user-shop", "connection_string")):
        url = urlsplit(secret(release, name)[key])
        assert (url.username, unquote(url.password or "")) == ("shop%40eu", AWKWARD)


def test_with_an_existing_secret_nothing_secret_is_rendered(render: Render) -> None:
    release = render({"broker": {"auth": {"existingSecret": "mine"}}})
    with pytest.raises(LookupError):
        release.get("Secret", "broker")
    assert urlsplit(secret(release, "producer")["MQ_URL"]).password is None
    assert login(release, "producer") == {
        "MQ_URL": (release.get("Secret", "producer").name, "MQ_URL"),
        "MQ_USERNAME": ("mine", "worker-username"),
        "MQ_PASSWORD": ("mine", "worker-password"),
    }
    assert str(release) == str(render({"broker": {"auth": {"existingSecret": "mine"}}}))


def test_with_existing_secrets_every_render_is_the_same(render: Render) -> None:
    issuer = {"issuerRef": {"name": "private"}}
    values = {
        "broker": {
            "auth": {"existingSecret": "mine"},
            "tls": {
                "enabled": True,
                "verifyClients": True,
                "source": "certManager",
                "certManager": issuer,
            },
        },
        "users": {"shop": {"existingSecret": "shop"}},
        "consumer": {"autoscaling": {"type": "keda"}},
    }
    assert str(render(values)) == str(render(values))


def test_existing_secret_gives_the_reconciler_its_logins_and_the_broker_only_the_cookie(
    render: Render,
) -> None:
    keys = {"username": "admin-name", "workerUsername": "app-name", "workerPassword": "app-word"}
    release = render({"broker": {"auth": {"existingSecret": "mine", "secretKeys": keys}}})
    mine = {"mine": {key: key for key in (*keys.values(), "password", "erlang-cookie")}}
    assert mounted(release, mine, "broker") == {"erlang-cookie": "erlang-cookie"}
    files = mounted(release, mine)
    assert {path: key for path, key in files.items() if not path.endswith(".json")} == {
        "users/administrator/username": "admin-name",
        "users/administrator/password": "password",
        "users/worker/username": "app-name",
        "users/worker/password": "app-word",
        "erlang-cookie": "erlang-cookie",
    }
    assert login(release, "consumer")["MQ_USERNAME"] == ("mine", "app-name")


@pytest.mark.parametrize(
    ("url", "usable"),
    [
        ("amqp://u:p@host", True),
        ("amqp://u:p@host:5672/", True),
        ("amqps://u:p@one,two:5671,[::1]:5673/a%2Fb", True),
        ("amqps://u:p%40%2C%3A@one,two/v", True),
        ("amqp://u:p@one,,two/", False),
        ("amqp://u:p@one,u:p@two/", False),
        ("amqp://u:p@one two/", False),
        ("amqp://u:p@one,[::1/", False),
        ("amqp://u:p@::1/", False),
        ("amqp://u:p@one,two/a/b", False),
        ("http://u:p@one/", False),
    ],
)
def test_chart_accepts_exactly_the_urls_that_workers_can_parse(
    render: Render, url: str, usable: bool
) -> None:
    values = {"broker": {"enabled": False}, "externalBroker": {"url": url}}
    if usable:
        given = secret(render(values), "consumer")["MQ_URL"]
        assert len(parse_address(given).hosts) == 1 + given.count(",")
    else:
        (refusal,) = refusals(render, values)
        assert "externalBroker.url is not of the form" in refusal
        with pytest.raises(ValueError, match=r"amqp://user:password@|slash as %2F"):
            parse_address(url)


def test_own_vhost_overrides_the_vhost_of_an_external_url(render: Render) -> None:
    external = {"broker": {"enabled": False}, "externalBroker": {"url": "amqps://u:p@h/a"}}
    release = render({**external, "consumer": {"vhost": "b"}})
    urls = [secret(release, each)["MQ_URL"] for each in ("producer", "consumer")]
    assert urls == ["amqps://u:p@h/a", "amqps://u:p@h/b"]


def test_external_brokers_login_can_come_from_a_secret(render: Render) -> None:
    external = {"url": "amqps://broker.example.com/v", "existingSecret": "theirs"}
    release = render({"broker": {"enabled": False}, "externalBroker": external})
    assert secret(release, "consumer") == {"MQ_URL": "amqps://broker.example.com/v"}
    files = login(release, "consumer")
    assert files["MQ_USERNAME"] == ("theirs", "username")
    assert files["MQ_PASSWORD"] == ("theirs", "password")


def test_external_brokers_secret_can_have_other_keys(render: Render) -> None:
    keys = {"username": "name", "password": "word"}
    external = {"url": "amqps://h/v", "existingSecret": "theirs", "secretKeys": keys}
    release = render({"broker": {"enabled": False}, "externalBroker": external, **MAILS})

    for worker in WORKERS:
        assert login(release, worker)["MQ_USERNAME"] == ("theirs", "name")
        assert login(release, worker)["MQ_PASSWORD"] == ("theirs", "word")


def test_keys_of_the_brokers_and_a_users_existing_secret_can_be_renamed(
    render: Render,
) -> None:
    keys = {"password": "admin-word", "workerPassword": "app-word", "erlangCookie": "cookie"}
    shop = {"existingSecret": "shop", "secretKeys": {"username": "name", "password": "word"}}
    release = render(
        {
            "broker": {"auth": {"existingSecret": "mine", "secretKeys": keys}},
            "users": {"shop": shop},
            "workers": {"mails": {"role": "consumer", "user": "shop"}},
        }
    )

    secrets = {"mine": {key: key for key in keys.values()}, "shop": {"word": "word"}}
    assert mounted(release, secrets, "broker") == {"erlang-cookie": "cookie"}
    assert mounted(release, secrets)["users/administrator/password"] == "admin-word"
    for worker in ("producer", "consumer"):
        assert login(release, worker)["MQ_PASSWORD"] == ("mine", "app-word")
    assert login(release, "mails")["MQ_USERNAME"] == ("shop", "name")
    assert login(release, "mails")["MQ_PASSWORD"] == ("shop", "word")


def test_secret_with_only_a_password_keeps_the_username_in_the_url(render: Render) -> None:
    external = {"url": "amqps://shop@broker.example.com/", "existingSecret": "theirs"}
    release = render({"broker": {"enabled": False}, "externalBroker": external})
    assert secret(release, "consumer") == {"MQ_URL": "amqps://shop@broker.example.com/"}
    pod = release.get("Deployment", "consumer").body["spec"]["template"]["spec"]
    sources = pod["volumes"][0]["projected"]["sources"]
    optional = {
        item["path"]: source["secret"].get("optional", False)
        for source in sources
        for item in source["secret"]["items"]
    }
    assert optional == {"MQ_URL": False, "MQ_USERNAME": True, "MQ_PASSWORD": False}


def test_external_brokers_whole_url_can_come_from_a_secret(render: Render) -> None:
    external = {"existingSecret": "theirs", "secretKeys": {"url": "uri"}}
    release = render({"broker": {"enabled": False}, "externalBroker": external})
    assert release.of_kind("Secret") == []
    assert login(release, "producer") == {"MQ_URL": ("theirs", "uri")}


def test_a_workers_own_secret_replaces_the_charts_for_all_its_containers(
    render_with: Render,
) -> None:
    release = render_with("consumer.existingSecret=mine")
    pods = dict(pod_specs(release))
    for each in containers(pods[release.get("Deployment", "consumer").name]):
        references = [source.get("secretRef") for source in each["envFrom"]]
        assert {"name": "mine"} in references
    assert set(login(release, "consumer").values()) == {
        ("mine", variable) for variable in ("MQ_URL", "MQ_USERNAME", "MQ_PASSWORD")
    }
    assert [m.short_name for m in release.of_kind("Secret") if m.short_name == "consumer"] == []


@pytest.mark.parametrize("worker", ["producer", "consumer"])
def test_login_is_mounted_as_files_so_that_a_running_worker_can_reload_it(
    release: Release, worker: str
) -> None:
    pod = release.get("Deployment", worker).body["spec"]["template"]["spec"]
    for each in containers(pod):
        assert "secret" not in str(each.get("env", []) + each.get("envFrom", [])).lower()
        (mount,) = (m for m in each["volumeMounts"] if m["name"] == "login")
        folder = release.get("ConfigMap", worker).body["data"]["MQ_SECRETS_DIR"]
        assert mount["mountPath"] == folder
        assert "subPath" not in mount


def test_existing_secret_without_a_key_is_refused_with_the_keys_it_has(render: Render) -> None:
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "mine"}}
    data = {"rabbitmq-password": "YQ==", "erlang-cookie": "YQ==", "worker-password": "YQ=="}
    options = RenderOptions(objects=(json.dumps({**secret, "data": data}),))
    auth: dict[str, object] = {"existingSecret": "mine"}
    (refusal,) = refusals(render, {"broker": {"auth": auth}}, options=options)
    assert (
        "mine, which has no key password: add it, or set broker.auth.secretKeys.password" in refusal
    )
    assert "rabbitmq-password" in refusal
    auth["secretKeys"] = {"password": "rabbitmq-password"}
    assert render({"broker": {"auth": auth}}, options=options).manifests


CERTIFICATE = {"enabled": True, "source": "existingSecret", "existingSecret": "mine"}
ELSEWHERE = {"enabled": False}


@pytest.mark.parametrize(
    ("values", "refusal"),
    [
        (
            {"broker": {"tls": CERTIFICATE}},
            "broker.tls.existingSecret is mine, which has no key ca.crt",
        ),
        (
            {
                "broker": ELSEWHERE,
                "externalBroker": {"url": "amqp://u@h/", "existingSecret": "mine"},
            },
            "externalBroker.existingSecret is mine, which has no key password",
        ),
        (
            {"broker": ELSEWHERE, "externalBroker": {"existingSecret": "mine"}},
            "externalBroker.existingSecret is mine, which has no key MQ_URL",
        ),
        (
            {
                "broker": ELSEWHERE,
                "externalBroker": {"url": "amqps://u:p@h/", "tls": {"existingSecret": "mine"}},
            },
            "externalBroker.tls.existingSecret is mine, which has no key ca.crt",
        ),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_tls_or_external_secret_without_a_needed_key_is_refused(
    render: Render, values: dict[str, Any], refusal: str
) -> None:
    """The Secret has no ca.crt, like one with a certificate from a public CA."""
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "mine"}}
    data = {"tls.crt": "YQ==", "tls.key": "YQ==", "other-name": "YQ=="}
    options = RenderOptions(objects=(json.dumps({**secret, "data": data}),))
    (found,) = refusals(render, values, options=options)
    assert refusal in found
    assert "other-name" in found


def test_only_secrets_depend_on_the_cookie(render: Render) -> None:
    def public(cookie: str) -> list[object]:
        auth = {"password": "a", "workerPassword": "b", "erlangCookie": cookie}
        release = render({"broker": {"auth": auth}})
        return [each.body for each in release.manifests if each.kind != "Secret"]

    assert public("letmein") == public("other")


def test_new_password_changes_the_checksum_that_await_waits_for_but_no_config_map(
    render: Render,
) -> None:
    broker = {"auth": {"existingSecret": "mine"}}
    old = render({"broker": broker, "users": {"shop": {"password": "old"}}})
    new = render({"broker": broker, "users": {"shop": {"password": "new"}}})

    awaited = variables(pod_spec(new, "await"))["CHECKSUM"]
    assert variables(pod_spec(new))["CHECKSUM"] == awaited
    assert variables(pod_spec(old))["CHECKSUM"] != awaited
    for config_map in old.of_kind("ConfigMap"):
        assert new.get("ConfigMap", config_map.name).body == config_map.body


def upgrade_with_secrets_of(release: Release) -> RenderOptions:
    return RenderOptions(is_upgrade=True, objects=tuple(map(as_stored, release.of_kind("Secret"))))


EVERY_USER = {"users": {"shop": {}}, "consumer": {"autoscaling": {"type": "keda"}}}


def test_upgrade_keeps_the_generated_passwords(render: Render) -> None:
    first = render(EVERY_USER)
    again = render(EVERY_USER, upgrade_with_secrets_of(first))
    for name in ("broker", "broker-user-shop"):
        assert secret(again, name) == secret(first, name)


def test_upgrade_replaces_the_live_credentials_with_those_in_the_values(render: Render) -> None:
    auth = {
        "username": "boss",
        "password": AWKWARD,
        "workerUsername": "app",
        "workerPassword": "007",
        "scalerUsername": "keda",
        "scalerPassword": "true",
        "erlangCookie": "cookie",
    }
    values = {**EVERY_USER, "broker": {"auth": auth}, "users": {"shop": {"password": "1e3"}}}

    release = render(values, upgrade_with_secrets_of(render(EVERY_USER)))

    assert secret(release, "broker-user-shop")["password"] == "1e3"
    assert secret(release, "broker") == {
        "username": "boss",
        "password": AWKWARD,
        "worker-username": "app",
        "worker-password": "007",
        "scaler-username": "keda",
        "scaler-password": "true",
        "erlang-cookie": "cookie",
    }


def test_a_cookie_cannot_change_while_several_brokers_run(render: Render) -> None:
    def values(cookie: str) -> dict[str, object]:
        return {"broker": {"replicas": 3, "auth": {"erlangCookie": cookie}}}

    running = render(values("old"))
    objects = (
        as_stored(running.get("Secret", "broker")),
        json.dumps(running.get("StatefulSet", "broker").body),
    )
    options = RenderOptions(is_upgrade=True, objects=objects)
    assert render(values("old"), options=options).manifests
    (refusal,) = refusals(render, values("new"), options=options)
    assert "broker.auth.erlangCookie differs" in refusal


def upgrade_from_generated(render: Render, name: str) -> RenderOptions:
    """Describe three brokers with a generated Secret, and a Secret `name` with another cookie."""
    running = render({"broker": {"replicas": 3}})
    generated = json.loads(as_stored(running.get("Secret", "broker")))
    data = {**generated["data"], "erlang-cookie": "b3RoZXI="}
    other = {**generated, "metadata": {"name": name}, "data": data}
    objects = (generated, other, running.get("StatefulSet", "broker").body)
    return RenderOptions(is_upgrade=True, objects=tuple(map(json.dumps, objects)))


@pytest.mark.parametrize(
    ("name", "message"), [("typo", "there is no such Secret"), ("mine", "whose cookie differs")]
)
def test_switch_to_a_secret_that_would_stop_a_broker_is_refused(
    render: Render, name: str, message: str
) -> None:
    values = {"broker": {"auth": {"existingSecret": name}}}
    (refusal,) = refusals(render, values, options=upgrade_from_generated(render, "mine"))
    assert message in refusal


@pytest.mark.parametrize(
    "extra",
    [
        "{apiVersion: v1, kind: Secret, metadata: {name: {{ .Release.Name }}-new, namespace: a}}",
        {
            "apiVersion": "external-secrets.io/v1",
            "kind": "ExternalSecret",
            "metadata": {"name": "vault"},
            "spec": {"target": {"name": "release-name-new"}},
        },
    ],
    ids=["Secret", "ExternalSecret"],
)
def test_switch_to_a_missing_secret_passes_only_if_extra_objects_bring_it(
    render: Render, extra: object
) -> None:
    def naming(secret: str) -> dict[str, object]:
        return {"broker": {"auth": {"existingSecret": secret}}, "extraObjects": [extra]}

    options = upgrade_from_generated(render, "mine")
    assert render(naming("release-name-new"), options).manifests

    (refusal,) = refusals(render, naming("release-name"), options=options)
    assert "there is no such Secret" in refusal


GENERATES_EVERY_SECRET = {
    "broker": {"tls": {"enabled": True, "verifyClients": True}},
    "users": {"shop": {}, "billing": {}},
    "workers": {"mails": {"role": "consumer"}},
}
OWN_CERTIFICATES = (
    "broker.tls.source=existingSecret",
    "broker.tls.existingSecret=own",
    "broker.tls.existingClientSecret=own",
)


def upgrade_with_annotated_secrets(release: Release, annotations: dict[str, str]) -> RenderOptions:
    secrets = [json.loads(as_stored(each)) for each in release.of_kind("Secret")]
    for each in secrets:
        each["metadata"]["annotations"] = annotations
    return RenderOptions(is_upgrade=True, objects=tuple(map(json.dumps, secrets)))


@pytest.mark.parametrize(
    ("path", "generated"),
    [
        ("broker.auth.existingSecret", "broker"),
        ("users.shop.existingSecret", "broker-user-shop"),
        ("broker.tls.existingSecret", "broker-tls"),
        ("broker.tls.existingClientSecret", "broker-client-tls"),
        ("consumer.existingSecret", "consumer"),
        ("workers.mails.existingSecret", "mails"),
    ],
)
def test_naming_a_generated_secret_is_refused_until_helm_would_keep_it(
    render: Render, path: str, generated: str
) -> None:
    running = render(GENERATES_EVERY_SECRET)
    name = running.get("Secret", generated).name
    source = OWN_CERTIFICATES if path.startswith("broker.tls") else ()
    values = merge(GENERATES_EVERY_SECRET, load_values(sets=[*source, f"{path}={name}"]))
    in_release = {"meta.helm.sh/release-name": RenderOptions().release}

    options = upgrade_with_annotated_secrets(running, in_release)
    (refusal,) = refusals(render, values, options=options)
    assert refusal.startswith(f"{path} is {name}, the Secret that the chart generated")
    assert refusal.endswith("runbooks.md#keep-the-generated-secret")

    kept = in_release | {"helm.sh/resource-policy": "keep"}
    upgraded = render(values, upgrade_with_annotated_secrets(running, kept))
    assert name not in [each.name for each in upgraded.of_kind("Secret")]
    # Helm doesn't delete a Secret of that name that somebody else created, such as cert-manager.
    assert render(values, upgrade_with_annotated_secrets(running, {})).manifests


def test_own_secret_in_the_release_is_accepted_although_it_has_a_generated_name(
    render: Render,
) -> None:
    name = render({}).get("Secret", "consumer").name
    own = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}}
    own["stringData"] = {"MQ_URL": "amqp://shop:secret@broker"}
    values = {"consumer": {"existingSecret": name}, "extraObjects": [own]}
    in_release = {"meta.helm.sh/release-name": RenderOptions().release}

    assert render(values, upgrade_with_annotated_secrets(render(values), in_release)).manifests


def test_naming_a_secret_that_the_chart_goes_on_generating_is_accepted(render: Render) -> None:
    running = render(GENERATES_EVERY_SECRET)
    name = running.get("Secret", "consumer").name
    values = merge(GENERATES_EVERY_SECRET, {"workers": {"mails": {"existingSecret": name}}})
    in_release = {"meta.helm.sh/release-name": RenderOptions().release}

    upgraded = render(values, upgrade_with_annotated_secrets(running, in_release))

    assert upgraded.get("Secret", "consumer").name == name


@pytest.mark.parametrize("pull_secret", ["regcred", {"name": "regcred"}], ids=str)
def test_pull_secret_can_be_a_name_or_a_map(render: Render, pull_secret: object) -> None:
    given = {"global": {"imagePullSecrets": [pull_secret]}, "imagePullSecrets": ["own"]}
    for _, pod in pod_specs(render(given)):
        assert pod["imagePullSecrets"] == [{"name": "regcred"}, {"name": "own"}]
