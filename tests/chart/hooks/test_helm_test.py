"""The pod with which `helm test` publishes and consumes a message as the first worker."""

from typing import Any

import pytest

from chartproof import RenderOptions
from rabbitmq_workers.cli import wait
from tests.chart.support.pods import container, containers, helm_test_pod
from tests.chart.support.rendering import Render

CLAIM = {"name": "data", "persistentVolumeClaim": {"claimName": "data"}}
ON_CLAIM = {"extraVolumes": [CLAIM], "extraVolumeMounts": [{"name": "data", "mountPath": "/data"}]}


def spec_with(render: Render, **producer: Any) -> dict[str, Any]:
    spec: dict[str, Any] = helm_test_pod(render({"producer": producer})).body["spec"]
    return spec


def variables(spec: dict[str, Any], name: str) -> dict[str, str]:
    return {each["name"]: each.get("value") for each in container(spec, name)["env"]}


def test_pod_waits_two_minutes_for_its_login_and_ends_before_helm_gives_up(render: Render) -> None:
    spec = spec_with(render, terminationGracePeriodSeconds=600, env={"MQ_REFUSAL_GRACE": "900"})
    _, *after_install = containers(spec)
    assert [each["command"][1] for each in after_install] == ["wait", "produce", "run"]
    assert wait.TIMEOUT_SECONDS == 120
    assert variables(spec, "consume")["MQ_REFUSAL_GRACE"] == "120"
    assert spec["activeDeadlineSeconds"] + spec["terminationGracePeriodSeconds"] < 300
    assert "administrator" not in str(spec)


def test_pod_has_the_workers_init_containers_and_native_sidecars(render: Render) -> None:
    fetch = {"name": "fetch", "image": "{{ .Release.Name }}:1"}
    proxy = {"name": "proxy", "image": "proxy:1", "restartPolicy": "Always"}
    agent = {"name": "agent", "image": "agent:1"}
    spec = spec_with(render, extraInitContainers=[fetch, proxy], extraContainers=[agent])
    assert spec["initContainers"][:3] == [
        fetch | {"image": "release-name:1"},
        proxy,
        agent | {"restartPolicy": "Always"},
    ]
    assert [each["name"] for each in spec["containers"]] == ["consume"]


def test_pod_has_what_an_injector_needs_but_no_worker_selects_it(render: Render) -> None:
    producer = {
        "podLabels": {"mesh": "on"},
        "podAnnotations": {"vault/inject": "true"},
        "env": {"MQ_SECRETS_DIR": "/vault/secrets"},
    }
    pod = helm_test_pod(
        render({"producer": producer, "workerDefaults": {"connectTimeoutSeconds": 40}})
    )
    labels = pod.body["metadata"]["labels"]
    assert (labels["mesh"], labels["app.kubernetes.io/component"]) == ("on", "test")
    assert pod.annotations["vault/inject"] == "true"
    found = variables(pod.body["spec"], "publish")
    assert (found["MQ_SECRETS_DIR"], found["MQ_CONNECT_TIMEOUT"]) == ("/vault/secrets", "40")


def test_pod_ignores_the_workers_own_source_and_handler(render: Render) -> None:
    found = variables(spec_with(render, env={"MQ_SOURCE": "orders:read"}), "publish")
    assert found["MQ_SOURCE"] == found["MQ_HANDLER"] == ""


def test_pod_holds_no_claim_and_has_a_volume_for_every_mount(render: Render) -> None:
    mounts = [{"name": "data", "mountPath": "/data"}]
    devices = [{"name": "disk", "devicePath": "/dev/disk"}]
    disk = {"name": "disk", "ephemeral": {"volumeClaimTemplate": {"spec": {"volumeMode": "Block"}}}}
    spec = spec_with(
        render,
        **ON_CLAIM | {"extraVolumes": [CLAIM, disk]},
        env={"MQ_TLS_CA": "/database/ca.crt"},
        extraInitContainers=[
            {"name": "seed", "image": "seed:1", "volumeMounts": mounts, "volumeDevices": devices}
        ],
    )
    for name in ("data", "disk"):
        assert {"name": name, "emptyDir": {}} in spec["volumes"]
    assert "volumeDevices" not in container(spec, "seed")


@pytest.mark.parametrize("env", [{"MQ_TLS_CA": "/data/ca.crt"}, {"MQ_SECRETS_DIR": "/data"}])
def test_pod_keeps_a_claim_that_it_needs_to_connect(render: Render, env: dict[str, str]) -> None:
    assert CLAIM in spec_with(render, **ON_CLAIM, env=env)["volumes"]


def test_pod_name_changes_with_its_spec_and_fits_a_label(render: Render) -> None:
    def name(**producer: Any) -> str:
        options = RenderOptions(release="a" * 53)
        return helm_test_pod(render({"producer": producer}, options=options)).name

    assert name() == name(replicas=2)
    assert len({name(), name(env={"A": "b"}), name(podAnnotations={"a": "b"})}) == 3
    assert len(name()) <= 63
