"""The objects of a worker, and what the values add to its pods."""

from typing import Any

import pytest

from chartproof import ValuesError
from tests.chart.support.pods import container
from tests.chart.support.rendering import Render
from tests.chart.support.workers import pod, settings
from tests.support.default_images import default_image
from tests.support.reconciler_pod import desired

TMP = "/tmp"  # noqa: S108 - a path in a container
MAILS = {"workers": {"mails": {"role": "consumer"}}}
ROLLING = {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": "25%", "maxUnavailable": "25%"}}


def test_extra_worker_gets_objects_under_its_name(render: Render) -> None:
    release = render(MAILS)
    for kind in ("Deployment", "ConfigMap", "Secret", "ServiceAccount"):
        body = release.get(kind, "mails").body
        assert body["metadata"]["labels"]["app.kubernetes.io/component"] == "mails"
    selector = release.get("Deployment", "mails").body["spec"]["selector"]["matchLabels"]
    assert selector["app.kubernetes.io/component"] == "mails"
    assert pod(release, "mails")["serviceAccountName"] == release.get("Secret", "mails").name


def test_extra_worker_is_enabled_independently_of_consumer(render: Render) -> None:
    alone = render({**MAILS, "consumer": {"enabled": False}})
    deployed = {manifest.short_name for manifest in alone.of_kind("Deployment")}
    assert deployed == {"producer", "mails", "reconciler"}
    off = render({"workers": {"mails": {"role": "consumer", "enabled": False}}})
    assert str(off).count("component: mails") == 0


def test_the_broker_declares_the_queue_of_each_worker_once_with_its_dead_letters(
    render: Render,
) -> None:
    own = {"role": "consumer", "queues": ["mails"]}
    other = {"role": "producer", "queue": "mails"}
    release = render({"workers": {"mails": own, "more": other}})
    assert settings(release, "mails")["MQ_QUEUE"] == "mails"
    defined = desired(release)
    names = [queue["name"] for queue in defined["queues"] if ".delay." not in queue["name"]]
    assert sorted(names) == ["mails", "mails.dead", "test", "test.dead", "test.helm-test"]
    policies = {policy["name"]: policy["definition"] for policy in defined["policies"]}
    assert policies["mails"]["dead-letter-exchange"] == "mails.dead"
    assert {b["source"]: b["destination"] for b in defined["bindings"]} == {
        "test.dead": "test.dead",
        "mails.dead": "mails.dead",
    }


def test_notes_show_the_log_command_of_consumers_only(render: Render) -> None:
    intake = {"role": "producer"}
    notes = render({"workers": {"mails": {"role": "consumer"}, "intake": intake}}).notes
    assert "component=consumer\n" in notes
    assert "component=mails\n" in notes
    assert "component=intake" not in notes


def test_own_image_applies_to_all_containers_of_that_worker(render: Render) -> None:
    image = {"registry": "ghcr.io", "repository": "me/mails", "tag": "7", "pullPolicy": "Always"}
    release = render({"workers": {"mails": {"role": "consumer", "image": image}}})
    main, wait = (container(pod(release, "mails"), name) for name in ("mails", "wait-for-broker"))
    assert main["image"] == wait["image"] == "ghcr.io/me/mails:7"
    assert main["imagePullPolicy"] == "Always"
    assert container(pod(release, "consumer"), "consumer")["image"] == default_image("python")


def test_spread_constraint_selects_the_workers_pods_by_default(
    render: Render,
) -> None:
    plain = {"topologyKey": "zone", "maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}
    other = {**plain, "labelSelector": {"matchLabels": {"team": "a"}}}
    spread = {"topologySpreadConstraints": [plain, other]}
    release = render({"consumer": spread})
    first, second = pod(release, "consumer")["topologySpreadConstraints"]
    deployment = release.get("Deployment", "consumer").body["spec"]
    assert first["labelSelector"] == deployment["selector"]
    assert second == other


@pytest.mark.parametrize(
    ("probe", "given", "expected"),
    [
        (
            "livenessProbe",
            {"periodSeconds": 30},
            {
                "httpGet": {"path": "/livez", "port": "metrics"},
                "periodSeconds": 30,
                "timeoutSeconds": 5,
            },
        ),
        (
            "readinessProbe",
            {"tcpSocket": {"port": 8080}, "timeoutSeconds": None, "periodSeconds": 1},
            {"tcpSocket": {"port": 8080}, "periodSeconds": 1},
        ),
        ("startupProbe", None, None),
    ],
)
def test_probe_can_be_tuned_replaced_or_disabled(
    render: Render, probe: str, given: object, expected: object
) -> None:
    release = render({"consumer": {probe: given}})
    assert container(pod(release, "consumer"), "consumer").get(probe) == expected


def test_extra_containers_and_volumes_are_added_to_the_charts(render: Render) -> None:
    extra: dict[str, Any] = {
        "extraContainers": [{"name": "side"}],
        "extraInitContainers": [{"name": "first"}],
        "extraVolumes": [{"name": "scratch", "emptyDir": {}}],
        "extraVolumeMounts": [{"name": "scratch", "mountPath": "/scratch"}],
        "envFrom": [{"configMapRef": {"name": "more"}}],
        "priorityClassName": "high",
        "strategy": {"type": "Recreate"},
        "annotations": {"reload": "true"},
    }
    release = render({"consumer": extra})
    spec = pod(release, "consumer")
    assert [each["name"] for each in spec["containers"]] == ["consumer", "side"]
    init_names = [each["name"] for each in spec["initContainers"]]
    assert init_names == ["first", "install", "wait-for-broker"]
    volumes = {each["name"] for each in spec["volumes"]}
    assert volumes == {"login", "installer", "packages", "scratch", "temporary"}
    main = container(spec, "consumer")
    assert extra["extraVolumeMounts"][0] in main["volumeMounts"]
    assert extra["envFrom"][0] in main["envFrom"]
    assert spec["priorityClassName"] == "high"
    deployment = release.get("Deployment", "consumer").body
    assert deployment["spec"]["strategy"] == {"type": "Recreate"}
    assert deployment["metadata"]["annotations"] == {"reload": "true"}


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ({}, ROLLING),
        ({"type": "RollingUpdate"}, ROLLING),
        ({"rollingUpdate": {}}, ROLLING),
        ({"rollingUpdate": {"maxSurge": 0}}, {"rollingUpdate": {"maxSurge": 0}}),
        ({"type": "Recreate", "rollingUpdate": None}, {"type": "Recreate"}),
    ],
    ids=str,
)
def test_strategy_spells_out_the_default_unless_the_worker_chooses_another(
    render: Render, given: dict[str, Any], expected: dict[str, Any]
) -> None:
    release = render({"consumer": {"strategy": given}})

    assert release.get("Deployment", "consumer").body["spec"]["strategy"] == expected


def test_tmp_is_writable_and_an_own_mount_replaces_it(render: Render) -> None:
    spec = pod(render(), "consumer")
    assert {"name": "temporary", "mountPath": TMP} in container(spec, "consumer")["volumeMounts"]
    own = {"name": "tmp", "emptyDir": {"sizeLimit": "1Gi"}}
    mount = {"name": "tmp", "mountPath": TMP}
    values = {"extraVolumes": [own], "extraVolumeMounts": [mount]}
    release = render({"consumer": values, "broker": values})
    broker = release.get("StatefulSet", "broker").body["spec"]["template"]["spec"]
    for found, name in ((pod(release, "consumer"), "consumer"), (broker, "rabbitmq")):
        mounts = container(found, name)["volumeMounts"]
        assert [each for each in mounts if each["mountPath"] == TMP] == [mount]
        assert [volume for volume in found["volumes"] if volume["name"] == "tmp"] == [own]


def test_templates_in_extra_containers_and_volumes_are_evaluated(render: Render) -> None:
    claim = "{{ .Release.Name }}-scratch"
    volume = {"name": "scratch", "persistentVolumeClaim": {"claimName": claim}}
    side = {"name": "side", "image": "side:{{ .Chart.AppVersion }}"}
    release = render({"consumer": {"extraVolumes": [volume], "extraContainers": [side]}})
    spec = pod(release, "consumer")
    (found,) = (each for each in spec["volumes"] if each["name"] == "scratch")
    assert found["persistentVolumeClaim"] == {"claimName": "release-name-scratch"}
    assert "{{" not in container(spec, "side")["image"]


def test_root_vhost_overrides_the_vhost_of_an_external_url(
    render_with: Render,
) -> None:
    external = ("broker.enabled=false", "externalBroker.url=amqp://u:p@h/shop")
    secret = render_with(*external, "consumer.vhost=/").get("Secret", "consumer")
    assert secret.body["stringData"]["MQ_URL"] == "amqp://u:p@h"


@pytest.mark.parametrize("component", ["broker", "producer", "consumer"])
def test_mount_without_a_path_is_refused(render: Render, component: str) -> None:
    with pytest.raises(ValuesError, match="mountPath"):
        render({component: {"extraVolumeMounts": [{"name": "cache"}]}})
