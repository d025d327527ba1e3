"""Each risky value gets exactly one warning in NOTES.txt, and safe values get none."""

import json
import re

import pytest

from chartproof import Chart, Release, RenderOptions, load_values
from devcluster import CHART
from tests.chart.support.rendering import Render

IMAGE = "workerDefaults.image.registry=registry.example.com"
SAFE = ("broker.replicas=3", IMAGE)
"""Values that cause no warning."""
OVERRIDING = ("policies.all.priority=1", "policies.all.definition.dead-letter-exchange=test.dead")
EXPOSED = "broker.service.type=LoadBalancer,broker.tls.enabled=true,broker.tls.plainListeners=true"
MQTT = ("broker.extraPorts[0].name=mqtt", "broker.extraPorts[0].port=8883")
ALERTS = "monitoring.prometheusRule.enabled=true"
SERVICE_MONITOR = "monitoring.serviceMonitor.enabled=true"
POD_MONITOR = "monitoring.podMonitor.enabled=true"
EXTERNAL = "broker.enabled=false,externalBroker.existingSecret=login"
SHARED = f"{EXTERNAL},externalBroker.management.existingSecret=management"
OWN_PROGRAM = (
    "producer.enabled=false,consumer.framework=none,consumer.existingSecret=login",
    "consumer.image.repository=shop/orders,consumer.image.tag=v1",
)
HPA = "consumer.autoscaling.type=hpa"
ON_MEMORY = "consumer.autoscaling.hpa.targetMemoryUtilizationPercentage=75"
OWN_METRICS = "consumer.autoscaling.hpa.metrics[0].type=External"
KEDA = "consumer.autoscaling.type=keda"
TRIGGER = "consumer.autoscaling.keda.triggers[0]"
SIDECAR = "consumer.extraContainers[0]"
PROXY = f"{SIDECAR}.name=proxy"
INIT = "consumer.extraInitContainers[0]"
LONG_JOB = "consumer.timeoutSeconds=2700"
TTL = "policies.ttl.pattern=.*,policies.ttl.definition.message-ttl=60000"
MQTT_PLUGIN = "broker.plugins={rabbitmq_mqtt}"
TOPIC_KEY = r"queues.test.bindings.amq\.topic[0]"
INGRESS = "ingress.enabled=true,ingress.hosts={mq.example.com}"
ROUTE = "httpRoute.enabled=true,httpRoute.parentRefs[0].name=internal"
OWN_SECRET = "broker.auth.existingSecret=shop-rabbitmq"
APP = "users.shop-app.permissions./.write=^shop$,consumer.user=shop-app"


def warnings(release: Release) -> list[str]:
    """Return the text of each warning in the notes."""
    return re.findall(r"^WARNING: (.+)$", release.notes, re.MULTILINE)


def test_safe_values_get_no_warning(render_with: Render) -> None:
    notes = render_with(*SAFE).notes
    assert "WARNING" not in notes
    assert "NOTE" not in notes.replace("NOTES", "")


@pytest.mark.parametrize(
    ("sets", "warned"),
    [
        (["broker.persistence.enabled=false"], "broker.persistence.enabled is false"),
        (
            ["broker.persistence.retentionPolicy.whenDeleted=Delete"],
            "broker.persistence.retentionPolicy.whenDeleted is Delete",
        ),
        (["broker.replicas=1"], "broker.replicas is 1"),
        (["broker.image.tag=nightly"], "upgrades are not guarded"),
        (
            [
                f"broker.persistence.restoreFrom[{n}].{key}=a{n}"
                for n in range(3)
                for key in ("kind", "name")
            ],
            "restoreFrom is set",
        ),
        (
            ["broker.service.type=NodePort"],
            "broker.service.type is NodePort without broker.tls.enabled",
        ),
        (
            ["broker.tls.enabled=true", *MQTT],
            "broker.extraPorts has mqtt, but broker.tls only covers AMQP, management and metrics",
        ),
        ([EXPOSED], "it exposes amqp, management unencrypted"),
        (["users.app.password=a"], "users.app has no permissions, tags or workers"),
        (["queues.tset.prefetch=4"], "queues.tset.prefetch has no effect"),
        (["queueDefaults.deadLetter.enabled=false"], "queueDefaults.deadLetter.enabled is false"),
        (
            ["consumer.queues={orders}", "queues.orders.type=classic"],
            "consumer consumes from orders, and queues.orders.type is classic",
        ),
        (
            ["workerDefaults.image.registry=", "workerDefaults.image.tag=v1"],
            "workerDefaults.image.registry is empty, so nodes cannot pull rabbitmq-workers:",
        ),
        (["broker.tls.existingSecret=mine"], "broker.tls.enabled is false"),
        (["broker.tls.source=certManager"], "broker.tls.enabled is false"),
        (
            ["consumer.queues={orders}", "queues.orders.deadLetter.enabled=false"],
            "queues.orders.deadLetter.enabled is false",
        ),
        ([ALERTS, POD_MONITOR], "Set monitoring.serviceMonitor.enabled to true"),
        ([ALERTS, SERVICE_MONITOR], "Set monitoring.podMonitor.enabled to true"),
        ([ALERTS, SHARED], "the alerts have no metrics of the workers"),
        ([HPA, PROXY], "proxy in consumer.extraContainers has no cpu request"),
        ([HPA, PROXY, f"{SIDECAR}.resources=null"], "Set resources.requests.cpu"),
        ([HPA, PROXY, f"{SIDECAR}.resources.requests=null"], "has no cpu request"),
        ([HPA, PROXY, f"{SIDECAR}.resources.requests.cpu=null"], "has no cpu request"),
        ([HPA, PROXY, f"{SIDECAR}.resources=small"], "has no cpu request"),
        ([HPA, "workerDefaults.extraContainers[0].name=proxy"], "proxy in workerDefaults.extra"),
        ([HPA, f"{INIT}.name=proxy,{INIT}.restartPolicy=Always"], "in consumer.extraInitCont"),
        ([HPA, ON_MEMORY, PROXY, f"{SIDECAR}.resources.limits.cpu=1"], "has no memory request"),
        ([HPA, ON_MEMORY, OWN_METRICS, PROXY], "has no memory request"),
        ([KEDA, f"{TRIGGER}.type=cpu,{TRIGGER}.metricType=Utilization", PROXY], "no cpu request"),
        (
            [LONG_JOB, "queues.test.consumerTimeoutSeconds=2000"],
            "queues.test.consumerTimeoutSeconds is 2000",
        ),
        (["consumer.autoscaling.maxReplicas=5"], "Set consumer.autoscaling.type to hpa or keda,"),
        (["producer.autoscaling.minReplicas=2"], "Set producer.autoscaling.type to hpa,"),
        ([TTL], "move its settings to the queue's entry of queues or to queueDefaults,"),
        ([TTL, "consumer.queues={test,mails,orders}"], "policies.ttl has no effect on"),
        ([TTL, "policies.ttl.priority=null"], "policies.ttl has no effect on"),
        (
            [TTL, "policies.ttl.pattern=dead$"],
            "entry of queues, as in docs/guides/chart/queues.md#let-messages-expire",
        ),
        (
            [TTL, "policies.ttl.pattern=^log$,queues.log.type=stream,queues.log.maxAgeSeconds=60"],
            "has no effect on the queue log",
        ),
        (["broker.plugins={rabbitmq_web_mqtt}", f"{TOPIC_KEY}=meters/#"], 'write "meters.#"'),
    ],
    ids=lambda value: " ".join(value) if isinstance(value, list) else "",
)
def test_each_risky_value_gets_exactly_one_warning(
    render_with: Render, sets: list[str], warned: str
) -> None:
    (warning,) = warnings(render_with(*SAFE, *sets))
    assert warned in warning


@pytest.mark.parametrize(
    "sets",
    [
        [ALERTS, SERVICE_MONITOR, POD_MONITOR],
        [ALERTS, POD_MONITOR, 'monitoring.prometheusRule.selectors.broker=job="mq"'],
        [ALERTS, SERVICE_MONITOR, 'monitoring.prometheusRule.selectors.workers=job="shop"'],
        [ALERTS, POD_MONITOR, EXTERNAL],
        [ALERTS, POD_MONITOR, SHARED],
        [ALERTS, SERVICE_MONITOR, "producer.enabled=false,consumer.enabled=false"],
        [ALERTS, SERVICE_MONITOR, *OWN_PROGRAM],
    ],
    ids=" ".join,
)
def test_alerts_with_metrics_of_every_part_get_no_warning(
    render_with: Render, sets: list[str]
) -> None:
    assert warnings(render_with(*SAFE, *sets)) == []


@pytest.mark.parametrize(
    "sets",
    [
        [PROXY],
        [HPA, PROXY, f"{SIDECAR}.resources.requests.cpu=10m"],
        [HPA, PROXY, f"{SIDECAR}.resources.requests.cpu=0"],
        [HPA, PROXY, f"{SIDECAR}.resources.limits.cpu=1,{SIDECAR}.resources.requests=null"],
        [HPA, PROXY, OWN_METRICS],
        [HPA, PROXY, OWN_METRICS, ON_MEMORY, f"{SIDECAR}.resources.limits.memory=16Mi"],
        [HPA, f"{INIT}.name=migrate"],
        [KEDA, PROXY, ON_MEMORY, f"{TRIGGER}.type=cron"],
        [KEDA, PROXY, f"{TRIGGER}.type=cpu,{TRIGGER}.metricType=AverageValue"],
        [
            KEDA,
            PROXY,
            f"{TRIGGER}.type=cpu,{TRIGGER}.metricType=Utilization",
            f"{TRIGGER}.metadata.containerName=consumer",
        ],
    ],
    ids=" ".join,
)
def test_sidecar_that_leaves_the_autoscaler_working_gets_no_warning(
    render_with: Render, sets: list[str]
) -> None:
    assert warnings(render_with(*SAFE, *sets)) == []


@pytest.mark.parametrize(
    "sets",
    [
        ["consumer.timeoutSeconds=1800"],
        ["queues.test.timeoutSeconds=60"],
        ["queues.test.consumerTimeoutSeconds=5700"],
        ["queueDefaults.consumerTimeoutSeconds=5700"],
        ["queues.test.arguments.x-consumer-timeout=5700000"],
        ["broker.extraConfig=heartbeat = 20\nconsumer_timeout = 5700000"],
        ["broker.advancedConfig=[{rabbit\\, [{consumer_timeout\\, undefined}]}]."],
        [
            *OVERRIDING,
            "policies.all.pattern=^test$,policies.all.definition.consumer-timeout=9000000",
        ],
        [*OVERRIDING, "policies.all.pattern=^test$"],
        # The chart can neither see nor raise the limit of this broker.
        [EXTERNAL],
    ],
    ids=" ".join,
)
def test_long_job_that_may_fit_the_consumer_timeout_gets_no_warning(
    render_with: Render, sets: list[str]
) -> None:
    assert warnings(render_with(*SAFE, LONG_JOB, *sets)) == []


@pytest.mark.parametrize(("version", "count"), [("4.2.5", 1), ("4.3.0", 0)])
def test_classic_queue_gets_a_warning_about_the_consumer_timeout_only_before_rabbitmq_4_3(
    render_with: Render, version: str, count: int
) -> None:
    classic = f"queues.test.type=classic,broker.image.tag={version}-management"
    found = warnings(
        render_with(*SAFE, LONG_JOB, classic, "queues.test.consumerTimeoutSeconds=2000")
    )
    assert len([text for text in found if re.search("consumer-?timeout", text, re.I)]) == count


def test_classic_queue_on_a_broker_of_unknown_version_gets_the_consumer_timeout_warning(
    render_with: Render,
) -> None:
    classic = "queues.test.type=classic,queues.test.consumerTimeoutSeconds=2000"
    found = warnings(render_with(IMAGE, SHARED, LONG_JOB, classic))
    assert any("consumerTimeoutSeconds is 2000" in text for text in found)


@pytest.mark.parametrize(
    ("exposed", "advice"),
    [(INGRESS, "backend-protocol: HTTPS"), (ROUTE, "BackendTLSPolicy")],
)
def test_exposed_ui_gets_a_note_only_if_it_speaks_only_https(
    render_with: Render, exposed: str, advice: str
) -> None:
    tls = "broker.tls.enabled=true"

    release = render_with(*SAFE, exposed, tls)

    (note,) = re.findall(r"^NOTE: .+$", release.notes, re.MULTILINE)
    assert advice in note
    assert warnings(release) == []
    for sets in ([], [tls, "broker.tls.plainListeners=true"], [tls, EXTERNAL]):
        assert advice not in render_with(*SAFE, exposed, *sets).notes


def test_each_generated_password_of_a_worker_gets_one_note_beside_an_existing_secret(
    render_with: Render,
) -> None:
    mails = "workers.mails.role=consumer,workers.mails.queues={mails},workers.mails.user=shop-app"
    importer = "users.importer.username=csv,producer.user=importer"

    release = render_with(*SAFE, OWN_SECRET, APP, mails, importer)

    named = re.findall(r"^NOTE: .* generated password.* set (\S+)", release.notes, re.MULTILINE)
    assert sorted(named) == ["users.importer.existingSecret", "users.shop-app.existingSecret"]
    assert warnings(release) == []


@pytest.mark.parametrize(
    "sets",
    [
        [APP],
        [OWN_SECRET],
        [OWN_SECRET, "users.web.permissions./.write=^shop$"],
        [OWN_SECRET, APP, "users.shop-app.existingSecret=shop-app"],
        [OWN_SECRET, APP, "users.shop-app.password=chosen"],
        [OWN_SECRET, APP, "consumer.enabled=false"],
        [OWN_SECRET, APP, SHARED],
    ],
    ids=" ".join,
)
def test_note_about_a_generated_password_needs_an_existing_secret_and_a_worker_that_uses_it(
    render_with: Render, sets: list[str]
) -> None:
    assert "generated password" not in render_with(*SAFE, *sets).notes


@pytest.mark.parametrize(("path", "url"), [("", ":15672 "), ("/rabbitmq", ":15672/rabbitmq/ ")])
def test_url_of_the_ui_in_the_notes_ends_its_path_with_a_slash(
    render_with: Render, path: str, url: str
) -> None:
    assert f"http://localhost{url}" in render_with(f"broker.managementPath={path}").notes


@pytest.mark.parametrize(
    "narrower",
    ["policies.all.priority=0", "policies.all.pattern=^mails", "policies.all.vhost=a,vhosts={a}"],
)
def test_policy_that_does_not_apply_to_a_workers_queue_gets_no_warning(
    render_with: Render, narrower: str
) -> None:
    policy = ("policies.all.pattern=.*", "policies.all.priority=1")
    limits = "policies.all.definition.max-length=9"
    assert warnings(render_with(*SAFE, *policy, limits, narrower)) == []


@pytest.mark.parametrize(
    "sets",
    [
        [HPA],
        ["consumer.autoscaling.type=none"],
        ["workerDefaults.autoscaling.type=hpa"],
        ["consumer.enabled=false"],
    ],
    ids=" ".join,
)
def test_autoscaling_that_is_on_or_deliberately_off_gets_no_warning(
    render_with: Render, sets: list[str]
) -> None:
    assert warnings(render_with(*SAFE, "consumer.autoscaling.maxReplicas=5", *sets)) == []


@pytest.mark.parametrize(
    "narrower",
    [
        "policies.ttl.priority=0",
        "policies.ttl.pattern=^mails",
        "policies.ttl.applyTo=classic_queues",
        # Only the queue of `helm test` remains.
        "producer.enabled=false,consumer.enabled=false",
        # The chart gives these queues no policy of its own.
        "policies.ttl.pattern=^log,queues.log.type=stream",
        "policies.ttl.pattern=^log,queues.log.deadLetter.enabled=false",
    ],
)
def test_policy_that_loses_on_purpose_or_on_no_queue_gets_no_warning(
    render_with: Render, narrower: str
) -> None:
    assert warnings(render_with(*SAFE, TTL, narrower)) == []


@pytest.mark.parametrize(
    ("topic", "key"),
    [
        ("meters/+/reading", "meters.*.reading"),
        ("meters/total", "meters.total"),
        ("spBv1.0/plant/#", "spBv1.0.plant.#"),
    ],
)
def test_binding_in_mqtt_syntax_is_told_a_key_that_ends_the_warning(
    render_with: Render, topic: str, key: str
) -> None:
    (warning,) = warnings(render_with(*SAFE, MQTT_PLUGIN, f"{TOPIC_KEY}={topic}"))

    assert f'write "{key}"' in warning
    assert warnings(render_with(*SAFE, MQTT_PLUGIN, f"{TOPIC_KEY}={key}")) == []


@pytest.mark.parametrize(
    "sets",
    [[f"{TOPIC_KEY}=image/png"], [MQTT_PLUGIN, r"queues.test.bindings.amq\.direct[0]=image/png"]],
    ids=["no plugin", "another exchange"],
)
def test_slash_in_a_binding_that_mqtt_does_not_use_gets_no_warning(
    render_with: Render, sets: list[str]
) -> None:
    assert warnings(render_with(*SAFE, *sets)) == []


def test_extra_port_with_a_tls_listener_gets_no_warning(render_with: Render) -> None:
    encrypted = "broker.extraConfig=mqtt.listeners.ssl.default = 8883"
    assert warnings(render_with(*SAFE, "broker.tls.enabled=true", *MQTT, encrypted)) == []


@pytest.mark.parametrize(
    ("more", "username"),
    [({}, "admin, unless the Secret mine has another username"), ({"username": "b3Bz"}, "ops")],
)
def test_notes_name_the_administrator_of_an_existing_secret(
    render: Render, more: dict[str, str], username: str
) -> None:
    data = dict.fromkeys(("password", "worker-password", "erlang-cookie"), "eA==") | more
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "mine"}, "data": data}
    options = RenderOptions(objects=(json.dumps(secret),))

    release = render({"broker": {"auth": {"existingSecret": "mine"}}}, options)

    assert f"log in as {username}." in release.notes


@pytest.mark.parametrize(
    ("profile", "warned"),
    [
        ("ha", []),
        ("external-broker", []),
        ("dev", ["broker.replicas is 1"]),
        ("broker-only", ["broker.replicas is 1"]),
    ],
)
def test_only_a_profile_with_one_broker_gets_a_warning(
    render: Render, chart: Chart, profile: str, warned: list[str]
) -> None:
    values = load_values(files=[chart.path / "profiles" / f"{profile}.yaml"], sets=[IMAGE])
    release = render(values)
    assert [each.partition(":")[0] for each in warnings(release)] == warned


def test_a_consumers_classic_queue_without_dead_lettering_is_warned_of(
    render_with: Render,
) -> None:
    classic = "queues.orders.type=classic,queues.orders.deadLetter.enabled=false"
    crashes, drops = warnings(render_with(*SAFE, "consumer.queues={orders}", classic))
    assert "a message that crashes the worker is redelivered forever" in crashes
    assert "queues.orders.deadLetter.enabled is false" in drops


def test_load_balancer_with_only_tls_ports_gets_no_warning_about_plain_listeners(
    render_with: Render,
) -> None:
    assert warnings(render_with(*SAFE, EXPOSED, "broker.service.ports={amqps}")) == []


@pytest.mark.parametrize(
    "access", ["users.app.tags={monitoring}", "users.app.permissions./.read=a", "consumer.user=app"]
)
def test_user_with_some_access_gets_no_warning_and_the_notes_name_its_secret(
    render_with: Render, access: str
) -> None:
    release = render_with(*SAFE, "users.app.password=a", access)
    secret = release.get("Secret", "broker-user-app")

    assert warnings(release) == []
    assert f" {secret.name} " in release.notes
    assert f"amqp://{secret.body['stringData']['host']}:5672" in release.notes


@pytest.mark.parametrize(("highest", "count"), [(31, 1), (100, 0)])
def test_classic_queue_is_told_to_use_quorum_unless_it_needs_more_priorities(
    render_with: Render, highest: int, count: int
) -> None:
    classic = f"queues.test.type=classic,queues.test.arguments.x-max-priority={highest}"
    assert len(warnings(render_with(*SAFE, classic))) == count


def test_classic_queue_with_priorities_is_told_to_use_quorum_only_for_4_3(
    render_with: Render,
) -> None:
    classic = "queues.test.type=classic,queues.test.arguments.x-max-priority=10"
    assert warnings(render_with(*SAFE, classic, "broker.image.tag=4.2.5")) == []

    on_unknown_version = " ".join(warnings(render_with(*SAFE, classic, "broker.image.tag=custom")))
    assert "Use quorum if the broker has RabbitMQ 4.3 or newer" in on_unknown_version


PER_QUEUE = "consumer.enabled=false,workers.on-orders.role=consumer"


@pytest.mark.parametrize("setting", ["env.DATABASE_URL=db", "retries=0", "replicas=5"])
def test_setting_of_a_consumer_that_others_replace_gets_a_warning(
    render_with: Render, setting: str
) -> None:
    [warning] = warnings(render_with(*SAFE, PER_QUEUE, f"consumer.{setting}"))

    key = re.split("[.=]", setting)[0]
    assert f"workers.on-orders doesn't inherit consumer.{key}. " in warning


@pytest.mark.parametrize(
    "sets",
    [
        PER_QUEUE,
        f"{PER_QUEUE},consumer.handler=shop:app,workers.on-orders.handler=shop:app",
        "consumer.enabled=false,consumer.env.DATABASE_URL=db",
        "workers.on-orders.role=consumer,consumer.env.DATABASE_URL=db",
    ],
)
def test_consumer_that_is_paused_or_on_or_has_nothing_to_pass_on_gets_no_warning(
    render_with: Render, sets: str
) -> None:
    assert warnings(render_with(*SAFE, sets)) == []


def test_replicas_of_the_ha_profile_get_no_warning_for_a_consumer_that_is_off(
    render: Render,
) -> None:
    values = load_values([CHART / "profiles/ha.yaml"], sets=[IMAGE, PER_QUEUE])

    assert warnings(render(values)) == []
