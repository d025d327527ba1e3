"""From rendered manifests to processes: what each gets, and what is refused."""

import re
from collections.abc import Callable
from pathlib import Path
from textwrap import dedent
from typing import Any

import pytest

from chartproof import Chart
from chartproof.chart.options import RenderOptions
from chartproof.chart.release import Release
from chartproof.chart.render import render
from chartproof.chart.values import load_values
from chartproof.errors import ChartproofError, InputError
from devcluster.processes import images
from devcluster.processes.container import Container, Mount
from devcluster.processes.images import StandIn
from devcluster.processes.plan import PodPlan, command, expand, plan
from devcluster.processes.pods import Pod, hosts, pods
from tests.support.inline import write_chart

Rendered = Callable[..., Release]
CHART = Path(__file__).parents[2] / "chart"
OBJECTS = """
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: settings}
    data: {RATE: "5", QUEUE: orders}
    ---
    apiVersion: v1
    kind: Secret
    metadata: {name: login}
    data: {password: b2xk, token: AP8=}
    stringData: {password: "s3cret"}
"""
WORKLOAD = """
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: shop}
    spec:
      replicas: 2
      template:
        metadata: {labels: {app: shop, app.kubernetes.io/component: producer}}
        spec: {containers: [{name: shop, command: [sh]}]}
"""


@pytest.fixture
def rendered(tmp_path: Path) -> Rendered:
    """Render a chart whose one template is the given text, beside OBJECTS and WORKLOAD."""

    def make(more: str = "") -> Release:
        texts = [dedent(text).strip() for text in (OBJECTS, WORKLOAD, more)]
        chart = write_chart(tmp_path / "chart", {"templates/all.yaml": "\n---\n".join(texts)})
        return render(chart, options=RenderOptions(namespace="market"))

    return make


@pytest.fixture
def pod(rendered: Rendered) -> Pod:
    """Give the first pod of WORKLOAD."""
    return pods(rendered(""))[0]


def planned(pod: Pod, folder: Path, *volumes: dict[str, Any], **body: Any) -> Container:
    """Plan a pod with these volumes, whose container has these fields."""
    pod.spec["volumes"] = list(volumes)
    pod.spec["containers"][0].update(body)
    return plan(pod, folder).tasks[0].container


def own_plans(folder: Path, case: str = "default", *sets: str) -> dict[str, PodPlan]:
    """Plan every pod of the project's own chart, with a worker image as `make up` has."""
    file = CHART / "ci" / f"{case}-values.yaml"
    values = load_values([file], ["workerDefaults.image.pullPolicy=Never", *sets])
    found = pods(render(Chart.load(CHART), values, RenderOptions("demo", "market")))
    return {pod.name.removeprefix("demo-rabbitmq-workers-"): plan(pod, folder) for pod in found}


@pytest.fixture
def stored_rabbitmq(monkeypatch: pytest.MonkeyPatch) -> StandIn:
    """Have RabbitMQ's files at hand without a download."""
    image = StandIn([Mount("/rabbitmq/usr", "/usr")], {"HOME": "/var/lib/rabbitmq"}, 999)
    monkeypatch.setattr(images, "broker_image", lambda: image)
    return image


def test_env_overrides_env_from(pod: Pod, tmp_path: Path) -> None:
    password = {"secretKeyRef": {"name": "login", "key": "password"}}
    missing = {"secretKeyRef": {"name": "login", "key": "no", "optional": True}}
    container = planned(
        pod,
        tmp_path,
        envFrom=[
            {"configMapRef": {"name": "settings"}},
            {"prefix": "OLD_", "configMapRef": {"name": "settings"}},
            {"secretRef": {"name": "none", "optional": True}},
        ],
        env=[
            {"name": "RATE", "value": "7"},
            {"name": "PASSWORD", "valueFrom": password},
            {"name": "MISSING", "valueFrom": missing},
            {"name": "ADDRESS", "value": "$(QUEUE)/$(RATE)/$(LATER)"},
            {"name": "LATER", "value": "x"},
            {"name": "NAME", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}},
            {"name": "SPACE", "valueFrom": {"fieldRef": {"fieldPath": "metadata.namespace"}}},
            {"name": "IP", "valueFrom": {"fieldRef": {"fieldPath": "status.podIP"}}},
        ],
    )
    assert dict(container.env) == {
        "PYTHONPATH": "/app",
        "PATH": container.env["PATH"],
        "HOSTNAME": "shop-0",
        "RATE": "7",
        "QUEUE": "orders",
        "OLD_RATE": "5",
        "OLD_QUEUE": "orders",
        "PASSWORD": "s3cret",
        "ADDRESS": "orders/7/$(LATER)",
        "LATER": "x",
        "NAME": "shop-0",
        "SPACE": "market",
        "IP": "10.244.0.2",
    }


def test_double_dollar_escapes_a_variable_reference() -> None:
    assert expand("$$(A) $(A) $A $$", {"A": "1"}) == "$(A) 1 $A $"


@pytest.mark.parametrize(
    ("source", "message"),
    [
        (
            {"secretKeyRef": {"name": "login", "key": "pasword"}},
            "Secret/login has no key pasword (did you mean password?)",
        ),
        (
            {"configMapKeyRef": {"name": "setting", "key": "RATE"}},
            "ConfigMap/setting is not in the release (did you mean settings?)",
        ),
        (
            {"fieldRef": {"fieldPath": "status.podIp"}},
            "shop-0: unsupported field status.podIp (did you mean status.podIP",
        ),
        (
            {"resourceFieldRef": {"resource": "limits.cpu"}},
            "shop-0: IT: this engine does not support resourceFieldRef",
        ),
    ],
)
def test_unresolvable_variable_is_reported_with_its_cause(
    pod: Pod, tmp_path: Path, source: dict[str, object], message: str
) -> None:
    with pytest.raises(ChartproofError, match=re.escape(message)):
        planned(pod, tmp_path, env=[{"name": "IT", "valueFrom": source}])


def test_volume_has_a_file_for_each_key_or_listed_item(pod: Pod, tmp_path: Path) -> None:
    items = [{"key": "token", "path": "deep/token", "mode": 0o400}]
    sources = [
        {"secret": {"name": "login", "items": [{"key": "password", "path": "p"}]}},
        {"configMap": {"name": "settings", "items": [{"key": "RATE", "path": "r"}]}},
    ]
    planned(
        pod,
        tmp_path,
        {"name": "whole", "configMap": {"name": "settings"}},
        {"name": "picked", "secret": {"secretName": "login", "items": items}},
        {"name": "joined", "projected": {"defaultMode": 0o440, "sources": sources}},
    )
    own = tmp_path / "pods/shop-0"
    assert {
        str(file.relative_to(own)): (file.read_bytes(), file.stat().st_mode & 0o777)
        for file in own.rglob("*")
        if file.is_file()
    } == {
        "whole/RATE": (b"5", 0o644),
        "whole/QUEUE": (b"orders", 0o644),
        "picked/deep/token": (b"\x00\xff", 0o400),
        "joined/p": (b"s3cret", 0o440),
        "joined/r": (b"5", 0o440),
    }


@pytest.mark.parametrize("path", ["/home/x/.ssh/authorized_keys", "../up", "link/up", "a\0b"])
def test_path_that_escapes_its_volume_is_refused(pod: Pod, tmp_path: Path, path: str) -> None:
    own = tmp_path / "pods/shop-0/v"
    own.mkdir(parents=True)
    (own / "link").symlink_to(tmp_path)
    items = [{"key": "RATE", "path": path}]
    mounts = [{"name": "v", "mountPath": "/v", "subPath": path}]
    for volume, body in (
        ({"configMap": {"name": "settings", "items": items}}, {}),
        ({"emptyDir": {}}, {"volumeMounts": mounts}),
        ({"persistentVolumeClaim": {"claimName": "../../x"}}, {}),
    ):
        with pytest.raises(ChartproofError, match="points outside its volume"):
            planned(pod, tmp_path, {"name": "v", **volume}, **body)
    assert [file.name for file in own.iterdir()] == ["link"]


def test_host_path_volume_is_refused(pod: Pod, tmp_path: Path) -> None:
    with pytest.raises(ChartproofError, match="shop-0: this engine does not support hostPath"):
        planned(pod, tmp_path, {"name": "v", "hostPath": {"path": "/"}})


@pytest.mark.parametrize(
    ("name", "container", "key", "message"),
    [
        ("../x", "c", "k", "Deployment/../x: the name '../x' must consist of"),
        ("x", "../c", "k", "Deployment/x: the container '../c' must consist of"),
        ("x", "c", "..", "ConfigMap/x: the key '..' must consist of"),
    ],
)
def test_invalid_kubernetes_name_is_refused_before_it_becomes_a_path(
    rendered: Rendered, name: str, container: str, key: str, message: str
) -> None:
    release = rendered(f"""
        apiVersion: apps/v1
        kind: Deployment
        metadata: {{name: {name}}}
        spec: {{template: {{spec: {{containers: [{{name: {container}}}]}}}}}}
        ---
        apiVersion: v1
        kind: ConfigMap
        metadata: {{name: x}}
        data: {{{key}: ""}}
    """)
    with pytest.raises(ChartproofError, match=re.escape(message)):
        pods(release)


def test_hosts_file_has_every_name_of_pods_and_services(rendered: Rendered) -> None:
    release = rendered("""
        apiVersion: v1
        kind: Service
        metadata: {name: front}
        spec: {selector: {app: shop}, ports: [{port: 80}]}
        ---
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: store}
        spec: {serviceName: stores}
    """)
    found = pods(release)
    assert [(pod.name, pod.component) for pod in found] == [
        ("shop-0", "producer"),
        ("shop-1", "producer"),
        ("store-0", "store"),
    ]
    names = "front.market.svc.cluster.local front.market.svc front.market front"
    store = "store-0.stores.market"
    assert hosts(release, found).splitlines() == [
        "127.0.0.1 localhost",
        "::1 localhost",
        "10.244.0.2 shop-0",
        "10.244.0.3 shop-1",
        f"10.244.0.4 {store}.svc.cluster.local {store}.svc {store} store-0.stores store-0",
        f"10.244.0.2 {names}",
        f"10.244.0.3 {names}",
    ]


def test_a_service_that_translates_ports_is_refused(rendered: Rendered) -> None:
    release = rendered("""
        apiVersion: v1
        kind: Service
        metadata: {name: front}
        spec: {selector: {app: shop}, ports: [{port: 80, targetPort: 8080}]}
    """)
    with pytest.raises(ChartproofError, match="Service/front: port 80 targets port 8080 of shop"):
        pods(release)


def test_broker_plan_matches_its_manifests(tmp_path: Path, stored_rabbitmq: StandIn) -> None:
    (task,) = own_plans(tmp_path)["broker-0"].tasks
    name = "demo-rabbitmq-workers-broker"
    health = "/api/health/checks/ready-to-serve-clients"
    assert task.ready == f"http://10.244.0.5:15672{health}"
    assert task.container.command == ["bash", "/etc/rabbitmq/conf.d/start.sh"]
    assert (task.container.user, task.container.group) == (999, 999)
    assert task.container.env["HOME"] == stored_rabbitmq.env["HOME"]
    assert task.container.env["RABBITMQ_NODENAME"] == (
        f"rabbit@{name}-0.{name}-nodes.market.svc.cluster.local"
    )
    mounts = {mount.target: mount for mount in task.container.mounts}
    config, claim = tmp_path / f"pods/{name}-0/config", tmp_path / f"claims/data-{name}-0"
    assert mounts["/usr"] == Mount("/rabbitmq/usr", "/usr")
    assert mounts["/etc/hosts"] == Mount(str(tmp_path / "etc/hosts"), "/etc/hosts")
    assert mounts["/etc/rabbitmq/conf.d"] == Mount(str(config), "/etc/rabbitmq/conf.d")
    data = "/var/lib/rabbitmq/mnesia"
    assert mounts[data] == Mount(str(claim), data, read_only=False)
    encrypted = own_plans(tmp_path, "default", "broker.tls.enabled=true")["broker-0"]
    assert encrypted.tasks[0].ready == f"https://10.244.0.5:15671{health}"


@pytest.mark.usefixtures("stored_rabbitmq")
def test_worker_plan_has_the_init_container_that_waits_for_the_broker(tmp_path: Path) -> None:
    plans = own_plans(
        tmp_path, "default", "broker.replicas=3,producer.replicas=2,consumer.replicas=3"
    )
    assert sum(one.component == "broker" for one in plans.values()) == 3
    producer = plans["producer-1"]
    assert [task.container.command for task in producer.init] == [["workers", "wait"]]
    (task,) = producer.tasks
    assert task.container.command == ["workers", "produce"]
    assert "/app" in task.container.env["PYTHONPATH"].split(":")
    assert task.container.hostname == task.container.env["HOSTNAME"] == producer.name
    assert task.ready == f"http://{producer.address}:8080/readyz"


@pytest.mark.usefixtures("stored_rabbitmq")
def test_secret_outside_the_release_is_reported_as_missing(tmp_path: Path) -> None:
    with pytest.raises(ChartproofError, match="this engine has no other objects"):
        own_plans(tmp_path, "existing-secrets")


@pytest.mark.parametrize(
    ("body", "words"),
    [
        ({}, ["entry", "serve"]),
        ({"args": ["help"]}, ["entry", "help"]),
        ({"command": ["sh"], "args": ["-c", "true"]}, ["sh", "-c", "true"]),
    ],
)
def test_image_supplies_defaults_that_the_manifest_omits(
    body: dict[str, object], words: list[str]
) -> None:
    assert command(body, StandIn([], {}, 0, ["entry"], ["serve"])) == words


@pytest.mark.parametrize(
    ("reference", "is_broker"),
    [
        ("docker.io/library/rabbitmq:4.3.6-management", True),
        ("registry.test:5000/rabbitmq@sha256:00", True),
        ("rabbitmq", True),
        ("localhost/rabbitmq-workers:0.1.0", False),
        ("rabbitmq/tool:1", False),
    ],
)
def test_broker_image_is_recognized_by_its_name(
    stored_rabbitmq: StandIn, reference: str, is_broker: bool
) -> None:
    assert (images.stand_in(reference) == stored_rabbitmq) is is_broker


def test_invalid_pod_network_is_reported_with_its_variable(
    rendered: Rendered, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("DEVCLUSTER_POD_NETWORK", "10.0.0.1/8")
    with pytest.raises(
        InputError, match=r"^DEVCLUSTER_POD_NETWORK: found '10\.0\.0\.1/8', expected a n"
    ):
        pods(rendered())


def test_more_pods_than_the_network_has_addresses_are_refused(
    rendered: Rendered, monkeypatch: pytest.MonkeyPatch
) -> None:
    release = rendered()
    monkeypatch.setenv("DEVCLUSTER_POD_NETWORK", "10.0.0.0/29")
    assert [str(pod.address) for pod in pods(release)] == ["10.0.0.2", "10.0.0.3"]
    monkeypatch.setenv("DEVCLUSTER_POD_NETWORK", "10.0.0.0/30")
    with pytest.raises(ChartproofError, match=r"^2 pods do not fit in 10\.0\.0\.0/30"):
        pods(release)


def test_a_missing_entrypoint_is_reported() -> None:
    with pytest.raises(InputError, match="/no-such-script: not found; install"):
        images.local_image("no-such-script")
