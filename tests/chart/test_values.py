"""Values that the chart must prepare or refuse: nulls, templates, duplicates and odd strings."""

import base64
import json
import re
from copy import deepcopy
from pathlib import Path
from typing import Any

import pytest

from chartproof import Chart, RenderOptions, ValuesError, load_values
from chartproof import render as render_chart
from tests.chart.support.parents import with_aliases
from tests.chart.support.pods import containers, pod_specs
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.chart.support.schema import keys_of_schema

PINNED = {"password": "a", "workerPassword": "b", "erlangCookie": "c"}
FULL: dict[str, Any] = {
    "queues": {
        "audit": {
            "vhost": "/",
            "type": "quorum",
            "maxLength": 5,
            "maxLengthBytes": "1Mi",
            "messageTtlSeconds": 3,
            "deliveryLimit": 3,
            "overflow": "drop-head",
            "consumerTimeoutSeconds": 3600,
            "retries": 3,
            "backoffSeconds": [1],
            "deadLetter": {"enabled": True, "exchange": "amq.direct", "routingKey": "a"},
            "arguments": {"x-expires": 5000},
            "bindings": {"events": [{"routingKey": "#", "arguments": {"deep": {"deeper": 1}}}]},
            "concurrency": 2,
        },
        "log": {"type": "stream", "maxAgeSeconds": 604800},
        "mail": {"deadLetter": {"queue": "audit"}},
    },
    "exchanges": {"events": {"type": "topic", "arguments": {"alternate-exchange": "amq.fanout"}}},
    "policies": {
        "cap": {
            "pattern": "^x",
            "applyTo": "queues",
            "priority": 2,
            "definition": {"max-length": 5, "expires": 5},
        }
    },
    "users": {
        "app": {
            "username": "App",
            "password": "p",
            "tags": ["management"],
            "permissions": {"/": {"read": ".*", "write": ".*"}},
        },
        "crm": {"password": "", "existingSecret": "crm", "secretKeys": {"password": "key"}},
    },
    "commonLabels": {"team": "a"},
    "consumer": {"env": {"A": "b"}, "nodeSelector": {"disk": "ssd"}},
    "broker": {"auth": PINNED, "service": {"type": "NodePort", "nodePorts": {"amqp": 30000}}},
}
OPTIONAL = """
    queues.audit.vhost queues.audit.type queues.audit.maxLength queues.audit.maxLengthBytes
    queues.audit.messageTtlSeconds queues.audit.deliveryLimit queues.audit.overflow
    queues.audit.consumerTimeoutSeconds
    queues.audit.retries queues.audit.backoffSeconds
    queues.audit.deadLetter queues.audit.deadLetter.enabled queues.audit.deadLetter.exchange
    queues.audit.deadLetter.routingKey queues.audit.arguments queues.audit.arguments.x-expires
    queues.log.maxAgeSeconds queues.mail.deadLetter.queue
    exchanges.events.type exchanges.events.arguments exchanges.events.arguments.alternate-exchange
    queues.audit.concurrency queues.audit.bindings queues.audit.bindings.events
    queues.audit.bindings.events.0.routingKey queues.audit.bindings.events.0.arguments.deep.deeper
    policies.cap.applyTo policies.cap.priority policies.cap.definition.expires
    users.app.username users.app.tags users.app.permissions users.app.permissions./
    users.app.permissions./.read users.crm.password users.crm.secretKeys
    users.crm.secretKeys.password
    commonLabels.team consumer.env.A consumer.nodeSelector.disk broker.service.nodePorts.amqp
"""


@pytest.mark.parametrize("path", OPTIONAL.split())
@pytest.mark.slow
def test_null_key_renders_like_missing_key(render: Render, path: str) -> None:
    *parents, last = (int(key) if key.isdigit() else key for key in path.split("."))
    with_null, without = deepcopy(FULL), deepcopy(FULL)
    first: Any = with_null
    second: Any = without
    for key in parents:
        first, second = first[key], second[key]
    first[last] = None
    del second[last]
    assert str(render(with_null)) == str(render(without))


def test_policy_with_only_null_keys_is_refused(render: Render) -> None:
    policy = {"pattern": ".*", "definition": {"max-length": None}}
    (refusal,) = refusals(render, {"policies": {"cap": policy}})
    assert refusal.endswith("set policies.cap to null")


def test_administrator_with_colon_in_existing_secret_is_refused(render: Render) -> None:
    keys = ("username", "password", "worker-password", "erlang-cookie")
    data = dict.fromkeys(keys, base64.b64encode(b"ops:admin").decode())
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "mine"}, "data": data}
    options = RenderOptions(objects=(json.dumps(secret),))
    (refusal,) = refusals(render, {"broker": {"auth": {"existingSecret": "mine"}}}, options)
    assert refusal.startswith('the username in broker.auth.existingSecret is "ops:admin"')


def test_amqp_user_with_colon_is_accepted(render_with: Render) -> None:
    users = ("users.a.username=a:b", "users.a.tags={impersonator}")
    assert render_with("broker.auth.workerUsername=w:1", *users).manifests


@pytest.mark.parametrize("watermark", ["90", "60Mi", "1%"])
def test_watermark_below_idle_memory_is_refused(render: Render, watermark: str) -> None:
    (refusal,) = refusals(render, {"broker": {"memoryWatermark": watermark}})
    assert refusal.startswith(f"broker.memoryWatermark is {watermark}")
    assert "such as 60%" in refusal


def test_pull_secret_in_both_lists_is_listed_once(render: Render) -> None:
    values = {"global": {"imagePullSecrets": ["a", "b"]}, "imagePullSecrets": [{"name": "a"}, "b"]}
    for _, pod in pod_specs(render(values)):
        assert pod["imagePullSecrets"] == [{"name": "a"}, {"name": "b"}]


def test_host_aliases_with_same_ip_are_merged(render: Render) -> None:
    aliases = [{"ip": "10.0.0.1", "hostnames": [name]} for name in ("a", "b")]
    broker = render({"broker": {"hostAliases": aliases}}).get("StatefulSet", "broker")
    merged = broker.body["spec"]["template"]["spec"]["hostAliases"]
    assert merged == [{"ip": "10.0.0.1", "hostnames": ["a", "b"]}]


@pytest.mark.parametrize("registry", ["[fd00::1]:5000", "*a", "#a"])
def test_registry_with_yaml_syntax_is_kept(render: Render, registry: str) -> None:
    release = render({"global": {"imageRegistry": registry}})
    images = {it["image"] for _, pod in pod_specs(release) for it in containers(pod)}
    assert {image.partition("/")[0] for image in images} == {registry}


EXISTING_TLS = ("broker.tls.enabled=true", "broker.tls.source=existingSecret")
EXTERNAL = ("broker.enabled=false", "externalBroker.url=amqps://a@host")
# Every value that names an object, with the other values that must be set for it to be used.
NAMES = {
    "broker.auth.existingSecret": (),
    "workerDefaults.packageIndex.existingSecret": (
        "workerDefaults.packageIndex.url=https://a/simple",
    ),
    "broker.tls.existingSecret": EXISTING_TLS,
    "broker.tls.existingClientSecret": (
        *EXISTING_TLS,
        "broker.tls.existingSecret=a",
        "broker.tls.verifyClients=true",
    ),
    "broker.persistence.existingClaim": (),
    "broker.definitions.existingSecret": (),
    "broker.service.alias": (),
    "externalBroker.existingSecret": EXTERNAL,
    "externalBroker.management.existingSecret": (*EXTERNAL, "externalBroker.existingSecret=a"),
    "externalBroker.tls.existingSecret": (*EXTERNAL, "externalBroker.existingSecret=a"),
    "workerDefaults.existingSecret": (),
    "producer.existingSecret": (),
    "consumer.existingSecret": (),
    "users.app.existingSecret": (),
    "workers.a.existingSecret": ("workers.a.role=consumer",),
}


def with_name(path: str, name: str) -> dict[str, Any]:
    values = load_values(sets=[*NAMES[path], f"{path}=NAME"])
    found: dict[str, Any] = json.loads(json.dumps(values).replace('"NAME"', json.dumps(name)))
    return found


def test_every_name_in_schema_has_a_template_test(chart: Chart) -> None:
    assert chart.schema
    paths = {path for path, _ in keys_of_schema(chart.schema)}
    names = {path for path in paths if re.search(r"\.existing\w+$", path)}
    refused = {
        "producer.packageIndex.existingSecret",
        "consumer.packageIndex.existingSecret",
    }
    assert names - refused <= NAMES.keys()


@pytest.mark.parametrize("path", NAMES)
def test_template_in_name_is_evaluated(render: Render, path: str) -> None:
    text = str(render(with_name(path, "{{ .Release.Name }}-mine")))
    assert "release-name-mine" in text
    assert ".Release.Name" not in text


def test_template_in_name_is_evaluated_in_subchart(chart: Chart, tmp_path: Path) -> None:
    values = {
        "global": {"login": "shared"},
        "mq": with_name("broker.service.alias", "{{ .Release.Name }}-{{ .Values.global.login }}"),
    }
    release = render_chart(with_aliases(chart, tmp_path, "mq"), values)
    assert "release-name-shared" in [it.name for it in release.of_kind("Service")]


@pytest.mark.parametrize(
    ("path", "template"),
    [
        ("broker.auth.existingSecret", "{{ .Release.Name }}_A"),
        ("broker.persistence.existingClaim", "{{ .Values.global.missing }}"),
        ("broker.service.alias", "{{ .Release.Name }}.a"),
    ],
)
def test_template_that_gives_invalid_name_is_refused(
    render: Render, path: str, template: str
) -> None:
    with pytest.raises(ValuesError, match=re.escape(f'{path} is "{template}", which gives')):
        render(with_name(path, template))
