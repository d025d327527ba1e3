"""Workers with `framework: none`, which run their image's own program."""

from typing import Any

import pika
import pytest

from chartproof import Release, load_values
from devcluster.engines.pods import read_variables
from installer.wait_for_broker import declarable_queues
from tests.chart.support.credentials import cluster_with
from tests.chart.support.pods import containers, helm_test_pod, pod_specs, violations
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.chart.support.running import ChartBroker, may
from tests.chart.support.workers import pod, settings
from tests.support.reconciler_pod import desired

OWN_IMAGES = (
    "users.app.password=,workerDefaults.framework=none,workerDefaults.user=app",
    "producer.image.repository=my-producer,producer.image.tag=v1",
    "consumer.image.repository=my-consumer,consumer.image.tag=v1",
)
OURS = "workers.ours.role=consumer,workers.ours.framework=rabbitmq-workers,workers.ours.user="
WIDE = "users.app.permissions./.configure=.*"
EXTERNAL = "broker.enabled=false,users.app=null,workerDefaults.user="
SHARED = "externalBroker.existingSecret=a,externalBroker.management.existingSecret=b"
MONITORED = "monitoring.podMonitor.enabled=true,monitoring.prometheusRule.enabled=true"


@pytest.fixture
def own(render_with: Render) -> Render:
    """Render two workers with `framework: none`, and with more `--set` expressions."""
    return lambda *sets: render_with(*OWN_IMAGES, *sets)


def main_container(release: Release, worker: str = "consumer") -> dict[str, Any]:
    return containers(pod(release, worker))[-1]


def declared_queues(release: Release) -> set[str]:
    return {queue["name"] for queue in desired(release)["queues"]}


@pytest.mark.parametrize("worker", ["producer", "consumer"])
def test_own_image_runs_its_entrypoint_with_nothing_of_the_framework(
    own: Render, worker: str
) -> None:
    release = own()
    (only,) = pod(release, worker)["containers"]

    assert only["image"] == f"my-{worker}:v1"
    assert not only.keys() & {"command", "args", "env", "ports"}
    assert not [key for key in only if key.endswith("Probe")]
    assert settings(release, worker) == {"MQ_QUEUE": "test", "MQ_CH": "test"}
    assert not list(violations(pod(release, worker)))
    assert "worker-installer" not in str(release)


def test_command_args_probes_and_init_containers_reach_the_pod(own: Render) -> None:
    release = own(
        "consumer.command={/app},consumer.args={-v},consumer.livenessProbe.tcpSocket.port=9000",
        "consumer.extraInitContainers[0].name=migrate,consumer.extraInitContainers[0].image=a:1",
    )
    first, _, main = containers(pod(release, "consumer"))

    assert first["name"] == "migrate"
    assert (main["command"], main["args"]) == (["/app"], ["-v"])
    assert main["livenessProbe"]["tcpSocket"] == {"port": 9000}


def test_own_images_render_with_a_job_keda_or_network_policies(own: Render) -> None:
    release = own("producer.kind=CronJob,consumer.autoscaling.type=keda")
    (trigger,) = release.get("ScaledObject", "consumer").body["spec"]["triggers"]

    assert trigger["metadata"]["queueName"] == "test"
    assert release.get("CronJob", "producer")
    assert own("networkPolicy.enabled=true").of_kind("NetworkPolicy")


@pytest.mark.parametrize(
    "sets",
    [
        ["users.app.password=a/b#c@d? e,vhosts={shop},workerDefaults.vhost=shop"],
        [EXTERNAL, "externalBroker.url=amqp://app:a%2Fb%23c%40d%3F%20e@host/shop"],
    ],
)
def test_url_that_the_chart_knows_is_whole_and_overrides_no_env_from(
    own: Render, sets: list[str]
) -> None:
    release = own(*sets, "consumer.envFrom[0].secretRef.name=unseen")
    secret = release.get("Secret", "consumer")
    url = pika.URLParameters(secret.body["stringData"]["MQ_URL"])

    assert url.credentials == pika.PlainCredentials("app", "a/b#c@d? e")
    assert url.virtual_host == "shop"
    sources = main_container(release)["envFrom"][1:]
    assert [source["secretRef"]["name"] for source in sources] == [secret.name, "unseen"]


@pytest.mark.parametrize(
    ("sets", "secret", "key"),
    [
        (["users.app.existingSecret=mine"], "mine", "connection_string"),
        ([EXTERNAL, "externalBroker.existingSecret=mine"], "mine", "MQ_URL"),
        (["consumer.env.MQ_URL="], "release-name-rabbitmq-workers-consumer", "MQ_URL"),
    ],
)
def test_url_in_a_secret_is_passed_by_reference(
    own: Render, sets: list[str], secret: str, key: str
) -> None:
    reference = {"secretKeyRef": {"name": secret, "key": key}}
    assert main_container(own(*sets))["env"] == [{"name": "MQ_URL", "valueFrom": reference}]


def test_url_from_a_secret_precedes_a_variable_that_expands_it(own: Render) -> None:
    release = own("users.app.existingSecret=mine,consumer.env.CELERY_BROKER_URL=$(MQ_URL)")
    names = [variable["name"] for variable in main_container(release)["env"]]
    assert names == ["MQ_URL", "CELERY_BROKER_URL"]


def test_worker_with_an_existing_secret_gives_the_shared_user_no_permission(own: Render) -> None:
    release = own("consumer.existingSecret=mine")
    (shared,) = (user for user in desired(release)["users"] if user["role"] == "worker")

    assert main_container(release)["envFrom"][1:] == [{"secretRef": {"name": "mine"}}]
    assert shared["permissions"] == {}


def test_user_secret_without_a_connection_string_is_refused(render: Render) -> None:
    values = load_values(sets=[*OWN_IMAGES, "users.app.existingSecret=mine"])
    (refusal,) = refusals(render, values, cluster_with({"password": "a"}))
    assert refusal.startswith(
        "users.app.existingSecret is mine, which has no key connection_string"
    )
    assert "amqp://***@HOST:5672/VHOST" in refusal  # chartproof masks USER:PASSWORD.


@pytest.mark.parametrize(
    ("sets", "declared"),
    [
        ([], {"test", "test.dead"}),
        (["consumer.enabled=false"], {"test", "test.dead"}),
        (["queues.test.adopt=false"], set()),
        (["queues.test.adopt=false,producer.framework=rabbitmq-workers"], {"test", "test.dead"}),
        ([EXTERNAL, SHARED], set()),
        ([EXTERNAL, SHARED, "queues.test.maxLength=5"], {"test", "test.dead"}),
    ],
)
def test_queue_is_declared_without_delay_queues_unless_it_is_left_to_the_programs(
    own: Render, sets: list[str], declared: set[str]
) -> None:
    assert declared_queues(own("tests.enabled=false", *sets)) == declared


@pytest.mark.parametrize(
    ("sets", "expected"),
    [
        ([], ["all", 5000, 60000]),
        (["producer.framework=rabbitmq-workers"], ["all", 5000, 60000]),
        (["consumer.queues={test,test.dead}"], ["all", 5000, 60000]),
        (["queues.test.arguments.x-delayed-retry-min=90000"], ["all", 90000, 90000]),
        (["queues.test.arguments.x-delayed-retry-type=disabled"], ["disabled", 5000, 60000]),
        (["broker.image.tag=4.2.1-management"], []),
        (["consumer.enabled=false"], []),
        (["consumer.enabled=false,queues.test.type=quorum"], ["failed", 5000, 60000]),
        (["consumer.enabled=false,queues.test.deadLetter.enabled=false"], []),
        ([OURS], []),
        ([OURS, "queues.test.type=quorum"], []),
        (["queues.test.type=classic"], []),
        (["queues.test.arguments.x-single-active-consumer=true"], []),
        (["queues.a.type=classic,queues.a.deadLetter.queue=test"], []),
        (
            [
                "queues.a.type=classic,queues.a.deadLetter.exchange=amq.topic",
                r"queues.test.bindings.amq\.topic={a}",
            ],
            [],
        ),
    ],
)
def test_delayed_retry_is_only_for_a_plain_quorum_queue_that_other_programs_consume(
    own: Render, sets: list[str], expected: list[object]
) -> None:
    definitions = [policy["definition"] for policy in desired(own(*sets))["policies"]]
    found = [value for each in definitions for key, value in each.items() if "retry" in key]
    assert found == expected


@pytest.mark.parametrize(
    ("sets", "seconds"),
    [
        ([], 15),
        (["consumer.readinessProbe.tcpSocket.port=9000"], None),
        (["consumer.framework=rabbitmq-workers"], None),
    ],
)
def test_rollout_watches_a_new_pod_only_if_it_has_no_readiness_probe(
    own: Render, sets: list[str], seconds: int | None
) -> None:
    assert own(*sets).get("Deployment", "consumer").body["spec"].get("minReadySeconds") == seconds


@pytest.mark.parametrize("sets", [[EXTERNAL, SHARED], ["consumer.existingSecret=mine"]])
def test_worker_on_another_broker_has_no_init_container(own: Render, sets: list[str]) -> None:
    assert "initContainers" not in pod(own(*sets), "consumer")


@pytest.mark.parametrize(
    ("sets", "awaited"),
    [
        ([], ["test"]),
        ([WIDE], ["other", "test"]),
        ([WIDE, "consumer.queues={test,test.dead}"], ["other", "test", "test.dead"]),
        ([WIDE, "queues.test.adopt=false,queues.other.adopt=false"], []),
        ([WIDE, "vhosts={shop},queues.other.vhost=shop"], ["test"]),
    ],
)
def test_pod_waits_for_the_releases_queues_that_its_login_could_declare(
    own: Render, monkeypatch: pytest.MonkeyPatch, sets: list[str], awaited: list[str]
) -> None:
    release = own("tests.enabled=false,queues.other.type=quorum", *sets)
    wait, _ = containers(pod(release, "producer"))
    for name, text in read_variables(release, wait).items():
        monkeypatch.setenv(name, text)

    assert declarable_queues("/") == awaited


def test_new_queue_or_permission_restarts_no_own_image(own: Render) -> None:
    before, after = own(), own(WIDE, "queues.other.type=quorum")
    assert before.get("Deployment", "consumer").body == after.get("Deployment", "consumer").body


def test_init_container_is_not_root_if_the_pod_relies_on_the_user_of_its_image(own: Render) -> None:
    wait, main = containers(pod(own("consumer.podSecurityContext.runAsUser=null"), "consumer"))
    assert wait["securityContext"]["runAsUser"] == 999
    assert "runAsUser" not in main["securityContext"]


def test_urls_of_the_default_virtual_host_have_no_path(own: Render) -> None:
    release = own()
    assert release.get("Secret", "consumer").body["stringData"]["MQ_URL"].endswith(":5672")
    user = release.get("Secret", "broker-user-app").body["stringData"]
    assert user["connection_string"].endswith(":5672")


def test_port_named_metrics_is_scraped_and_open_to_prometheus(own: Render) -> None:
    release = own(
        MONITORED,
        "consumer.ports[0].name=metrics,consumer.ports[0].containerPort=9090",
        "producer.ports[0].containerPort=8080",
        "networkPolicy.enabled=true,networkPolicy.from.metrics[0].ipBlock.cidr=10.0.0.0/8",
    )
    (monitor,) = release.of_kind("PodMonitor")
    (rule,) = release.get("NetworkPolicy", "network-workers").body["spec"]["ingress"]

    assert main_container(release)["ports"] == [{"name": "metrics", "containerPort": 9090}]
    assert monitor.body["spec"]["selector"]["matchExpressions"][0]["values"] == ["consumer"]
    assert rule["ports"] == [{"port": 9090}]


@pytest.mark.needs("broker")
def test_own_user_declares_and_uses_its_queues_and_no_others(own: Render) -> None:
    passwords = "users.app.password=app,broker.auth.workerPassword=worker"
    with ChartBroker(own(passwords, OURS, "workers.ours.queues={other}")) as broker:
        assert may(broker, "app", "queue_declare", "test", False, True)
        assert may(broker, "app", "basic_publish", "", "test", b"")
        assert may(broker, "app", "basic_get", "test")

        assert not may(broker, "app", "basic_get", "other")
        assert not may(broker, "app", "queue_delete", "other")
        assert not may(broker, "worker", "queue_delete", "test")
        assert not [it for it in broker.pod.reconcile() if "queue" in it.subject]


def test_hooks_and_monitoring_of_a_mixed_release_use_only_our_worker(own: Render) -> None:
    code = r"workerDefaults.code.files.a\.py=,workerDefaults.code.files.requirements\.txt=six"
    release = own(OURS, MONITORED, code)

    assert helm_test_pod(release)
    assert len([name for name, spec in pod_specs(release) if "'my-" in str(spec)]) == 2
    assert [volume["name"] for volume in pod(release, "consumer")["volumes"]] == ["temporary"]
    assert "env" not in main_container(release)

    (monitor,) = release.of_kind("PodMonitor")
    assert monitor.body["spec"]["selector"]["matchExpressions"][0]["values"] == ["ours"]
    assert str(release.of_kind("PrometheusRule")[0].body).count("absent(workers_ready") == 1


def test_release_of_own_images_has_only_the_doctor_as_test_and_no_worker_metrics(
    own: Render,
) -> None:
    release = own(MONITORED)
    assert ["doctor" in test.name for test in release.of_kind("Pod")] == [True]
    assert not release.of_kind("PodMonitor")
    assert "no worker has a port named metrics" in release.notes
    assert "workers_ready" not in str(release)


def test_notes_of_own_images_on_an_external_broker_offer_no_helm_test(own: Render) -> None:
    assert "helm test" not in own(EXTERNAL, "externalBroker.existingSecret=mine").notes


@pytest.mark.parametrize(
    ("sets", "advice"),
    [
        (["consumer.user="], "set consumer.user to app"),
        ([EXTERNAL, "externalBroker.url=amqp://h,externalBroker.existingSecret=a"], "whole URL"),
        (["workers.a.role=consumer"], "Set workers.a.image.repository"),
        (["consumer.concurrency=4"], "consumer.concurrency is set, but"),
        (["producer.rate=1"], "producer.rate is set, but"),
        (["workerDefaults.retries=0"], "workerDefaults.retries is set, but"),
        ([r"workerDefaults.code.files.a\.py="], "workerDefaults.code is set, but"),
        (["consumer.retries=3"], "the queue's deliveryLimit"),
        (["queues.test.backoffSeconds={3}"], "the queue's deliveryLimit"),
        (["queues.test.adopt=false,queues.test.maxLength=5"], "maxLength is set, but with adopt"),
        (["queues.test.adopt=false,queues.test.type=quorum"], "type is set, but with adopt"),
        (["queues.test.adopt=false,queues.test.bindings.a={b}"], "bindings is set, but with adopt"),
        ([OURS, "workers.ours.ports[0].containerPort=80"], "workers.ours.ports is set, but"),
        (["queues.test.prefetch=4"], "queues.test.prefetch is set, but"),
        (["consumer.livenessProbe.periodSeconds=3"], "add httpGet, exec, tcpSocket or grpc"),
        (["schedules.a.queue=test,schedules.a.schedule=0 0 * * *"], "framework none"),
        (
            ["users.app.existingSecret=a,vhosts={b},consumer.vhost=b,consumer.queues={c}"],
            "a user for each virtual host",
        ),
    ],
)
def test_value_that_cannot_work_with_an_own_image_is_refused_with_advice(
    own: Render, sets: list[str], advice: str
) -> None:
    assert advice in refusals(own, *sets)[0]


def test_shared_option_is_accepted_if_one_of_our_workers_uses_it(own: Render) -> None:
    assert settings(own(OURS, "workerDefaults.concurrency=4"), "ours")["MQ_CONCURRENCY"] == "4"


@pytest.mark.parametrize("key", ["command", "args"])
def test_command_without_framework_none_is_refused_with_what_to_set(
    render_with: Render, key: str
) -> None:
    (refusal,) = refusals(render_with, f"producer.{key}={{/app}}")
    assert "set producer.framework to none" in refusal


def test_image_without_a_source_or_framework_none_gets_a_note(render_with: Render) -> None:
    advice = "set producer.framework to none"
    assert advice in render_with(OWN_IMAGES[1]).notes
    assert advice not in render_with(OWN_IMAGES[1], "producer.source=shop:orders").notes
