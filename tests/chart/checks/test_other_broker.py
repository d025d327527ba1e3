"""An upgrade of a release that already runs RabbitMQ from another chart."""

import json
from pathlib import Path
from typing import Any

import pytest

from chartproof import Chart, RenderOptions, ValuesError
from chartproof import render as render_chart
from tests.chart.support.parents import with_aliases
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render


def other(
    chart: str = "rabbitmq-16.0.14",
    container: str = "rabbitmq",
    release: str = "shop",
    claim: str = "template",
) -> dict[str, Any]:
    pod: dict[str, Any] = {"containers": [{"name": container, "image": "mirror/image:1"}]}
    spec: dict[str, Any] = {"template": {"spec": pod}}
    if claim == "template":
        spec["volumeClaimTemplates"] = [{"metadata": {"name": "data"}}]
    elif claim == "existing":
        pod["volumes"] = [{"name": "data", "persistentVolumeClaim": {"claimName": "mine"}}]
    labels = {"app.kubernetes.io/instance": release, "helm.sh/chart": chart}
    metadata = {"name": f"{release}-rabbitmq", "labels": labels}
    return {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": metadata, "spec": spec}


def upgrade(*live: Any) -> RenderOptions:
    return RenderOptions(release="shop", is_upgrade=True, objects=tuple(map(json.dumps, live)))


@pytest.mark.parametrize(
    "live", [other(), other(chart="alias-16.0.14"), other(container="a"), other(claim="existing")]
)
def test_swap_from_other_rabbitmq_chart_is_refused(render: Render, live: dict[str, Any]) -> None:
    (refusal,) = refusals(render, {}, upgrade(live))
    assert "shop-rabbitmq" in refusal
    assert "docs/guides/chart/from-bitnami.md" in refusal


def test_swap_under_the_old_subcharts_name_is_refused(chart: Chart, tmp_path: Path) -> None:
    parent = with_aliases(chart, tmp_path, "rabbitmq")
    with pytest.raises(ValuesError, match="from-bitnami"):
        render_chart(parent, {}, upgrade(other()))


@pytest.mark.parametrize(
    "live",
    [other(release="old"), other(chart="redis-1.0.0", container="redis"), other(claim="none")],
    ids=["the guide's second release", "no RabbitMQ", "no volume"],
)
def test_upgrade_beside_unaffected_statefulset_is_accepted(
    render: Render, live: dict[str, Any]
) -> None:
    assert render({}, upgrade(live)).manifests


def test_side_by_side_needs_consent_only_once(render: Render) -> None:
    release = render({"broker": {"allowOtherBroker": True}}, upgrade(other()))
    assert render({}, upgrade(other(), release.get("StatefulSet", "broker").body)).manifests


def test_workers_for_the_other_broker_are_accepted(render: Render) -> None:
    values = {"broker": {"enabled": False}, "externalBroker": {"url": "amqp://a:b@shop-rabbitmq"}}
    assert render(values, upgrade(other())).manifests


def test_second_alias_beside_alias_rabbitmq_is_accepted(chart: Chart, tmp_path: Path) -> None:
    parent = with_aliases(chart, tmp_path, "rabbitmq", "second")
    first = render_chart(parent, {"second": {"enabled": False}}, RenderOptions(release="shop"))
    (live,) = first.of_kind("StatefulSet")
    assert len(render_chart(parent, {}, upgrade(live.body)).of_kind("StatefulSet")) == 2
