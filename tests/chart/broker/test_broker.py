"""The broker's rendered configuration: memory, clustering and queues."""

import json
import math
import re
from decimal import Decimal

import pytest
from hypothesis import HealthCheck, assume, given, settings
from hypothesis import strategies as st

from chartproof import Release
from tests.chart.support.broker import configuration
from tests.chart.support.rendering import Render
from tests.support.reconciler_pod import desired, pod_spec


@pytest.mark.parametrize(
    ("limit", "watermark", "absolute"),
    [
        ("1Gi", "60%", 644245094),
        ("1Gi", "50%", 536870912),
        ("1.5Gi", "50%", 805306368),
        ("2000M", "40%", 800000000),
        ("2G", "60%", 1200000000),
        ("1048576Ki", "25%", 268435456),
        ("4294967296", "75%", 3221225472),
        ("2Gi", "512Mi", 536870912),
        ("2Gi", "1000000000", 1000000000),
    ],
)
def test_memory_watermark_is_rendered_in_bytes(
    render: Render, limit: str, watermark: str, absolute: int
) -> None:
    resources = {"limits": {"memory": limit}}
    release = render({"broker": {"memoryWatermark": watermark, "resources": resources}})
    conf = configuration(release)
    assert conf["vm_memory_high_watermark.absolute"] == str(absolute)
    assert conf["disk_free_limit.absolute"] == str(min(absolute, 2 * 2**30))


UNITS = {"M": 1000**2, "G": 1000**3, "Mi": 1024**2, "Gi": 1024**3}


@given(
    number=st.decimals("1", "9999", places=3).map(Decimal.normalize),
    unit=st.sampled_from(sorted(UNITS)),
    share=st.integers(1, 99),
)
@settings(
    max_examples=15,
    suppress_health_check=[HealthCheck.function_scoped_fixture, HealthCheck.too_slow],
)
def test_percentage_watermark_is_exact_for_any_memory_limit(
    render: Render, number: Decimal, unit: str, share: int
) -> None:
    # Kubernetes rounds the bytes of a quantity up.
    limit = math.ceil(number * UNITS[unit])
    assume(limit * share // 100 >= 64 * 2**20)  # The chart refuses a lower watermark.
    resources = {"requests": None, "limits": {"memory": f"{number:f}{unit}"}}
    values = {"persistence": {"enabled": False}, "memoryWatermark": f"{share}%"}
    conf = configuration(render({"broker": {**values, "resources": resources}}))
    assert int(conf["vm_memory_high_watermark.absolute"]) == limit * share // 100


def test_numeric_memory_limit_counts_as_bytes(render: Render) -> None:
    resources = {"limits": {"memory": 4294967296}}
    conf = configuration(render({"broker": {"resources": resources}}))
    assert conf["vm_memory_high_watermark.absolute"] == "2576980377"


@pytest.mark.parametrize("replicas", [3, 5])
def test_broker_count_reaches_the_pods_without_changing_their_template(
    render: Render, replicas: int
) -> None:
    pinned = {"auth": {"erlangCookie": "cookie"}}
    one = render({"broker": pinned})
    more = render({"broker": {"replicas": replicas, **pinned}})
    before, after = (each.get("StatefulSet", "broker").body["spec"] for each in (one, more))
    assert after == before | {"replicas": replicas}
    assert more.get("ConfigMap", "broker").body["data"]["replicas"] == str(replicas)


@pytest.mark.parametrize(("limit", "mebibytes"), [("512Mi", 64), ("2Gi", 256), ("7Gi", 512)])
def test_write_ahead_log_is_an_eighth_of_the_memory_limit_up_to_the_default(
    render: Render, limit: str, mebibytes: int
) -> None:
    resources = {"limits": {"memory": limit}, "requests": {"memory": limit}}
    conf = configuration(
        render({"broker": {"resources": resources, "persistence": {"size": "20Gi"}}})
    )
    assert conf["quorum_queue.wal_max_size_bytes"] == str(mebibytes * 2**20)


def test_write_ahead_log_of_rabbitmq_4_2_is_limited_by_its_old_key(render: Render) -> None:
    conf = configuration(render({"broker": {"image": {"tag": "4.2.10-management"}}}))
    assert [key for key in conf if "wal_max" in key] == ["raft.wal_max_size_bytes"]


@pytest.mark.parametrize(
    ("tag", "level"), [("", "warning"), ("4.3.0", None), ("4.2.5", None), ("custom", None)]
)
def test_log_of_logins_is_quiet_only_on_a_version_that_surely_has_the_setting(
    render: Render, tag: str, level: str | None
) -> None:
    assert configuration(render({"broker": {"image": {"tag": tag}}})).get("log.user.level") == level


@pytest.mark.parametrize(
    ("tag", "permit"),
    [("4.1.3", "false"), ("4.2-management", "false"), ("4.3.0", None), ("", None), ("own", None)],
)
def test_global_qos_is_denied_only_on_a_version_that_surely_permits_it(
    render: Render, tag: str, permit: str | None
) -> None:
    conf = configuration(render({"broker": {"image": {"tag": tag}}}))
    assert conf.get("deprecated_features.permit.global_qos") == permit


def test_global_qos_can_be_permitted_again_as_the_upgrade_step_says(render: Render) -> None:
    setting = "deprecated_features.permit.global_qos = true"
    release = render({"broker": {"image": {"tag": "4.2.5"}, "extraConfig": setting}})
    assert setting in release.get("ConfigMap", "broker").body["data"]["90-user.conf"]


def test_node_name_uses_the_headless_service(release: Release) -> None:
    spec = release.get("StatefulSet", "broker").body["spec"]
    headless = release.get("Service", spec["serviceName"])
    assert headless.body["spec"]["clusterIP"] == "None"
    assert headless.body["spec"]["publishNotReadyAddresses"] is True
    (broker,) = spec["template"]["spec"]["containers"]
    names = [variable["name"] for variable in broker["env"]]
    node = next(v["value"] for v in broker["env"] if v["name"] == "RABBITMQ_NODENAME")
    assert node == f"rabbit@$(POD_NAME).{headless.name}.$(POD_NAMESPACE).svc.cluster.local"
    # Kubernetes expands $(NAME) only for variables that come earlier in the list.
    assert max(names.index("POD_NAME"), names.index("POD_NAMESPACE")) < names.index(
        "RABBITMQ_NODENAME"
    )


def test_extra_config_comes_after_the_charts_config(render: Render) -> None:
    release = render({"broker": {"extraConfig": "cluster_name = orders\n"}})
    assert configuration(release)["cluster_name"] == "orders"


@pytest.mark.parametrize(
    ("value", "file"), [("extraConfig", "90-user.conf"), ("advancedConfig", "advanced.config")]
)
@pytest.mark.parametrize(
    "text",
    [
        "  node_tags.indented = a\nnode_tags.not = a.\n",
        "\n\n  node_tags.late = a\nnode_tags.not = a.\n",
        "\tnode_tags.tab = a.\n",
        "node_tags.a = a.\n\n\n",
    ],
)
def test_users_config_file_is_rendered_unchanged(
    render: Render, value: str, file: str, text: str
) -> None:
    data = render({"broker": {value: text}}).get("ConfigMap", "broker").body["data"]
    assert data[file] == f"{text.rstrip(chr(10))}\n"


def test_default_queue_dead_letters_to_its_own_dead_letter_queue(release: Release) -> None:
    defined = desired(release)
    (policy,) = (each for each in defined["policies"] if each["name"] == "test")
    (exchange,) = defined["exchanges"]
    (binding,) = defined["bindings"]
    assert policy["definition"] == {
        "delivery-limit": 5,
        "dead-letter-exchange": exchange["name"],
        "dead-letter-strategy": "at-least-once",
        "overflow": "reject-publish",
    }
    assert binding["source"] == exchange["name"]
    assert binding["destination"] in [queue["name"] for queue in defined["queues"]]


def test_queue_policy_matches_only_its_queue(render: Render) -> None:
    policies = desired(render({"consumer": {"queues": ["orders.new"]}}))["policies"]
    (policy,) = (each for each in policies if each["name"] == "orders.new")
    assert re.match(policy["pattern"], "orders.new")
    assert not re.match(policy["pattern"], "orders.new.dead")
    assert not re.match(policy["pattern"], "orders-new")


def test_every_queue_is_a_durable_quorum_queue(release: Release) -> None:
    for queue in desired(release)["queues"]:
        assert queue["durable"] is True
        assert queue["arguments"]["x-queue-type"] == "quorum"


def test_disabled_dead_letters_leave_no_queue_or_policy_key(render: Render) -> None:
    release = render({"queueDefaults": {"deadLetter": {"enabled": False}}})
    assert ".dead" not in json.dumps(desired(release) | {"users": []})
    assert "dead" not in json.dumps(desired(release)["policies"])
    assert "a message that uses up its retries is dropped" in release.notes


def test_stopping_waits_and_hands_over_within_the_grace_period(render: Render) -> None:
    release = render({"broker": {"terminationGracePeriodSeconds": 90}})
    pod = release.get("StatefulSet", "broker").body["spec"]["template"]["spec"]
    script = pod["containers"][0]["lifecycle"]["preStop"]["exec"]["command"][-1]
    waits = [int(seconds) for seconds in re.findall(r"-t (\d+)", script)]
    assert waits == [45, 22]
    assert sum(waits) < pod["terminationGracePeriodSeconds"]


def test_several_brokers_get_a_disruption_budget_and_anti_affinity(
    render: Render,
) -> None:
    alone, three = render(), render({"broker": {"replicas": 3}})
    assert alone.of_kind("PodDisruptionBudget") == []
    budget = three.get("PodDisruptionBudget", "broker").body["spec"]
    assert budget["maxUnavailable"] == 1
    template = three.get("StatefulSet", "broker").body["spec"]["template"]
    (preferred,) = template["spec"]["affinity"]["podAntiAffinity"][
        "preferredDuringSchedulingIgnoredDuringExecution"
    ]
    selected = preferred["podAffinityTerm"]["labelSelector"]["matchLabels"]
    assert selected.items() <= template["metadata"]["labels"].items()


def test_own_preferred_anti_affinity_is_added_to_the_default(render: Render) -> None:
    preferred = "preferredDuringSchedulingIgnoredDuringExecution"
    apart = {"topologyKey": "zone", "labelSelector": {"matchLabels": {"app": "database"}}}
    own = {"weight": 10, "podAffinityTerm": apart}

    release = render({"broker": {"affinity": {"podAntiAffinity": {preferred: [own]}}}})

    (preset,) = pod_spec(render(), "broker")["affinity"]["podAntiAffinity"][preferred]
    affinity = pod_spec(release, "broker")["affinity"]
    assert affinity == {"podAntiAffinity": {preferred: [own, preset]}}


@pytest.mark.parametrize("empty", [None, [], {}])
def test_empty_anti_affinity_leaves_the_default(render: Render, empty: object) -> None:
    release = render({"broker": {"affinity": {"podAntiAffinity": empty}}})

    assert pod_spec(release, "broker")["affinity"] == pod_spec(render(), "broker")["affinity"]
