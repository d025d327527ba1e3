"""A worker image without a registry cannot be pulled, and the chart says what to set."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from chartproof import Release, RenderOptions, load_values
from tests.chart.pods import containers, pod_specs
from tests.chart.refusals import faults

Render = Callable[..., Release]
ADVICE = "workerDefaults.image.registry is empty"
TAG = "workerDefaults.image.tag=v1"
CUSTOM = "producer.enabled=false,consumer.image.repository=shop/orders,consumer.image.tag=v1"


def test_install_with_an_unpullable_image_fails_at_once(
    render: Render, install: RenderOptions
) -> None:
    (fault,) = faults(render, load_values(sets=[TAG]), options=install)
    assert fault.startswith(ADVICE)
    assert "workerDefaults.image.pullPolicy to Never" in fault


def test_render_without_a_cluster_warns_about_an_unpullable_image(render_with: Render) -> None:
    assert f"# WARNING: {ADVICE}" in str(render_with(TAG))


def test_defaults_install_on_a_cluster(render: Render, install: RenderOptions) -> None:
    release = render(options=install)
    assert ADVICE not in f"{release}{release.notes}"


@pytest.mark.parametrize(
    "setting",
    [
        "workerDefaults.image.registry=registry.example.com",
        "global.imageRegistry=registry.example.com",
        "workerDefaults.image.repository=shop/workers",
        "workerDefaults.image.pullPolicy=Never",
        "producer.enabled=false,consumer.enabled=false",
        CUSTOM,
    ],
)
def test_pullable_image_gets_no_warning(
    render: Render, install: RenderOptions, setting: str
) -> None:
    release = render(load_values(sets=[TAG, setting]), options=install)
    assert ADVICE not in f"{release}{release.notes}"


def test_hooks_do_not_need_the_default_image_if_no_worker_does(render_with: Render) -> None:
    images = {it["image"] for _, pod in pod_specs(render_with(CUSTOM)) for it in containers(pod)}
    assert {image for image in images if "/library/" not in image} == {"shop/orders:v1"}
