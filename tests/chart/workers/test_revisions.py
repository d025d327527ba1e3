"""A pod of the old revision meets the ConfigMaps of an upgrade that has failed."""

from typing import Any

import pytest

from chartproof import Release
from devcluster.engines.pods import read_variables
from tests.chart.support.pods import container, containers
from tests.chart.support.rendering import Render
from tests.chart.support.workers import code_secret, pod


def consumer_env(release: Release) -> list[dict[str, str]]:
    return list(container(pod(release, "consumer"), "consumer")["env"])


@pytest.mark.parametrize(
    ("worker", "values"),
    [
        ("consumer", {"consumer": {"handler": "shop:tpyo"}}),
        ("consumer", {"consumer": {"queues": ["test", "mails"]}}),
        ("consumer", {"consumer": {"batch": 10, "pool": "processes"}}),
        ("consumer", {"queues": {"test": {"batch": 10}}}),
        ("producer", {"producer": {"source": "shop:tpyo", "queue": "mails"}}),
    ],
    ids=str,
)
def test_old_pod_keeps_its_variables_when_an_upgrade_changes_what_runs(
    release: Release, render: Render, worker: str, values: dict[str, Any]
) -> None:
    upgraded = render(values)

    assert pod(upgraded, worker) != pod(release, worker)
    for each in containers(pod(release, worker)):
        assert read_variables(upgraded, each) == read_variables(release, each)


def test_changed_code_file_leaves_the_secret_of_old_pods_alone(render: Render) -> None:
    def name(text: str) -> str:
        release = render({"workerDefaults": {"code": {"files": {"shop.py": text}}}})
        return code_secret(release).name

    assert name("price = 1") != name("price = 2")


@pytest.mark.parametrize("own", [{}, {"MQ_QUEUE": "mine"}], ids=str)
def test_variable_that_refers_to_the_queue_comes_after_it(
    render: Render, own: dict[str, str]
) -> None:
    env = consumer_env(render({"consumer": {"env": {"A": "$(MQ_QUEUE)", **own}}}))

    assert env[-1] == {"name": "A", "value": "$(MQ_QUEUE)"}


def test_workers_env_replaces_the_charts_handler(render: Render) -> None:
    env = consumer_env(render({"consumer": {"env": {"MQ_HANDLER": "mine:app"}}}))

    assert [each["value"] for each in env if each["name"] == "MQ_HANDLER"] == ["mine:app"]


def test_dollar_signs_in_a_queues_name_are_escaped(render: Render) -> None:
    release = render({"consumer": {"queues": ["a$$b$(PATH)"]}})
    main = container(pod(release, "consumer"), "consumer")

    assert {"name": "MQ_QUEUE", "value": "a$$$$b$$(PATH)"} in main["env"]
    assert read_variables(release, main)["MQ_QUEUE"] == "a$$b$(PATH)"
