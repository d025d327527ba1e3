"""Defaults of the broker that other charts get wrong."""

from chartproof import Release
from tests.support.reconciler_pod import pod_spec


def test_broker_image_is_the_official_one_with_management(release: Release) -> None:
    image = pod_spec(release, "broker")["containers"][0]["image"]
    assert image.startswith("docker.io/library/rabbitmq:")
    assert image.endswith("-management")


def test_data_is_on_a_claim_and_home_is_not(release: Release) -> None:
    (claim,) = release.get("StatefulSet", "broker").body["spec"]["volumeClaimTemplates"]
    pod = pod_spec(release, "broker")
    mounts = {mount["mountPath"]: mount["name"] for mount in pod["containers"][0]["volumeMounts"]}
    empty_dirs = {volume["name"] for volume in pod["volumes"] if "emptyDir" in volume}
    assert mounts["/var/lib/rabbitmq/mnesia"] == claim["metadata"]["name"]
    assert mounts["/var/lib/rabbitmq"] in empty_dirs


def test_brokers_start_without_waiting_for_each_other(release: Release) -> None:
    assert release.get("StatefulSet", "broker").body["spec"]["podManagementPolicy"] == "Parallel"


def test_probes_ask_a_health_check_that_needs_no_login(release: Release) -> None:
    broker = pod_spec(release, "broker")["containers"][0]
    for probe in ("startupProbe", "readinessProbe"):
        request = broker[probe]["httpGet"]
        assert request["path"] == "/api/health/checks/ready-to-serve-clients"
        assert "httpHeaders" not in request
