"""Replicas, resources, images, variables and storage reach their manifests as they were written.

To save renders, most tests give every component a different value in the same release. For
passwords and existing Secrets, see broker/test_credentials.py.
"""

from itertools import cycle, permutations
from typing import Any

import pytest

from chartproof import Chart, Release, load_values
from chartproof.chart.values import merge
from devcluster import CHART
from tests.chart.support.pods import containers, pod_specs
from tests.chart.support.rendering import Render
from tests.chart.support.workers import settings
from tests.support.reconciler_pod import pod_spec

EXTRA_WORKERS: dict[str, dict[str, Any]] = {
    "mails": {"role": "consumer", "queues": ["mails"]},
    "backfill": {"role": "producer", "kind": "CronJob", "source": "a:b", "schedule": "@daily"},
    "legacy": {
        "role": "consumer",
        "queues": ["legacy"],
        "framework": "none",
        "existingSecret": "login",
        "image": {"repository": "shop/legacy", "tag": "1"},
    },
}
WORKERS = ("producer", "consumer", *EXTRA_WORKERS)
COMPONENTS = (*WORKERS, "broker")
DIGEST = f"sha256:{'0' * 64}"
HA = load_values([CHART / "profiles/ha.yaml"])
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution"
ZONE_OF_DATABASE = {"labelSelector": {"matchLabels": {"app": "database"}}, "topologyKey": "zone"}


def with_extra_workers(sections: dict[str, Any]) -> dict[str, Any]:
    """Return values with all of WORKERS and a schedule. An extra worker's name is a section too."""
    workers = {name: merge(own, sections.get(name, {})) for name, own in EXTRA_WORKERS.items()}
    others = {name: section for name, section in sections.items() if name not in workers}
    schedules = {"nightly": {"schedule": "@daily", "queue": "mails"}}
    return {**others, "workers": workers, "schedules": schedules}


def each_with(key: str, by_section: dict[str, Any]) -> dict[str, Any]:
    """Return values in which each of these sections has its own value for `key`."""
    return with_extra_workers({name: {key: value} for name, value in by_section.items()})


def main_container(release: Release, component: str) -> Any:
    return pod_spec(release, component)["containers"][0]


def cron_job_container(release: Release) -> Any:
    name = release.get("CronJob", "nightly").name
    return dict(pod_specs(release))[name]["containers"][0]


def pod_counts(release: Release) -> dict[str, int | None]:
    """Return how many pods each of COMPONENTS asks for."""
    cron_job = release.get("CronJob", "backfill").body["spec"]
    job = cron_job["jobTemplate"]["spec"]
    assert job["completions"] == job["parallelism"]

    counts = {"backfill": 0 if cron_job["suspend"] else job["parallelism"]}
    for each in release.of_kind("Deployment", "StatefulSet"):
        counts[each.short_name] = each.body["spec"].get("replicas")
    return {name: counts[name] for name in COMPONENTS}


def env(container: dict[str, Any]) -> dict[str, Any]:
    """Return each variable's `value` or `valueFrom`, in the container's order."""
    found = {each["name"]: each.get("value", each.get("valueFrom")) for each in container["env"]}
    assert len(found) == len(container["env"]), "a variable is listed twice"
    return found


def image(container: dict[str, Any]) -> tuple[str, str]:
    return container["image"], container["imagePullPolicy"]


def test_each_component_runs_its_own_number_of_replicas(render: Render) -> None:
    own = {"producer": 2, "consumer": 120, "mails": 1, "backfill": 4, "legacy": 6, "broker": 7}
    release = render(each_with("replicas", {**own, "workerDefaults": 9}))
    assert pod_counts(release) == own | {"backfill": 1}  # A run goes by its `completions`.


@pytest.mark.parametrize(("shared", "own", "expected"), [(4, 0, 0), (4, None, 4), (0, None, 0)])
def test_zero_replicas_run_no_pod_and_null_inherits(
    render: Render, shared: int, own: int | None, expected: int
) -> None:
    given = {**dict.fromkeys(WORKERS, own), "workerDefaults": shared, "broker": None}
    release = render(each_with("replicas", given))
    others = {"backfill": min(expected, 1), "broker": 1}
    assert pod_counts(release) == dict.fromkeys(WORKERS, expected) | others


def test_autoscaled_worker_leaves_its_replicas_to_the_autoscaler(render: Render) -> None:
    autoscaling = {
        "consumer": {"type": "hpa", "minReplicas": 2, "maxReplicas": 30},
        "mails": {"type": "keda", "minReplicas": 0, "maxReplicas": 40},
    }
    release = render(each_with("autoscaling", autoscaling))

    hpa = release.get("HorizontalPodAutoscaler", "consumer").body["spec"]
    keda = release.get("ScaledObject", "mails").body["spec"]
    assert (hpa["minReplicas"], hpa["maxReplicas"]) == (2, 30)
    assert (keda["minReplicaCount"], keda["maxReplicaCount"]) == (0, 40)
    assert pod_counts(release) == {**dict.fromkeys(COMPONENTS, 1), "consumer": None, "mails": None}


def test_each_component_gets_its_own_resources(render: Render) -> None:
    own = {
        name: {
            "requests": {"cpu": number / 4, "memory": f"{number}Gi", "ephemeral-storage": "1G"},
            "limits": {"cpu": number, "memory": f"{number}.5Gi", "nvidia.com/gpu": number},
        }
        for number, name in enumerate([*COMPONENTS, "reconciler", "workerDefaults"], start=2)
    }
    release = render(each_with("resources", own))

    for name in (*COMPONENTS, "reconciler"):
        assert main_container(release, name)["resources"] == own[name], name
    assert cron_job_container(release)["resources"] == own["reconciler"]


@pytest.mark.parametrize(("cpu", "expected"), [(0, {"cpu": 0}), (None, {})])
def test_cpu_request_of_zero_is_kept_and_null_removes_the_request(
    render: Render, cpu: int | None, expected: dict[str, int]
) -> None:
    own = {"requests": {"cpu": cpu, "memory": "200Mi"}}
    release = render(each_with("resources", dict.fromkeys(COMPONENTS, own)))

    for name in COMPONENTS:
        requests = main_container(release, name)["resources"]["requests"]
        assert requests == {**expected, "memory": "200Mi"}, name


@pytest.mark.parametrize(("digest", "suffix"), [("", ""), (DIGEST, f"@{DIGEST}")])
def test_each_component_runs_its_own_image(render: Render, digest: str, suffix: str) -> None:
    own = {
        name: {
            "registry": f"{name}.example:5000",
            "repository": f"shop/{name}",
            "tag": f"4.3.0-RC_{name}",
            "digest": digest,
            "pullPolicy": policy,
        }
        for name, policy in zip([*COMPONENTS, "reconciler"], cycle(["Never", "Always"]))
    }
    shared = {"repository": "shop/shared", "tag": "1"}
    release = render(each_with("image", {**own, "workerDefaults": shared}))

    for name, given in own.items():
        reference = f"{name}.example:5000/shop/{name}:4.3.0-RC_{name}{suffix}"
        assert image(main_container(release, name)) == (reference, given["pullPolicy"])

    helpers = [*containers(pod_spec(release, "mails")), cron_job_container(release)]
    assert set(map(image, helpers)) == {image(main_container(release, "mails"))}


@pytest.mark.parametrize(
    ("shared", "reference"),
    [
        ({"tag": "1.10"}, "rabbitmq-workers:1.10"),
        ({"registry": "ghcr.io"}, "ghcr.io/rabbitmq-workers:VERSION"),
        ({"repository": "shop/app"}, "shop/app:VERSION"),
        ({"digest": DIGEST}, f"rabbitmq-workers:VERSION@{DIGEST}"),
        ({"pullPolicy": "Never"}, "rabbitmq-workers:VERSION"),
    ],
    ids=["tag", "registry", "repository", "digest", "pullPolicy"],
)
def test_any_part_of_the_shared_image_reaches_the_workers_without_their_own(
    render: Render, chart: Chart, shared: dict[str, str], reference: str
) -> None:
    release = render(each_with("image", {"workerDefaults": shared}))

    expected = reference.replace("VERSION", chart.version), shared.get("pullPolicy", "IfNotPresent")
    for name in ("producer", "consumer", "mails", "backfill"):
        assert image(main_container(release, name)) == expected, name
    assert image(main_container(release, "legacy")) == ("shop/legacy:1", "IfNotPresent")


def test_global_registry_replaces_the_host_of_each_components_image(render: Render) -> None:
    hosts = {
        "producer": "",
        "consumer": "localhost",
        "mails": "registry:5000",
        "backfill": "mirror.example",
        "broker": "ghcr.io",
    }
    own = {"repository": "shop/app", "tag": "4.3.0", "digest": DIGEST}
    values = each_with("image", {name: {**own, "registry": host} for name, host in hosts.items()})

    release = render({**values, "global": {"imageRegistry": "mirror.example"}})

    images = {main_container(release, name)["image"] for name in hosts}
    assert images == {f"mirror.example/shop/app:4.3.0@{DIGEST}"}


TOKEN = {"secretKeyRef": {"name": "tokens", "key": "orders", "optional": True}}
AWKWARD = " \"quoted\" 'twice' \\ # $5 <a&b> ü: yes\nsecond line\n"
VARIABLES = {
    "LARGE": (10000000, "10000000"),
    "FRACTION": (0.25, "0.25"),
    "ZERO": (0, "0"),
    "spring.profiles.active": ("prod", "prod"),
    "my-var": ("x", "x"),
    "DISABLED": (False, "false"),
    "EMPTY": ("", ""),
    "DIGITS": ("007", "007"),
    "lower_case": (AWKWARD, AWKWARD),
    "REFERENCE": (TOKEN, TOKEN),
    "AS_IN_A_POD": ({"valueFrom": TOKEN}, TOKEN),
    "EXPANDED": ("$(ZERO)/$(REFERENCE)", "$(ZERO)/$(REFERENCE)"),
}
"""Each variable's value in `env`, and what the container must get."""


@pytest.mark.parametrize("sections", [COMPONENTS, ("workerDefaults", "broker")], ids=",".join)
def test_variables_of_every_type_reach_each_component(
    render: Render, sections: tuple[str, ...]
) -> None:
    given = {name: value for name, (value, _) in VARIABLES.items()}
    expected = {name: value for name, (_, value) in VARIABLES.items()}

    release = render(each_with("env", {name: {**given, "UNSET": None} for name in sections}))

    for component in COMPONENTS:
        found = env(main_container(release, component))
        assert {name: found.get(name) for name in expected} == expected, component
        assert "UNSET" not in found
        # Kubernetes expands only the variables that come earlier.
        order = list(found)
        assert order.index("EXPANDED") > max(order.index("ZERO"), order.index("REFERENCE"))


@pytest.mark.parametrize(
    "names", permutations(["AMQP_URL", "CELERY_URL", "RABBIT_URL"]), ids=",".join
)
def test_variable_comes_after_the_one_it_refers_to_whatever_their_names(
    render: Render, names: tuple[str, ...]
) -> None:
    plain, direct, indirect = names
    given = {plain: "amqp://host", direct: f"$({plain})/shop", indirect: f"$({direct})?heartbeat=5"}

    release = render(each_with("env", {"workerDefaults": given, "broker": given}))

    for component in COMPONENTS:
        found = env(main_container(release, component))
        assert tuple(name for name in found if name in given) == names, component


def test_variable_that_extends_itself_comes_after_the_other_one_it_refers_to(
    render: Render,
) -> None:
    given = {"JAVA_OPTS": "$(JAVA_OPTS) -Durl=$(RABBIT_URL)", "RABBIT_URL": "$(MQ_URL)"}
    release = render(each_with("env", {"legacy": given}))
    assert list(env(main_container(release, "legacy"))) == ["RABBIT_URL", "JAVA_OPTS"]


def test_own_variable_overrides_the_shared_one_for_that_worker_only(render: Render) -> None:
    given = {
        "workerDefaults": {"MODE": "shared", "REGION": "eu"},
        "producer": {"MODE": 0},
        "consumer": {"MODE": ""},
        "mails": {"MODE": TOKEN},
        "backfill": {"MODE": False},
    }
    release = render(each_with("env", given))

    found = {name: env(main_container(release, name)) for name in COMPONENTS}
    assert {name: (each.get("MODE"), each.get("REGION")) for name, each in found.items()} == {
        "producer": ("0", "eu"),
        "consumer": ("", "eu"),
        "mails": (TOKEN, "eu"),
        "backfill": ("false", "eu"),
        "legacy": ("shared", "eu"),
        "broker": (None, None),
    }


def test_own_variable_takes_precedence_over_the_charts(render: Render) -> None:
    given = {
        "consumer": {"MQ_CONCURRENCY": 3, "PYTHONPATH": "/mine"},
        "broker": {"RABBITMQ_NODENAME": "mine@$(POD_NAME).example"},
    }
    release = render(merge(each_with("env", given), {"consumer": {"concurrency": 8}}))

    consumer, broker = (env(main_container(release, name)) for name in given)
    assert (consumer["MQ_CONCURRENCY"], consumer["PYTHONPATH"]) == ("3", "/mine:/app")
    assert broker["RABBITMQ_NODENAME"] == "mine@$(POD_NAME).example"


def test_cron_job_gets_only_the_variables_that_its_consumer_needs_to_connect(
    render: Render,
) -> None:
    mails = {
        "env": {"MQ_CONNECT_TIMEOUT": 45, "https_proxy": TOKEN, "API_KEY": "private"},
        "envFrom": [{"secretRef": {"name": "private"}}],
        "existingSecret": "private",
    }
    tick = cron_job_container(render(with_extra_workers({"mails": mails})))

    assert (env(tick)["MQ_CONNECT_TIMEOUT"], env(tick)["https_proxy"]) == ("45", TOKEN)
    assert "private" not in str(tick)


def test_each_component_gets_its_own_env_from_last_and_in_order(render: Render) -> None:
    own = {
        name: [
            {"secretRef": {"name": name.lower(), "optional": True}},
            {"configMapRef": {"name": name.lower()}, "prefix": "SHOP_"},
        ]
        for name in (*COMPONENTS, "workerDefaults")
    }
    release = render(each_with("envFrom", own))

    assert main_container(release, "broker")["envFrom"] == own["broker"]
    for name in WORKERS:
        sources = main_container(release, name)["envFrom"]
        assert sources[0] == {"configMapRef": {"name": release.get("ConfigMap", name).name}}
        assert sources[-4:] == own["workerDefaults"] + own[name]


def test_each_worker_gets_its_own_existing_secret_before_its_env_from(render: Render) -> None:
    later = {"secretRef": {"name": "later"}}
    shared = {"existingSecret": "shared", "envFrom": [later]}
    values = each_with("existingSecret", {name: f"{name}-login" for name in WORKERS})

    release = render({**values, "workerDefaults": shared})

    for name in WORKERS:
        own = {"secretRef": {"name": f"{name}-login"}}
        assert main_container(release, name)["envFrom"][1:] == [own, later]


@pytest.mark.parametrize("rate", [0, 0.5, 10000000])
def test_rate_retries_and_timeout_reach_the_workers_unrounded(render: Render, rate: float) -> None:
    release = render(
        {"producer": {"rate": rate}, "consumer": {"retries": 0, "timeoutSeconds": 0.5}}
    )

    consumer = settings(release, "consumer")
    assert (consumer["MQ_RETRIES"], consumer["MQ_TIMEOUT"]) == ("0", "0.5")
    assert settings(release, "producer")["MQ_RATE"] == str(rate)


@pytest.mark.parametrize(
    ("own", "shared", "expected"),
    [
        ("own", {"storageClass": "fast"}, "own"),
        ("", {"storageClass": "-"}, ""),
        ("", {"storageClass": "fast", "defaultStorageClass": "slow"}, "fast"),
        ("", {"defaultStorageClass": "slow"}, "slow"),
    ],
)
def test_brokers_storage_has_the_given_size_access_mode_and_class(
    render: Render, own: str, shared: dict[str, str], expected: str
) -> None:
    persistence = {"size": "1.5Ti", "accessModes": ["ReadWriteOncePod"], "storageClass": own}
    release = render({"broker": {"persistence": persistence}, "global": shared})

    (claim,) = release.get("StatefulSet", "broker").body["spec"]["volumeClaimTemplates"]
    assert claim["spec"] == {
        "accessModes": ["ReadWriteOncePod"],
        "storageClassName": expected,
        "resources": {"requests": {"storage": "1.5Ti"}},
    }


@pytest.mark.parametrize(
    ("persistence", "volume"),
    [
        ({"existingClaim": "mine"}, {"persistentVolumeClaim": {"claimName": "mine"}}),
        ({"enabled": False}, {"emptyDir": {}}),
    ],
)
def test_broker_with_an_existing_claim_or_no_persistence_claims_no_volume(
    render: Render, persistence: dict[str, Any], volume: dict[str, Any]
) -> None:
    release = render({"broker": {"persistence": persistence}})

    assert "volumeClaimTemplates" not in release.get("StatefulSet", "broker").body["spec"]
    assert {"name": "data", **volume} in pod_spec(release, "broker")["volumes"]


def in_pool(pool: str) -> dict[str, Any]:
    """Return an affinity for the nodes of one pool."""
    term = {"matchExpressions": [{"key": "pool", "operator": "In", "values": [pool]}]}
    return {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": [term]}}}


def test_each_component_gets_its_own_node_affinity(render: Render) -> None:
    release = render(each_with("affinity", {name: in_pool(name) for name in COMPONENTS}))

    for name in WORKERS:
        assert pod_spec(release, name)["affinity"] == in_pool(name), name
    preset = pod_spec(render(), "broker")["affinity"]
    assert pod_spec(release, "broker")["affinity"] == in_pool("broker") | preset
    assert pod_spec(release, "reconciler")["affinity"] == in_pool("broker")


@pytest.mark.parametrize(
    "affinity",
    [
        in_pool("messaging"),
        {"podAffinity": {REQUIRED: [ZONE_OF_DATABASE]}},
        in_pool("messaging") | {"podAntiAffinity": None},
        in_pool("messaging") | {"podAntiAffinity": {}},
    ],
    ids=["nodes", "pods", "null anti-affinity", "empty anti-affinity"],
)
def test_ha_profile_with_another_affinity_keeps_the_brokers_on_different_nodes(
    render: Render, affinity: dict[str, Any]
) -> None:
    release = render(merge(HA, {"broker": {"affinity": affinity}}))

    brokers = release.get("StatefulSet", "broker").body["spec"]["selector"]
    apart = {REQUIRED: [{"labelSelector": brokers, "topologyKey": "kubernetes.io/hostname"}]}
    assert pod_spec(release, "broker")["affinity"] == affinity | {"podAntiAffinity": apart}


@pytest.mark.parametrize(
    "own",
    [
        {REQUIRED: [ZONE_OF_DATABASE]},
        {PREFERRED: [{"weight": 1, "podAffinityTerm": ZONE_OF_DATABASE}]},
    ],
    ids=["required", "preferred"],
)
def test_ha_profile_with_an_own_anti_affinity_keeps_the_brokers_on_different_nodes(
    render: Render, own: dict[str, Any]
) -> None:
    release = render(merge(HA, {"broker": {"affinity": {"podAntiAffinity": own}}}))

    brokers = release.get("StatefulSet", "broker").body["spec"]["selector"]
    apart = {"labelSelector": brokers, "topologyKey": "kubernetes.io/hostname"}
    expected = own | {REQUIRED: [*own.get(REQUIRED, []), apart]}
    assert pod_spec(release, "broker")["affinity"] == {"podAntiAffinity": expected}


def test_broker_that_disables_the_preset_gets_its_affinity_as_written(render: Render) -> None:
    affinity = in_pool("messaging") | {"podAntiAffinity": {REQUIRED: [ZONE_OF_DATABASE]}}
    broker = {"affinity": affinity, "podAntiAffinity": {"preset": "none"}}

    release = render(merge(HA, {"broker": broker}))

    assert pod_spec(release, "broker")["affinity"] == broker["affinity"]


def test_ha_profile_lets_a_drain_evict_unready_workers_but_not_unready_brokers(
    render: Render,
) -> None:
    mails = {**EXTRA_WORKERS["mails"], "replicas": 2, "podDisruptionBudget": {"minAvailable": 1}}

    release = render(merge(HA, {"workers": {"mails": mails}}))

    policies = {
        budget.short_name: budget.body["spec"].get("unhealthyPodEvictionPolicy")
        for budget in release.of_kind("PodDisruptionBudget")
    }
    assert policies.pop("broker") == "IfHealthyBudget"
    assert policies == dict.fromkeys(("producer", "consumer", "mails"), "AlwaysAllow")


@pytest.mark.parametrize(("tls", "listener"), [(False, "amqp"), (True, "amqps")])
def test_brokers_service_has_the_given_node_ports(render: Render, tls: bool, listener: str) -> None:
    given = {listener: 30671}
    service = {"type": "NodePort", "nodePorts": given}

    release = render({"broker": {"tls": {"enabled": tls}, "service": service}})

    ports = [port for each in release.of_kind("Service") for port in each.body["spec"]["ports"]]
    assert {port["name"]: port["nodePort"] for port in ports if "nodePort" in port} == given
