"""A key from another chart is refused with the name of our key, by Helm 3 and 4."""

import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from chartproof import Chart
from devcluster import CHART
from tests.chart.support.schema import keys_of_schema
from tests.support.guide import read_page, section
from tests.support.helm import Helm
from tests.support.tools import HELM3, HELM4

WORKERS = ("producer", "consumer", "workerDefaults", "workers.mails")
CODE = re.compile(r"`(.+?)`")

Errors = Callable[[list[str]], dict[str, str]]


@pytest.fixture(
    params=[
        pytest.param(HELM3, marks=pytest.mark.needs("helm3"), id="helm3"),
        pytest.param(HELM4, marks=pytest.mark.needs("helm4"), id="helm4"),
    ]
)
def errors_of(request: pytest.FixtureRequest, tmp_path: Path) -> Errors:
    """Provide a function from `--set` expressions to Helm's errors, by the path of the value."""

    def run(sets: list[str]) -> dict[str, str]:
        done = Helm(request.param, tmp_path).run("template", CHART, f"--set={','.join(sets)}")
        found = re.findall(r"- at '/(.*?)': (.*)", done.stderr)
        return {pointer.replace("/", "."): error for pointer, error in found}

    return run


def table() -> Iterator[tuple[str, str]]:
    """Yield each key in the reference's table, with each path that the table recommends for it."""
    text = section(read_page("reference/values.md"), "Coming from other charts")
    for theirs, ours in re.findall(r"^\| (`.*) \| (.*) \|$", text, re.M):
        yield from ((key, path) for key in CODE.findall(theirs) for path in CODE.findall(ours))


def test_key_in_the_table_is_refused_with_our_key_at_each_level(errors_of: Errors) -> None:
    expected: dict[str, str] = {}
    for theirs, ours in table():
        component, name = ours.split(".")[0], ours.split(".")[-1]
        levels = {"consumer": WORKERS, "broker": ("broker",)}.get(component, ())
        expected |= {f"{level}.{theirs}": name for level in levels}
        if levels and "." in theirs:
            # At the top level, the whole section must move.
            expected[theirs.split(".")[0]] = component
        else:
            expected[theirs] = name

    errors = errors_of([f"{path}=hunter2" for path in expected])

    assert "workers.mails.replicaCount" in expected
    for path, name in expected.items():
        assert f"{name}`" in errors[path], path
        assert "hunter2" not in errors[path]


def test_key_with_another_shape_is_refused_with_what_to_write(errors_of: Errors) -> None:
    levels = ("broker", *WORKERS)
    switches = ("livenessProbe.enabled", "podSecurityContext.enabled", "securityContext.enabled")
    sets = ("image=shop:1", "env[0].name=LANG", *(f"{switch}=false" for switch in switches))

    errors = errors_of([f"{level}.{expression}" for level in levels for expression in sets])

    for level in levels:
        assert "repository: example/shop" in errors[f"{level}.image"]
        assert "{LANG: de," in errors[f"{level}.env"]
        assert all("removed" in errors[f"{level}.{switch}"] for switch in switches)


def test_every_key_that_the_table_or_an_error_recommends_exists(chart: Chart) -> None:
    assert chart.schema
    nodes = dict(keys_of_schema(chart.schema))
    recommended = {ours for _, ours in table()}

    for path, node in {"": chart.schema, **nodes}.items():
        for pattern, rule in node.get("patternProperties", {}).items():
            advice = rule.get("const", "")
            parent = "" if "top-level" in advice else path.removesuffix(".extraPodSpec")
            targets = {f"{parent}.{key}".lstrip(".") for key in CODE.findall(advice)}
            if advice.startswith("moved under") and "extraPodSpec" not in advice:
                keys = re.findall(r"\w+", pattern)
                targets = {f"{target}.{key}" for target in targets for key in keys}
            recommended |= targets

    assert "workerDefaults.tolerations" in recommended
    assert recommended - nodes.keys() == set()


def test_durable_on_a_queue_is_refused_because_every_queue_is_durable(errors_of: Errors) -> None:
    errors = errors_of(["queues.orders.durable=true"])

    assert "every queue is durable" in errors["queues.orders.durable"]


def test_value_of_another_shape_or_place_is_refused_with_a_hint(errors_of: Errors) -> None:
    hints = {
        "broker.extraPorts[0].targetPort=1883": "Set `port` to the port that the plugin listens on",
        "broker.extraPorts[0].containerPort=1883": "Set `port`",
        "broker.service.loadBalancerIP=10.0.0.1": "To keep the address",
        "broker.podAntiAffinity=hard": "{preset: hard}",
        "broker.replicas=0": "kubectl scale",
        "broker.resources.memory=1Gi": "under `requests` or `limits`",
        "consumer.resources.cpu=1": "under `requests` or `limits`",
        "consumer.image.tag=v2": "with its own registry, repository and tag",
        "producer.role=consumer": "only an entry of `workers` has a role",
        "queueDefaults.vhost=shop": "each entry of `queues`",
        "service.type=LoadBalancer": "if it is for RabbitMQ",
        "volumePermissions=true": "search the Troubleshooting page",
        "broker.volumePermissions=true": "search the Troubleshooting page",
    }

    errors = errors_of(list(hints))

    for expression, hint in hints.items():
        path = expression.partition("=")[0].replace("[0]", ".0").removesuffix(".tag")
        assert hint in errors[path.replace("service.type", "service")], expression
    assert "whenScaled" in errors["broker.replicas"]


def test_cluster_operators_key_is_refused_with_our_key(errors_of: Errors) -> None:
    hints = {
        "rabbitmq": "`broker.extraConfig`",
        "additionalConfig": "`broker.extraConfig`",
        "additionalPlugins": "`broker.plugins`",
        "broker.rabbitmq": "`extraConfig`",
        "broker.additionalConfig": "`extraConfig`",
        "broker.additionalPlugins": "`plugins`",
        "broker.persistence.storage": "`size`",
    }

    errors = errors_of([f"{path}=a" for path in hints])

    for path, hint in hints.items():
        assert hint in errors[path], path


def test_image_part_with_a_digest_or_a_scheme_is_refused_with_what_to_write(
    errors_of: Errors,
) -> None:
    images = [f"{level}.image" for level in ("broker", "reconciler", *WORKERS)]
    registries = ["global.imageRegistry", *(f"{image}.registry" for image in images)]
    sets = [f"{registry}=https://harbor.example.com" for registry in registries]
    sets += [f"{image}.tag=v1@sha256:{'0' * 64},{image}.digest={'0a' * 32}" for image in images]
    sets += [f"{image}.repository=shop" for image in images]

    errors = errors_of(sets)

    for registry in registries:
        assert "without https://" in errors[registry], registry
    for image in images:
        assert "in `digest`" in errors[f"{image}.tag"], image
        assert "sha256: and 64" in errors[f"{image}.digest"], image


def test_host_network_is_refused_with_its_dns_policy_and_its_risk(errors_of: Errors) -> None:
    paths = ["hostNetwork", *(f"{level}.hostNetwork" for level in ("broker", *WORKERS))]

    errors = errors_of([f"{path}=true" for path in paths])

    for path in paths:
        assert "ClusterFirstWithHostNet" in errors[path]
        assert "opens the ports of the pod on its node" in errors[path]


def test_number_or_boolean_in_place_of_text_is_refused_with_how_to_quote_it(
    errors_of: Errors,
) -> None:
    secrets = ("password", "workerPassword", "scalerPassword", "erlangCookie")
    paths = [f"broker.auth.{key}" for key in secrets]
    paths += ["users.shop.password", "broker.image.tag", "commonLabels.year"]

    errors = errors_of([*(f"{path}=8472" for path in paths), "broker.podAnnotations.scrape=true"])

    for path in [*paths, "broker.podAnnotations.scrape"]:
        assert "--set-string" in errors[path], path
        assert "8472" not in errors[path]
