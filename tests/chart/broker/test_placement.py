"""The brokers' scheduling, volumes and Services, and what the values add to their pods."""

import json
from typing import Any

import pytest

from chartproof import Release, RenderOptions
from tests.chart.support.pods import container
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

Values = dict[str, Any]


def broker(**values: Any) -> Values:
    """Return values of the broker."""
    return {"broker": values}


def spec(release: Release) -> dict[str, Any]:
    """Return the StatefulSet's spec."""
    found: dict[str, Any] = release.get("StatefulSet", "broker").body["spec"]
    return found


def pod(release: Release) -> dict[str, Any]:
    """Return the spec of the broker's pods."""
    found: dict[str, Any] = spec(release)["template"]["spec"]
    return found


@pytest.mark.parametrize(
    ("preset", "rule"),
    [
        ("soft", "preferredDuringSchedulingIgnoredDuringExecution"),
        ("hard", "requiredDuringSchedulingIgnoredDuringExecution"),
    ],
)
def test_anti_affinity_follows_the_preset(render: Render, preset: str, rule: str) -> None:
    apart = {"preset": preset, "topologyKey": "topology.kubernetes.io/zone"}
    found = pod(render(broker(replicas=3, podAntiAffinity=apart)))["affinity"]["podAntiAffinity"]
    assert list(found) == [rule]
    assert '"topologyKey": "topology.kubernetes.io/zone"' in json.dumps(found)


def test_anti_affinity_preset_none_sets_no_affinity(render: Render) -> None:
    assert "affinity" not in pod(render(broker(replicas=3, podAntiAffinity={"preset": "none"})))


def test_spread_constraint_selects_the_brokers_by_default(render: Render) -> None:
    rule = {"maxSkew": 1, "topologyKey": "zone", "whenUnsatisfiable": "DoNotSchedule"}
    own = {**rule, "labelSelector": {"matchLabels": {"a": "b"}}}
    release = render(broker(topologySpreadConstraints=[rule, own]))
    first, second = pod(release)["topologySpreadConstraints"]
    assert first == {**rule, "labelSelector": spec(release)["selector"]}
    assert second == own


def test_priority_class_host_aliases_and_dns_config_reach_the_pod(render: Render) -> None:
    said = {
        "priorityClassName": "messaging",
        "hostAliases": [{"ip": "10.0.0.1", "hostnames": ["ldap"]}],
        "dnsConfig": {"options": [{"name": "ndots", "value": "2"}]},
    }
    assert said.items() <= pod(render(broker(**said))).items()


def test_disruption_budget_must_keep_a_majority_and_can_be_disabled(render: Render) -> None:
    budget = render(broker(replicas=5, podDisruptionBudget={"maxUnavailable": 2}))
    assert budget.get("PodDisruptionBudget", "broker").body["spec"]["maxUnavailable"] == 2
    none = render(broker(replicas=5, podDisruptionBudget={"enabled": False}))
    assert none.of_kind("PodDisruptionBudget") == []
    (refusal,) = refusals(render, broker(replicas=5, podDisruptionBudget={"maxUnavailable": 3}))
    assert (
        "maxUnavailable is 3, but with broker.replicas 5 queues lose their quorum if more than 2"
        in refusal
    )


def test_ip_families_apply_to_both_services(render: Render) -> None:
    both = {"ipFamilyPolicy": "PreferDualStack", "ipFamilies": ["IPv6", "IPv4"]}
    release = render(broker(service=both))
    for name in ("broker", "broker-nodes"):
        assert both.items() <= release.get("Service", name).body["spec"].items()


def test_existing_claim_works_for_one_broker_only(render: Render) -> None:
    release = render(broker(persistence={"existingClaim": "mine"}))
    assert "volumeClaimTemplates" not in spec(release)
    (volume,) = (each for each in pod(release)["volumes"] if each["name"] == "data")
    assert volume["persistentVolumeClaim"] == {"claimName": "mine"}
    (refusal,) = refusals(render, broker(replicas=3, persistence={"existingClaim": "mine"}))
    assert "broker.persistence.existingClaim is set, but broker.replicas is 3" in refusal


def test_volume_ownership_changes_only_on_root_mismatch(render: Render) -> None:
    pod = render().get("StatefulSet", "broker").body["spec"]["template"]["spec"]
    context = pod["securityContext"]
    # Otherwise Kubernetes makes every file on the volume group-readable at each mount.
    assert context["fsGroupChangePolicy"] == "OnRootMismatch"
    assert context["fsGroup"] == context["runAsGroup"]


def upgrade_of(release: Release) -> RenderOptions:
    """Return options for an upgrade in a cluster that has this release's StatefulSet."""
    body = release.get("StatefulSet", "broker").body
    # What the API server adds.
    body["spec"]["volumeClaimTemplates"][0]["spec"]["volumeMode"] = "Filesystem"
    body["spec"]["volumeClaimTemplates"][0]["status"] = {"phase": "Pending"}
    return RenderOptions(is_upgrade=True, objects=(json.dumps(body),))


@pytest.mark.parametrize(
    ("persistence", "said"),
    [
        ({"storageClass": "fast"}, 'storageClass is "fast", but the volumes were created with'),
        ({"labels": {"a": "b"}}, "labels is"),
        ({"annotations": {"a": "b"}}, 'annotations is {"a":"b"}, but the volumes were created'),
        ({"accessModes": ["ReadWriteOncePod"]}, 'accessModes is ["ReadWriteOncePod"]'),
        ({"enabled": False}, "persistence would remove the StatefulSet's volumeClaimTemplates"),
    ],
    ids=str,
)
def test_change_to_the_claim_template_is_refused_with_its_runbook(
    render: Render, persistence: Values, said: str
) -> None:
    upgrade = upgrade_of(render())
    (refusal,) = refusals(render, broker(persistence=persistence), options=upgrade)
    assert refusal.startswith(f"broker.persistence{'' if said.startswith('pers') else '.'}")
    assert said in refusal
    assert "runbooks.md#change-the-volumes" in refusal


@pytest.mark.parametrize(
    "values",
    [
        {},
        broker(replicas=3),
        broker(persistence={"retentionPolicy": {"whenDeleted": "Delete"}}),
        {"commonLabels": {"team": "orders"}},
    ],
    ids=str,
)
def test_upgrade_that_keeps_the_claim_template_is_accepted(render: Render, values: Values) -> None:
    assert render(values, options=upgrade_of(render())).manifests


def claim(ordinal: int, size: str) -> str:
    """Return a broker's PersistentVolumeClaim as JSON."""
    name = f"data-release-name-rabbitmq-workers-broker-{ordinal}"
    spec = {"resources": {"requests": {"storage": size}}}
    body = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": name}}
    return json.dumps({**body, "spec": spec})


def test_larger_size_is_refused_until_claims_have_grown_and_the_statefulset_is_gone(
    render: Render,
) -> None:
    larger = broker(replicas=3, persistence={"size": "16Gi"})
    (statefulset,) = upgrade_of(render(broker(replicas=3))).objects
    small = tuple(claim(ordinal, "8Gi") for ordinal in range(3))
    large = tuple(claim(ordinal, "16Gi") for ordinal in range(3))

    for objects in ((statefulset, *small), (statefulset, *large), small):
        (refusal,) = refusals(render, larger, RenderOptions(is_upgrade=True, objects=objects))
        assert "size is 16Gi, but the volumes were created with 8Gi" in refusal
        assert refusal.endswith("runbooks.md#grow-the-volumes")

    assert render(larger, RenderOptions(is_upgrade=True, objects=large)).manifests


def test_sizes_are_compared_as_amounts_and_never_shrink(render: Render) -> None:
    half = broker(persistence={"size": "2.5Gi"})
    options = upgrade_of(render(broker(persistence={"size": "2560Mi"})))
    assert render(half, options=options).manifests
    (refusal,) = refusals(render, broker(persistence={"size": "2Gi"}), options=options)
    assert "a volume cannot shrink" in refusal
    assert "set broker.persistence.size to 2560Mi" in refusal


def test_upgrade_with_unchanged_claim_labels_is_accepted(render: Render) -> None:
    labelled = broker(persistence={"labels": {"backup": "nightly"}, "storageClass": "fast"})
    release = render(labelled)
    (claim,) = spec(release)["volumeClaimTemplates"]
    assert claim["metadata"]["labels"]["backup"] == "nightly"
    assert render(labelled, options=upgrade_of(release)).manifests


def test_templates_in_extra_containers_and_volumes_are_evaluated(render: Render) -> None:
    name = "{{ .Release.Name }}-more"
    release = render(
        broker(
            extraVolumes=[{"name": "more", "configMap": {"name": name}}],
            extraVolumeMounts=[{"name": "more", "mountPath": "/{{ .Release.Namespace }}"}],
            extraContainers=[{"name": "tail", "image": "tail:{{ .Chart.AppVersion }}"}],
            extraInitContainers=[{"name": "first", "image": "first:1"}],
            envFrom=[{"configMapRef": {"name": "proxies"}}],
        )
    )
    spec = pod(release)
    assert {"name": "more", "configMap": {"name": "release-name-more"}} in spec["volumes"]
    own = container(spec, "rabbitmq")
    assert {"name": "more", "mountPath": "/default"} in own["volumeMounts"]
    assert own["envFrom"] == [{"configMapRef": {"name": "proxies"}}]
    assert "{{" not in container(spec, "tail")["image"]
    assert [each["name"] for each in spec["initContainers"]] == ["first"]


def test_extra_objects_are_maps_or_texts_with_templates(render: Render) -> None:
    of_map = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "{{ .Release.Name }}"}}
    of_text = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ upper `a` | lower }}-text\n"
    release = render({"extraObjects": [of_map, of_text]})
    names = {manifest.name for manifest in release.of_kind("ConfigMap")}
    assert {"release-name", "a-text"} <= names


def test_plugins_and_advanced_config_reach_the_broker_as_files(
    render: Render,
) -> None:
    release = render(broker(plugins=["rabbitmq_shovel"], advancedConfig="[{rabbit, []}]."))
    files = release.get("ConfigMap", "broker").body["data"]
    assert files["enabled_plugins"].strip().endswith("rabbitmq_prometheus, rabbitmq_shovel].")
    assert files["advanced.config"] == "[{rabbit, []}].\n"
    env = {each["name"]: each.get("value") for each in container(pod(release), "rabbitmq")["env"]}
    assert env["RABBITMQ_ADVANCED_CONFIG_FILE"] == "/etc/rabbitmq/conf.d/advanced.config"
    assert "RABBITMQ_ADVANCED_CONFIG_FILE" not in str(pod(render()))


@pytest.mark.parametrize(
    "values",
    [
        {"podSecurityContext": {"runAsUser": None, "runAsGroup": None, "fsGroup": None}},
        {"podSecurityContext": {"fsGroupChangePolicy": None, "fsGroup": None}},
    ],
    ids=str,
)
def test_ids_can_be_left_to_openshift(render: Render, values: Values) -> None:
    context = pod(render(broker(**values)))["securityContext"]
    assert not context.keys() & values["podSecurityContext"].keys()
    assert context["runAsNonRoot"] is True


def test_an_alias_is_a_second_name_for_the_brokers_service(render: Render) -> None:
    values = {**broker(service={"alias": "old-rabbitmq"}), "clusterDomain": "example.org"}
    release = render(values)
    assert release.get("Service", "old-rabbitmq").body["spec"] == {
        "type": "ExternalName",
        "externalName": f"{release.get('Service', 'broker').name}.default.svc.example.org",
    }


def test_an_alias_cannot_take_the_name_of_the_brokers_service(render: Render) -> None:
    (refusal,) = refusals(
        render, {**broker(service={"alias": "mq-broker"}), "fullnameOverride": "mq"}
    )
    assert refusal.startswith("broker.service.alias is mq-broker, but the release already has")


def test_load_balancer_settings_reach_the_service(render: Render) -> None:
    service = {
        "type": "LoadBalancer",
        "loadBalancerClass": "example.com/internal",
        "loadBalancerSourceRanges": ["10.0.0.0/8"],
        "externalTrafficPolicy": "Local",
        "nodePorts": {"amqp": 30672},
    }
    found = render(broker(service=service)).get("Service", "broker").body["spec"]
    assert found["loadBalancerClass"] == "example.com/internal"
    assert found["loadBalancerSourceRanges"] == ["10.0.0.0/8"]
    assert found["externalTrafficPolicy"] == "Local"
    node_ports = {port["name"]: port.get("nodePort") for port in found["ports"]}
    assert node_ports == {"amqp": 30672, "management": None}
