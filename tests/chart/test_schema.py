"""values.yaml and its schema say the same, and the schema lets no typo through."""

import re
from collections.abc import Iterator
from copy import deepcopy
from pathlib import Path
from typing import Any

import jsonschema_rs
import pytest
import yaml

from chartproof import Chart, ValuesError, load_values
from chartproof.paths import dig
from tests.chart.support.rendering import Render
from tests.chart.support.schema import keys_of_schema

ROOT = Path(__file__).parents[2]
# Schema keys that values.yaml doesn't have: a parent chart's condition, the library subchart, and
# `role`, which is for the entries of `workers`.
ONLY_IN_SCHEMA = {"enabled", "runtime", "workerDefaults.role"}
# values.yaml lists the keys that these sections inherit only under workerDefaults.
INHERITING = ("producer.", "consumer.")
# The values with a default that a user may remove, by setting them to null.
REMOVABLE = {
    "global",
    "broker.image.registry",
    "broker.livenessProbe",
    "broker.readinessProbe",
    "broker.startupProbe",
    "reconciler.image.registry",
    "workerDefaults.code.files",
    "workerDefaults.packageIndex.existingSecret",
    "workerDefaults.packageIndex.url",
    "workerDefaults.livenessProbe",
    "workerDefaults.readinessProbe",
    "workerDefaults.startupProbe",
}
MARKER_AND_TYPE = re.compile(r"^-- (\(\w+\) )?")


def comments_of_values(text: str) -> dict[str, str]:
    """Return the `# --` comment of each key in values.yaml by its path, or "" if it has none."""
    lines = text.splitlines()

    def comment_above(line: int) -> str:
        block: list[str] = []
        while lines[line - 1].lstrip().startswith("#"):
            line -= 1
            block.insert(0, lines[line].strip().removeprefix("#").strip())
        start = next((i for i, part in enumerate(block) if part.startswith("-- ")), len(block))
        return MARKER_AND_TYPE.sub("", " ".join(block[start:]))

    def walk(node: yaml.Node | None, prefix: str) -> Iterator[tuple[str, str]]:
        if isinstance(node, yaml.MappingNode):
            for key, value in node.value:
                yield prefix + key.value, comment_above(key.start_mark.line)
                yield from walk(value, f"{prefix}{key.value}.")

    return dict(walk(yaml.compose(text), ""))


@pytest.fixture
def schema(chart: Chart) -> dict[str, dict[str, Any]]:
    assert chart.schema is not None
    return dict(keys_of_schema(chart.schema))


@pytest.fixture
def comments(chart: Chart) -> dict[str, str]:
    return comments_of_values((chart.path / "values.yaml").read_text())


def is_free(path: str, schema: dict[str, dict[str, Any]]) -> bool:
    """Return whether a key is inside a free-form map, such as `resources`."""
    parent = path.rpartition(".")[0]
    return bool(parent) and schema.get(parent, {}).get("additionalProperties") is not False


def test_every_value_is_in_the_schema(
    schema: dict[str, dict[str, Any]], comments: dict[str, str]
) -> None:
    assert [key for key in comments if key not in schema and not is_free(key, schema)] == []


def test_every_key_of_the_schema_is_a_value(
    schema: dict[str, dict[str, Any]], comments: dict[str, str]
) -> None:
    optional = (*INHERITING, "queueDefaults.")  # values.yaml shows only what has a default.
    missing = {key for key in schema.keys() - comments.keys() if not key.startswith(optional)}
    assert missing == ONLY_IN_SCHEMA


def without(values: dict[str, Any], path: str) -> dict[str, Any]:
    """Return a copy of the values that lacks one key."""
    *parents, last = path.split(".")
    copied = section = deepcopy(values)
    for key in parents:
        section = section[key]
    del section[last]
    return copied


def test_every_value_with_a_default_is_required_by_the_schema(
    chart: Chart, schema: dict[str, dict[str, Any]]
) -> None:
    """Helm deletes a key that is set to null, so only `required` keeps it from the templates."""
    assert chart.schema is not None
    validator = jsonschema_rs.validator_for(chart.schema)
    values = yaml.safe_load((chart.path / "values.yaml").read_text())
    assert validator.is_valid(values)

    own = [key for key in schema if not key.startswith(INHERITING)]
    with_default = [key for key in own if dig(values, *key.split(".")) is not None]
    removable = {key for key in with_default if validator.is_valid(without(values, key))}

    assert removable == REMOVABLE, "add the name to its parent's `required` in values.schema.json"


def test_every_value_is_described_and_the_schema_says_the_same(
    schema: dict[str, dict[str, Any]], comments: dict[str, str]
) -> None:
    leaves = {
        key: comments[key]
        for key, node in schema.items()
        if key in comments and node.get("additionalProperties") is not False
    }
    assert [key for key, comment in leaves.items() if not comment] == []

    leaves = {key: comment for key, comment in leaves.items() if not key.startswith(INHERITING)}
    assert {key: schema[key].get("description") for key in leaves} == leaves


@pytest.mark.slow
def test_a_typo_anywhere_fails_with_its_path(
    schema: dict[str, dict[str, Any]], render: Render
) -> None:
    strict = [key for key, node in schema.items() if node.get("additionalProperties") is False]
    for path in ("", *(f"{key}." for key in strict)):
        with pytest.raises(ValuesError) as refusal:
            render(load_values(sets=[f"{path}tpyo=1"]))
        assert f"{path}tpyo" in str(refusal.value)


@pytest.mark.parametrize(
    "expression",
    [
        "broker.replicas=0",
        "broker.replicas=2",
        "broker.replicas=three",
        "broker.auth.username=ops:admin",
        "broker.auth.scalerUsername=ops:admin",
        "broker.resources.limits.memory=4GB",
        "consumer.resources.requests.cpu=half",
        "consumer.podDisruptionBudget.minAvailable=100%",
        "consumer.role=consumer",
        "workerDefaults.role=consumer",
        "commonLabels.team=a b",
        f"broker.podLabels.team={'t' * 64}",
        "queueDefaults.adopt=true",
        "queueDefaults.vhost=a",
        "broker.memoryWatermark=1.5Gi",
        "broker.memoryWatermark=0%",
        "broker.podDisruptionBudget.maxUnavailable=0",
        "consumer.podDisruptionBudget.maxUnavailable=0",
        "consumer.podDisruptionBudget.maxUnavailable=0%",
        "global.imageRegistry=registry.example.com/",
        "monitoring.prometheusRule.selectors.broker=job=rabbitmq",
        "producer.maxBody=0k",
        "queues.orders.maxLengthBytes=0Gi",
        "broker.persistence.size=8GB",
        "broker.image.pullPolicy=always",
        "broker.image.digest=0123",
        "broker.service.type=ExternalName",
        "broker.env=null",
        "consumer.handler=no_module",
        "workerDefaults.pool=null",
        "workerDefaults.maxUnconfirmed=null",
        "consumer.prefetch=-1",
        "consumer.prefetch=65536",
        "fullnameOverride=Orders",
        "producer.rate=-1",
        "producer.terminationGracePeriodSeconds=5",
        "producer.podLabels.answer=42",
        "queueDefaults.deliveryLimit=-2",
    ],
)
def test_a_wrong_value_fails_with_its_path(render_with: Render, expression: str) -> None:
    with pytest.raises(ValuesError) as refusal:
        render_with(expression)
    assert expression.partition("=")[0] in str(refusal.value)


@pytest.mark.parametrize(
    ("sets", "error"),
    [
        (
            "broker.auth.existingSecret=a,broker.auth.password=hunter2",
            "broker.auth.password and broker.auth.existingSecret are both set",
        ),
        (
            "broker.tls.enabled=true,broker.tls.source=existingSecret",
            "broker.tls.existingSecret is empty",
        ),
        ("broker.tls.enabled=true,broker.tls.source=certManager", "issuerRef.name is empty"),
        (
            "broker.tls.enabled=true,broker.tls.existingSecret=a",
            "set broker.tls.source to existingSecret",
        ),
        (
            "broker.tls.enabled=true,broker.tls.certManager.issuerRef.name=a",
            "set broker.tls.source to certManager",
        ),
        (
            "broker.persistence.existingClaim=a,broker.persistence.enabled=false",
            "set broker.persistence.enabled to true",
        ),
        ("externalBroker.url=amqp://u:hunter2@h/", "externalBroker is set, but"),
        ("externalBroker.existingSecret=a", "externalBroker is set, but"),
        ("externalBroker.management.existingSecret=a", "externalBroker is set, but"),
        ("externalBroker.tls.secretKeys.key=a", "secretKeys.certificate: value must be 'set too"),
        (
            "externalBroker.tls.secretKeys.certificate=a",
            "tls.existingSecret: value must be 'set too",
        ),
        ("ingress.enabled=true", "ingress.hosts: value must be 'a list of host"),
        ("httpRoute.enabled=true", "parentRefs: value must be 'a list of Gateways"),
        ("consumer.image.tag=1", "consumer.image: value must be 'a whole image"),
        ("workers.a.role=consumer,workers.a.image.repository=b", "missing property 'tag'"),
        ("workerDefaults.packageIndex.existingSecret=a", "packageIndex.url is empty"),
        ("schedules.a.timeZone=UTC", "schedules.a.queue: required"),
        ("users.a.existingSecret=a,users.a.password=hunter2", "users.a.password and users.a."),
        ("users.a.secretKeys.username=a", "users.a.existingSecret: required"),
        ("users.a.tags={monitoring},users.a.username=a:b", "'a:b' does not match"),
        (
            "queues.a.deadLetter.queue=b,queues.a.deadLetter.exchange=c",
            "exchange: value must be 'removed, unless you remove `queue`",
        ),
        (
            "queues.a.deadLetter.queue=b,queues.a.deadLetter.routingKey=c",
            "routingKey: value must be 'removed, unless",
        ),
        (r"exchanges.amq\.topic.type=direct", "type: value must be 'removed, because RabbitMQ"),
        (r"broker.podLabels.app\.kubernetes\.io/name=a", "removed, because the selectors"),
        ("broker.env.a b=c", "'a b' does not match"),
        ("workers.Mails.role=consumer", "'Mails' does not match"),
        ("users.Shop.username=a", "'Shop' does not match"),
        (r"schedules.a\.b.queue=test", "'a.b' does not match"),
    ],
)
def test_conflicting_values_and_invalid_names_fail_with_what_is_expected(
    render_with: Render, sets: str, error: str
) -> None:
    with pytest.raises(ValuesError) as refusal:
        render_with(sets)
    assert error in str(refusal.value)
    assert "hunter2" not in str(refusal.value)


@pytest.mark.parametrize(
    ("values", "error"),
    [
        ("queues: {'': {}}", "minLength"),
        ("queues: {a: {bindings: {b: []}}}", "queues.a.bindings.b: minItems"),
        (
            "broker: {persistence: {restoreFrom: [{kind: VolumeSnapshot, name: a}]}}",
            "apiGroup: required",
        ),
        (
            "broker: {persistence: {restoreFrom: [{kind: a, name: a}], enabled: false}}",
            "set broker.persistence.enabled to true",
        ),
    ],
)
def test_entry_that_could_have_no_effect_is_refused(
    render: Render, values: str, error: str
) -> None:
    with pytest.raises(ValuesError, match=error):
        render(yaml.safe_load(values))


@pytest.mark.parametrize(
    ("key", "missing"), [("extraContainers", "name"), ("topologySpreadConstraints", "maxSkew")]
)
def test_a_workers_list_entries_need_the_fields_that_kubernetes_requires(
    render: Render, key: str, missing: str
) -> None:
    with pytest.raises(ValuesError, match=rf"consumer\.{key}.*{missing}"):
        render({"consumer": {key: [{}]}})


@pytest.mark.parametrize(
    "quantity", ["1.5Gi", "500M", "1e9", "1288490188800m", ".5Gi", "1073741824"]
)
def test_a_quantity_is_any_that_kubernetes_knows(render: Render, quantity: str) -> None:
    limits = {"resources": {"requests": None, "limits": {"memory": quantity}}}
    release = render({"consumer": limits})
    pod = release.get("Deployment", "consumer").body["spec"]["template"]["spec"]
    assert pod["containers"][0]["resources"]["limits"]["memory"] == quantity


@pytest.mark.parametrize("expression", ["global.theirs=1", "enabled=true"])
def test_values_from_a_parent_chart_are_accepted(render_with: Render, expression: str) -> None:
    assert render_with(expression).manifests


def test_the_schema_at_the_root_is_the_charts() -> None:
    assert (ROOT / "values.schema.json").readlink() == Path("chart/values.schema.json")
