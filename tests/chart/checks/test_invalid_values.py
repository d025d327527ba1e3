"""Invalid values fail the render, with all errors at once. Each error names the values at fault."""

import pytest

from chartproof import ValuesError
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

EXTERNAL = "broker.enabled=false"
EXTERNAL_LOGIN = "externalBroker.url=amqps://u:p@h/v"
MAILS = "workers.mails"
SCALED = "consumer.autoscaling"
BUDGET = "consumer.podDisruptionBudget.enabled=true"


@pytest.mark.parametrize(
    ("sets", "named"),
    [
        (
            ["broker.resources.requests.cpu=0.5", "broker.resources.limits.cpu=499m"],
            ["broker.resources.requests.cpu is 0.5", "broker.resources.limits.cpu, 499m"],
        ),
        (["broker.extraConfig=proxy_protocol = true"], ["proxy_protocol", "connect directly"]),
        (["broker.extraConfig=vm_memory_high_watermark = 0.6"], ["broker.memoryWatermark"]),
        (["broker.extraConfig=vm_memory_high_watermark.absolute = 4GB"], ["memoryWatermark"]),
        (
            ["broker.persistence.size=943718Ki"],
            ["broker.persistence.size is 943718Ki", "broker.memoryWatermark", "644245094 bytes"],
        ),
        (
            ["broker.memoryWatermark=2Gi"],
            ["broker.memoryWatermark is 2Gi", "broker.resources.limits.memory, 1Gi"],
        ),
        (
            ["broker.resources.limits.memory=null"],
            ["broker.memoryWatermark is 60%", "broker.resources.limits.memory", "not set"],
        ),
        (
            ["broker.extraPorts[0].name=epmd", "broker.extraPorts[0].port=1883"],
            ["broker.extraPorts has epmd", "choose another name"],
        ),
        (
            ["broker.extraPorts[0].name=mqtt", "broker.extraPorts[0].port=5672"],
            ["broker.extraPorts has mqtt with 5672"],
        ),
        (
            ["broker.service.type=NodePort", "broker.service.nodePorts.mqtt=31883"],
            ["broker.service.nodePorts has mqtt", "broker.extraPorts"],
        ),
        (
            ["broker.resources.limits.memory=2Pi", "broker.persistence.size=2Gi"],
            ["broker.persistence.size is 2Gi", "at least 3072Mi"],
        ),
        (["broker.auth.username=guest"], ["broker.auth.username is guest", "loopback_users"]),
        (["users.guest.tags[0]=monitoring"], ["users.guest is guest", "loopback_users"]),
        (
            ["broker.extraConfig=management.path_prefix = /rabbitmq"],
            ["broker.extraConfig has management.path_prefix", "broker.managementPath"],
        ),
        (
            ["broker.extraConfig=listeners.tcp.default=5673"],
            ["broker.extraConfig has listeners.tcp.default", "broker.extraPorts"],
        ),
        (
            ["broker.extraConfig=listeners.tcp.1 = 0.0.0.0:5672"],
            ["broker.extraConfig has listeners.tcp.1 = 0.0.0.0:5672", "ports are fixed"],
        ),
        (
            ["broker.extraConfig=log.file = rabbit.log"],
            ["broker.extraConfig has log.file = rabbit.log", "broker.extraVolumeMounts"],
        ),
        (
            ["broker.extraConfig=management.tcp.ip = 127.0.0.1"],
            ["broker.extraConfig has management.tcp.ip = 127.0.0.1", "networkPolicy"],
        ),
        (
            ["broker.extraConfig=auth_mechanisms.1 = EXTERNAL"],
            ["auth_mechanisms.1 without PLAIN", "auth_mechanisms.3"],
        ),
        (
            [
                "broker.tls.enabled=true",
                "broker.extraConfig=ssl_options.fail_if_no_peer_cert = true",
            ],
            ["ssl_options.fail_if_no_peer_cert", "broker.tls.verifyClients"],
        ),
        (
            ["broker.tls.enabled=true", "broker.extraConfig=ssl_options.verify = verify_none"],
            ["ssl_options.verify = verify_none", "broker.tls.verifyClients"],
        ),
        (
            ["broker.extraConfig=disk_free_limit.relative = 1.5"],
            ["disk_free_limit.relative", "disk_free_limit.absolute"],
        ),
        (
            ["broker.extraConfig=cluster_formation.peer_discovery_backend = classic_config"],
            ["broker.extraConfig has cluster_formation.peer_discovery_backend", "broker.replicas"],
        ),
        (
            ["broker.extraConfig=management.disable_basic_auth = true"],
            ["broker.extraConfig has management.disable_basic_auth = true", "the reconciler"],
        ),
        (
            ["broker.extraConfig=disk_free_limit.absolute = 50GB"],
            ["disk_free_limit.absolute = 50GB", "broker.persistence.size, 8Gi"],
        ),
        (
            ["broker.replicas=3", "broker.env.RABBITMQ_NODENAME=rabbit@a"],
            ["broker.env.RABBITMQ_NODENAME is set", "broker.replicas is 3", "unique name"],
        ),
        (
            ["broker.env.RABBITMQ_USE_LONGNAME=false"],
            ["broker.env.RABBITMQ_USE_LONGNAME is false", "broker.env.RABBITMQ_NODENAME"],
        ),
        (
            ["broker.extraConfig=auth_backends.1 = ldap"],
            ["auth_backends without internal", "auth_backends.2 = internal"],
        ),
        (
            ["broker.env.RABBITMQ_DEFAULT_USER=shop"],
            ["broker.env.RABBITMQ_DEFAULT_USER", "broker.auth.username"],
        ),
        (
            ["broker.advancedConfig=[{rabbit\\,[{tcp_listeners\\,[5673]}]}]."],
            ["broker.advancedConfig has tcp_listeners", "broker.extraPorts"],
        ),
        (
            ["broker.auth.username=one", "broker.auth.workerUsername=one"],
            ['broker.auth.workerUsername has the name "one"', "broker.auth.username"],
        ),
        (
            [EXTERNAL],
            ["broker.enabled is false", "externalBroker.url", "producer.existingSecret"],
        ),
        (
            [EXTERNAL, "externalBroker.url=amqp://host:5672/"],
            ["externalBroker.url has no password", "externalBroker.existingSecret is not set"],
        ),
        (
            [EXTERNAL, "externalBroker.url=amqp://u:p@h/", "externalBroker.existingSecret=theirs"],
            ["externalBroker.url has a password", "externalBroker.existingSecret is set"],
        ),
        (
            [EXTERNAL, "externalBroker.url=amqp://user:pass/word@host/"],
            ["externalBroker.url is not of the form", "%2F"],
        ),
        (
            [EXTERNAL, "externalBroker.url=amqp://u:p@one:65536\\,two:5672/"],
            ["externalBroker.url has the port 65536", "1 to 65535"],
        ),
        (
            [EXTERNAL, "externalBroker.url=amqp://u:p@one\\,/"],
            ["externalBroker.url is not of the form", "host:5672,other:5672"],
        ),
        (
            [EXTERNAL, "externalBroker.url=amqp://u:p@one\\,u:p@two/"],
            ["externalBroker.url is not of the form", "host:5672,other:5672"],
        ),
        (
            ["consumer.prefetch=2", "consumer.concurrency=4"],
            ["consumer.prefetch is 2", "consumer.concurrency, 4"],
        ),
        (
            ["consumer.prefetch=2", "consumer.batch=4"],
            ["consumer.prefetch is 2", "consumer.batch, 4"],
        ),
        (
            ["producer.maxBody=17Mi"],
            ["producer.maxBody is 17Mi", "broker.extraConfig", "max_message_size = 17825792"],
        ),
        (["workers.broker-x.role=consumer"], ["workers.broker-x", "choose another name"]),
        (["workers.reconciler-state.role=consumer"], ["reconciler-state", "choose another name"]),
        (["workers.guard-state.role=consumer"], ["workers.guard-state", "choose another name"]),
        (["workers.consumer.role=consumer"], ["workers.consumer", "choose another name"]),
        (["workers.workers-dashboard.role=consumer"], ["workers-dashboard", "choose another name"]),
        (["consumer.queues={amq.orders}"], ["the queue amq.orders has a reserved name"]),
        (
            [
                "consumer.podDisruptionBudget.enabled=true",
                "consumer.podDisruptionBudget.minAvailable=1",
            ],
            ["consumer.podDisruptionBudget.minAvailable is 1", "consumer.replicas 1"],
        ),
        (
            [BUDGET, "consumer.podDisruptionBudget.maxUnavailable="],
            ["consumer.podDisruptionBudget.minAvailable and", "maxUnavailable are both empty"],
        ),
        (
            [f"{SCALED}.type=keda", f"{SCALED}.minReplicas=11"],
            ["consumer.autoscaling.minReplicas is 11", "consumer.autoscaling.maxReplicas, 10"],
        ),
        (
            [f"{SCALED}.type=hpa", "consumer.resources.requests.cpu=null"],
            ["consumer.resources.requests.cpu, which is not set", "hpa.metrics"],
        ),
        (
            [EXTERNAL_LOGIN, EXTERNAL, f"{SCALED}.type=keda", f"{SCALED}.keda.authentication=a"],
            ["broker.enabled is false", "consumer.autoscaling.keda.managementUrl"],
        ),
        (
            [f"{SCALED}.type=keda", "consumer.queues={all orders}"],
            ["the queue all orders", "a space"],
        ),
        (
            [f"{SCALED}.type=keda", "broker.auth.scalerUsername=worker"],
            ["broker.auth.scalerUsername", "broker.auth.workerUsername"],
        ),
        (
            ["producer.serviceAccount.name=one", "consumer.serviceAccount.name=one"],
            ["producer.serviceAccount.name and consumer.serviceAccount.name", '"one"', "create"],
        ),
        (
            [EXTERNAL, "producer.enabled=false", "consumer.enabled=false"],
            ["broker.enabled, producer.enabled and consumer.enabled are all false", "workers"],
        ),
    ],
    ids=lambda value: " ".join(value) if "=" in value[0] else "",
)
def test_error_names_its_values(render_with: Render, sets: list[str], named: list[str]) -> None:
    (found,) = refusals(render_with, *sets)
    assert all(part in found for part in named), found


@pytest.mark.parametrize(
    "key",
    [
        "auth_ldap.dn_lookup_bind.password",
        "management.oauth_client_secret",
        "cluster_formation.consul.acl_token",
        "stomp.default_pass",
    ],
)
def test_password_in_extra_config_is_refused_without_printing_it(
    render_with: Render, key: str
) -> None:
    with pytest.raises(ValuesError) as refusal:
        render_with(f"broker.extraConfig=heartbeat = 20\n{key} = hunter2")
    text = str(refusal.value)
    assert f"broker.extraConfig has {key} in plain text" in text
    assert "broker.env" in text
    assert "hunter2" not in text


def test_password_that_begins_like_an_encrypted_one_is_refused(render_with: Render) -> None:
    with pytest.raises(ValuesError, match=r"ssl_options\.password in plain text"):
        render_with("broker.extraConfig=ssl_options.password = enter123")


@pytest.mark.parametrize(
    ("component", "volume", "path"),
    [
        ("broker", "secrets", "/var/lib/rabbitmq"),
        ("broker", "data", "/mnt"),
        ("workers.mails", "login", "/run/secrets/rabbitmq"),
    ],
)
def test_duplicate_volume_or_mount_is_refused_by_its_name(
    render_with: Render, component: str, volume: str, path: str
) -> None:
    volumes, mounts = f"{component}.extraVolumes", f"{component}.extraVolumeMounts"
    own = [f"{volumes}[0].name={volume}", f"{mounts}[0].name=x", f"{mounts}[0].mountPath={path}"]
    twice = [f"{mounts}[1].name=x", f"{mounts}[1].mountPath={path}"]
    with pytest.raises(ValuesError) as refusal:
        render_with(f"{MAILS}.role=consumer", *own, *twice)
    text = str(refusal.value)
    assert f"\n- {volumes} has {volume}, " in text
    assert f"\n- {mounts} has {path}, " in text


@pytest.mark.parametrize(
    ("component", "path", "named"),
    [
        ("broker", "/etc/rabbitmq/conf.d/", "already has a mount there"),
        ("broker", "/etc/rabbitmq/conf.d/99-mine.conf", "in /etc/rabbitmq/conf.d"),
        ("consumer", "/run/secrets/rabbitmq/extra", "in /run/secrets/rabbitmq"),
    ],
)
def test_file_inside_a_read_only_mount_is_refused(
    render_with: Render, component: str, path: str, named: str
) -> None:
    mount = f"{component}.extraVolumeMounts[0]"
    own = [f"{component}.extraVolumes[0].name=x", f"{mount}.name=x", f"{mount}.subPath=file"]
    found = refusals(render_with, *own, f"{mount}.mountPath={path}")
    begins = f"{component}.extraVolumeMounts has {path}, "
    assert any(each.startswith(begins) and named in each for each in found), found


def test_mount_of_an_unknown_volume_is_refused_with_the_known_ones(
    render_with: Render,
) -> None:
    mounts = "consumer.extraVolumeMounts[0]"
    found = refusals(render_with, f"{mounts}.name=orders", f"{mounts}.mountPath=/orders")
    begins = "consumer.extraVolumeMounts has orders, but "
    assert any(
        each.startswith(begins) and "login, packages, temporary" in each for each in found
    ), found


def test_all_errors_are_shown_at_once(render_with: Render) -> None:
    with pytest.raises(ValuesError) as refusal:
        render_with(
            "broker.auth.username=guest",
            "broker.persistence.size=512Mi",
            "consumer.prefetch=100,consumer.concurrency=200",
            "workerDefaults.packageIndex.url=https://user:secret@host/",
        )
    text = str(refusal.value)
    assert text.count("\n- ") == 4
    assert "secret" not in text


@pytest.mark.parametrize(
    "sets",
    [
        ["broker.replicas=5"],
        ["broker.service.nodePorts.amqp=null"],
        ["users.a.existingSecret=null", "users.a.secretKeys=null", "users.a.password=b"],
        ["queues.a.deadLetter.queue=null", "queues.a.deadLetter.exchange=amq.fanout"],
        ["consumer.image.repository=mine", f"consumer.image.digest=sha256:{'0' * 64}"],
        ["producer.queue=log", "queues.log.type=stream"],
        ["broker.auth.username=guest", "broker.extraConfig=loopback_users = none"],
        ["broker.extraConfig=mqtt.listeners.tcp.default = 1883"],
        ["broker.extraConfig=# a comment: yes\n\nheartbeat=20\ntcp_listen_options.backlog = 5"],
        ["broker.extraConfig=channel_max = 2047\nlog.console.level = info"],
        ["broker.extraConfig=queue_index_max = 1", "broker.image.tag=4.1.3-management"],
        ["broker.extraConfig=disk_free_limit.absolute = 4GB"],
        ["broker.advancedConfig=[{rabbit\\, []}].\n%% The end."],
        ["broker.env.RABBITMQ_NODENAME=rabbit@a", "broker.env.RABBITMQ_USE_LONGNAME=false"],
        ["broker.service.ipFamilies={IPv4,IPv6}", "broker.service.ipFamilyPolicy=PreferDualStack"],
        ["broker.extraConfig=listeners.tcp.other = 5673"],
        [
            "broker.extraConfig=auth_ldap.dn_lookup_bind.password = $(LDAP_PASSWORD)",
            "broker.env.LDAP_PASSWORD.secretKeyRef.name=ldap",
            "broker.env.LDAP_PASSWORD.secretKeyRef.key=password",
        ],
        ["broker.extraConfig=auth_ldap.dn_lookup_bind.password = encrypted:cGFzcw=="],
        ["broker.extraConfig=password_hashing_module = rabbit_password_hashing_sha512"],
        ["broker.extraConfig=log.file = false\nmanagement.tcp.ip = ::"],
        ["broker.extraConfig=log.file = rabbit.log\nlog.dir = /tmp"],
        ["broker.extraConfig=ssl_options.fail_if_no_peer_cert = true"],
        [
            "broker.extraConfig=log.file = /logs/broker.log",
            "broker.extraVolumes[0].name=logs",
            "broker.extraVolumeMounts[0].name=logs",
            "broker.extraVolumeMounts[0].mountPath=/logs",
        ],
        ["broker.extraConfig=auth_mechanisms.3 = EXTERNAL\nssl_options.verify = verify_peer"],
        ["broker.extraConfig=auth_mechanisms.1 = EXTERNAL\nauth_mechanisms.2 = PLAIN"],
        ["broker.replicas=1", "broker.terminationGracePeriodSeconds=10"],
        ["broker.persistence.size=1258292Ki"],
        ["broker.persistence.existingClaim=large", "broker.resources.limits.memory=8Gi"],
        ["broker.resources.requests.cpu=0.5", "broker.resources.limits.cpu=500m"],
        ["broker.extraConfig=log.console.level = warning # less\nvhost_max = infinity"],
        [
            "broker.extraConfig=heartbeat = $(HEARTBEAT)\nlog.default.level = '$(LEVEL)'",
            "broker.env.HEARTBEAT=20",
            "broker.env.LEVEL=info",
        ],
        ["broker.extraConfig=auth_backends.1 = cache\nauth_cache.cached_backend = internal"],
        ["users.crm.existingSecret=crm", "users.crm.username=CRM_App"],
        ["broker.persistence.size=1Gi", "broker.persistence.enabled=false"],
        ["broker.memoryWatermark=256Mi", "broker.resources.limits.memory=null"],
        [EXTERNAL, "externalBroker.url=amqp://[::1]:5672/", "externalBroker.existingSecret=theirs"],
        [EXTERNAL, "externalBroker.url=amqp://u:p@one\\,two:5673\\,[::1]:5672/v"],
        [EXTERNAL, "externalBroker.existingSecret=theirs"],
        [EXTERNAL, EXTERNAL_LOGIN, "queues.test.retries=3"],
        ["consumer.prefetch=4", "consumer.batch=4"],
        ["consumer.concurrency=200", "consumer.batch=500"],
        ["producer.maxBody=17Mi", "broker.extraConfig=max_message_size = 17825792"],
        ["producer.maxBody=17Mi", EXTERNAL, EXTERNAL_LOGIN],
        [EXTERNAL, "producer.existingSecret=one", "consumer.existingSecret=other"],
        ["consumer.prefetch=4", "consumer.concurrency=4"],
        [
            "producer.serviceAccount.name=one",
            "consumer.serviceAccount.name=one",
            "consumer.serviceAccount.create=false",
        ],
        ["consumer.podDisruptionBudget.minAvailable=1"],
        [BUDGET, "consumer.replicas=2", "consumer.podDisruptionBudget.minAvailable=1"],
        [BUDGET, "consumer.replicas=0", "consumer.podDisruptionBudget.minAvailable=1"],
        [
            BUDGET,
            "consumer.replicas=2",
            "consumer.podDisruptionBudget.minAvailable=1",
            "consumer.podDisruptionBudget.maxUnavailable=",
        ],
        [r"commonLabels.app\.kubernetes\.io/part-of=shop"],
        [EXTERNAL, "externalBroker.url=amqp://u:p@one:65535/"],
        [f"{SCALED}.minReplicas=0"],
        [f"{SCALED}.type=keda", f"{SCALED}.minReplicas=0"],
        # The values of a disabled broker are not checked.
        ["broker.auth.username=guest", EXTERNAL, EXTERNAL_LOGIN],
    ],
    ids=" ".join,
)
def test_borderline_valid_values_render(render_with: Render, sets: list[str]) -> None:
    assert render_with(*sets).manifests


@pytest.mark.parametrize(
    ("values", "example"),
    [
        ({"broker": {"resources": {"limits": {"memory": "2GB"}}}}, "2Gi"),
        ({"consumer": {"resources": {"limits": {"memory": "512mb"}}}}, "512Mi"),
        ({"reconciler": {"resources": {"requests": {"cpu": "2 cores"}}}}, "500m"),
        ({"broker": {"persistence": {"size": "8GB"}}}, "8Gi"),
        ({"broker": {"memoryWatermark": 0.6}}, "60%"),
    ],
)
def test_quantity_in_another_notation_is_refused_with_an_example(
    render: Render, values: dict[str, object], example: str
) -> None:
    assert [error for error in refusals(render, values) if example not in error] == []


@pytest.mark.parametrize("login", ["deployer:8472", "deployer:8472/more"])
def test_login_in_the_management_url_is_refused_without_an_echo(
    render_with: Render, login: str
) -> None:
    url = f"externalBroker.management.url=https://{login}@mq.example.com"
    shared = "externalBroker.management.existingSecret=a,networkPolicy.enabled=true"
    errors = str(refusals(render_with, EXTERNAL, EXTERNAL_LOGIN, shared, url))

    assert "externalBroker.management.url is not of the form" in errors
    assert "8472" not in errors
    assert "mq.example.com" not in errors


@pytest.mark.parametrize("owner", ["consumer", "workerDefaults"])
@pytest.mark.parametrize(
    "start", ["https://keda:8472", "https://keda:8472/more", "amqp://keda:8472"]
)
def test_login_in_kedas_management_url_is_refused_without_an_echo(
    render_with: Render, owner: str, start: str
) -> None:
    url = f"{owner}.autoscaling.keda.managementUrl={start}@mq.example.com/orders"
    errors = str(refusals(render_with, "consumer.autoscaling.type=keda", url))

    assert "8472" not in errors
    assert "consumer.autoscaling.keda.managementUrl is not of the form" in errors
