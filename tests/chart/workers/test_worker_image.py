"""Which image a pod runs, and what the chart says if nodes cannot pull it."""

import shutil
from pathlib import Path

import pytest
import yaml

from chartproof import Chart, Release, RenderOptions, load_values
from chartproof import render as render_chart
from tests.chart.support.pods import containers, pod_specs
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.support.guide import read_files

ADVICE = "workerDefaults.image.registry is empty"
TAG = "workerDefaults.image.tag=v1"
CUSTOM = "producer.enabled=false,consumer.image.repository=shop/orders,consumer.image.tag=v1"


def images(release: Release) -> set[str]:
    """Return the images of all containers, including those of hooks."""
    return {each["image"] for _, pod in pod_specs(release) for each in containers(pod)}


def test_install_with_an_unpullable_image_fails_at_once(
    render: Render, install: RenderOptions
) -> None:
    (refusal,) = refusals(render, load_values(sets=[TAG]), options=install)
    assert refusal.startswith(ADVICE)
    assert "workerDefaults.image.pullPolicy to Never" in refusal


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
    own = {image for image in images(render_with(CUSTOM)) if "/library/" not in image}
    assert own == {"shop/orders:v1"}


@pytest.mark.parametrize("mirror", ["registry.example.com:5000", "mirror.example.com/hub/proxy"])
def test_mirror_alone_changes_only_the_host_of_each_image(
    release: Release, render_with: Render, mirror: str
) -> None:
    mirrored = render_with(f"global.imageRegistry={mirror}")
    assert images(mirrored) == {image.replace("docker.io", mirror) for image in images(release)}


@pytest.mark.parametrize(
    ("registry", "repository"),
    [
        ("ghcr.io/shop", "team/orders"),  # as in the published chart
        ("", "ghcr.io/shop/team/orders"),
        ("localhost", "shop/team/orders"),
        ("[fd00::1]:5000", "shop/team/orders"),
        ("", "shop/team/orders"),
    ],
)
def test_mirror_keeps_the_path_wherever_the_values_put_it(
    render: Render, registry: str, repository: str
) -> None:
    image = {"registry": registry, "repository": repository, "tag": "v1"}
    release = render({"global": {"imageRegistry": "mirror.example"}, "consumer": {"image": image}})
    assert "mirror.example/shop/team/orders:v1" in images(release)


@pytest.mark.parametrize(
    ("repository", "expected"),
    [
        ("mirror.example/team/app", "mirror.example/team/app:v1"),
        ("mirror.example.org/team/app", "mirror.example/hub/team/app:v1"),
    ],
)
def test_mirror_leaves_only_images_on_its_own_host_alone(
    render: Render, repository: str, expected: str
) -> None:
    consumer = {"image": {"repository": repository, "tag": "v1"}}
    release = render({"global": {"imageRegistry": "mirror.example/hub"}, "consumer": consumer})
    assert expected in images(release)


@pytest.mark.parametrize("build", ["6a1f0c93d2b7", "f" * 64])
def test_build_metadata_that_flux_appends_changes_no_pod_and_fits_the_labels(
    chart: Chart, tmp_path: Path, build: str
) -> None:
    copy = shutil.copytree(chart.path, tmp_path / "chart")
    about = copy / "Chart.yaml"
    version = f"version: {chart.version}"
    about.write_text(about.read_text().replace(version, f"{version}+{build}"))
    values = {
        "broker": {"auth": {"existingSecret": "mine"}},
        "workerDefaults": {"image": {"registry": "ghcr.io"}},
    }

    release = render_chart(Chart.load(copy), values)

    assert f"ghcr.io/rabbitmq-workers:{chart.version}" in images(release)
    assert dict(pod_specs(release)) == dict(pod_specs(render_chart(chart, values)))
    labels = release.get("StatefulSet", "broker").body["metadata"]["labels"]
    assert len(labels["helm.sh/chart"]) <= 63


@pytest.mark.parametrize(
    "name",
    [{"registry": "harbor.example", "repository": "shop"}, {"repository": "harbor.example/shop"}],
    ids=["with a registry", "full name"],
)
def test_guides_migration_runs_the_workers_image(render: Render, name: dict[str, str]) -> None:
    values = yaml.safe_load(read_files("guides/workers/databases.md")["values-migrate.yaml"])
    values["workerDefaults"]["image"] = {**name, "tag": "v1"}

    own = {image for image in images(render(values)) if "/library/" not in image}

    assert own == {"harbor.example/shop:v1"}
